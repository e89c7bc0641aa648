package dev.steppe.agent.api;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.InputStream;
import java.util.Set;

/** The OpenAPI schemas of the objects of the API. */
public final class ApiSchemas {
    private static final String SCHEMAS = "schemas.json";
    private static final String LIST = "[]";
    private static final Set<String> PLAIN = Set.of("string", "boolean");

    private ApiSchemas() {}

    /** The schemas of all objects by name. */
    public static JsonNode schemas() {
        try (InputStream in = ApiSchemas.class.getResourceAsStream(SCHEMAS)) {
            if (in == null) {
                throw new IllegalStateException(SCHEMAS + " is not in the jar: build it again");
            }
            return new ObjectMapper().readTree(in);
        } catch (IOException fault) {
            throw new IllegalStateException(SCHEMAS + " cannot be read", fault);
        }
    }

    /** The schema that a route names. */
    public static ObjectNode schema(String result) {
        ObjectNode schema = JsonNodeFactory.instance.objectNode();
        if (result.endsWith(LIST)) {
            schema.put("type", "array");
            schema.set("items", schema(result.substring(0, result.length() - LIST.length())));
        } else if (PLAIN.contains(result)) {
            schema.put("type", result);
        } else {
            schema.put("$ref", "#/components/schemas/" + result);
        }
        return schema;
    }
}
