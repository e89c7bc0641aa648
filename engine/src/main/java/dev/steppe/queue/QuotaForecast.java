package dev.steppe.queue;

import dev.steppe.capacity.GroupUsage;
import dev.steppe.keyvalue.Quota;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.GroupFailure;
import dev.steppe.model.placement.QuotaShortage;
import dev.steppe.model.placement.Usage;
import dev.steppe.model.quota.QuotaBudget;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What quotas mean for waiting jobs in one view. A blocked evaluation does not say that: a job is planned again only
 * when both its quota and a node have room. Owned by a {@link QueueReport}.
 */
final class QuotaForecast {
    private final StateView view;
    private final Map<String, QuotaBudget> budgets = new HashMap<>(); // by quota; look-up only
    private final Map<String, Usage> admitted = new HashMap<>(); // by quota; look-up only

    /** {@code count} allocations of the group wait. */
    record WaitingGroup(TaskGroup group, int count) {}

    QuotaForecast(StateView view) {
        this.view = view;
    }

    /** The limit that keeps a waiting group of the job from starting; null if none does. */
    @Nullable
    QuotaShortage shortage(Job job, List<WaitingGroup> groups, Evaluation blocked) {
        QuotaBudget budget = budgetOf(job);
        if (budget == null) {
            return null;
        }
        if (mayReplace(job, blocked)) {
            return recordedShortage(blocked);
        }
        if (job.allAtOnce()) {
            return budget.shortage(totalOf(job, groups));
        }
        for (WaitingGroup waiting : groups) {
            GroupUsage usage = usageOf(job, waiting);
            QuotaShortage shortage = budget.shortage(usage.least());
            if (shortage == null && usage.dependsOnNode()) {
                shortage = recordedShortage(blocked); // Only a planner knows the speed of cores, and device models.
            }
            if (shortage != null) {
                return shortage;
            }
        }
        return null;
    }

    /** The allocations of the job that its quota has room for after those of earlier calls: more nodes help these. */
    List<WaitingGroup> admit(Job job, List<WaitingGroup> groups, Evaluation blocked) {
        QuotaBudget budget = budgetOf(job);
        if (budget == null) {
            return groups;
        }
        if (mayReplace(job, blocked)) {
            return recordedShortage(blocked) == null ? groups : List.of();
        }
        QuotaBudget left = budget.after(admitted.getOrDefault(budget.quota(), Usage.NONE));
        if (job.allAtOnce() && left.shortage(totalOf(job, groups)) != null) {
            return List.of();
        }
        List<WaitingGroup> fitting = new ArrayList<>(1);
        for (WaitingGroup waiting : groups) {
            Usage each = usageOf(job, waiting).least();
            int count = left.fittingCount(each, waiting.count());
            if (count > 0) {
                left.take(each.times(count));
                admitted.merge(budget.quota(), each.times(count), Usage::plus);
                fitting.add(new WaitingGroup(waiting.group(), count));
            }
        }
        return fitting;
    }

    /** Only a planner knows how much of the quota an update gets back from the allocations that it replaces. */
    private boolean mayReplace(Job job, Evaluation blocked) {
        return (job.allAtOnce() || blocked.blockage().least().equals(Resources.NONE))
                && view.cursorOfJob(job.key()).hasLive(row -> true);
    }

    private @Nullable QuotaBudget budgetOf(Job job) {
        String namespace = job.key().namespace();
        String quota = view.quotaOf(namespace);
        return quota == null ? null : budgets.computeIfAbsent(quota, unused -> Quota.budgetOf(view, namespace));
    }

    private GroupUsage usageOf(Job job, WaitingGroup waiting) {
        return GroupUsage.of(waiting.group(), view.config().in(view.pool(job.nodePool())), view.level());
    }

    private Usage totalOf(Job job, List<WaitingGroup> groups) {
        return groups.stream()
                .map(waiting -> usageOf(job, waiting).least().times(waiting.count()))
                .reduce(Usage.NONE, Usage::plus);
    }

    private static @Nullable QuotaShortage recordedShortage(Evaluation blocked) {
        return blocked.failures().stream()
                .map(GroupFailure::quotaShortage)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }
}
