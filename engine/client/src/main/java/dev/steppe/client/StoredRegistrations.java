package dev.steppe.client;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.jobspec.Jackson;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The registrations of an allocation within its stored {@link TaskStates}. They are a field of the first task, since
 * older servers take every field of the outer object for a task. Stateless.
 */
public final class StoredRegistrations {
    /** Leaves a quarter of the row to the states of the tasks. */
    static final int MAX_BYTES = 24 << 10;

    private static final String PROMOTED = "Promoted";
    private static final String FIELD = "Registrations";
    /** No other text of the row has it: quotes in strings are escaped, and no user names a field that is a list. */
    private static final String MARKER = "\"" + FIELD + "\":[";

    private StoredRegistrations() {}

    /** The value of the field; empty if there are no registrations. */
    static String text(List<Registration> registrations) {
        if (registrations.isEmpty()) {
            return "";
        }
        ArrayNode list = JsonNodeFactory.instance.arrayNode();
        registrations.forEach(registration -> list.add(json(registration)));
        return list.toString();
    }

    /** Replaces the registrations in {@code states}. */
    public static void put(List<Registration> registrations, JsonNode states) {
        for (JsonNode task : states) {
            if (task instanceof ObjectNode first) {
                first.remove(FIELD);
                registrations.forEach(
                        registration -> first.withArrayProperty(FIELD).add(json(registration)));
                return;
            }
        }
    }

    /** The registrations in the text of a row; none if they cannot be read. Parses nothing else. */
    public static List<Registration> read(String states) {
        int start = states.indexOf(MARKER);
        if (start < 0) {
            return List.of();
        }
        try (JsonParser parser = Jackson.MAPPER.createParser(states.substring(start + MARKER.length() - 1))) {
            JsonNode list = parser.readValueAsTree();
            return list.valueStream().map(StoredRegistrations::registration).toList();
        } catch (IOException unreadable) {
            return List.of();
        }
    }

    /** How much of {@link #MAX_BYTES} the registration takes. */
    static int sizeBytes(Registration registration) {
        return json(registration).toString().getBytes(StandardCharsets.UTF_8).length;
    }

    private static ObjectNode json(Registration registration) {
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        json.put("ID", registration.id()).put("Name", registration.name());
        json.put("Address", registration.address()).put("Port", registration.port());
        json.put("Health", registration.health());
        putLabels(registration.tags(), registration.meta(), json);
        Registration.Promoted promoted = registration.promoted();
        if (promoted != null) {
            putLabels(promoted.tags(), promoted.meta(), json.putObject(PROMOTED));
        }
        return registration.outlastsStop() ? json.put("OutlastsStop", true) : json;
    }

    private static void putLabels(List<String> tags, SortedMap<String, String> meta, ObjectNode json) {
        tags.forEach(json.putArray("Tags")::add);
        if (!meta.isEmpty()) {
            // Pairs, not an object: servers search the unparsed row for "State":"running".
            ArrayNode pairs = json.putArray("Meta");
            meta.forEach((key, value) -> pairs.addArray().add(key).add(value));
        }
    }

    private static Registration registration(JsonNode json) {
        JsonNode promoted = json.path(PROMOTED);
        return new Registration(
                json.path("ID").asText(),
                json.path("Name").asText(),
                json.path("Address").asText(),
                json.path("Port").asInt(),
                tags(json),
                meta(json),
                json.path("Health").asText(),
                json.path("OutlastsStop").asBoolean(),
                promoted.isObject() ? new Registration.Promoted(tags(promoted), meta(promoted)) : null);
    }

    private static List<String> tags(JsonNode json) {
        return json.path("Tags").valueStream().map(JsonNode::asText).toList();
    }

    private static SortedMap<String, String> meta(JsonNode json) {
        SortedMap<String, String> meta = new TreeMap<>();
        json.path("Meta")
                .forEach(pair -> meta.put(pair.path(0).asText(), pair.path(1).asText()));
        return meta;
    }
}
