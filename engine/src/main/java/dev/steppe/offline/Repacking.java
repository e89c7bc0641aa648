package dev.steppe.offline;

import dev.steppe.command.Command.AdoptJobs.Running;
import dev.steppe.feasible.GroupFeasibility;
import dev.steppe.feasible.PlacementConstraints;
import dev.steppe.feasible.PluginChecks;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Assignment;
import dev.steppe.model.placement.PlannedWork;
import dev.steppe.planner.NodeAmounts;
import dev.steppe.planner.PlacementTrial;
import dev.steppe.planner.PlacementTrial.Work;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.agrona.collections.IntArrayList;

/**
 * Presents planned work to a {@link PackingSearch}, and stores what the planner accepts of the result. Work whose nodes
 * were chosen for more than capacity stays: that with affinities or spreads, of gangs, and of jobs on every node. Used
 * once.
 */
final class Repacking implements Packing.Rules {
    /** A trial keeps what it has withdrawn, and is begun anew after so many withdrawals. */
    private static final int WITHDRAWALS_MIN = 256;

    private final OfflineRegion region;
    private final Scarcity scarcity;
    private final PluginChecks checks;
    private final StateView view;
    private final List<Work> works = new ArrayList<>();
    private final List<Packing.Item> items = new ArrayList<>();
    private final List<GroupFeasibility> feasibilities = new ArrayList<>();
    private final IntArrayList firstNodes = new IntArrayList(0, Integer.MIN_VALUE);
    /** Has only the items with rules, while the search runs. */
    private final PlacementTrial trial;

    private final SortedMap<Integer, Allocation> tried = new TreeMap<>(); // by item
    private int withdrawalCount;

    /** {@code region} has the jobs, and nothing of {@code planned}. */
    Repacking(OfflineRegion region, Scarcity scarcity, PluginChecks checks, PlannedWork planned, List<Job> jobs) {
        this.region = region;
        this.scarcity = scarcity;
        this.checks = checks;
        Map<Allocation.Slot, String> nodeIds = new HashMap<>(); // look-up only
        for (Assignment each : planned.assignments()) {
            if (staysPut(
                    new Work(Objects.requireNonNull(region.view().job(each.job().key())), each.group(), 0))) {
                region.add(
                        each.job().key(),
                        List.of(new Running(each.group().name(), each.slot().ordinal(), each.nodeId(), each.held())));
            } else {
                nodeIds.put(each.slot(), each.nodeId());
            }
        }
        region.commit();
        view = region.view();
        trial = new PlacementTrial(view, List.of(), checks);
        for (Job job : jobs) {
            JobVersion version = Objects.requireNonNull(view.job(job.key()));
            job.groups().stream()
                    .map(group -> new Work(version, group, 0))
                    .filter(work -> !staysPut(work))
                    .forEach(work -> addGroup(work, nodeIds));
        }
    }

    private static boolean staysPut(Work work) {
        Job job = work.version().spec();
        return job.type().isOnEveryNode() || job.isGang() || work.hasPreferences();
    }

    private void addGroup(Work sample, Map<Allocation.Slot, String> nodeIds) {
        Job job = sample.version().spec();
        TaskGroup group = sample.group();
        NodeAmounts needs = NodeAmounts.withSlotOf(group);
        boolean hasRules = checks.seeNeighbours()
                || PlacementConstraints.matter(job, group)
                || !group.needs().network().ports().isEmpty()
                || needs.hasInstances();
        Packing.Item item = new Packing.Item(needs, scarcity.sizeOf(needs), job.priority(), hasRules);
        GroupFeasibility feasibility = trial.feasibilityOf(sample);
        BitSet taken = new BitSet(); // by work that runs or has succeeded
        for (AllocationCursor row = view.cursorOfJob(job.key()); row.next(); ) {
            if (row.group().equals(group.name())) {
                taken.set(row.ordinal());
            }
        }
        boolean mayGrow = group.limits().isEmpty(); // The search does not count limits.
        for (int ordinal = taken.nextClearBit(0); ordinal < group.count(); ordinal = taken.nextClearBit(ordinal + 1)) {
            Work work = new Work(sample.version(), group, ordinal);
            String nodeId = nodeIds.get(work.slot());
            if (nodeId != null || mayGrow) {
                works.add(work);
                items.add(item);
                feasibilities.add(feasibility);
                firstNodes.addInt(nodeId == null ? Packing.NO_BIN : ordinalOf(nodeId));
            }
        }
    }

    /** Places more of the work if it can, and then, if it {@code packs}, on fewer nodes. */
    void improve(long seed, long steps, boolean packs) {
        List<Packing.Bin> bins = IntStream.range(0, view.nodeCount())
                .mapToObj(node -> {
                    NodeAmounts room = NodeAmounts.freeWithSlotsOn(node, view);
                    return new Packing.Bin(
                            room, scarcity.sizeOf(room), view.nodeAt(node).isReady(), BatchPlanner.isUsed(node, view));
                })
                .toList();
        Packing packing = new Packing(items, bins, scarcity.dimensions(), this);
        int[] nodes = new PackingSearch(packing, firstNodes.toIntArray(), seed, steps).improve(packs);
        trial.reset(view);
        for (int item = 0; item < nodes.length; item++) {
            Allocation row = nodes[item] == Packing.NO_BIN ? null : trial.place(works.get(item), nodes[item]);
            if (row != null) {
                region.add(
                        row.slot().job(),
                        List.of(new Running(row.slot().group(), row.slot().ordinal(), row.nodeId(), row.held())));
            }
        }
        region.commit();
    }

    @Override
    public boolean isFeasible(int item, int bin) {
        return feasibilities.get(item).meetsRequirements(bin);
    }

    @Override
    public boolean admits(int item, int bin) {
        return trial.violation(works.get(item), bin) == null;
    }

    @Override
    public boolean add(int item, int bin) {
        Allocation row = trial.place(works.get(item), bin);
        if (row != null) {
            tried.put(item, row);
        }
        return row != null;
    }

    @Override
    public void remove(int item) {
        Optional.ofNullable(tried.remove(item)).ifPresent(trial::withdraw);
        if (++withdrawalCount > Math.max(WITHDRAWALS_MIN, tried.size())) {
            withdrawalCount = 0;
            trial.reset(view);
            SortedMap<Integer, Allocation> before = new TreeMap<>(tried);
            tried.clear();
            before.forEach((other, row) -> add(other, ordinalOf(row.nodeId())));
        }
    }

    private int ordinalOf(String nodeId) {
        return Objects.requireNonNull(view.node(nodeId)).ordinal();
    }
}
