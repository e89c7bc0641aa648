package dev.steppe.queue;

import dev.steppe.capacity.GroupAmounts;
import dev.steppe.claim.QueueOrder;
import dev.steppe.feasible.Domains;
import dev.steppe.feasible.PluginChecks;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.Topology;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.GroupFailure;
import dev.steppe.model.placement.JobState;
import dev.steppe.model.placement.Restriction.Claim;
import dev.steppe.model.reason.CodedReason;
import dev.steppe.model.reason.ReasonCode;
import dev.steppe.model.reason.ReleasedSpelling;
import dev.steppe.pipeline.JobGate;
import dev.steppe.planner.JobInspection;
import dev.steppe.planner.KeptTimeLimits;
import dev.steppe.queue.ClaimedRoomReport.Claimed;
import dev.steppe.queue.WaitKind.Wait;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Finds the {@linkplain WaitKind waits} of one job in the queue, for its line in a {@link QueueReport}, for its state
 * and for a dry run. Accounts are judged as they are now, since a job is not planned again while one is in its way. For
 * nodes, a blocked evaluation keeps the reasons of its last attempt, to which the leader adds the claims on room that
 * has come free since. Used by one thread.
 */
public final class WaitReport {
    private final QueueEntry entry;
    private final Evaluation blocked;
    private final AccountReport accounts;
    private final StateView view;

    WaitReport(QueueEntry entry, AccountReport accounts, StateView view) {
        this.entry = entry;
        this.accounts = accounts;
        this.view = view;
        blocked = Objects.requireNonNull(entry.blocked);
    }

    /**
     * The state of the job; null if the job does not exist. {@code leaders} is what the leader shows its planners, null
     * on other servers.
     */
    public static @Nullable JobState stateOf(
            JobKey key, StateView view, PluginChecks checks, @Nullable QueueView leaders) {
        JobState state = JobInspection.stateOf(key, view, checks);
        Evaluation blocked = state == null || state.waits().isEmpty() ? null : view.blockedEvaluationOf(key);
        if (state == null || blocked == null) {
            return state;
        }
        Job job = Objects.requireNonNull(view.job(key)).spec();
        if (!hasAccounts(job, view)) {
            return state;
        }
        // The position matters only beside claims.
        QueueOrder order =
                leaders == null ? QueueOrder.BY_AGE : leaders.claims().order();
        WaitReport report = new WaitReport(
                new QueueEntry(job, blocked, false, order, view),
                new AccountReport(view, leaders == null ? null : leaders.claims(), view.logTimeMs()),
                view);
        return JobState.waitingFor(state.waits().stream()
                .map(wait -> wait.reason() == JobState.Reason.CAPACITY ? report.withAccount(wait) : wait)
                .sorted(JobState.Wait.ORDER)
                .toList());
    }

    /** What a job would wait for whose dry run has these failures. Each text completes "the job waits for". */
    public static List<String> textsOfDryRun(Job job, List<GroupFailure> failures, StateView view) {
        List<String> awaited = failures.stream()
                .flatMap(failure -> failure.exhaustedReasons().keySet().stream())
                .filter(reason -> reason.code() == ReasonCode.GATED)
                .map(reason -> reason.cause().orElseThrow().text())
                .distinct()
                .toList();
        if (!awaited.isEmpty()) {
            return awaited; // No node was tried.
        }
        List<GroupFailure> lacking = failures.stream()
                .filter(failure -> !KeptTimeLimits.isOnlyReasonOf(failure))
                .toList();
        List<Wait> waits = new ArrayList<>();
        addNodes(job, lacking, view, waits);
        lacking.forEach(failure -> waits.addAll(lackedAccounts(failure)));
        if (lacking.stream().anyMatch(failure -> failure.restrictions().contains(Claim.ACCOUNT))) {
            waits.add(WaitKind.TURN.alone());
        }
        return waits.stream().map(Wait::text).distinct().toList();
    }

    private static boolean hasAccounts(Job job, StateView view) {
        return job.groups().stream()
                .anyMatch(
                        group -> !AccountId.of(job.key().namespace(), GroupAmounts.ofLimits(group, view.level()), view)
                                .isEmpty());
    }

    /** {@link JobInspection} alone may blame the nodes for an account. A limit is named before a quota. */
    private JobState.Wait withAccount(JobState.Wait wait) {
        Collection<Wait> inTheWay = accounts.inTheWayOf(wait.group(), entry, blocked);
        if (inTheWay.isEmpty() && !accounts.knowsClaims()) {
            inTheWay = blocked.failures().stream()
                    .filter(failure -> failure.group().equals(wait.group()))
                    .flatMap(failure -> lackedAccounts(failure).stream())
                    .filter(lacked -> lacked.kind() == WaitKind.LIMIT)
                    .toList();
        }
        return inTheWay.stream()
                .map(Wait::kind)
                .reduce((first, next) -> first == WaitKind.LIMIT ? first : next)
                .map(kind -> JobState.Wait.ofCoded(kind.reason()).withGroup(wait.group(), wait.allocationCount()))
                .orElse(wait);
    }

