package dev.steppe.model.node;

import dev.steppe.base.Required;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What a node offers besides CPU, memory and disk ({@code engine/docs/reference/feasibility.md#capacity}).
 *
 * @param drivers whether each driver is available and healthy, by name; for a driver that is not listed the node's
 *     attributes decide
 * @param cores cores that can be reserved
 * @param devices ordered by vendor, type and name
 * @param networks must include the host network if ports are to be allocated
 * @param volumes host volumes by name
 * @param plugins CSI plugins of this node, by id
 * @param allocationsMax most allocations at a time; 0 = unlimited
 */
public record Equipment(
        SortedMap<String, Boolean> drivers,
        Cores cores,
        List<DeviceGroup> devices,
        List<NodeNetwork> networks,
        Ports ports,
        SortedMap<String, HostVolume> volumes,
        SortedMap<String, Plugin> plugins,
        int allocationsMax) {
    /** The host network and nothing else. */
    public static final Equipment PLAIN = new Equipment(
            new TreeMap<>(),
            Cores.NONE,
            List.of(),
            List.of(NodeNetwork.HOST),
            Ports.DEFAULT,
            new TreeMap<>(),
            new TreeMap<>(),
            0);

    /** Takes ordered copies. */
    public Equipment {
        Required.value("Equipment.cores", cores);
        Required.value("Equipment.ports", ports);
        drivers = Required.map("Equipment.drivers", drivers);
        devices = Required.list("Equipment.devices", devices);
        networks = Required.list("Equipment.networks", networks);
        volumes = Required.map("Equipment.volumes", volumes);
        plugins = Required.map("Equipment.plugins", plugins);
    }

    /**
     * Cores that can be reserved.
     *
     * @param ids ascending
     * @param coreMhz CPU shares of one core, in MHz
     */
    public record Cores(List<Integer> ids, int coreMhz) {
        /** None. */
        public static final Cores NONE = new Cores(List.of(), 0);

        /** Takes an ordered copy. */
        public Cores {
            ids = Required.list("Cores.ids", ids);
        }
    }

    /**
     * Host ports.
     *
     * @param dynamicMin first port of the dynamic range
     * @param dynamicMax last port of the dynamic range
     * @param reserved never allocated, on any address
     */
    public record Ports(int dynamicMin, int dynamicMax, List<PortRange> reserved) {
        /** 20,000 to 32,000, none reserved. */
        public static final Ports DEFAULT = new Ports(20_000, 32_000, List.of());

        /** Takes an ordered copy. */
        public Ports {
            reserved = Required.list("Ports.reserved", reserved);
        }
    }

    /** Ports {@code first} to {@code last}, both included. */
    public record PortRange(int first, int last) {}

    /**
     * A host volume: a directory or device that the node offers.
     *
     * @param readOnly whether it cannot be written
     * @param volumeId id of the registered volume behind it; empty = configured on the node
     */
    public record HostVolume(boolean readOnly, String volumeId) {
        /** Refuses null. */
        public HostVolume {
            Required.value("HostVolume.volumeId", volumeId);
        }
    }

    /**
     * A CSI plugin on this node.
     *
     * @param volumesMax most volumes of the plugin on this node; 0 = unlimited
     * @param topology topology segments of the node
     */
    public record Plugin(boolean healthy, int volumesMax, SortedMap<String, String> topology) {
        /** Takes an ordered copy. */
        public Plugin {
            topology = Required.map("Plugin.topology", topology);
        }
    }

    /** A builder that starts with the components of this record. */
    public Builder toBuilder() {
        return new Builder(this);
    }

    /** Builds equipment. Used by one thread. */
    public static final class Builder {
        private SortedMap<String, Boolean> drivers;
        private Cores cores;
        private List<DeviceGroup> devices;
        private List<NodeNetwork> networks;
        private Ports ports;
        private SortedMap<String, HostVolume> volumes;
        private SortedMap<String, Plugin> plugins;
        private int allocationsMax;

        private Builder(Equipment start) {
            drivers = start.drivers;
            cores = start.cores;
            devices = start.devices;
            networks = start.networks;
            ports = start.ports;
            volumes = start.volumes;
            plugins = start.plugins;
            allocationsMax = start.allocationsMax;
        }

        public Builder drivers(SortedMap<String, Boolean> value) {
            drivers = value;
            return this;
        }

        public Builder cores(Cores value) {
            cores = value;
            return this;
        }

        public Builder devices(List<DeviceGroup> value) {
            devices = value;
            return this;
        }

        public Builder networks(List<NodeNetwork> value) {
            networks = value;
            return this;
        }

        public Builder ports(Ports value) {
            ports = value;
            return this;
        }

        public Builder volumes(SortedMap<String, HostVolume> value) {
            volumes = value;
            return this;
        }

        public Builder plugins(SortedMap<String, Plugin> value) {
            plugins = value;
            return this;
        }

        public Builder allocationsMax(int value) {
            allocationsMax = value;
            return this;
        }

        public Equipment build() {
            return new Equipment(drivers, cores, devices, networks, ports, volumes, plugins, allocationsMax);
        }
    }
}
