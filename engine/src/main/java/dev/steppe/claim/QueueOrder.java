package dev.steppe.claim;

import dev.steppe.model.config.QueuePolicy;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.state.StateView;
import org.jspecify.annotations.Nullable;

/**
 * Gives small, short batch jobs the earlier {@link QueuePosition} among jobs of equal priority that have not waited for
 * long ({@code engine/docs/jobs/queue.md#small-jobs-first}).
 *
 * <p>The size of a job is the largest fraction of the region that it needs, times its time limit. Ten of 100 nodes for
 * an hour are as large as one node for ten hours.
 *
 * @param smallFirstMs see {@link QueuePolicy#smallFirstMs}
 * @param capacity of all nodes and limits, rounded down to powers of two, so that few changes of the fleet change sizes
 */
public record QueueOrder(long smallFirstMs, NodeAmounts capacity) {
    /** Sizes do not count. */
    public static final QueueOrder BY_AGE = new QueueOrder(0, NodeAmounts.NONE);

    /** The order in {@code view}. Reads every node if sizes count. */
    public static QueueOrder of(QueuePolicy policy, StateView view) {
        return policy.smallFirstMs() == 0 ? BY_AGE : of(policy.smallFirstMs(), capacityOfNodes(view), view);
    }

    /** The order in {@code view}, for a caller that keeps track of {@link #capacityOfNodes} itself. */
    public static QueueOrder of(long smallFirstMs, NodeAmounts ofNodes, StateView view) {
        return smallFirstMs == 0
                ? BY_AGE
                : new QueueOrder(
                        smallFirstMs, NodeAmounts.limitsIn(view).plus(ofNodes).roundedDown());
    }

    /** The total capacity of the nodes. Reads every node. */
    public static NodeAmounts capacityOfNodes(StateView view) {
        NodeAmounts capacity = NodeAmounts.NONE;
        for (int ordinal = 0; ordinal < view.nodeCount(); ordinal++) {
            capacity = capacity.plus(NodeAmounts.capacityOf(view.nodeAt(ordinal).node()));
        }
        return capacity;
    }

    /** The position of a job that has waited for {@code waitedMs}; {@code job} is null if it was purged. */
    public QueuePosition positionOf(QueuePosition byAge, @Nullable Job job, long waitedMs) {
        if (Math.max(0, waitedMs) >= smallFirstMs || job == null || job.type() != JobType.BATCH) {
            return byAge;
        }
        double size = Double.MIN_NORMAL; // Above 0, to stay behind the jobs that have waited long.
        for (TaskGroup group : job.groups()) {
            long limitMs = group.policies().maxRunDurationMs();
            NodeAmounts each = NodeAmounts.of(group).plus(NodeAmounts.ofLimits(group.limits()));
            size += each.dominantFraction(capacity)
                    * (job.holdsTasks() ? 1 : group.count())
                    * (double) (limitMs == 0 ? QueuePolicy.TIME_MAX_MS : limitMs);
        }
        return new QueuePosition(byAge.priority(), size, byAge.firstEvalId());
    }
}
