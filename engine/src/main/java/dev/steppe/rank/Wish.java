package dev.steppe.rank;

import dev.steppe.base.Api;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import java.util.Set;

/**
 * A placement request: what the planner seeks a node for, one allocation at a time. A {@link Scorer} gets it with each
 * node.
 *
 * @param version the job version to run
 * @param group the group in that version
 * @param ordinal number in the allocation's name; identifies its volumes if each allocation has its own
 * @param config the region's configuration with the overrides of the job's pool
 * @param where nodes that are treated specially
 * @param mayPreempt whether less important allocations may be preempted
 * @param canary whether the allocation runs beside the serving version, and replaces it on promotion
 */
@Api
public record Wish(
        JobVersion version,
        TaskGroup group,
        int ordinal,
        SchedulerConfig config,
        Where where,
        boolean mayPreempt,
        boolean canary) {
    /** A request that is not for a canary. */
    public Wish(
            JobVersion version, TaskGroup group, int ordinal, SchedulerConfig config, Where where, boolean mayPreempt) {
        this(version, group, ordinal, config, where, mayPreempt, false);
    }

    /**
     * Nodes that are treated specially, by id.
     *
     * @param only the only node to consider, ready or not; empty = all
     * @param preferred chosen if it is ready and fits, whatever the scores of others; empty = none
     * @param penalised nodes where this allocation or a predecessor failed; the order does not matter
     */
    public record Where(String only, String preferred, Set<String> penalised) {
        /** No node is treated specially. */
        public static final Where ANYWHERE = new Where("", "", Set.of());

        /** Only this node. */
        public static Where only(String nodeId) {
            return new Where(nodeId, "", Set.of());
        }
    }
}
