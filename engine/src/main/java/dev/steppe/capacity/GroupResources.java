package dev.steppe.capacity;

import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Node;

/**
 * Resources that one allocation of a group needs on a node, including the CPU shares of its reserved cores, which
 * depend on the node ({@code engine/docs/reference/feasibility.md#resources-of-a-group}). Computed once for many
 * allocations.
 *
 * @param shares resources that do not depend on the node
 * @param coreCount number of reserved cores
 */
public record GroupResources(Resources shares, int coreCount) {
    public static GroupResources of(TaskGroup group) {
        int coreCount = 0;
        for (Task task : group.tasks()) {
            coreCount += task.needs().coreCount();
        }
        return new GroupResources(group.resources(), coreCount);
    }

    /**
     * The resources needed on {@code node}; the same object for all nodes if no cores are reserved. Nodes may register
     * any value per core: an overflow becomes the largest int, which no node has free.
     */
    public Resources on(Node node) {
        if (coreCount == 0) {
            return shares;
        }
        long coreMhz = Math.max(0, node.equipment().cores().coreMhz());
        long cpuMhz = Math.min(Integer.MAX_VALUE, shares.cpuMhz() + coreCount * coreMhz);
        return shares.withCpuMhz((int) cpuMhz);
    }
}
