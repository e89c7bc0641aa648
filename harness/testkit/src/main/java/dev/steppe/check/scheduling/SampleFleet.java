package dev.steppe.check.scheduling;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow.Eligibility;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.state.DescribedState;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * Pairs of nodes, jobs and running allocations, generated from a seed. The nodes of a pair differ only in unique
 * properties: id, name, {@code unique.} attributes and capacity.
 */
final class SampleFleet {
    static final int PAIR_COUNT = 12;
    private static final int ALLOCATION_COUNT = 40;

    private final List<Node> nodes = new ArrayList<>();
    private final List<JobVersion> jobs = new ArrayList<>();
    private final List<String> places = new ArrayList<>();

    SampleFleet(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        for (int i = 0; i < PAIR_COUNT; i++) {
            String datacenter = "dc" + random.nextInt(3);
            String nodeClass = List.of("", "small", "large").get(random.nextInt(3));
            String kernel = List.of("linux", "windows").get(random.nextInt(2));
            String rack = "r" + i;
            for (int twin = 0; twin < 2; twin++) {
                String id = "node-" + i + "-" + Long.toHexString(random.nextLong());
                nodes.add(new Node(
                        id,
                        "name-" + id,
                        datacenter,
                        nodeClass,
                        new TreeMap<>(Map.of("kernel.name", kernel, "unique.hostname", "host-" + id)),
                        new TreeMap<>(Map.of("rack", rack)),
                        new Resources(4_000 + random.nextInt(20_000), 8_192 + random.nextInt(65_536), 200_000)));
            }
        }
        for (int i = 0; i < 4; i++) {
            Task task = Task.of("main", "exec", 100 + random.nextInt(900), 64 + random.nextInt(400));
            jobs.add(new JobVersion(
                    Job.of("job-" + i, TaskGroup.of("group", 1 + random.nextInt(9), task)),
                    0,
                    0,
                    i + 1,
                    false,
                    false,
                    0,
                    new JobVersion.Indexes(1, 1, 1, 0)));
        }
        for (int i = 0; i < ALLOCATION_COUNT; i++) {
            places.add(nodes.get(random.nextInt(nodes.size())).id());
        }
    }

    /** The nodes; those of a pair are adjacent. */
    List<Node> nodes() {
        return nodes;
    }

    List<JobVersion> jobs() {
        return jobs;
    }

    /** The fleet as a state view; {@code reversed} inserts the rows in reverse order. */
    StateView view(boolean reversed) {
        DescribedState state = new DescribedState();
        jobs.forEach(state::putJob);
        for (int i = 0; i < nodes.size(); i++) {
            Node node = nodes.get(reversed ? nodes.size() - 1 - i : i);
            state.putNode(node, NodeStatus.READY, Eligibility.ELIGIBLE, 1);
        }
        for (int i = 0; i < places.size(); i++) {
            JobVersion job = jobs.get(i % jobs.size());
            TaskGroup group = job.spec().groups().get(0);
            state.putAllocation(new Allocation(
                    AllocationId.of(1, reversed ? places.size() - i : i + 1, 0),
                    new Allocation.Slot(job.key(), group.name(), i),
                    places.get(i),
                    new Allocation.Origin(1, 0, 0),
                    group.resources(),
                    null,
                    0,
                    Allocation.Status.PENDING,
                    1,
                    1));
        }
        return state.view(1, 1);
    }
}
