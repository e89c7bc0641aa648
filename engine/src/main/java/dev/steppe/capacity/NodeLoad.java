package dev.steppe.capacity;

import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.DeviceGroup;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Held;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Adds up allocations that no plan has placed, as far as they fit on one node. Used by one thread. */
public final class NodeLoad {
    private final Node node;
    private Resources used = Resources.NONE;
    private NamedAmounts free;
    private int count;

    /** The empty node. */
    public NodeLoad(Node node) {
        this.node = node;
        free = node.amounts();
    }

    /** Adds an allocation that is there, whether or not it fits. */
    public void add(Resources resources, Held held) {
        used = used.plus(resources);
        free = free.minus(held.amounts());
        count++;
    }

    /**
     * Adds the allocation, or returns what the node lacks for it. An {@link Occupancy} detects parts that are held
     * twice.
     */
    public @Nullable String take(Resources resources, Held held) {
        String lack = lackOfAmounts(resources, held.amounts());
        lack = lack == null ? lackOfParts(held) : lack;
        if (lack == null) {
            add(resources, held);
        }
        return lack;
    }

    private @Nullable String lackOfAmounts(Resources resources, NamedAmounts amounts) {
        for (Dimension dimension : Dimension.values()) {
            int left = dimension.of(node.capacity()) - dimension.of(used);
            if (dimension.of(resources) > left) {
                return "it needs " + dimension.of(resources) + " " + dimension.unit() + ", and " + Math.max(0, left)
                        + " are left";
            }
        }
        String name = free.firstShortOf(amounts);
        return name == null
                ? null
                : "it needs " + amounts.get(name) + " " + name + ", and " + Math.max(0, free.get(name)) + " are left";
    }

    private @Nullable String lackOfParts(Held held) {
        Equipment equipment = node.equipment();
        if (equipment.allocationsMax() != 0 && count >= equipment.allocationsMax()) {
            return "the node takes at most " + equipment.allocationsMax() + " allocations";
        }
        return lackOfInstances(held);
    }

    /** Which of these devices or cores the node does not have at all; null if it has each. */
    public @Nullable String lackOfInstances(Held held) {
        Equipment equipment = node.equipment();
        for (Held.Device device : held.devices()) {
            List<String> ids = equipment.devices().stream()
                    .filter(group -> group.id().equals(device.group()))
                    .flatMap(group -> group.instances().stream())
                    .map(DeviceGroup.Instance::id)
                    .toList();
            if (!ids.containsAll(device.instances())) {
                return "the node lacks a device of " + device.group() + " " + device.instances();
            }
        }
        return equipment.cores().ids().containsAll(held.cores()) ? null : "the node lacks a core of " + held.cores();
    }
}