    /** Each text completes "the job waits for". {@code rooms} is null on a server that does not lead. */
    List<String> texts(@Nullable ClaimedRoomReport rooms) {
        if (!entry.isGated()) {
            return waits(rooms).stream().map(Wait::text).distinct().toList();
        }
        JobGate gate = JobGate.of(view, entry.key());
        return gate.isClosed()
                ? gate.reasons(view, entry.key()).stream()
                        .map(CodedReason::text)
                        .toList()
                : List.of(WaitKind.ATTEMPT.alone().text());
    }

    private List<Wait> waits(@Nullable ClaimedRoomReport rooms) {
        List<Wait> waits = new ArrayList<>();
        blocked.blockage()
                .missing()
                .forEach(key -> waits.add(
                        WaitKind.VOLUME.of(ReleasedSpelling.MISSING.parse(key).text())));
        List<GroupFailure> failures = blocked.failures().stream()
                .filter(failure -> !KeptTimeLimits.isOnlyReasonOf(failure))
                .toList();
        addNodes(entry.job, failures, view, waits);
        Collection<Wait> usedUp = accounts.usedUp(entry, blocked);
        if (rooms != null && usedUp.isEmpty()) {
            addClaimedRoom(rooms, failures, waits);
        }
        Collection<Wait> claimed = usedUp.isEmpty() ? claimedAccounts() : List.of();
        waits.addAll(usedUp);
        waits.addAll(claimed);
        if (!claimed.isEmpty()) {
            waits.add(WaitKind.TURN.alone());
        } else if (waits.isEmpty()
                && failures.stream().allMatch(failure -> lackedAccounts(failure).isEmpty())) {
            waits.add(WaitKind.ATTEMPT.alone());
        } else if (waits.isEmpty()) {
            waits.add((accounts.knowsClaims() ? WaitKind.ANY_NODE : WaitKind.TURN_OR_NODE).alone());
        }
        return waits;
    }

    /** If every node that suits a job has room by now, the job lacks no resource. A gang may need more than that. */
    private void addClaimedRoom(ClaimedRoomReport rooms, List<GroupFailure> failures, List<Wait> waits) {
        boolean lacksResources = entry.job.allAtOnce() || failures.isEmpty();
        for (GroupFailure failure : failures) {
            TaskGroup group = entry.job.group(failure.group()).orElse(null);
            int suitedCount = Math.max(1, failure.nodesEvaluated() - failure.nodesFiltered());
            Claimed claimed = group == null || failure.exhaustedBy().isEmpty()
                    ? Claimed.NONE
                    : rooms.of(entry, group, suitedCount);
            claimed.kinds().forEach(kind -> waits.add(kind.alone()));
            lacksResources |= claimed.nodeCount() < suitedCount;
        }
        if (!lacksResources) {
            waits.removeIf(wait -> wait.kind() == WaitKind.RESOURCE);
        }
    }

    private static void addNodes(Job job, List<GroupFailure> failures, StateView view, List<Wait> waits) {
        failures.stream()
                .filter(failure -> failure.quotaShortage() == null && !lacksOnlyAccounts(failure))
                .forEach(failure -> addNodes(failure, waits));
        Topology topology = Domains.topologyOf(job, view);
        if (topology.isRequired() && failures.stream().anyMatch(failure -> failure.nodesExhausted() > 0)) {
            waits.add(WaitKind.DOMAIN.of(topology.attribute()));
        }
    }

    /** Whether some node has room, so that the full nodes are not what the job waits for. */
    private static boolean lacksOnlyAccounts(GroupFailure failure) {
        return failure.nodesFiltered() + failure.nodesExhausted() < failure.nodesEvaluated()
                && !lackedAccounts(failure).isEmpty();
    }

    private static void addNodes(GroupFailure failure, List<Wait> waits) {
        if (failure.nodesEvaluated() == 0) {
            waits.add(WaitKind.READY_NODE.alone());
        } else if (failure.exhaustedBy().isEmpty()) {
            waits.add(WaitKind.FEASIBLE_NODE.of(
                    String.join("; ", failure.reasons().keySet())));
        }
        failure.lackedResources().forEach(resource -> waits.add(WaitKind.RESOURCE.of(resource)));
        if (failure.restrictions().contains(Claim.GRANTED)
                || failure.restrictions().contains(Claim.RESERVED)) {
            waits.add(WaitKind.TURN.alone());
        }
        if (failure.restrictions().contains(Claim.MOVES)) {
            waits.add(WaitKind.MOVES.alone());
        }
    }

    /**
     * The accounts whose free part earlier jobs claim. Without the leader's claims, these are the accounts that the
     * job's planner has found claimed.
     */
    private Collection<Wait> claimedAccounts() {
        if (accounts.knowsClaims()) {
            return accounts.usedUpOrClaimed(entry, blocked);
        }
        return blocked.failures().stream()
                .filter(failure -> failure.restrictions().contains(Claim.ACCOUNT))
                .flatMap(failure -> lackedAccounts(failure).stream())
                .toList();
    }

    private static List<Wait> lackedAccounts(GroupFailure failure) {
        return failure.exhaustedReasons().keySet().stream()
                .filter(reason -> reason.code() == ReasonCode.LIMIT || reason.code() == ReasonCode.QUOTA)
                .map(reason -> (reason.code() == ReasonCode.LIMIT ? WaitKind.LIMIT : WaitKind.QUOTA).of(reason.text()))
                .toList();
    }
}
