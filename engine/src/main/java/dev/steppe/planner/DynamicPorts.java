package dev.steppe.planner;

import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.NetworkAsk;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeNetwork;
import dev.steppe.model.placement.Held;
import java.util.List;

/**
 * Counts the dynamic ports of a node's default network, so that claims can hold them like any other amount. A count of
 * free ports is never too low: placement has the last word. Stateless.
 */
final class DynamicPorts {
    /** So many are not about to run out, and reading the allocations of a node for them would slow down placing. */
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

    /** Each address has the whole range. */
    static long capacityOf(Node node) {
        Equipment.Ports range = node.equipment().ports();
        long rangeCount = Math.max(0, range.dynamicMax() - range.dynamicMin() + 1L);
        return isPlenty(rangeCount)
                ? Integer.MAX_VALUE
                : rangeCount * addressesOf(node).size();
    }

    /** Whether a node with this capacity is taken to have it all free. */
    static boolean isPlenty(long capacity) {
        return capacity >= PLENTY;
    }

    static long freeOn(Node node, List<Held> held) {
        long count = capacityOf(node);
        if (isPlenty(count)) {
            return count;
        }
        Equipment.Ports range = node.equipment().ports();
        List<String> addresses = addressesOf(node);
        for (Held parts : held) {
            for (Held.Port port : parts.ports()) {
                boolean isInRange = port.number() >= range.dynamicMin() && port.number() <= range.dynamicMax();
                count -= isInRange && !port.shared() && addresses.contains(port.address()) ? 1 : 0;
            }
        }
        return count;
    }

    private static List<String> addressesOf(Node node) {
        return node.equipment().networks().stream()
                .flatMap(network -> network.addresses().stream())
                .filter(address -> address.alias().equals(NodeNetwork.DEFAULT_ALIAS))
                .map(NodeNetwork.Address::address)
                .toList();
    }
}
