package dev.steppe.client.consul;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Turns Consul's responses into the values that templates know, in an order that depends only on the data. */
final class QueryValues {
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
    private static List<Map<String, Object>> ordered(
            ConsulQuery query, List<Map<String, Object>> elements, String first, String second) {
        if (query.parameters().stream().anyMatch(parameter -> parameter.startsWith("near="))) {
            return elements;
        }
        return elements.stream()
                .sorted(Comparator.comparing((Map<String, Object> element) -> String.valueOf(element.get(first)))
                        .thenComparing(element -> String.valueOf(element.get(second))))
                .toList();
    }

    private static List<Map<String, Object>> instances(ConsulQuery query, JsonNode entries) {
        return entries.valueStream()
                .filter(entry -> query.statuses().contains(status(entry.path("Checks"))))
                .map(QueryValues::instance)
                .toList();
    }

    private static Map<String, Object> instance(JsonNode entry) {
        JsonNode node = entry.path("Node");
        JsonNode service = entry.path("Service");
        String address = service.path("Address").asText();
        Map<String, Object> fields = new TreeMap<>();
        fields.put("Node", node.path("Node").asText());
        fields.put("NodeID", node.path("ID").asText());
        fields.put("NodeAddress", node.path("Address").asText());
        fields.put("NodeTaggedAddresses", object(node.path("TaggedAddresses")));
        fields.put("NodeMeta", object(node.path("Meta")));
        fields.put("ID", service.path("ID").asText());
        fields.put("Name", service.path("Service").asText());
        fields.put("Address", address.isEmpty() ? node.path("Address").asText() : address);
        fields.put("Port", service.path("Port").asLong());
        fields.put("Tags", texts(service.path("Tags")));
        fields.put("ServiceMeta", object(service.path("Meta")));
        fields.put("ServiceTaggedAddresses", object(service.path("TaggedAddresses")));
        fields.put("Weights", object(service.path("Weights")));
        fields.put("Checks", plain(entry.path("Checks")));
        fields.put("Status", status(entry.path("Checks")));
        return Collections.unmodifiableMap(fields);
    }

    /** The worst result among the checks of an instance and of its node. */
    private static String status(JsonNode checks) {
        String worst = "passing";
        for (JsonNode check : checks) {
            String id = check.path("CheckID").asText();
            String status = check.path("Status").asText();
            if (id.equals("_node_maintenance") || id.startsWith("_service_maintenance:")) {
                return "maintenance";
            } else if (!status.equals("passing") && !worst.equals("critical")) {
                worst = status.equals("warning") ? status : "critical";
            }
        }
        return worst;
    }

    private static List<Map<String, Object>> services(JsonNode tagsByName) {
        return tagsByName.properties().stream()
                .sorted(Map.Entry.comparingByKey())
                .map(service -> Map.<String, Object>of("Name", service.getKey(), "Tags", texts(service.getValue())))
                .toList();
    }

    private static Map<String, Object> node(JsonNode node) {
        return Map.of(
                "ID", node.path("ID").asText(),
                "Node", node.path("Node").asText(),
                "Address", node.path("Address").asText(),
                "Datacenter", node.path("Datacenter").asText(),
                "TaggedAddresses", object(node.path("TaggedAddresses")),
                "Meta", object(node.path("Meta")));
    }

    private static Map<String, Object> nodeWithServices(ConsulQuery query, JsonNode response) {
        List<Map<String, Object>> services = response.path("Services")
                .valueStream()
                .map(service -> Map.<String, Object>of(
                        "ID", service.path("ID").asText(),
                        "Service", service.path("Service").asText(),
                        "Address", service.path("Address").asText(),
                        "Port", service.path("Port").asLong(),
                        "Tags", texts(service.path("Tags")),
                        "Meta", object(service.path("Meta")),
                        "EnableTagOverride", service.path("EnableTagOverride").asBoolean()))
                .toList();
        return Map.of("Node", node(response.path("Node")), "Services", ordered(query, services, "Service", "ID"));
    }

    /** The keys with the query's prefix, which is removed from them. Folders are left out. */
    private static List<Map<String, Object>> pairs(ConsulQuery query, JsonNode entries) {
        List<Map<String, Object>> pairs = new ArrayList<>();
        int prefixLength = query.prefix().length();
        for (JsonNode entry : entries) {
            String path = entry.path("Key").asText();
            int start = Math.min(path.length(), prefixLength + (path.startsWith("/", prefixLength) ? 1 : 0));
            String key = path.substring(start);
            if (!key.isEmpty() && !(query.kind() == ConsulQuery.Kind.LS ? key.contains("/") : key.endsWith("/"))) {
                pairs.add(Map.of(
                        "Path", path,
                        "Key", key,
                        "Value", value(entry),
                        "Flags", entry.path("Flags").asLong(),
                        "Session", entry.path("Session").asText(),
                        "CreateIndex", entry.path("CreateIndex").asLong(),
                        "ModifyIndex", entry.path("ModifyIndex").asLong(),
                        "LockIndex", entry.path("LockIndex").asLong()));
            }
        }
        return Collections.unmodifiableList(pairs);
    }

    private static String value(JsonNode entry) {
        return new String(Base64.getDecoder().decode(entry.path("Value").asText("")), StandardCharsets.UTF_8);
    }

    private static List<String> texts(JsonNode list) {
        return list.valueStream().map(JsonNode::asText).sorted().toList();
    }

    private static Map<String, Object> object(JsonNode object) {
        Map<String, Object> fields = new TreeMap<>();
        for (Map.Entry<String, JsonNode> field : object.properties()) {
            if (!field.getValue().isNull()) {
                fields.put(field.getKey(), plain(field.getValue()));
            }
        }
        return Collections.unmodifiableMap(fields);
    }

    private static Object plain(JsonNode value) {
        if (value.isObject()) {
            return object(value);
        } else if (value.isValueNode() && !value.isNull()) {
            return value.isIntegralNumber() ? (Object) value.asLong() : value.asText();
        }
        return value.valueStream().map(QueryValues::plain).toList();
    }
}
