package dev.steppe.client.consul;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.client.provider.ByteText;
import dev.steppe.client.provider.ConsulChecks;
import dev.steppe.client.provider.NilList;
import dev.steppe.client.provider.RecordValue;
import dev.steppe.client.provider.RecordValue.Visibility;
import dev.steppe.client.provider.TypedMap;
import dev.steppe.text.DurationText;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Turns Consul's responses into the values that templates know, in an order that depends only on the data. */
final class QueryValues {
    private static final List<String> DURATIONS = List.of("Interval", "Timeout", "DeregisterCriticalServiceAfter");

    private QueryValues() {}

    /** Null if Consul does not have what the query names. */
    static @Nullable Object of(ConsulQuery query, JsonNode response) throws IOException {
        boolean isOfObject = query.kind() == ConsulQuery.Kind.SERVICES || query.kind() == ConsulQuery.Kind.NODE;
        if (!(isOfObject ? response.isObject() : response.isArray()) && !response.isNull()) {
            throw new IOException("the response has another form");
        }
        return switch (query.kind()) {
            case SERVICE -> ordered(query, instances(query, response), "Node", "ID");
            case SERVICES -> services(response);
            case NODE -> response.isNull() ? null : nodeWithServices(query, response);
            case NODES ->
                ordered(query, response.valueStream().map(QueryValues::node).toList(), "Node", "Address");
            case DATACENTERS -> texts(response);
            case KEY -> response.isEmpty() ? null : value(response.get(0));
            case LS, TREE -> pairs(query, response);
        };
    }

    /** Sorted by two fields, unless Consul has sorted them by distance. */
    private static List<RecordValue> ordered(
            ConsulQuery query, List<RecordValue> elements, String first, String second) {
        if (query.parameters().stream().anyMatch(parameter -> parameter.startsWith("near="))) {
            return elements;
        }
        return elements.stream()
                .sorted(Comparator.comparing((RecordValue element) -> String.valueOf(element.get(first)))
                        .thenComparing(element -> String.valueOf(element.get(second))))
                .toList();
    }

    private static List<RecordValue> instances(ConsulQuery query, JsonNode entries) {
        return entries.valueStream()
                .map(QueryValues::instance)
                .filter(instance -> query.statuses().contains(String.valueOf(instance.get("Status"))))
                .toList();
    }

    private static RecordValue instance(JsonNode entry) {
        JsonNode node = entry.path("Node");
        JsonNode service = entry.path("Service");
        String address = service.path("Address").asText();
        List<RecordValue> checks =
                entry.path("Checks").valueStream().map(QueryValues::check).toList();
        return RecordValue.pointer("an instance of a service")
                .texts(node, "Node")
                .add("NodeID", node.path("ID").asText())
                .add("NodeAddress", node.path("Address").asText())
                .add("NodeTaggedAddresses", TypedMap.ofTexts(node.path("TaggedAddresses")))
                .add("NodeMeta", TypedMap.ofTexts(node.path("Meta")))
                .add("ServiceMeta", TypedMap.ofTexts(service.path("Meta")))
                .add("Address", address.isEmpty() ? node.path("Address").asText() : address)
                .add("ServiceTaggedAddresses", TypedMap.of(service.path("TaggedAddresses"), QueryValues::address))
                .texts(service, "ID")
                .add("Name", service.path("Service").asText())
                .add("Tags", texts(service.path("Tags")))
                .add("Checks", checks)
                .add("Status", ConsulChecks.worstStatus(checks))
                .numbers(service, "Port")
                .add(
                        "Weights",
                        RecordValue.plain("the weights of a service")
                                .numbers(service.path("Weights"), "Passing", "Warning")
                                .build())
                .build();
    }

    private static RecordValue address(JsonNode address) {
        return RecordValue.plain("a tagged address")
                .texts(address, "Address")
                .numbers(address, "Port")
                .build();
    }

    private static RecordValue check(JsonNode check) {
        return RecordValue.pointer("a check")
                .texts(check, "Node", "CheckID", "Name", "Status", "Notes", "Output", "ServiceID", "ServiceName")
                .add("ServiceTags", NilList.orTexts(check.path("ServiceTags")))
                .texts(check, "Type")
                .add("Namespace", check.path("Namespace").asText(""), Visibility.NOT_EMPTY_IN_JSON)
                .add("Partition", check.path("Partition").asText(""), Visibility.NOT_EMPTY_IN_JSON)
                .numbers(check, "ExposedPort")
                .add("PeerName", check.path("PeerName").asText(""), Visibility.NOT_EMPTY_IN_JSON)
                .add("Definition", definition(check.path("Definition")))
                .numbers(check, "CreateIndex", "ModifyIndex")
                .build();
    }

