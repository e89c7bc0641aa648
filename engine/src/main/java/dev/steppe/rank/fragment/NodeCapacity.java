package dev.steppe.rank.fragment;

import dev.steppe.model.job.Resources;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Held;
import dev.steppe.rank.score.DeviceCapacity;
import java.util.List;

/** The free capacity of one node. Owned by its {@link FleetCapacity}. */
final class NodeCapacity {
    private final Node node;
    private final DeviceCapacity devices;
    private final DeviceCapacity scratch;
    private List<Held> held = List.of();
    private Resources used = Resources.NONE;
    private boolean isRead;

    NodeCapacity(Node node, int[] kinds) {
        this.node = node;
        devices = DeviceCapacity.of(node, kinds);
        scratch = DeviceCapacity.of(node, kinds);
        devices.clear();
    }

    /**
     * Sets the resources of the live allocations, and the devices of those and of allocations that are shutting down;
     * returns whether they changed. Reads only the added devices, unless some were freed.
     */
    boolean update(Resources usedNow, List<Held> heldNow) {
        boolean isExtended =
                heldNow.size() >= held.size() && heldNow.subList(0, held.size()).equals(held);
        boolean isNew = !isRead || !isExtended || heldNow.size() > held.size() || !usedNow.equals(used);
        if (!isExtended) {
            devices.clear();
        }
        for (int i = isExtended ? held.size() : 0; i < heldNow.size(); i++) {
            devices.take(heldNow.get(i));
        }
        isRead = true;
        held = heldNow;
        used = usedNow;
        return isNew;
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
        return node.capacity().cpuMhz() - used.cpuMhz();
    }

    int freeMemoryMb() {
        return node.capacity().memoryMb() - used.memoryMb();
    }
}
