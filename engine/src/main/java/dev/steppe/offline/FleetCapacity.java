package dev.steppe.offline;

import dev.steppe.claim.NodeAmounts;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Node;
import java.util.List;

/** The CPU, memory and disk of all nodes together, which bound how many allocations a search needs to know. */
record FleetCapacity(long cpuMhz, long memoryMb, long diskMb) {
    static FleetCapacity of(List<Node> nodes) {
        return new FleetCapacity(
                nodes.stream().mapToLong(node -> node.capacity().cpuMhz()).sum(),
                nodes.stream().mapToLong(node -> node.capacity().memoryMb()).sum(),
                nodes.stream().mapToLong(node -> node.capacity().diskMb()).sum());
    }

    /**
     * An upper bound on the allocations of the group in any arrangement. For example, of 50,000 allocations with one
     * core each, ten nodes of 64 cores hold at most 640.
     */
    int countMax(TaskGroup group) {
        NodeAmounts need = NodeAmounts.of(group);
        long count = Math.min(quotient(cpuMhz, need.cpuMhz()), quotient(memoryMb, need.memoryMb()));
        return (int) Math.min(group.count(), Math.min(count, quotient(diskMb, need.diskMb())));
    }

    private static long quotient(long supply, long need) {
        return need <= 0 ? Long.MAX_VALUE : supply / need;
    }
}
