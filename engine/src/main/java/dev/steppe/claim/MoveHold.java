package dev.steppe.claim;

import dev.steppe.model.job.JobKey;
import dev.steppe.rank.preempt.PreemptionSearch;
import org.jspecify.annotations.Nullable;

/**
 * The part of a node that queued moves keep from other allocations ({@code engine/docs/internals/moves.md#room}).
 *
 * @param arriving what the successors that are not placed yet need of the node's free capacity
 * @param all {@code arriving}, plus what the moves from the node have freed
 * @param roomFor the job that may use all but {@code arriving}; null if none
 * @param priority the highest priority of the jobs that move or get the room
 */
public record MoveHold(
        NodeAmounts arriving, NodeAmounts all, @Nullable JobKey roomFor, int priority) {
    /** What the job must leave free; null stands for any job that does not get the room. */
    public NodeAmounts against(@Nullable JobKey job) {
        return job != null && job.equals(roomFor) ? arriving : all;
    }

    /** Whether a job that preempts with this priority may take the room, as it could evict whoever gets it. */
    public boolean yieldsTo(int preemptorPriority) {
        return priority <= PreemptionSearch.victimPriorityMax(preemptorPriority);
    }
}
