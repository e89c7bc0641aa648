package dev.steppe.agent.api;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.jobspec.NomadVersion;
import dev.steppe.jobspec.Times;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.DeviceGroup;
import dev.steppe.model.node.Drain;
import dev.steppe.model.node.Drains;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeNetwork;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeRow.Eligibility;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Writes nodes: whole, and as rows of a list. */
public final class NodeWriter {
    /** The attribute of a node that names where its client has this API, {@code HOST:PORT}. */
    public static final String ADDRESS_ATTRIBUTE = Node.ADDRESS_ATTRIBUTE;

    private static final int MEBIBYTE_BITS = 20;

    private final RegionRows rows;

    public NodeWriter(RegionRows rows) {
        this.rows = rows;
    }

    /** Whether no machine is behind the node: a client always reports the memory that it has found. */
    public static boolean isSimulated(Node node) {
        return !node.attributes().containsKey("memory.totalbytes");
    }

    /** The host that the client advertises, else its address for tasks; empty if it has neither. */
    private static String host(Node node) {
        String advertised = node.attributes().get(ADDRESS_ATTRIBUTE);
        if (advertised != null) {
            String host = advertised.substring(0, Math.max(0, advertised.lastIndexOf(':')));
            return host.replace("[", "").replace("]", "");
        }
        return isSimulated(node)
                ? ""
                : node.equipment().networks().stream()
                        .flatMap(network -> network.addresses().stream())
                        .map(NodeNetwork.Address::address)
                        .findFirst()
                        .orElse("");
    }

    /** The row of a node in a list. */
    public ObjectNode stub(NodeRow row) {
        Node spec = row.node();
        ObjectNode node = RegionRows.object();
        node.put("ID", rows.ids().nodeText(spec.id()));
        node.put("Name", spec.name());
        node.put("Datacenter", spec.datacenter());
        node.put("NodePool", spec.nodePool());
        node.put("NodeClass", spec.nodeClass());
        node.put("Address", host(spec));
        node.put("Version", spec.attributes().getOrDefault(NomadVersion.VERSION_ATTRIBUTE, ""));
        status(node, row);
        return node;
    }

    private void status(ObjectNode node, NodeRow row) {
        boolean isDraining = row.drains().current() != null;
        node.put("Drain", isDraining);
        node.put("SchedulingEligibility", row.eligibility() == Eligibility.ELIGIBLE ? "eligible" : "ineligible");
        node.put("Status", row.status().name().toLowerCase(Locale.ROOT));
        node.put("StatusDescription", "");
        ObjectNode drivers = node.putObject("Drivers");
        row.node()
                .equipment()
                .drivers()
                .forEach((name, isHealthy) -> drivers.putObject(name)
                        .put("Detected", true)
                        .put("Healthy", isHealthy)
                        .put("HealthDescription", description(row, name, isHealthy)));
        lastDrain(node, row.drains());
        node.put("CreateIndex", row.createIndex());
        node.put("ModifyIndex", row.modifyIndex());
    }

    private static String description(NodeRow row, String driver, boolean isHealthy) {
        return row.node()
                .attributes()
                .getOrDefault("unique.driver." + driver + ".description", isHealthy ? "Healthy" : "Unhealthy");
    }

    private void lastDrain(ObjectNode node, Drains drains) {
        Drain current = drains.current();
        Drains.Ended last = drains.last();
        if (current != null) {
            ObjectNode drain = node.putObject("LastDrain");
            drain.put("StartedAt", moment(current.startTimeMs()));
            drain.put("UpdatedAt", moment(current.startTimeMs()));
            drain.put("Status", "draining");
            current.spec().meta().forEach(drain.putObject("Meta")::put);
        } else if (last != null) {
            ObjectNode drain = node.putObject("LastDrain");
            drain.put("StartedAt", moment(last.startTimeMs()));
            drain.put("UpdatedAt", moment(last.endTimeMs()));
            drain.put("Status", last.outcome() == Drains.Outcome.COMPLETE ? "complete" : "canceled");
            last.meta().forEach(drain.putObject("Meta")::put);
        } else {
            node.putNull("LastDrain");
        }
    }

    private String moment(long logTimeMs) {
        return Instant.ofEpochMilli(rows.times().wallMs(logTimeMs)).toString();
    }

    /** A node with its resources and attributes; who writes it knows whether its address needs TLS. */
    public ObjectNode node(NodeRow row) {
        Node spec = row.node();
        ObjectNode node = stub(row);
        // Empty for a simulated node, which takes no requests itself: clients ask the server then.
        node.put("HTTPAddr", spec.attributes().getOrDefault(ADDRESS_ATTRIBUTE, ""));
        node.put("TLSEnabled", false);
        spec.attributes().forEach(node.putObject("Attributes")::put);
        spec.meta().forEach(node.putObject("Meta")::put);
        node.putObject("Links");
        drainStrategy(node, row.drains().current());
        resources(node, spec);
        node.put("NodeMaxAllocs", spec.equipment().allocationsMax());
        node.put("StatusUpdatedAt", rows.times().appliedMs(row.modifyIndex()) / 1_000);
        node.putArray("Events")
                .addObject()
                .put(
                        "Timestamp",
                        Instant.ofEpochMilli(rows.times().appliedMs(row.createIndex()))
                                .toString())
                .put("Subsystem", "Cluster")
                .put("Message", "Node registered")
                .putNull("Details");
        ObjectNode volumes = node.putObject("HostVolumes");
        spec.equipment()
                .volumes()
                .forEach((name, volume) -> volumes.putObject(name)
                        .put("Name", name)
                        .put("ReadOnly", volume.readOnly())
                        .put("ID", volume.volumeId()));
        hostNetworks(node.putObject("HostNetworks"), spec.equipment());
        node.putObject("CSIControllerPlugins");
        node.putObject("CSINodePlugins");
        return node;
    }

