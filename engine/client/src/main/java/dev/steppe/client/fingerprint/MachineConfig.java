package dev.steppe.client.fingerprint;

import dev.steppe.base.Api;
import dev.steppe.ip.InterfaceAddress;
import dev.steppe.ip.IpNetwork;
import dev.steppe.model.node.Equipment.PortRange;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** What an operator states about a machine, in place of what would be detected. */
@Api
public record MachineConfig(Networks networks, Totals totals, Cores cores) {
    /** Everything is detected. */
    public static final MachineConfig DETECTED = new MachineConfig(Networks.DETECTED, Totals.DETECTED, Cores.ALL);

    /**
     * The addresses that tasks get.
     *
     * @param device the interface of ports that name no host network; empty for that of the default route
     * @param prefersIpv6 which address is taken where there are both kinds
     * @param hostNetworks by the names that ports select them with
     */
    public record Networks(String device, boolean prefersIpv6, SortedMap<String, HostNetwork> hostNetworks) {
        /** The interface of the default route, and no other. */
        public static final Networks DETECTED = new Networks("", false, new TreeMap<>());

        /** Takes an ordered copy. */
        public Networks {
            hostNetworks = Collections.unmodifiableSortedMap(new TreeMap<>(hostNetworks));
        }
    }

    /**
     * Selects an address of the machine.
     *
     * @param cidr null for any
     * @param device empty for any
     * @param reservedPorts never given to tasks on that address
     */
    public record HostNetwork(@Nullable IpNetwork cidr, String device, List<PortRange> reservedPorts) {
        /** Takes a copy. */
        public HostNetwork {
            reservedPorts = List.copyOf(reservedPorts);
        }

        /** Whether tasks may get {@code address} in this network. */
        public boolean selects(InterfaceAddress address) {
            return (cidr == null ? !address.isLinkLocal() : cidr.contains(address.host()))
                    && (device.isEmpty() || device.equals(address.device()));
        }
    }

    /** The size of the machine, before anything is reserved; 0 = as detected. */
    public record Totals(int cpuMhz, int memoryMb, int diskMb) {
        /** All as detected. */
        public static final Totals DETECTED = new Totals(0, 0, 0);
    }

    /**
     * The cores that tasks may have.
     *
     * @param reservable empty for all that the agent may use
     * @param reserved kept for other programs
     */
    public record Cores(List<Integer> reservable, List<Integer> reserved) {
        /** All that the agent may use. */
        public static final Cores ALL = new Cores(List.of(), List.of());

        /** Takes copies. */
        public Cores {
            reservable = List.copyOf(reservable);
            reserved = List.copyOf(reserved);
        }

        boolean offers(int core) {
            return (reservable.isEmpty() || reservable.contains(core)) && !reserved.contains(core);
        }
    }
}
