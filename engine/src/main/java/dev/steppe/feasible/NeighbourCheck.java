package dev.steppe.feasible;

import dev.steppe.base.Api;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Assignment;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A check that also sees what else runs on the node. It is asked only for the allocation that arrives, so a rule that
 * keeps two jobs apart must refuse each beside the other.
 *
 * <p>Servers do not run plugins when they commit a plan, so two parallel plans could each miss the other's allocation.
 * An engine that has such a check therefore makes one plan at a time, on one planner.
 */
@FunctionalInterface
@Api
public interface NeighbourCheck extends FeasibilityCheck {
    /**
     * Why the node cannot run one more allocation of the group; null if it can.
     *
     * @param neighbours the live allocations of the node, with those that the plan has placed and without those that it
     *     stops
     */
    @Nullable
    String refusal(Node node, Job job, TaskGroup group, List<Assignment> neighbours);

    @Override
    @SuppressWarnings("FunctionalInterfaceMethodChanged") // Planners find the other method by the type of the check.
    default @Nullable String refusal(Node node, Job job, TaskGroup group) {
        return null;
    }
}
