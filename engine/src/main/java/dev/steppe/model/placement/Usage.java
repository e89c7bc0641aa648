package dev.steppe.model.placement;

import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.DeviceAsk;
import dev.steppe.model.node.DeviceGroup;
import dev.steppe.model.node.Node;

/**
 * Sums of the resources that namespaces compete for.
 *
 * @param deviceThousandths 1,000 for each whole device, of any kind
 */
public record Usage(long cpuMhz, long memoryMb, long deviceThousandths) {
    /** Nothing. */
    public static final Usage NONE = new Usage(0, 0, 0);

    private static final long WHOLE_DEVICE = 1_000;

    /** What the allocation uses while it is live. */
    public static Usage of(Allocation allocation) {
        long thousandths = 0;
        for (Held.Device device : allocation.held().devices()) {
            thousandths += device.thousandths() == 0
                    ? WHOLE_DEVICE * device.instances().size()
                    : device.thousandths();
        }
        return new Usage(allocation.resources().cpuMhz(), allocation.resources().memoryMb(), thousandths);
    }

    /** What one allocation of the group would use, without the CPU of reserved cores, which depends on the node. */
    public static Usage of(TaskGroup group) {
        long thousandths = 0;
        for (Task task : group.tasks()) {
            for (DeviceAsk device : task.needs().devices()) {
                thousandths += WHOLE_DEVICE * device.count() + device.thousandths();
            }
        }
        Resources resources = group.resources();
        return new Usage(resources.cpuMhz(), resources.memoryMb(), thousandths);
    }

    /** What the node has for allocations. */
    public static Usage capacityOf(Node node) {
        long deviceCount = 0;
        for (DeviceGroup group : node.equipment().devices()) {
            deviceCount += group.instances().size();
        }
        return new Usage(node.capacity().cpuMhz(), node.capacity().memoryMb(), WHOLE_DEVICE * deviceCount);
    }

    /** The sum. */
    public Usage plus(Usage other) {
        return new Usage(cpuMhz + other.cpuMhz, memoryMb + other.memoryMb, deviceThousandths + other.deviceThousandths);
    }

    /** Each amount times {@code factor}, which may be negative. */
    public Usage times(long factor) {
        return new Usage(cpuMhz * factor, memoryMb * factor, deviceThousandths * factor);
    }
}
