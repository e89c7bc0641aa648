package dev.steppe.agent.filter;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.steppe.agent.object.ApiSchemas;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The type of a field that a filter names, taken from the schemas of the API.
 *
 * @param named the schemas that {@code schema} may refer to
 * @param path of the field, without keys of maps and indexes of lists
 * @param schema without references; missing if the field may hold anything
 * @param isNullable whether the field has no zero value
 */
record FieldType(JsonNode named, String path, JsonNode schema, boolean isNullable) {
    private static final Map<Class<?>, FieldType> OF_ROWS = new ConcurrentHashMap<>();
    /** Paths of the fields that Nomad has, and that the schemas do not describe. */
    private static final Set<String> UNDESCRIBED = undescribed();

    enum Kind {
        STRING,
        INTEGER,
        NUMBER,
        BOOLEAN,
        LIST,
        MAP,
        OBJECT,
        ANY
    }

    /** The type of the rows of a list. */
    static FieldType ofRow(Class<?> record) {
        return OF_ROWS.computeIfAbsent(record, _ -> {
            ApiSchemas schemas = new ApiSchemas();
            JsonNode reference = schemas.of(record);
            return of(schemas.named(), referredName(reference), reference);
        });
    }

    private static String referredName(JsonNode schema) {
        String reference = schema.path("$ref").asText();
        return reference.substring(reference.lastIndexOf('/') + 1);
    }

    private static FieldType of(JsonNode named, String path, JsonNode written) {
        JsonNode schema = written.has("allOf") ? written.get("allOf").get(0) : written;
        String name = referredName(schema);
        return new FieldType(
                named,
                name.equals("Job") ? name : path,
                name.isEmpty() ? schema : named.path(name),
                written.path("nullable").asBoolean());
    }

    private static Set<String> undescribed() {
        try (InputStream in = Objects.requireNonNull(FieldType.class.getResourceAsStream("filter-fields.txt"))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.startsWith("#"))
                    .map(line -> List.of(line.split(" ", -1)))
                    .flatMap(words -> words.stream().skip(1).map(name -> words.get(0) + "." + name))
                    .collect(Collectors.toUnmodifiableSet());
        } catch (IOException fault) {
            throw new IllegalStateException("filter-fields.txt cannot be read", fault);
        }
    }

    Kind kind() {
        return switch (schema.path("type").asText()) {
            case "string" -> Kind.STRING;
            case "integer" -> Kind.INTEGER;
            case "number" -> Kind.NUMBER;
            case "boolean" -> Kind.BOOLEAN;
            case "array" -> Kind.LIST;
            case "object" -> schema.path("properties").isEmpty() ? Kind.MAP : Kind.OBJECT;
            default -> Kind.ANY;
        };
    }

    /** The type of the elements of a list, or of the values of a map. */
    FieldType element() {
        return of(named, path, schema.path(kind() == Kind.LIST ? "items" : "additionalProperties"));
    }

    /** The type of the indexes of a list, or of the keys of a map. */
    FieldType key() {
        return kind() == Kind.ANY
                ? this
                : new FieldType(
                        named,
                        path,
                        JsonNodeFactory.instance.objectNode().put("type", kind() == Kind.LIST ? "integer" : "string"),
                        false);
    }

    /** The type of what {@code part} of a selector leads to; null if there can be no such thing. */
    @Nullable
    FieldType child(String part) {
        String childPath = path + "." + part;
        return switch (kind()) {
            case ANY -> this;
            case MAP -> element();
            case LIST -> index(part) < 0 ? null : element();
            case OBJECT ->
                schema.get("properties").has(part)
                        ? of(named, childPath, schema.get("properties").get(part))
                        : UNDESCRIBED.contains(childPath) ? of(named, childPath, MissingNode.getInstance()) : null;
            default -> null;
        };
    }

    /** The names of the fields of an object. */
    Set<String> fieldNames() {
        Set<String> names = new TreeSet<>();
        schema.path("properties").fieldNames().forEachRemaining(names::add);
        return names;
    }

    /** The index that {@code part} of a selector names; -1 if it is none. */
    static int index(String part) {
        boolean isIndex =
                !part.isEmpty() && part.length() < 10 && part.chars().allMatch(digit -> digit >= '0' && digit <= '9');
        return isIndex ? Integer.parseInt(part) : -1;
    }
}
