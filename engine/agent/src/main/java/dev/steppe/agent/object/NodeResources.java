package dev.steppe.agent.object;

import com.fasterxml.jackson.annotation.JsonProperty;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.DeviceGroup;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeNetwork;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** The resources that a node has in all, including those reserved for other programs. */
@Schema("NodeResources")
@ConstantFields("""
        'Processors': {'Topology': {'Cores': null, 'Nodes': null, 'Distances': null,
        'OverrideTotalCompute': 0, 'OverrideWitholdCompute': 0}}
        """)
public record NodeResources(
        Cpu cpu,
        Memory memory,
        Disk disk,
        List<Network> networks,
        List<Interface> nodeNetworks,
        List<Object> devices,
        int minDynamicPort,
        int maxDynamicPort) {
    private static final int MEBIBYTE_BITS = 20;

    /** The processors; shares are MHz. */
    public record Cpu(long cpuShares, int totalCpuCores, List<Integer> reservableCpuCores) {}

    /** An amount of memory. */
    public record Memory(long memoryMb) {}

    /** An amount of disk space. */
    public record Disk(long diskMb) {}

    /** An address with its interface. */
    @ConstantFields("'MBits': 0")
    public record Network(
            String mode,
            String device,
            String ip,
            @JsonProperty("CIDR") String cidr) {}

    /** An interface with its addresses. */
    @ConstantFields("'MacAddress': '', 'Speed': 0")
    public record Interface(String mode, String device, List<Address> addresses) {}

    /** An address under the name of its host network. */
    @ConstantFields("'Gateway': ''")
    public record Address(String alias, String address, String family, String reservedPorts) {
        static Address of(NodeNetwork.Address address) {
            String family = address.address().contains(":") ? "ipv6" : "ipv4";
            return new Address(address.alias(), address.address(), family, text(address.reserved()));
        }
    }

    @ConstantFields("'Attributes': null")
    record Device(String vendor, String type, String name, List<Instance> instances) {
        static Device of(DeviceGroup group) {
            var instances = group.instances().stream().map(unit -> new Instance(unit.id(), unit.healthy()));
            return new Device(group.vendor(), group.type(), group.name(), instances.toList());
        }
    }

    record Instance(String id, boolean healthy) {}

    /** The part that allocations cannot use. */
    @Schema("ReservedResources")
    public record Reserved(Shares cpu, Memory memory, Disk disk, Ports networks) {}

    /** Processor time in MHz. */
    @ConstantFields("'ReservedCpuCores': null")
    public record Shares(long cpuShares) {}

    /** Ports and ranges, such as {@code 22,80-90}. */
    public record Ports(String reservedHostPorts) {}

    /** The resources that the client has found. */
    public static NodeResources of(Node node) {
        Resources capacity = node.capacity();
        Equipment equipment = node.equipment();
        List<Network> networks = new ArrayList<>();
        List<Interface> interfaces = new ArrayList<>();
        for (NodeNetwork network : equipment.networks()) {
            List<Address> addresses =
                    network.addresses().stream().map(Address::of).toList();
            addresses.stream()
                    .map(Address::address)
                    .distinct()
                    .forEach(ip -> networks.add(new Network(network.mode(), network.device(), ip, cidrOf(ip))));
            interfaces.add(new Interface(network.mode(), network.device(), addresses));
        }
        // Clients of earlier releases offer what was free when they started.
        String disk = node.attributes().containsKey("unique.storage.bytesoffered") ? "bytesoffered" : "bytesfree";
        List<Integer> cores = List.copyOf(equipment.cores().ids());
        return new NodeResources(
                new Cpu(found(node, "cpu.totalcompute", 0, capacity.cpuMhz()), cores.size(), cores),
                new Memory(found(node, "memory.totalbytes", MEBIBYTE_BITS, capacity.memoryMb())),
                new Disk(found(node, "unique.storage." + disk, MEBIBYTE_BITS, capacity.diskMb())),
                networks,
                interfaces,
                equipment.devices().stream().<Object>map(Device::of).toList(),
                equipment.ports().dynamicMin(),
                equipment.ports().dynamicMax());
    }

    /** The difference between these resources and the capacity of their node. */
    public Reserved reservedOn(Node node) {
        Resources capacity = node.capacity();
        return new Reserved(
                new Shares(cpu.cpuShares() - capacity.cpuMhz()),
                new Memory(memory.memoryMb() - capacity.memoryMb()),
                new Disk(disk.diskMb() - capacity.diskMb()),
                new Ports(text(node.equipment().ports().reserved())));
    }

    /** The network of one address; empty if the address is. */
    static String cidrOf(String address) {
        return address.isEmpty() ? "" : address + (address.contains(":") ? "/128" : "/32");
    }

    private static String text(List<Equipment.PortRange> ports) {
        return ports.stream()
                .map(range -> range.first() == range.last() ? "" + range.first() : range.first() + "-" + range.last())
                .collect(Collectors.joining(","));
    }

    /** The amount in an attribute, divided by two to the power of {@code shift}; at least {@code capacity}. */
    private static long found(Node node, String attribute, int shift, int capacity) {
        try {
            return Math.max(capacity, Long.parseLong(node.attributes().getOrDefault(attribute, "0")) >> shift);
        } catch (NumberFormatException embeddersOwn) {
            return capacity;
        }
    }
}