    /** Nomad writes the durations in one form to JSON, and in two others elsewhere. */
    private static RecordValue definition(JsonNode json) {
        RecordValue.Builder definition = RecordValue.plain("the definition of a check");
        DURATIONS.forEach(name -> definition.add(name, json.path(name).asText("0s"), Visibility.ONLY_IN_JSON));
        definition
                .texts(json, "HTTP")
                .add("Header", TypedMap.of(json.path("Header"), NilList::orTexts))
                .texts(json, "Method", "Body", "TLSServerName")
                .flags(json, "TLSSkipVerify")
                .texts(json, "TCP")
                .flags(json, "TCPUseTLS")
                .texts(json, "UDP", "GRPC", "OSService")
                .flags(json, "GRPCUseTLS");
        DURATIONS.forEach(
                name -> definition.add(name + "Duration", json.path(name).asText("0s"), Visibility.NOT_IN_JSON));
        definition.add("SessionName", json.path("SessionName").asText(""), Visibility.NOT_EMPTY_IN_JSON);
        DURATIONS.forEach(name ->
                definition.add(name, DurationText.nanosOf(json.path(name).asText("0s")), Visibility.NOT_IN_JSON));
        return definition.build();
    }

    private static List<RecordValue> services(JsonNode tagsByName) {
        return tagsByName.properties().stream()
                .sorted(Map.Entry.comparingByKey())
                .map(service -> RecordValue.pointer("a service")
                        .add("Name", service.getKey())
                        .add("Tags", texts(service.getValue()))
                        .build())
                .toList();
    }

    private static RecordValue node(JsonNode node) {
        return RecordValue.pointer("a node")
                .texts(node, "ID", "Node", "Address", "Datacenter")
                .add("TaggedAddresses", TypedMap.ofTexts(node.path("TaggedAddresses")))
                .add("Meta", TypedMap.ofTexts(node.path("Meta")))
                .build();
    }

    private static RecordValue nodeWithServices(ConsulQuery query, JsonNode response) {
        List<RecordValue> services = response.path("Services")
                .valueStream()
                .map(service -> RecordValue.pointer("a service of a node")
                        .texts(service, "ID", "Service")
                        .add("Tags", texts(service.path("Tags")))
                        .add("Meta", TypedMap.ofTexts(service.path("Meta")))
                        .numbers(service, "Port")
                        .texts(service, "Address")
                        .flags(service, "EnableTagOverride")
                        .build())
                .toList();
        return RecordValue.pointer("the result of node")
                .add("Node", node(response.path("Node")))
                .add("Services", ordered(query, services, "Service", "ID"))
                .build();
    }

    /** The keys with the query's prefix, which is removed from them. Folders are left out. */
    private static List<RecordValue> pairs(ConsulQuery query, JsonNode entries) {
        List<RecordValue> pairs = new ArrayList<>();
        int prefixLength = query.prefix().length();
        for (JsonNode entry : entries) {
            String path = entry.path("Key").asText();
            int start = Math.min(path.length(), prefixLength + (path.startsWith("/", prefixLength) ? 1 : 0));
            String key = path.substring(start);
            if (!key.isEmpty() && !(query.kind() == ConsulQuery.Kind.LS ? key.contains("/") : key.endsWith("/"))) {
                pairs.add(RecordValue.pointer("a key")
                        .add("Path", path)
                        .add("Key", key)
                        .add("Value", value(entry))
                        .numbers(entry, "CreateIndex", "ModifyIndex", "LockIndex", "Flags")
                        .texts(entry, "Session")
                        .build());
            }
        }
        return Collections.unmodifiableList(pairs);
    }

    private static String value(JsonNode entry) {
        return ByteText.of(Base64.getDecoder().decode(entry.path("Value").asText("")));
    }

    private static List<String> texts(JsonNode list) {
        return list.valueStream().map(JsonNode::asText).sorted().toList();
    }
}
