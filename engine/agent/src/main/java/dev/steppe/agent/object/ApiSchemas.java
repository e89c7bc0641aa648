package dev.steppe.agent.object;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Derives OpenAPI schemas from the records of the API, and collects the named schemas. Owned by one thread. */
public final class ApiSchemas {
    private static final String REFERENCE = "#/components/schemas/";
    /** The job specification is not a record: it keeps fields that Steppe does not know. */
    private static final ObjectNode JOB_SPECIFICATION = resource("schemas.json");

    private final ObjectNode named = object().setAll(JOB_SPECIFICATION);
    private final Set<Class<?>> described = new HashSet<>();

    private static ObjectNode resource(String name) {
        try (InputStream in = Objects.requireNonNull(ApiSchemas.class.getResourceAsStream(name), name)) {
            return (ObjectNode) ApiJson.MAPPER.readTree(in);
        } catch (IOException fault) {
            throw new IllegalStateException(name + " cannot be read", fault);
        }
    }

    /** The schemas that the results of {@link #of} refer to, by name. */
    public JsonNode named() {
        return named;
    }

    /** The schema of a class, where an array class stands for a list; or of a name in schemas.json. */
    public ObjectNode of(Object type) {
        if (type instanceof String name) {
            return name.endsWith("[]")
                    ? typed("array").set("items", of(name.substring(0, name.length() - 2)))
                    : name.equals("string") || name.equals("boolean") ? typed(name) : reference(name);
        }
        return of((Type) type, null);
    }

    private ObjectNode of(Type type, @Nullable Schema ofTrees) {
        if (type instanceof ParameterizedType generic) {
            Type[] arguments = generic.getActualTypeArguments();
            return generic.getRawType() == List.class
                    ? typed("array").set("items", of(arguments[0], ofTrees))
                    : typed("object").set("additionalProperties", of(arguments[1], ofTrees));
        }
        Class<?> plain = (Class<?>) type;
        if (plain.isArray()) {
            return typed("array").set("items", of(plain.getComponentType(), ofTrees));
        } else if (plain.isRecord()) {
            return record(plain);
        }
        return switch (plain.getSimpleName()) {
            case "String" -> typed("string");
            case "int", "Integer", "long", "Long" -> typed("integer");
            case "double", "Double" -> typed("number");
            case "boolean", "Boolean" -> typed("boolean");
            case "JsonNode", "Object" -> ofTrees == null ? object() : reference(ofTrees.value());
            default -> throw new IllegalArgumentException(plain + " cannot be a part of an object of the API");
        };
    }

    private ObjectNode record(Class<?> type) {
        Schema name = type.getAnnotation(Schema.class);
        if (name == null) {
            return addFields(typed("object"), type);
        }
        if (described.add(type)) {
            addFields(named.putObject(name.value()).put("type", "object"), type);
        }
        return reference(name.value());
    }

    private ObjectNode addFields(ObjectNode schema, Class<?> type) {
        for (Component component : Component.allOf(type)) {
            if (component.isUnwrapped()) {
                addFields(schema, component.accessor().getReturnType());
            } else {
                schema.withObjectProperty("properties").set(component.field(), field(component));
                if (!component.isNullable()) {
                    schema.withArrayProperty("required").add(component.field());
                }
            }
        }
        return schema;
    }

    private ObjectNode field(Component component) {
        ObjectNode schema = of(component.type(), component.accessor().getAnnotation(Schema.class));
        if (component.isNullable() && !component.isOmitted()) {
            // OpenAPI 3.0 ignores the siblings of a reference.
            schema = schema.has("$ref")
                    ? object().set("allOf", schema.arrayNode().add(schema))
                    : schema;
            schema.put("nullable", true);
        }
        JsonPropertyDescription description = component.accessor().getAnnotation(JsonPropertyDescription.class);
        return description == null ? schema : schema.put("description", description.value());
    }

    private static ObjectNode reference(String name) {
        return object().put("$ref", REFERENCE + name);
    }

    private static ObjectNode typed(String type) {
        return object().put("type", type);
    }

    private static ObjectNode object() {
        return JsonNodeFactory.instance.objectNode();
    }
}
