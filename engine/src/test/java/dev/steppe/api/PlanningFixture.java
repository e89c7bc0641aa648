package dev.steppe.api;

import dev.steppe.model.condition.Constraint;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Assignment;
import java.util.List;
import java.util.stream.IntStream;

/** Nodes, jobs and running work for tests of {@link Planning}. */
final class PlanningFixture {
    private PlanningFixture() {}

    /** The nodes n0, n1 and so on, in the racks r0 to r3. Each has 1,000 of CPU, of memory and of the amount mbit. */
    static List<Node> nodes(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> Node.of("n" + i, "dc1", new Resources(1_000, 1_000, 100_000))
                        .withMeta("rack", "r" + i % 4)
                        .withAmount("mbit", 1_000))
                .toList();
    }

    /** A service with the group g. */
    static Job job(String id, int count, int cpuMhz) {
        return Job.of(id, TaskGroup.of("g", count, Task.of("run", "exec", cpuMhz, 10)));
    }

    /** The services j0, j1 and so on, each with one allocation of so much CPU. */
    static List<Job> jobs(int... sizes) {
        return IntStream.range(0, sizes.length)
                .mapToObj(i -> job("j" + i, 1, sizes[i]))
                .toList();
    }

    /** The first allocation of each job, on the nodes with these numbers. */
    static List<Assignment> on(List<Job> jobs, int... nodes) {
        return IntStream.range(0, nodes.length)
                .mapToObj(i -> Assignment.of(jobs.get(i), "g", 0, "n" + nodes[i]))
                .toList();
    }

    /** The first allocations of the job, on the nodes with these numbers. */
    static List<Assignment> on(Job job, int... nodes) {
        return IntStream.range(0, nodes.length)
                .mapToObj(i -> Assignment.of(job, "g", i, "n" + nodes[i]))
                .toList();
    }

    /** The same job with an affinity for the rack. */
    static Job preferring(String rack, Job job) {
        Constraint inRack = new Constraint("${meta.rack}", "=", rack);
        return job.withGroups(List.of(job.groups().get(0).withAffinity(inRack, 100)));
    }
}
