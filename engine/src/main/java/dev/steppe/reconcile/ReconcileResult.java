package dev.steppe.reconcile;

import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.OrderedCopy;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.rollout.Deployment;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The changes that bring a job to its desired state.
 *
 * @param placements allocations to place, destructive updates first
 * @param stops allocations to stop, whether or not {@code placements} can be placed
 * @param updates allocations to update in place
 * @param marks notes on allocations that stay
 * @param followUps later evaluations of the job; marks and stops refer to them by position, from 1
 * @param deployment changes of the job's deployments
 * @param active the active deployment of the current version; null if there is none
 * @param desiredUpdates the numbers of changes by group
 */
public record ReconcileResult(
        List<Placement> placements,
        List<Plan.Stop> stops,
        List<Plan.InPlace> updates,
        List<Plan.Mark> marks,
        List<Plan.FollowUp> followUps,
        Plan.DeploymentChange deployment,
        @Nullable Deployment active,
        SortedMap<String, Map<Change, Integer>> desiredUpdates) {
    /** Takes ordered copies. */
    public ReconcileResult {
        placements = List.copyOf(placements);
        stops = List.copyOf(stops);
        updates = List.copyOf(updates);
        marks = List.copyOf(marks);
        followUps = List.copyOf(followUps);
        desiredUpdates = OrderedCopy.of(desiredUpdates);
    }

    /** Whether the job needs no change. */
    public boolean isEmpty() {
        return Stream.of(placements, stops, updates, marks, followUps).allMatch(List::isEmpty) && deployment.isNone();
    }

    /**
     * Allocations to place, which differ only in their ordinals.
     *
     * @param version the job version to run
     * @param inDeployment whether it counts in the active deployment, or in the one to be created
     * @param previous the allocation that it replaces; null if none
     * @param stop the stop that takes effect if, and only if, this allocation is placed; null if none
     * @param canary whether it runs beside the old version until it is promoted
     * @param rescheduled whether it replaces a failed allocation, so that the attempt is counted
     * @param onlyNodeId the only node where it may be placed; empty = any
     * @param count how many, with ordinals from {@code ordinal} on; 1 if it replaces an allocation
     */
    public record Placement(
            String group,
            int ordinal,
            JobVersion version,
            boolean inDeployment,
            @Nullable AllocationId previous,
            Plan.@Nullable Stop stop,
            boolean canary,
            boolean rescheduled,
            String onlyNodeId,
            int count) {
        /** A copy with another stop of the predecessor, and another value of {@code rescheduled}. */
        public Placement with(Plan.@Nullable Stop newStop, boolean isRescheduled) {
            return new Placement(
                    group, ordinal, version, inDeployment, previous, newStop, canary, isRescheduled, onlyNodeId, count);
        }
    }
}
