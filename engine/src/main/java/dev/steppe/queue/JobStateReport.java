package dev.steppe.queue;

import dev.steppe.capacity.GroupAmounts;
import dev.steppe.claim.QueueOrder;
import dev.steppe.claim.QueueSettings;
import dev.steppe.feasible.PluginChecks;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.JobState;
import dev.steppe.model.placement.JobState.Reason;
import dev.steppe.model.placement.JobState.Wait;
import dev.steppe.model.placement.Restriction;
import dev.steppe.planner.JobInspection;
import dev.steppe.state.StateView;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The state of a job in agreement with its {@link QueueReport}. A job is not planned again while an account is in its
 * way, so {@link JobInspection} alone may blame the nodes for that. Used once.
 */
public final class JobStateReport {
    private final QueueEntry entry;
    private final Evaluation blocked;
    private final AccountReport accounts;

    private JobStateReport(Job job, Evaluation blocked, StateView view, @Nullable QueueView leaders) {
        this.blocked = blocked;
        QueueOrder order = QueueOrder.of(QueueSettings.of(view).policy(), view);
        entry = new QueueEntry(job, blocked, false, order, view);
        accounts = new AccountReport(view, leaders == null ? null : leaders.claims(), view.logTimeMs());
    }

    /** Null if the job does not exist. {@code leaders} is what the leader shows its planners, null on other servers. */
    public static @Nullable JobState of(JobKey key, StateView view, PluginChecks checks, @Nullable QueueView leaders) {
        JobState state = JobInspection.stateOf(key, view, checks);
        Evaluation blocked = state == null || state.waits().isEmpty() ? null : view.blockedEvaluationOf(key);
        if (state == null || blocked == null) {
            return state;
        }
        Job job = Objects.requireNonNull(view.job(key)).spec();
        if (!hasAccounts(job, view)) {
            return state;
        }
        JobStateReport report = new JobStateReport(job, blocked, view, leaders);
        return JobState.waitingFor(state.waits().stream()
                .map(wait -> wait.reason() == Reason.CAPACITY ? report.withAccount(wait) : wait)
                .sorted(Wait.ORDER)
                .toList());
    }

    private static boolean hasAccounts(Job job, StateView view) {
        return job.groups().stream()
                .anyMatch(
                        group -> !AccountId.of(job.key().namespace(), GroupAmounts.ofLimits(group, view.level()), view)
                                .isEmpty());
    }

    private Wait withAccount(Wait wait) {
        Set<AccountId> inTheWay = accounts.inTheWayOf(wait.group(), entry, blocked);
        boolean isLimit = inTheWay.stream().anyMatch(AccountId::isLimit)
                || (inTheWay.isEmpty() && !accounts.knowsClaims() && hasLackedLimit(wait.group()));
        return isLimit || !inTheWay.isEmpty()
                ? Wait.of(isLimit ? Reason.LIMIT : Reason.QUOTA).withGroup(wait.group(), wait.allocationCount())
                : wait;
    }

    private boolean hasLackedLimit(String group) {
        return blocked.failures().stream()
                .filter(failure -> failure.group().equals(group))
                .flatMap(failure -> failure.restrictions().stream())
                .anyMatch(Restriction.Limit.class::isInstance);
    }
}
