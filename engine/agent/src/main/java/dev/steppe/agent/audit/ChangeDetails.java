package dev.steppe.agent.audit;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.agent.http.Content;
import dev.steppe.agent.routing.InputCheck;
import dev.steppe.model.acl.Secrets;
import java.io.IOException;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Picks out of a body what it grants or changes. Only the fields of a table are taken, each at its place, since any
 * other may hold a secret. Used once, by one thread.
 */
final class ChangeDetails {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    /** Lists alone are cut, so that no padding displaces another field. */
    private static final int OBJECTS_MAX = 32;

    private static final int VALUES_MAX = 256;
    private static final int RULES_MAX_CHARS = 4_096;
    private static final String MORE = "(more)";
    private static final String RULES = "Rules";

    /** A single value, or a list of them. */
    private static final Shape VALUE = new Shape(Map.of());

    /** A map of which only the keys are shown. */
    private static final Shape KEYS = new Shape(Map.of());

    /** Names, or links with a name or an ID. */
    private static final Shape NAMED = Shape.of("ID Name");

    private static final Shape JOB = Shape.of("Type Priority NodePool Datacenters Stop")
            .with("Multiregion", Shape.of("").with("Regions", Shape.of("Name Count")))
            .with(
                    "TaskGroups",
                    Shape.of("Name Count")
                            .with("Tasks", Shape.of("Name Driver User").with("Config", Shape.of("image privileged"))));

    private static final Shape VOLUME = Shape.of(
                    "PluginID NodePool HostPath CapacityBytes RequestedCapacityMinBytes RequestedCapacityMaxBytes")
            .with("RequestedCapabilities", Shape.of("AccessMode AttachmentMode"));

    private static final Shape LIMIT = Shape.of("CPU Cores MemoryMB MemoryMaxMB")
            .with("Devices", Shape.of("Name Count"))
            .with("Amounts", KEYS);

    private static final Shape BODY = Shape.of("Type Global ExpirationTTL ExpirationTime Rules"
                    + " JobVersion Version Stable Count Priority Pause All Groups HealthyAllocationIDs"
                    + " UnhealthyAllocationIDs Eligibility MarkEligible Task AllTasks Signal Amount Quota Weight"
                    + " SchedulerAlgorithm MemoryOversubscriptionEnabled RejectJobRegistration PauseEvalBroker"
                    + " CleanupDeadServers LastContactThreshold MaxTrailingLogs MinQuorum ServerStabilizationTime"
                    + " Strict Filter First")
            .with("Policies", NAMED)
            .with("Roles", NAMED)
            .with("JobACL", Shape.of("Namespace JobID Group Task"))
            .with("Job", JOB)
            .with("Reservation", Shape.of("After ByPriority"))
            .with("QueuePolicy", Shape.of("SmallFirst ShareHalfLife"))
            .with("TimeLimits", Shape.of("Default Max"))
            .with("EvalOptions", Shape.of("ForceReschedule"))
            .with("Items", KEYS)
            .with("Meta", KEYS)
            .with("Target", Shape.of("Group"))
            .with("DrainSpec", Shape.of("Deadline IgnoreSystemJobs"))
            .with("Volume", VOLUME)
            .with("Moves", Shape.of("ID Namespace JobID TaskGroup FromNodeID ToNodeID"))
            .with(
                    "Capabilities",
                    Shape.of("EnabledTaskDrivers DisabledTaskDrivers EnabledNetworkModes DisabledNetworkModes"))
            .with("NodePoolConfiguration", Shape.of("Default Allowed Denied"))
            .with("SchedulerConfiguration", Shape.of("SchedulerAlgorithm MemoryOversubscriptionEnabled"))
            .with(
                    "PreemptionConfig",
                    Shape.of("SystemSchedulerEnabled SysBatchSchedulerEnabled BatchSchedulerEnabled"
                            + " ServiceSchedulerEnabled"))
            .with("Limits", Shape.of("Region").with("RegionLimit", LIMIT));

    private final UnaryOperator<String> shown;
    private final ObjectNode fields = NODES.objectNode();
    private @Nullable String repeated;

    /** The fields that are taken of an object, or of each object in a list; names ignore case, like the routes. */
    private static final class Shape {
        private final TreeMap<String, Shape> fields = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

        private Shape(Map<String, Shape> given) {
            fields.putAll(given);
        }

