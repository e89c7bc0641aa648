package dev.steppe.model.placement;

import dev.steppe.base.Internal;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.job.OrderedCopy;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.DeviceAsk;
import dev.steppe.model.node.DeviceGroup;
import dev.steppe.model.node.Node;
import java.util.Collections;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Sums of the resources that namespaces compete for.
 *
 * @param coreCount reserved cores
 * @param memoryMaxMb memory limits; an allocation with no higher limit, or none at all, counts with its memory
 * @param unboundedCount allocations without a memory limit
 * @param devices thousandths of devices by name, without zeros
 * @param amounts named amounts of nodes
 */
public record Usage(
        long cpuMhz,
        long coreCount,
        long memoryMb,
        long memoryMaxMb,
        long unboundedCount,
        SortedMap<String, Long> devices,
        NamedAmounts amounts) {
    /** Nothing. */
    public static final Usage NONE = new Usage(0, 0, 0, 0, 0, Collections.emptySortedMap());

    /** The thousandths of one device. */
    public static final long WHOLE_DEVICE = 1_000;

    /** Takes an ordered copy. */
    public Usage {
        // JSON that an earlier release wrote lacks this.
        amounts = Objects.requireNonNullElse(amounts, NamedAmounts.NONE);
        devices = OrderedCopy.of(devices);
    }

    /** A usage without named amounts. */
    public Usage(
            long cpuMhz,
            long coreCount,
            long memoryMb,
            long memoryMaxMb,
            long unboundedCount,
            SortedMap<String, Long> devices) {
        this(cpuMhz, coreCount, memoryMb, memoryMaxMb, unboundedCount, devices, NamedAmounts.NONE);
    }

    /** A copy with other named amounts. */
    @Internal
    public Usage with(NamedAmounts other) {
        return other.equals(amounts)
                ? this
                : new Usage(cpuMhz, coreCount, memoryMb, memoryMaxMb, unboundedCount, devices, other);
    }

    /** What the allocation uses while it is live. */
    public static Usage of(Allocation allocation) {
        return of(allocation.resources(), allocation.held());
    }

    /** What an allocation with these amounts and parts uses. */
    public static Usage of(Resources resources, Held held) {
        SortedMap<String, Long> devices = held.devices().isEmpty() ? NONE.devices : new TreeMap<>();
        for (Held.Device device : held.devices()) {
            long whole = WHOLE_DEVICE * device.instances().size();
            devices.merge(device.group(), device.thousandths() == 0 ? whole : device.thousandths(), Long::sum);
        }
        return of(resources, held.cores().size(), held.memoryMaxMb(), devices).with(held.amounts());
    }

    /**
     * What one allocation of the group would use, without the CPU of reserved cores, which depends on the node. Devices
     * have the names by which the tasks request them.
     *
     * @param memoryMaxMb as in {@link Held}
     */
    public static Usage of(TaskGroup group, int memoryMaxMb) {
        SortedMap<String, Long> devices = new TreeMap<>();
        long coreCount = 0;
        for (Task task : group.tasks()) {
            coreCount += task.needs().coreCount();
            for (DeviceAsk device : task.needs().devices()) {
                devices.merge(device.name(), WHOLE_DEVICE * device.count() + device.thousandths(), Long::sum);
            }
        }
        return of(group.resources(), coreCount, memoryMaxMb, devices).with(group.amounts());
    }

    /** What one allocation of the group would use without a higher memory limit. */
    public static Usage of(TaskGroup group) {
        return of(group, 0);
    }

    private static Usage of(Resources resources, long coreCount, int memoryMaxMb, SortedMap<String, Long> devices) {
        int memoryMb = resources.memoryMb();
        return new Usage(
                resources.cpuMhz(),
                coreCount,
                memoryMb,
                Math.max(memoryMb, memoryMaxMb),
                memoryMaxMb < 0 ? 1 : 0,
                devices);
    }

    /** The CPU, memory and devices that the node has for allocations. */
    public static Usage capacityOf(Node node) {
        SortedMap<String, Long> devices = new TreeMap<>();
        for (DeviceGroup group : node.equipment().devices()) {
            if (!group.instances().isEmpty()) {
                devices.merge(group.id(), WHOLE_DEVICE * group.instances().size(), Long::sum);
            }
        }
        return of(node.capacity(), 0, 0, devices);
    }

    /** The thousandths of all devices, of any kind. */
    public long deviceThousandths() {
        long sum = 0;
        for (long thousandths : devices.values()) {
            sum += thousandths;
        }
        return sum;
    }

    /** The sum. */
    public Usage plus(Usage other) {
        return other.isNone() ? this : plus(other, 1);
    }

    /** The difference, which may be negative. */
    public Usage minus(Usage other) {
        return other.isNone() ? this : plus(other, -1);
    }

    /** Each amount times {@code factor}, which may be negative. */
    public Usage times(long factor) {
        return NONE.plus(this, factor);
    }

    /** By how much each of these amounts exceeds what {@code other} has. */
    @Internal
    public Usage beyond(Usage other) {
        Usage difference = minus(other);
        SortedMap<String, Long> more = new TreeMap<>(difference.devices);
        more.values().removeIf(thousandths -> thousandths < 0);
        return new Usage(
                Math.max(0, difference.cpuMhz),
                Math.max(0, difference.coreCount),
                Math.max(0, difference.memoryMb),
                Math.max(0, difference.memoryMaxMb),
                Math.max(0, difference.unboundedCount),
                more,
                amounts.beyond(other.amounts));
    }

    private boolean isNone() {
        return (cpuMhz | coreCount | memoryMb | memoryMaxMb | unboundedCount) == 0
                && devices.isEmpty()
                && amounts.isEmpty();
    }

    private Usage plus(Usage other, long factor) {
        return new Usage(
                cpuMhz + other.cpuMhz * factor,
                coreCount + other.coreCount * factor,
                memoryMb + other.memoryMb * factor,
                memoryMaxMb + other.memoryMaxMb * factor,
                unboundedCount + other.unboundedCount * factor,
                other.devices.isEmpty() ? devices : devicesPlus(other, factor),
                amounts.plus(other.amounts.times(factor)));
    }

    private SortedMap<String, Long> devicesPlus(Usage other, long factor) {
        SortedMap<String, Long> sums = new TreeMap<>(devices);
        other.devices.forEach((name, thousandths) -> {
            sums.merge(name, thousandths * factor, Long::sum);
            sums.remove(name, 0L);
        });
        return sums;
    }
}
