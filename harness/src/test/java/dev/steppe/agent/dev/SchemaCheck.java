package dev.steppe.agent.dev;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;

/**
 * Compares answers with the schemas of the API's own description. Stricter than the standard: a field that the schema
 * does not name is a violation, unless it allows others.
 */
public final class SchemaCheck {
    private static final String REFERENCE = "#/components/schemas/";

    private final JsonNode schemas;
    private final List<String> violations = new ArrayList<>();

    public SchemaCheck(JsonNode document) {
        schemas = document.path("components").path("schemas");
    }

    public List<String> violations() {
        return List.copyOf(violations);
    }

    public void check(String at, JsonNode value, JsonNode schema) {
        if (schema.has("$ref")) {
            String name = schema.get("$ref").asText().substring(REFERENCE.length());
            if (schemas.has(name)) {
                check(at, value, schemas.get(name));
            } else {
                violations.add(at + ": there is no schema " + name);
            }
        } else if (value.isNull()) {
            if (!schema.path("nullable").asBoolean() && !schema.isEmpty()) {
                violations.add(at + " is null");
            }
        } else if (schema.has("allOf")) {
            schema.get("allOf").forEach(part -> check(at, value, part));
        } else if (!isOf(schema.path("type").asText(), value)) {
            violations.add(at + " is " + value.getNodeType() + ", not "
                    + schema.path("type").asText());
        } else if (value.isArray()) {
            for (int i = 0; i < value.size(); i++) {
                check(at + "[" + i + "]", value.get(i), schema.path("items"));
            }
        } else if (value.isObject() && !schema.isEmpty()) {
            object(at, value, schema);
        }
    }

    private void object(String at, JsonNode value, JsonNode schema) {
        JsonNode others = schema.path("additionalProperties");
        value.properties().forEach(field -> {
            JsonNode own = schema.path("properties").path(field.getKey());
            if (!own.isMissingNode()) {
                check(at + "." + field.getKey(), field.getValue(), own);
            } else if (others.isObject()) {
                check(at + "." + field.getKey(), field.getValue(), others);
            } else if (!others.asBoolean()) {
                violations.add(at + "." + field.getKey() + " is not described");
            }
        });
        for (JsonNode name : schema.path("required")) {
            if (!value.hasNonNull(name.asText())) {
                violations.add(at + "." + name.asText() + " is missing");
            }
        }
    }

    private static boolean isOf(String type, JsonNode value) {
        return switch (type) {
            case "string" -> value.isTextual();
            case "integer" -> value.isIntegralNumber();
            case "number" -> value.isNumber();
            case "boolean" -> value.isBoolean();
            case "array" -> value.isArray();
            case "object" -> value.isObject();
            default -> true;
        };
    }
}
