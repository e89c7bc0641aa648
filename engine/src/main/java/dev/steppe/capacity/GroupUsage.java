package dev.steppe.capacity;

import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.DeviceGroup;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Usage;
import dev.steppe.model.quota.DeviceNames;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What one allocation of a group takes from a quota, before it is placed.
 *
 * @param least the part of the usage that is the same on any node
 * @param dependsOnNode whether {@link #on} can differ from {@code least}
 */
public record GroupUsage(GroupResources resources, Usage least, boolean dependsOnNode) {
    /**
     * The usage of the group; {@code config} has the overrides of the job's pool, and {@code level} is the region's.
     */
    public static GroupUsage of(TaskGroup group, SchedulerConfig config, int level) {
        int memoryMaxMb = config.memoryOversubscription() ? MemoryMax.of(group) : 0;
        Usage least = Usage.of(group, memoryMaxMb).with(GroupAmounts.ofNode(group, level));
        return new GroupUsage(
                GroupResources.of(group),
                least,
                least.coreCount() != 0 || !least.devices().isEmpty());
    }

    /**
     * The usage on this node: with the CPU of its cores, and with the model of each device if the node leaves no
     * choice.
     */
    public Usage on(Node node) {
        if (!dependsOnNode()) {
            return least;
        }
        SortedMap<String, Long> devices = new TreeMap<>();
        least.devices().forEach((name, thousandths) -> devices.merge(modelOf(name, node), thousandths, Long::sum));
        return new Usage(
                resources.on(node).cpuMhz(),
                least.coreCount(),
                least.memoryMb(),
                least.memoryMaxMb(),
                least.unboundedCount(),
                devices,
                least.amounts());
    }

    /** The only model of the node that {@code name} covers; else that name. */
    private static String modelOf(String name, Node node) {
        String model = name;
        int count = 0;
        for (DeviceGroup group : node.equipment().devices()) {
            String id = group.id();
            if (DeviceNames.covers(name, id)) {
                model = id;
                count++;
            }
        }
        return count == 1 ? model : name;
    }
}
