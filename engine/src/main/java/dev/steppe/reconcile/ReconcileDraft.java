package dev.steppe.reconcile;

import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.placement.Plan.StopReason;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** Collects the changes of a job, group by group. */
final class ReconcileDraft {
    /** Follow-ups that are due within this time are combined. */
    private static final long BATCH_MS = 5_000;

    final List<ReconcileResult.Placement> destructive = new ArrayList<>();
    final List<ReconcileResult.Placement> places = new ArrayList<>();
    final List<Plan.InPlace> updates = new ArrayList<>();
    final List<Plan.Mark> marks = new ArrayList<>();
    final List<Plan.Stop> stops = new ArrayList<>();
    final List<Plan.FollowUp> followUps = new ArrayList<>();
    final List<Plan.GroupGoal> goals = new ArrayList<>();
    final List<Plan.GroupGoal> adjusted = new ArrayList<>();
    final SortedMap<String, ReconcileResult.DesiredUpdates> desiredUpdates = new TreeMap<>();
    private final Set<AllocationId> stopped = new HashSet<>(); // never iterated

    /** Stops an allocation unless the draft already does; one that was stopped before can only be marked as lost. */
    void stop(Allocation allocation, StopReason reason, int followUp) {
        if (reason == StopReason.LOST || !allocation.isServerTerminal()) {
            stop(allocation.id(), reason, followUp);
        }
    }

    /** The same for an allocation that was not stopped before. */
    void stop(AllocationId id, StopReason reason, int followUp) {
        if (stopped.add(id)) {
            stops.add(new Plan.Stop(id, reason == StopReason.LOST, reason, followUp));
        }
    }

    boolean isStopped(AllocationId id) {
        return stopped.contains(id);
    }

    /**
     * Schedules follow-ups for the allocations; those due within five seconds of the first are combined.
     *
     * @return the position of its follow-up for each allocation, from 1
     */
    Map<AllocationId, Integer> scheduleFollowUps(List<RescheduleSplit.Due> dues, Evaluation.Trigger trigger) {
        List<RescheduleSplit.Due> sorted = new ArrayList<>(dues);
        sorted.sort(Comparator.comparingLong(RescheduleSplit.Due::atMs));
        Map<AllocationId, Integer> positions = new HashMap<>();
        long openedMs = 0;
        boolean isOpen = false;
        for (RescheduleSplit.Due due : sorted) {
            if (!isOpen || due.atMs() - openedMs >= BATCH_MS) {
                isOpen = true;
                openedMs = due.atMs();
                followUps.add(new Plan.FollowUp(trigger, openedMs));
            }
            positions.put(due.allocation().id(), followUps.size());
        }
        return positions;
    }

    /** Destructive updates come first, as they free resources that the others may need. */
    List<ReconcileResult.Placement> placements() {
        if (destructive.isEmpty()) {
            return places;
        }
        List<ReconcileResult.Placement> all = new ArrayList<>(destructive);
        all.addAll(places);
        return all;
    }
}
