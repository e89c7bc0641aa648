package dev.steppe.replay;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Node;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Converts a trace to nodes and jobs. An order becomes a batch job with a group for each flavor; a virtual CPU is 1,000
 * MHz. Nodes have 128, 192 or 256 CPUs at random, with 4 GiB each, so that at the peak of the published trace 88 % of
 * the CPUs of 20,000 nodes are allocated. Owned by one thread, since it caches groups.
 */
final class VmWorkload {
    static final int MHZ_PER_VCPU = 1_000;

    private static final int[] NODE_VCPUS = {128, 192, 256};
    private static final int MB_PER_VCPU = 4_096;
    private static final int COUNT_REMEMBERED = 64;

    private final List<Flavor> flavors;
    private final TaskGroup[][] groups; // by flavor and count
    /** For orders of one flavor, by their group. Look-up only, never iterated. */
    private final IdentityHashMap<TaskGroup, Job> templates = new IdentityHashMap<>();

    VmWorkload(List<Flavor> flavors) {
        this.flavors = List.copyOf(flavors);
        groups = new TaskGroup[flavors.size()][COUNT_REMEMBERED];
    }

    /** Generates nodes that depend only on their number and the seed. */
    static List<Node> nodes(int nodeCount, long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        List<Node> nodes = new ArrayList<>(nodeCount);
        for (int i = 0; i < nodeCount; i++) {
            int vcpuCount = NODE_VCPUS[random.nextInt(NODE_VCPUS.length)];
            nodes.add(Node.of(
                    nameOf(i),
                    "dc1",
                    new Resources(vcpuCount * MHZ_PER_VCPU, vcpuCount * MB_PER_VCPU, TraceJobs.DISK_CAPACITY_MB)));
        }
        return nodes;
    }

    /** At least five digits. Not {@code String.format}, whose regular expressions would be compiled for this alone. */
    private static String nameOf(int number) {
        String digits = Integer.toString(number);
        return "node-" + "0".repeat(Math.max(0, 5 - digits.length())) + digits;
    }

    Job job(String id, VmOrder order) {
        List<TaskGroup> wanted = new ArrayList<>(2);
        for (int flavor = 0; flavor < flavors.size(); flavor++) {
            if (order.count(flavor) > 0) {
                wanted.add(group(flavor, order.count(flavor)));
            }
        }
        if (wanted.size() != 1 || wanted.get(0).count() >= COUNT_REMEMBERED) {
            return TraceJobs.job(id, wanted);
        }
        // A server finds the template when it decodes a job, and nothing is decoded in a replay.
        Job template = templates.computeIfAbsent(wanted.get(0), group -> TraceJobs.job(id, wanted));
        return template.named(new JobKey(template.key().namespace(), id), id);
    }

    private TaskGroup group(int flavor, int count) {
        if (count >= COUNT_REMEMBERED) {
            return newGroup(flavors.get(flavor), count);
        }
        TaskGroup known = groups[flavor][count];
        if (known == null) {
            known = newGroup(flavors.get(flavor), count);
            groups[flavor][count] = known;
        }
        return known;
    }

    static TaskGroup newGroup(Flavor flavor, int count) {
        Task machine = Task.of("machine", "qemu", flavor.vcpuCount() * MHZ_PER_VCPU, flavor.memoryMb());
        return TraceJobs.group(flavor.name(), count, machine);
    }
}
