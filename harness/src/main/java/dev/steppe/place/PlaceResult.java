package dev.steppe.place;

import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.GroupFailure;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.planner.NodeVerdict;
import dev.steppe.planner.Remedy;
import dev.steppe.reconcile.Change;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * What an evaluation did to a {@link ScratchRegion}, in the rows of its state. New evaluations are numbered from 1 by
 * their position in {@code evaluations}; 0 means none.
 *
 * @param status final status of the given evaluation
 * @param queued by group, allocations that are still missing
 * @param desiredUpdates by group
 * @param preemptions by group, allocations that were evicted
 * @param annotated failed allocations for whose replacement there was no node
 * @param inPlace allocations that were updated in place
 * @param deployment the deployment that was created, or whose goals changed; null if there is none
 * @param deploymentUpdates deployments whose status changed
 * @param failures groups with an allocation for which there was no node
 * @param nodes by group, the verdict of every ready node on one more allocation; empty unless requested
 * @param remedies by group without a node, the smallest change that would help; empty unless requested
 */
public record PlaceResult(
        Evaluation.Status status,
        SortedMap<String, Integer> queued,
        SortedMap<String, Map<Change, Integer>> desiredUpdates,
        SortedMap<String, Integer> preemptions,
        List<Placement> placements,
        List<AllocationId> annotated,
        List<Stopped> stops,
        List<AllocationId> inPlace,
        List<Noted> disconnects,
        List<AllocationId> reconnects,
        List<Noted> attributeUpdates,
        @Nullable Deployment deployment,
        List<Deployment> deploymentUpdates,
        List<Evaluation> evaluations,
        List<GroupFailure> failures,
        SortedMap<String, List<NodeVerdict>> nodes,
        SortedMap<String, Remedy> remedies) {
    /**
     * A new allocation.
     *
     * @param preempted allocations that were evicted for it
     */
    public record Placement(Allocation row, String name, String nodeName, List<AllocationId> preempted) {
        /** Whether it replaces a failed allocation, so that it inherits the attempts before. */
        boolean isRescheduled() {
            return !row.history().tracker().attempts().isEmpty();
        }
    }

    /** An allocation that was stopped, and the evaluation that handles it later. */
    record Stopped(Allocation row, Plan.StopReason reason, int followUp) {}

    /** An allocation that the evaluation {@code followUp} handles later. */
    record Noted(AllocationId id, int followUp) {}

    /** Whether every allocation found a node. */
    public boolean isComplete() {
        return failures.isEmpty();
    }
}
