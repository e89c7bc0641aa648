package dev.steppe.capacity;

import dev.steppe.model.node.DeviceGroup;
import dev.steppe.model.node.Equipment.PortRange;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeNetwork;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Held;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The ports, cores and devices in use on one node. Planner and state machine share it, so that no port, core or device
 * is assigned twice. Created for a single use; not thread-safe.
 */
public final class Occupancy {
    /** No port is free. */
    public static final int NO_PORT = -1;

    /** The highest port number. */
    public static final int PORT_MAX = 65_535;

    private final Node node;
    private final Map<String, BitSet> portsByAddress = new HashMap<>(); // look-up only, never iterated
    private final Map<String, BitSet> sharedByAddress = new HashMap<>(); // look-up only, never iterated
    private final Set<Integer> cores = new HashSet<>(); // a set, because a node may number its cores arbitrarily
    private final Map<Instance, Integer> shares = new HashMap<>(); // look-up only, never iterated
    private final Set<Instance> wholes = new HashSet<>(); // look-up only, never iterated

    /** One device of a group. */
    private record Instance(String group, String id) {}

    /** An empty node: only reserved ports are in use. */
    public Occupancy(Node node) {
        this.node = node;
        for (NodeNetwork network : node.equipment().networks()) {
            for (NodeNetwork.Address address : network.addresses()) {
                BitSet taken = portsOf(address.address());
                node.equipment().ports().reserved().forEach(range -> reserve(taken, range));
                address.reserved().forEach(range -> reserve(taken, range));
            }
        }
    }

    /**
     * The node with these allocations: the live ones, and those that are {@linkplain Allocation#isShuttingDown()
     * shutting down}.
     */
    public static Occupancy of(Node node, Collection<Allocation> live, Collection<Allocation> shuttingDown) {
        Occupancy occupancy = new Occupancy(node);
        occupancy.takeAll(shuttingDown);
        occupancy.takeAll(live);
        return occupancy;
    }

    /** Whether {@code number} is a port that the node reserves on none of its addresses. Allocates nothing. */
    public static boolean isAssignable(Node node, int number) {
        boolean isAssignable = number >= 1
                && number <= PORT_MAX
                && !isIn(node.equipment().ports().reserved(), number);
        List<NodeNetwork> networks = node.equipment().networks();
        for (int network = 0; network < networks.size(); network++) {
            List<NodeNetwork.Address> addresses = networks.get(network).addresses();
            for (int i = 0; i < addresses.size(); i++) {
                isAssignable &= !isIn(addresses.get(i).reserved(), number);
            }
        }
        return isAssignable;
    }

    private static boolean isIn(List<PortRange> ranges, int number) {
        for (int i = 0; i < ranges.size(); i++) {
            if (ranges.get(i).first() <= number && number <= ranges.get(i).last()) {
                return true;
            }
        }
        return false;
    }

    /** Marks as in use what the allocations hold. */
    public void takeAll(Collection<Allocation> allocations) {
        for (Allocation allocation : allocations) {
            if (!allocation.held().isNone()) {
                take(allocation.held());
            }
        }
    }

    /** Describes the first part of {@code held} that the node lacks or that is in use; null if everything is free. */
    public @Nullable String conflict(Held held) {
        for (Held.Port port : held.ports()) {
            if (port.number() < 1
                    || port.number() > PORT_MAX
                    || !isPortFree(port.address(), port.number(), port.shared())) {
                return "port " + port.label() + "=" + port.number();
            }
        }
        for (int core : held.cores()) {
            if (!node.equipment().cores().ids().contains(core) || cores.contains(core)) {
                return "core " + core;
            }
        }
        for (Held.Device device : held.devices()) {
            for (String instance : device.instances()) {
                if (!isDeviceFree(device.group(), instance, device.thousandths())) {
                    return "device " + device.group() + " " + instance;
                }
            }
        }
        return null;
    }

    /**
     * Marks the held parts as in use, whether or not they were free: stored allocations count even if the node no
     * longer offers their resources.
     */
    public void take(Held held) {
        for (Held.Port port : held.ports()) {
            if (port.number() >= 0 && port.number() <= PORT_MAX) {
                (port.shared()
                                ? sharedByAddress.computeIfAbsent(port.address(), _ -> new BitSet())
                                : portsOf(port.address()))
                        .set(port.number());
            }
        }
        cores.addAll(held.cores());
        for (Held.Device device : held.devices()) {
            for (String instance : device.instances()) {
                Instance key = new Instance(device.group(), instance);
                if (device.thousandths() == 0) {
                    wholes.add(key);
                } else {
                    shares.merge(key, device.thousandths(), Integer::sum);
                }
            }
        }
    }

    /**
     * Whether the port can be assigned on this address. Always true if it is {@code shared}: such ports ignore
     * collisions ({@code engine/docs/reference/feasibility.md#ports}).
     */
    public boolean isPortFree(String address, int number, boolean shared) {
        BitSet alone = portsByAddress.get(address);
        BitSet together = sharedByAddress.get(address);
        return shared || ((alone == null || !alone.get(number)) && (together == null || !together.get(number)));
    }

    /** The lowest free port of [{@code first}, {@code last}] on this address; {@link #NO_PORT} if there is none. */
    public int freePort(String address, int first, int last) {
        BitSet alone = portsByAddress.get(address);
        BitSet together = sharedByAddress.get(address);
        int number = Math.max(1, first);
        while (number <= Math.min(last, PORT_MAX)) {
            int next = alone == null ? number : alone.nextClearBit(number);
            next = together == null ? next : together.nextClearBit(next);
            if (next == number) {
                return number;
            }
            number = next;
        }
        return NO_PORT;
    }

    /** Whether the core is in use; false for cores that the node does not have. */
    public boolean isCoreTaken(int core) {
        return cores.contains(core);
    }

    /** Whether the node has this instance, it is healthy, and {@code thousandths} of it (0 = all) are free. */
    public boolean isDeviceFree(String group, String instance, int thousandths) {
        Instance key = new Instance(group, instance);
        int taken = shares.getOrDefault(key, 0);
        boolean isFree = !wholes.contains(key) && (thousandths == 0 ? taken == 0 : taken + thousandths <= 1_000);
        return isFree && hasDevice(group, instance);
    }

    /** Thousandths of the instance in use; 1,000 if it is fully used. */
    public int takenThousandths(String group, String instance) {
        Instance key = new Instance(group, instance);
        return wholes.contains(key) ? 1_000 : shares.getOrDefault(key, 0);
    }

    private boolean hasDevice(String group, String instance) {
        for (DeviceGroup model : node.equipment().devices()) {
            if (model.id().equals(group)) {
                return model.instances().stream().anyMatch(there -> there.id().equals(instance) && there.healthy());
            }
        }
        return false;
    }

    private BitSet portsOf(String address) {
        return portsByAddress.computeIfAbsent(address, _ -> new BitSet());
    }

    private static void reserve(BitSet taken, PortRange range) {
        int first = Math.max(0, range.first());
        int last = Math.min(PORT_MAX, range.last());
        if (first <= last) { // Otherwise the range contains no valid port.
            taken.set(first, last + 1);
        }
    }
}