        /** {@code values} are the names of plain values, separated by spaces. */
        static Shape of(String values) {
            Shape shape = new Shape(Map.of());
            for (String name : values.split(" ", -1)) {
                if (!name.isEmpty()) {
                    shape.fields.put(name, VALUE);
                }
            }
            return shape;
        }

        Shape with(String name, Shape nested) {
            Shape shape = new Shape(fields);
            shape.fields.put(name, nested);
            return shape;
        }
    }

    /** Reads a body, of a malformed one the fields before the fault. {@code shown} cuts or withholds a text. */
    ChangeDetails(Content body, UnaryOperator<String> shown) {
        this.shown = shown;
        try (JsonParser parser = InputCheck.JSON.createParser(body.bytes())) {
            if (parser.nextToken() == JsonToken.START_OBJECT) {
                readObject(parser, BODY, fields);
            }
        } catch (IOException malformed) {
            return; // The route reports it.
        }
    }

    /** Without those that are null or empty. */
    ObjectNode fields() {
        return fields;
    }

    /** A field that the body has twice; null if there is none. */
    @Nullable
    String repeated() {
        return repeated;
    }

    private void readObject(JsonParser parser, Shape shape, ObjectNode object) throws IOException {
        Set<String> seen = new HashSet<>(); // look-up only
        while (parser.nextToken() == JsonToken.FIELD_NAME) {
            Map.Entry<String, Shape> field = shape.fields.ceilingEntry(parser.currentName());
            boolean isTaken = field != null && field.getKey().equalsIgnoreCase(parser.currentName());
            JsonToken token = parser.nextToken();
            if (field == null || !isTaken) {
                parser.skipChildren();
            } else if (!seen.add(field.getKey())) {
                repeated = field.getKey();
                parser.skipChildren();
            } else if (field.getKey().equals(RULES) && token == JsonToken.VALUE_STRING) {
                String rules = parser.getText();
                object.put(
                                RULES,
                                rules.length() <= RULES_MAX_CHARS ? rules : rules.substring(0, RULES_MAX_CHARS) + "...")
                        .put("RulesSHA256", Secrets.hash(rules));
            } else {
                JsonNode value = token == JsonToken.START_ARRAY
                        ? readList(parser, field.getValue())
                        : read(parser, field.getValue());
                if (!isEmpty(value)) {
                    object.set(field.getKey(), value);
                }
            }
        }
    }

    private ArrayNode readList(JsonParser parser, Shape shape) throws IOException {
        ArrayNode list = NODES.arrayNode();
        boolean isCut = false;
        for (JsonToken token = parser.nextToken(); token != JsonToken.END_ARRAY; token = parser.nextToken()) {
            isCut |= list.size() >= (token.isScalarValue() || shape == NAMED ? VALUES_MAX : OBJECTS_MAX);
            if (isCut) {
                parser.skipChildren();
            } else {
                list.add(read(parser, shape));
            }
        }
        return isCut ? list.add(MORE) : list;
    }

    private JsonNode read(JsonParser parser, Shape shape) throws IOException {
        JsonToken token = parser.currentToken();
        if (token == JsonToken.START_OBJECT && shape == KEYS) {
            return readKeys(parser);
        } else if (token == JsonToken.START_OBJECT) {
            ObjectNode object = NODES.objectNode();
            readObject(parser, shape, object);
            return object;
        } else if (!token.isScalarValue() || token == JsonToken.VALUE_NULL || !(shape == VALUE || shape == NAMED)) {
            parser.skipChildren();
            return NODES.nullNode();
        } else if (token == JsonToken.VALUE_NUMBER_INT && parser.getNumberType() != JsonParser.NumberType.BIG_INTEGER) {
            return NODES.numberNode(parser.getLongValue());
        }
        return token.isBoolean()
                ? NODES.booleanNode(parser.getBooleanValue())
                : NODES.textNode(shown.apply(parser.getText()));
    }

    private ArrayNode readKeys(JsonParser parser) throws IOException {
        ArrayNode keys = NODES.arrayNode();
        int count = 0;
        while (parser.nextToken() == JsonToken.FIELD_NAME) {
            if (++count <= VALUES_MAX) {
                keys.add(shown.apply(parser.currentName()));
            }
            parser.nextToken();
            parser.skipChildren();
        }
        return count > VALUES_MAX ? keys.add(MORE) : keys;
    }

    private static boolean isEmpty(JsonNode value) {
        return value.isContainerNode() ? value.isEmpty() : value.asText("").isEmpty();
    }
}
