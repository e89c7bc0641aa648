package dev.steppe.reconcile;

import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Plan;
import dev.steppe.reconcile.ReconcileResult.Placement;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** Collects the changes of a system job, group by group. */
final class SystemReconcileDraft {
    final List<Plan.Stop> stops = new ArrayList<>();
    private final List<Plan.Mark> marks = new ArrayList<>();
    final List<Plan.InPlace> updates = new ArrayList<>();
    final SortedMap<String, Integer> queued = new TreeMap<>();
    private final List<Placement> updated = new ArrayList<>();
    private final List<Placement> placed = new ArrayList<>();
    private final List<Placement> waiting = new ArrayList<>();

    void stop(Allocation allocation, Plan.StopReason reason) {
        stops.add(new Plan.Stop(allocation.id(), reason == Plan.StopReason.LOST, reason));
    }

    void mark(Allocation allocation, Plan.MarkKind kind) {
        marks.add(new Plan.Mark(allocation.id(), kind, 0));
    }

    void add(Placement wanted, NodePlacement nodePlacement) {
        if (!nodePlacement.hasCapacity()) {
            waiting.add(wanted);
            queued.merge(wanted.group(), 1, Integer::sum);
        } else if (wanted.stop() == null) {
            placed.add(wanted);
        } else {
            updated.add(wanted);
        }
    }

    /** The allocations to stop, whether or not anything can be placed. */
    Set<AllocationId> stopped() {
        Set<AllocationId> stopped = new HashSet<>(); // never iterated
        stops.forEach(stop -> stopped.add(stop.id()));
        return stopped;
    }

    /** The marks, without those of allocations that are, or may be, stopped. */
    List<Plan.Mark> marks() {
        Set<AllocationId> stopped = stopped();
        for (Placement placement : placements()) {
            Plan.Stop stop = placement.stop();
            if (stop != null) {
                stopped.add(stop.id());
            }
        }
        return marks.stream().filter(mark -> !stopped.contains(mark.id())).toList();
    }

    /**
     * Replacements come first, as they free resources that the others may need; allocations without capacity come last.
     */
    List<Placement> placements() {
        List<Placement> all = new ArrayList<>(updated);
        all.addAll(placed);
        all.addAll(waiting);
        return all;
    }

    /** The first node without capacity for a wanted allocation; empty = none. */
    String blockedNodeId() {
        return waiting.isEmpty() ? "" : waiting.get(0).onlyNodeId();
    }
}
