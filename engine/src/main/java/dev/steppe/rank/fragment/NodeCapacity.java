package dev.steppe.rank.fragment;

import dev.steppe.model.job.Resources;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation;
import dev.steppe.rank.score.DeviceCapacity;
import java.util.List;

/** The free capacity of one node. Owned by its {@link FleetCapacity}. */
final class NodeCapacity {
    private final Node node;
    private final DeviceCapacity devices;
    private final DeviceCapacity scratch;
    private List<Allocation> held = List.of();
    private List<Allocation> shuttingDown = List.of();
    private boolean isRead;
    private int freeCpuMhz;
    private int freeMemoryMb;

    NodeCapacity(Node node, int[] kinds) {
        this.node = node;
        devices = DeviceCapacity.of(node, kinds);
        scratch = DeviceCapacity.of(node, kinds);
        empty();
    }

    private void empty() {
        devices.clear();
        freeCpuMhz = node.capacity().cpuMhz();
        freeMemoryMb = node.capacity().memoryMb();
    }

    /**
     * Sets the allocations of the node that are live and those that are shutting down, of which only the devices count;
     * returns whether they changed. Reads only the added ones, unless an allocation was removed or holds other
     * resources now.
     */
    boolean update(List<Allocation> live, List<Allocation> shuttingDownNow) {
        int known = held.size();
        boolean isNew = !isRead || live.size() != known;
        if (!startsWithHeld(live) || !shuttingDownNow.equals(shuttingDown)) {
            empty();
            shuttingDown = shuttingDownNow;
            shuttingDownNow.forEach(devices::take);
            known = 0;
            isNew = true;
        }
        isRead = true;
        held = live;
        for (int i = known; i < live.size(); i++) {
            Allocation allocation = live.get(i);
            Resources amount = allocation.resources();
            freeCpuMhz -= amount.cpuMhz();
            freeMemoryMb -= amount.memoryMb();
            devices.take(allocation);
        }
        return isNew;
    }

    private boolean startsWithHeld(List<Allocation> live) {
        if (live.size() < held.size()) {
            return false;
        }
        for (int i = 0; i < held.size(); i++) {
            if (!hasSameResources(live.get(i), held.get(i))) {
                return false;
            }
        }
        return true;
    }

    /**
     * Compares resources, as an allocation is replaced by another object when it is committed or its client reports.
     */
    @SuppressWarnings("ReferenceEquality") // Most are the same object.
    private static boolean hasSameResources(Allocation left, Allocation right) {
        return left == right
                || (left.resources().equals(right.resources())
                        && left.held().devices().equals(right.held().devices()));
    }

    Node node() {
        return node;
    }

    DeviceCapacity devices() {
        return devices;
    }

    /** A copy of {@link #devices} for trial changes, valid until the next call. */
    DeviceCapacity scratch() {
        scratch.copyFrom(devices);
        return scratch;
    }

    int freeCpuMhz() {
        return freeCpuMhz;
    }

    int freeMemoryMb() {
        return freeMemoryMb;
    }
}
