package dev.steppe.benchmarks.place;

import dev.steppe.bench.place.Churn;
import dev.steppe.bench.place.FleetColumns;
import dev.steppe.bench.place.PlannedRegion;
import dev.steppe.bench.place.Preference;
import dev.steppe.benchmarks.baseline.GroupLoop;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.condition.Preferences;
import dev.steppe.model.condition.Spread;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Node;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Equal, empty nodes in two datacenters and {@code rackCount} racks, and service jobs that may use half of the racks.
 * An allocation takes a fifth of a node. Owned by one thread.
 */
public final class SuiteWorld {
    private static final int CAPACITY = 32_000; // MHz and MiB
    /** Resources of an allocation, MHz and MiB. */
    public static final int REQUEST_COUNT = 6_000;

    private static final String RACK = "${meta.rack}";

    private final int nodeCount;
    private final int rackCount;
    private final PlannedRegion region;
    private int jobCount;

    public SuiteWorld(int nodeCount, int rackCount) {
        this.nodeCount = nodeCount;
        this.rackCount = rackCount;
        List<Node> nodes = new ArrayList<>(nodeCount);
        for (int i = 0; i < nodeCount; i++) {
            String id = "node-" + i;
            nodes.add(new Node(
                    id,
                    id,
                    "dc" + (1 + i % 2),
                    "",
                    new TreeMap<>(),
                    new TreeMap<>(Map.of("rack", "r" + i % rackCount)),
                    new Resources(CAPACITY, CAPACITY, 100_000)));
        }
        region = new PlannedRegion(nodes);
    }

    /**
     * Registers a job of {@code count} allocations without placing it; returns its evaluation with the view that
     * contains it.
     */
    public Churn.Step request(int count, Preference preference) {
        TaskGroup group = TaskGroup.of("web", count, Task.of("server", "exec", REQUEST_COUNT, REQUEST_COUNT));
        Preferences preferences = preference == Preference.SPREAD
                ? new Preferences(List.of(), List.of(new Spread(RACK, 100, List.of())))
                : Preferences.NONE;
        String racks = IntStream.range(0, rackCount / 2).mapToObj(i -> "r" + i).collect(Collectors.joining(","));
        Job job = Job.of("suite-" + jobCount++, group.with(preferences, group.policies(), group.needs()))
                .withConstraints(List.of(new Constraint(RACK, Constraint.Operator.SET_CONTAINS_ANY, racks)));
        return region.submit(List.of(job)).get(0);
    }

    /** The most allocations of a job that fit. */
    int allocationsMax() {
        return usableNodes().length * (CAPACITY / REQUEST_COUNT);
    }

    /** The plain loop over the same nodes. */
    public GroupLoop loop() {
        int[] rackOf = IntStream.range(0, nodeCount).map(i -> i % rackCount).toArray();
        return new GroupLoop(FleetColumns.of(region.view()), usableNodes(), rackOf);
    }

    private int[] usableNodes() {
        return IntStream.range(0, nodeCount)
                .filter(i -> i % rackCount < rackCount / 2)
                .toArray();
    }
}
