package dev.steppe.offline;

import dev.steppe.command.Command.AdoptJobs.Running;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.Topology;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Assignment;
import dev.steppe.model.placement.PlannedWork;
import dev.steppe.planner.PlacementTrial;
import dev.steppe.planner.PlacementTrial.Work;
import dev.steppe.search.fleet.Wanted;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;

/**
 * Hands the planner's placements to a search, and stores its result. Jobs on every node and gangs with a topology stay
 * as the planner has placed them.
 */
final class Repacking {
    private Repacking() {}

    /**
     * Stores the work that stays, and returns the rest. {@code region} has the jobs, and nothing of {@code planned}. Of
     * each group, no more allocations are wanted than the fleet could take.
     */
    static List<Wanted> prepare(OfflineRegion region, PlannedWork planned, List<Job> jobs, LongConsumer heap) {
        heap.accept(PlanningSize.leastOfSearch(
                planned.assignments().stream()
                        .filter(each -> !staysPut(each.job()))
                        .count(),
                0));
        Map<Allocation.Slot, String> nodeIds = new HashMap<>(); // look-up only
        for (Assignment each : planned.assignments()) {
            if (staysPut(each.job())) {
                region.add(
                        each.job().key(),
                        List.of(new Running(each.group().name(), each.slot().ordinal(), each.nodeId(), each.held())));
            } else {
                nodeIds.put(each.slot(), each.nodeId());
            }
        }
        region.commit();
        StateView view = region.view();
        FleetCapacity capacity = FleetCapacity.of(IntStream.range(0, view.nodeCount())
                .mapToObj(node -> view.nodeAt(node).node())
                .toList());
        long liveCount = IntStream.range(0, view.nodeCount())
                .mapToLong(view::liveCountOn)
                .sum();
        List<Wanted> wanted = new ArrayList<>();
        for (Job job : jobs.stream().filter(job -> !staysPut(job)).toList()) {
            JobVersion version = Objects.requireNonNull(view.job(job.key()));
            job.groups().forEach(group -> addGroup(new Work(version, group, 0), view, capacity, nodeIds, wanted));
            heap.accept(PlanningSize.leastOfSearch(liveCount + wanted.size(), nodeIds.size()));
        }
        return wanted;
    }

    private static boolean staysPut(Job job) {
        return job.type().isOnEveryNode() || !Topology.of(job).isNone();
    }

    private static void addGroup(
            Work sample,
            StateView view,
            FleetCapacity capacity,
            Map<Allocation.Slot, String> nodeIds,
            List<Wanted> wanted) {
        Job job = sample.version().spec();
        TaskGroup group = sample.group();
        BitSet taken = new BitSet(); // by work that runs or has succeeded
        for (AllocationCursor row = view.cursorOfJob(job.key()); row.next(); ) {
            if (row.group().equals(group.name())) {
                taken.set(row.ordinal());
            }
        }
        // The search does not count limits.
        boolean mayGrow = (job.allAtOnce() ? job.groups() : List.of(group))
                .stream().allMatch(each -> each.limits().isEmpty());
        // A gang is wanted whole or not at all. Its members that have succeeded take no room.
        int doneMax = view.allocationCountOf(job.key());
        boolean mayBeWhole = !job.allAtOnce()
                || job.groups().stream().allMatch(each -> each.count() - doneMax <= capacity.countMax(each));
        int end = wanted.size() + (!mayBeWhole ? 0 : job.allAtOnce() ? group.count() : capacity.countMax(group));
        for (int ordinal = taken.nextClearBit(0); ordinal < group.count(); ordinal = taken.nextClearBit(ordinal + 1)) {
            Work work = new Work(sample.version(), group, ordinal);
            String nodeId = nodeIds.get(work.slot());
            if (nodeId != null) {
                wanted.add(new Wanted(
                        work, Objects.requireNonNull(view.node(nodeId)).ordinal(), null));
            } else if (mayGrow && wanted.size() < end) {
                wanted.add(new Wanted(work, PlacementTrial.NO_NODE, null));
            }
        }
    }

    /** Stores provisional rows that the planner has checked. */
    static void store(OfflineRegion region, List<Allocation> placements) {
        for (Allocation row : placements) {
            region.add(
                    row.slot().job(),
                    List.of(new Running(row.slot().group(), row.slot().ordinal(), row.nodeId(), row.held())));
        }
        region.commit();
    }
}
