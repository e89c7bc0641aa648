package dev.steppe.claim;

import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.NetworkAsk;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeNetwork;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Held;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Counts the dynamic ports of a node's default network, so that claims can hold them like any other amount. A count of
 * free ports is never too low: placement has the last word. Stateless.
 */
final class DynamicPorts {
    /**
     * A node with this many ports will not run out soon, and reading its allocations to count them would slow down
     * placing.
     */
    private static final int PLENTY = 4_096;

    private DynamicPorts() {}

    static int neededBy(TaskGroup group) {
        int count = 0;
        for (NetworkAsk.Port port : group.needs().network().ports()) {
            boolean isDefault =
                    port.hostNetwork().isEmpty() || port.hostNetwork().equals(NodeNetwork.DEFAULT_ALIAS);
            count += isDefault && !port.isStatic() ? 1 : 0;
        }
        return count;
    }

    /** The number of dynamic ports of the node; each address has the whole range. */
    static long capacityOf(Node node) {
        Equipment.Ports range = node.equipment().ports();
        long rangeCount = Math.max(0, range.dynamicMax() - range.dynamicMin() + 1L);
        return isPlenty(rangeCount) ? Integer.MAX_VALUE : rangeCount * addressCount(node, null);
    }

    /** Whether all ports of a node with this capacity are assumed to be free. */
    static boolean isPlenty(long capacity) {
        return capacity >= PLENTY;
    }

    static long freeOn(Node node, List<Held> held) {
        long capacity = capacityOf(node);
        return isPlenty(capacity)
                ? capacity
                : capacity
                        - held.stream().mapToLong(parts -> among(parts, node)).sum();
    }

    /** How many of the held ports no other allocation can get as a dynamic one; 0 if the node is gone. */
    static int among(Held held, @Nullable NodeRow node) {
        return node == null ? 0 : among(held, node.node());
    }

    private static int among(Held held, Node node) {
        Equipment.Ports range = node.equipment().ports();
        int count = 0;
        for (Held.Port port : held.ports()) {
            boolean isInRange = port.number() >= range.dynamicMin() && port.number() <= range.dynamicMax();
            count += isInRange && !port.shared() && addressCount(node, port.address()) > 0 ? 1 : 0;
        }
        return count;
    }

    /** The number of addresses of the default network that equal {@code only}; null = any address. */
    private static int addressCount(Node node, @Nullable String only) {
        int count = 0;
        for (NodeNetwork network : node.equipment().networks()) {
            for (NodeNetwork.Address each : network.addresses()) {
                boolean isWanted = only == null || only.equals(each.address());
                count += isWanted && each.alias().equals(NodeNetwork.DEFAULT_ALIAS) ? 1 : 0;
            }
        }
        return count;
    }
}
