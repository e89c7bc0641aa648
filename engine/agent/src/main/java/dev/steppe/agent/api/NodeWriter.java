package dev.steppe.agent.api;

import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.object.ApiNode;
import dev.steppe.agent.object.NodeResources;
import dev.steppe.jobspec.NomadVersion;
import dev.steppe.jobspec.Times;
import dev.steppe.model.node.Drain;
import dev.steppe.model.node.Drains;
import dev.steppe.model.node.MissingParts;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeNetwork;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeRow.Eligibility;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Writes nodes: whole, and as rows of a list. */
public final class NodeWriter {
    /** The attribute of a node that names where its client has this API, {@code HOST:PORT}. */
    public static final String ADDRESS_ATTRIBUTE = Node.ADDRESS_ATTRIBUTE;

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

    /** The row of a node in a list, with its operating system and its resources on request. */
    public ApiNode.Stub stub(NodeRow row, boolean hasOs, boolean hasResources) {
        Node node = row.node();
        NodeResources resources = hasResources ? NodeResources.of(node) : null;
        return new ApiNode.Stub(
                summary(row),
                hasOs ? Map.of("os.name", node.attributes().getOrDefault("os.name", "")) : null,
                resources,
                resources == null ? null : resources.reservedOn(node));
    }

    private ApiNode.Summary summary(NodeRow row) {
        Node node = row.node();
        Map<String, ApiNode.Driver> drivers = new LinkedHashMap<>();
        node.equipment()
                .drivers()
                .forEach((name, isHealthy) -> drivers.put(
                        name,
                        new ApiNode.Driver(
                                true, isHealthy, description(row, name, isHealthy), attributes(node, name))));
        Map<String, Object> hostVolumes = new LinkedHashMap<>();
        node.equipment()
                .volumes()
                .forEach((name, volume) ->
                        hostVolumes.put(name, new ApiNode.HostVolume(name, volume.readOnly(), volume.volumeId())));
        return new ApiNode.Summary(
                rows.ids().nodeText(node.id()),
                node.name(),
                node.datacenter(),
                node.nodePool(),
                node.nodeClass(),
                host(node),
                node.attributes().getOrDefault(NomadVersion.VERSION_ATTRIBUTE, ""),
                /* drain= */ row.drains().current() != null,
                row.eligibility() == Eligibility.ELIGIBLE ? "eligible" : "ineligible",
                row.status().name().toLowerCase(Locale.ROOT),
                MissingParts.of(node).message(),
                drivers,
                hostVolumes,
                lastDrain(row.drains()),
                row.createIndex(),
                row.modifyIndex());
    }

    private static Map<String, String> attributes(Node node, String driver) {
        String name = "driver." + driver;
        Map<String, String> attributes = new LinkedHashMap<>(node.attributes().subMap(name + ".", name + "/"));
        attributes.compute(name, (_, none) -> node.attributes().get(name));
        return attributes;
    }

    private static String description(NodeRow row, String driver, boolean isHealthy) {
        return row.node()
                .attributes()
                .getOrDefault("unique.driver." + driver + ".description", isHealthy ? "Healthy" : "Unhealthy");
    }

    private ApiNode.@Nullable LastDrain lastDrain(Drains drains) {
        Drain current = drains.current();
        Drains.Ended last = drains.last();
        if (current != null) {
            String start = moment(current.startTimeMs());
            return new ApiNode.LastDrain(
                    start, start, "draining", current.spec().meta());
        } else if (last == null) {
            return null;
        }
        String status = last.outcome() == Drains.Outcome.COMPLETE ? "complete" : "canceled";
        return new ApiNode.LastDrain(moment(last.startTimeMs()), moment(last.endTimeMs()), status, last.meta());
    }

    private String moment(long logTimeMs) {
        return Instant.ofEpochMilli(rows.times().wallMs(logTimeMs)).toString();
    }

    /** A node as events and filters see it: without TLS, which only an agent's configuration tells. */
    public ApiNode node(NodeRow row) {
        return node(row, false);
    }

    /** A node with its resources and attributes; {@code isSecured}: whether agents require TLS. */
    public ApiNode node(NodeRow row, boolean isSecured) {
        Node node = row.node();
        String httpAddr = node.attributes().getOrDefault(ADDRESS_ATTRIBUTE, "");
        Drain drain = row.drains().current();
        NodeResources resources = NodeResources.of(node);
        String registered =
                Instant.ofEpochMilli(rows.times().appliedMs(row.createIndex())).toString();
        return new ApiNode(
                summary(row),
                httpAddr,
                /* tlsEnabled= */ isSecured && !httpAddr.isEmpty(),
                node.attributes(),
                new LinkedHashMap<>(node.settings().spelledOut()),
                /* links= */ Map.of(),
                drain == null ? null : strategy(drain),
                resources,
                resources.reservedOn(node),
                node.equipment().allocationsMax(),
                /* statusUpdatedAt= */ rows.times().appliedMs(row.modifyIndex()) / 1_000,
                List.of(new ApiNode.Event(registered, "Cluster", "Node registered", null, row.createIndex())),
                hostNetworks(resources),
                /* csiControllerPlugins= */ Map.of(),
                /* csiNodePlugins= */ Map.of());
    }

    /** Writes at least these fields of a node. */
    public Function<NodeRow, ?> fields(Set<String> names) {
        return ApiJson.fieldsOf(ApiNode.Summary.class).containsAll(names) ? this::summary : this::node;
    }

    private ApiNode.DrainStrategy strategy(Drain drain) {
        return new ApiNode.DrainStrategy(
                drain.spec().deadlineMs() * Times.NANOS_PER_MILLI,
                drain.spec().ignoresSystemJobs(),
                moment(drain.startTimeMs()),
                drain.forceTimeMs() == Drain.NEVER ? Times.text(0) : moment(drain.forceTimeMs()));
    }

    private static Map<String, Object> hostNetworks(NodeResources resources) {
        Map<String, Object> byName = new LinkedHashMap<>();
        for (NodeResources.Interface network : resources.nodeNetworks()) {
            for (NodeResources.Address address : network.addresses()) {
                if (!address.alias().equals(NodeNetwork.DEFAULT_ALIAS)) {
                    byName.put(address.alias(), ApiNode.HostNetwork.of(address, network.device()));
                }
            }
        }
        return byName;
    }
}
