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
 * a region should have the same ones. A changed check affects new plans only; for regions below apply level 3, see
 * below. Results must be deterministic and the same on any thread: no clock, no randomness, no I/O.
 *
 * <p>If a check throws an exception, the node is infeasible, and the reason names the check and the exception.
 *
 * <p>A placement or update whose node has changed since its check is refused and planned again.
 *
 * <p>Log entries below apply level 3 also pass the registered checks when they are applied or replayed. If the checks
 * have changed since, a server that replays such entries keeps a row that no planner with the present checks would have
 * written, and logs a warning. It refuses, as before, a row that the leader planned again at the time. It stops with
 * its log intact at any other row that a check refuses, or at a report about an allocation that the replay has dropped.
 * After such a stop, start with the former checks; {@code -Dsteppe.acceptReplay=true} continues without the rows
 * instead.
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
