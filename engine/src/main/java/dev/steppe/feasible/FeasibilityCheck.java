package dev.steppe.feasible;

import dev.steppe.base.Api;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Node;
import org.jspecify.annotations.Nullable;

/**
 * A requirement on nodes that embedders can add to those of the jobs.
 *
 * <p>Implementations found by {@link java.util.ServiceLoader} are run by the planners of the leader, so all servers of
 * a region should have the same ones. A changed check affects new plans only; for regions below level 3, see
 * {@code engine/docs/reference/feasibility.md#checks-of-your-own}. Results must be deterministic and the same on any
 * thread: no clock, no randomness, no I/O.
 *
 * <p>If a check throws an exception, the node is infeasible, and the reason names the check and the exception.
 */
@FunctionalInterface
@Api
public interface FeasibilityCheck {
    /** Why the node cannot run the group, as a short text by which rejected nodes are counted; null if it can. */
    @Nullable
    String refusal(Node node, Job job, TaskGroup group);

    /**
     * Whether the result depends on properties of a single node: id, name, {@code unique.} attributes, capacity,
     * volumes. Then each node is checked; otherwise one node for all with the same class, drivers, devices and
     * networks.
     */
    default boolean isUnique() {
        return false;
    }
}