    private void drainStrategy(ObjectNode node, @Nullable Drain drain) {
        if (drain == null) {
            node.putNull("DrainStrategy");
            return;
        }
        ObjectNode strategy = node.putObject("DrainStrategy");
        strategy.put("Deadline", drain.spec().deadlineMs() * Times.NANOS_PER_MILLI);
        strategy.put("IgnoreSystemJobs", drain.spec().ignoresSystemJobs());
        strategy.put("StartedAt", moment(drain.startTimeMs()));
        strategy.put("ForceDeadline", drain.forceTimeMs() == Drain.NEVER ? Times.text(0) : moment(drain.forceTimeMs()));
    }

    private static void resources(ObjectNode node, Node spec) {
        Resources capacity = spec.capacity();
        Equipment equipment = spec.equipment();
        // The capacity is what the client has found, less what is reserved.
        long cpuMhz = found(spec, "cpu.totalcompute", 0, capacity.cpuMhz());
        long memoryMb = found(spec, "memory.totalbytes", MEBIBYTE_BITS, capacity.memoryMb());
        // Clients of earlier releases offer what was free when they started.
        String disk = spec.attributes().containsKey("unique.storage.bytesoffered") ? "bytesoffered" : "bytesfree";
        long diskMb = found(spec, "unique.storage." + disk, MEBIBYTE_BITS, capacity.diskMb());
        ObjectNode total = node.putObject("NodeResources");
        ObjectNode cpu = total.putObject("Cpu").put("CpuShares", cpuMhz);
        cpu.put("TotalCpuCores", equipment.cores().ids().size());
        ArrayNode cores = cpu.putArray("ReservableCpuCores");
        equipment.cores().ids().forEach(cores::add);
        total.putObject("Memory").put("MemoryMB", memoryMb);
        total.putObject("Disk").put("DiskMB", diskMb);
        networks(total, equipment);
        devices(total.putArray("Devices"), equipment);
        total.put("MinDynamicPort", equipment.ports().dynamicMin());
        total.put("MaxDynamicPort", equipment.ports().dynamicMax());
        ObjectNode reserved = node.putObject("ReservedResources");
        reserved.putObject("Cpu").put("CpuShares", cpuMhz - capacity.cpuMhz());
        reserved.putObject("Memory").put("MemoryMB", memoryMb - capacity.memoryMb());
        reserved.putObject("Disk").put("DiskMB", diskMb - capacity.diskMb());
        reserved.putObject("Networks")
                .put("ReservedHostPorts", text(equipment.ports().reserved()));
    }

    private static void networks(ObjectNode resources, Equipment equipment) {
        ArrayNode byAddress = resources.putArray("Networks");
        ArrayNode byDevice = resources.putArray("NodeNetworks");
        for (NodeNetwork network : equipment.networks()) {
            network.addresses().stream()
                    .map(NodeNetwork.Address::address)
                    .distinct()
                    .forEach(address -> byAddress
                            .addObject()
                            .put("Mode", network.mode())
                            .put("Device", network.device())
                            .put("IP", address));
            ArrayNode addresses = byDevice.addObject()
                    .put("Mode", network.mode())
                    .put("Device", network.device())
                    .putArray("Addresses");
            network.addresses()
                    .forEach(address -> addresses
                            .addObject()
                            .put("Alias", address.alias())
                            .put("Address", address.address())
                            .put("Family", address.address().contains(":") ? "ipv6" : "ipv4")
                            .put("ReservedPorts", text(address.reserved())));
        }
    }

    /** Each with the address that its setting has selected, as a network of that address alone. */
    private static void hostNetworks(ObjectNode byName, Equipment equipment) {
        for (NodeNetwork network : equipment.networks()) {
            for (NodeNetwork.Address address : network.addresses()) {
                String host = address.address();
                if (!address.alias().equals(NodeNetwork.DEFAULT_ALIAS)) {
                    byName.putObject(address.alias())
                            .put("Name", address.alias())
                            .put("CIDR", host.isEmpty() ? "" : host + (host.contains(":") ? "/128" : "/32"))
                            .put("Interface", network.device())
                            .put("ReservedPorts", text(address.reserved()));
                }
            }
        }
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

    private static void devices(ArrayNode devices, Equipment equipment) {
        for (DeviceGroup group : equipment.devices()) {
            ObjectNode device = devices.addObject()
                    .put("Vendor", group.vendor())
                    .put("Type", group.type())
                    .put("Name", group.name());
            ArrayNode instances = device.putArray("Instances");
            group.instances()
                    .forEach(one -> instances.addObject().put("ID", one.id()).put("Healthy", one.healthy()));
        }
    }
}
