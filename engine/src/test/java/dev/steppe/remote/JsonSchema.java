package dev.steppe.remote;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks values against {@code protocol.schema.json}. It knows only the keywords that the file uses, and fails on any
 * other. Unlike the file it allows no undeclared field in a response either, so that the codec cannot write one.
 */
final class JsonSchema {
    private static final JsonFactory JSON = new JsonFactory();

    private final Map<?, ?> definitions;
    /** The declarations of fields that a checked value has had. */
    private final Set<Object> usedFields = Collections.newSetFromMap(new IdentityHashMap<>());

    JsonSchema(Path file) throws IOException {
        definitions = (Map<?, ?>) ((Map<?, ?>) parse(Files.readString(file))).get("$defs");
    }

    /** Maps, lists, strings, booleans and longs. */
    static Object parse(String json) throws IOException {
        try (JsonParser parser = JSON.createParser(json)) {
            parser.nextToken();
            return read(parser);
        }
    }

    private static Object read(JsonParser parser) throws IOException {
        if (parser.currentToken() == JsonToken.START_OBJECT) {
            Map<String, Object> fields = new LinkedHashMap<>();
            for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
                parser.nextToken();
                fields.put(name, read(parser));
            }
            return fields;
        } else if (parser.currentToken() == JsonToken.START_ARRAY) {
            List<Object> items = new ArrayList<>();
            while (parser.nextToken() != JsonToken.END_ARRAY) {
                items.add(read(parser));
            }
            return items;
        } else if (parser.currentToken().isNumeric()) {
            return parser.getLongValue();
        }
        return parser.currentToken().isBoolean() ? (Object) parser.getBooleanValue() : parser.getText();
    }

    Map<?, ?> fieldsOf(String definition) {
        return (Map<?, ?>) ((Map<?, ?>) definitions.get(definition)).get("properties");
    }

    List<?> requiredOf(String definition) {
        return (List<?>) ((Map<?, ?>) definitions.get(definition)).get("required");
    }

    boolean accepts(String definition, Object value) {
        return accepts((Map<?, ?>) definitions.get(definition), value);
    }

    private boolean accepts(Map<?, ?> schema, Object value) {
        return schema.entrySet().stream()
                .allMatch(keyword -> holds((String) keyword.getKey(), keyword.getValue(), value));
    }

    private boolean holds(String keyword, Object argument, Object value) {
        return switch (keyword) {
            case "$ref" -> accepts(((String) argument).substring("#/$defs/".length()), value);
            case "oneOf" ->
                ((List<?>) argument)
                                .stream()
                                        .filter(choice -> accepts((Map<?, ?>) choice, value))
                                        .count()
                        == 1;
            case "type" -> classOf((String) argument).isInstance(value);
            case "enum" -> ((List<?>) argument).contains(value);
            case "pattern" -> ((String) value).matches((String) argument);
            case "minLength" -> ((String) value).length() >= (Long) argument;
            case "maxLength" -> ((String) value).length() <= (Long) argument;
            case "minimum" -> (Long) value >= (Long) argument;
            case "maximum" -> (Long) value <= (Long) argument;
            case "items" -> ((List<?>) value).stream().allMatch(item -> accepts((Map<?, ?>) argument, item));
            case "required" -> ((Map<?, ?>) value).keySet().containsAll((List<?>) argument);
            case "properties" -> hasOnly((Map<?, ?>) argument, (Map<?, ?>) value);
            case "additionalProperties" ->
                !(argument instanceof Map<?, ?> schema)
                        || ((Map<?, ?>) value).values().stream().allMatch(item -> accepts(schema, item));
            case "dependentSchemas" -> hasDependencies((Map<?, ?>) argument, (Map<?, ?>) value);
            case "default" -> true;
            default -> throw new AssertionError("the keyword " + keyword + " is not checked");
        };
    }

    /** A dependent schema declares only the fields that it restricts. */
    private boolean hasDependencies(Map<?, ?> byField, Map<?, ?> fields) {
        return byField.keySet().stream().filter(fields::containsKey).allMatch(name -> {
            Map<?, ?> schema = (Map<?, ?>) byField.get(name);
            Map<Object, Object> restricted = new LinkedHashMap<>(fields);
            restricted.keySet().retainAll(((Map<?, ?>) schema.get("properties")).keySet());
            return accepts(schema, restricted);
        });
    }

    private boolean hasOnly(Map<?, ?> declared, Map<?, ?> fields) {
        fields.keySet().forEach(name -> usedFields.add(declared.get(name)));
        return fields.entrySet().stream()
                .allMatch(field ->
                        declared.get(field.getKey()) instanceof Map<?, ?> schema && accepts(schema, field.getValue()));
    }

    private static Class<?> classOf(String type) {
        return switch (type) {
            case "object" -> Map.class;
            case "array" -> List.class;
            case "string" -> String.class;
            case "integer" -> Long.class;
            case "boolean" -> Boolean.class;
            default -> throw new AssertionError("the type " + type + " is not checked");
        };
    }

    /** The names of the declared fields that no checked value has had. */
    List<Object> unusedFields() {
        List<Object> names = new ArrayList<>();
        addUnused(definitions, names);
        return names;
    }

    private void addUnused(Object part, List<Object> names) {
        if (part instanceof List<?> items) {
            items.forEach(item -> addUnused(item, names));
        } else if (part instanceof Map<?, ?> schema) {
            if (schema.get("properties") instanceof Map<?, ?> fields) {
                fields.keySet().stream()
                        .filter(name -> !usedFields.contains(fields.get(name)))
                        .forEach(names::add);
            }
            addUnused(List.copyOf(schema.values()), names);
        }
    }
}
