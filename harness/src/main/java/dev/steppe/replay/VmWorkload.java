package dev.steppe.replay;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Node;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Converts a trace to nodes and jobs. An order becomes a batch job with a group for each flavor; a virtual CPU is 1,000
 * MHz. Nodes have 128, 192 or 256 CPUs at random, with 4 GiB each, so that at the peak of the published trace 88 % of
 * the CPUs of 20,000 nodes are allocated. Stateless.
 */
final class VmWorkload {
    static final int MHZ_PER_VCPU = 1_000;

    private static final int[] NODE_VCPUS = {128, 192, 256};
    private static final int MB_PER_VCPU = 4_096;

    private VmWorkload() {}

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

    static Job job(String id, VmOrder order, List<Flavor> flavors) {
        List<TaskGroup> wanted = new ArrayList<>(2);
        for (int flavor = 0; flavor < flavors.size(); flavor++) {
            if (order.count(flavor) > 0) {
                wanted.add(newGroup(flavors.get(flavor), order.count(flavor)));
            }
        }
        return TraceJobs.job(id, wanted);
    }

    static TaskGroup newGroup(Flavor flavor, int count) {
        Task machine = Task.of("machine", "qemu", flavor.vcpuCount() * MHZ_PER_VCPU, flavor.memoryMb());
        return TraceJobs.group(flavor.name(), count, machine);
    }
}
