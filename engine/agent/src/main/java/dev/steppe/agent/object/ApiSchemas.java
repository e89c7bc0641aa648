package dev.steppe.agent.object;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import com.fasterxml.jackson.annotation.JsonValue;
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
    private static final ObjectNode JOB_SPECIFICATION = resource("job-specification.json");

    private final ObjectNode named = JOB_SPECIFICATION.deepCopy();
    private final Set<Class<?>> described = new HashSet<>();

    /** Begins with the schemas of jobs. */
    public ApiSchemas() {
        // Some responses have only a part of a job's state, so the resource alone lists the required fields.
        ObjectNode job = (ObjectNode) named.get("Job");
        JsonNode required = job.remove("required");
        addFields(job, ApiJob.class).set("required", required);
        described.add(ApiJob.class);
    }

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

    /** The schema of a class; an array class stands for a list. */
    public ObjectNode of(Class<?> type) {
        return of(type, null);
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
            case "JsonNode", "Object" -> ofTrees == null ? object() : trees(ofTrees);
            default -> throw new IllegalArgumentException(plain + " cannot be a part of an object of the API");
        };
    }

    private ObjectNode trees(Schema declared) {
        if (declared.shape() != Record.class) {
            return record(declared.shape());
        }
        return declared.value().isEmpty() ? object() : reference(declared.value());
    }

    private ObjectNode record(Class<?> type) {
        Schema declared = type.getAnnotation(Schema.class);
        if (declared == null || declared.value().isEmpty()) {
            return addKeywords(addFields(typed("object"), type), declared);
        }
        if (described.add(type)) {
            addKeywords(addFields(named.putObject(declared.value()).put("type", "object"), type), declared);
        }
        return reference(declared.value());
    }

    private static ObjectNode addKeywords(ObjectNode schema, @Nullable Schema declared) {
        return declared == null ? schema : schema.setAll(ApiJson.literal(declared.keywords()));
    }

    private ObjectNode addFields(ObjectNode schema, Class<?> type) {
        for (Component component : Component.allOf(type)) {
            if (component.isUnwrapped()) {
                addFields(schema, component.accessor().getReturnType());
            } else if (component.accessor().isAnnotationPresent(JsonValue.class)) {
                schema.setAll(field(component));
            } else {
                schema.withObjectProperty("properties").set(component.field(), field(component));
                if (!component.isNullable() && !component.isOmitted()) {
                    schema.withArrayProperty("required").add(component.field());
                }
            }
        }
        ConstantFieldsWriter.of(type).forEachEntry((name, value) -> {
            schema.withObjectProperty("properties").set(name, constant(value));
            if (!value.isNull()) {
                schema.withArrayProperty("required").add(name);
            }
        });
        return schema;
    }

    /** The content of a list or object has no schema, so that filters may name any of Nomad's fields in it. */
    private static ObjectNode constant(JsonNode value) {
        return switch (value.getNodeType()) {
            case STRING -> typed("string");
            case NUMBER -> typed(value.isIntegralNumber() ? "integer" : "number");
            case BOOLEAN -> typed("boolean");
            default -> object();
        };
    }

    private ObjectNode field(Component component) {
        Schema declared = component.accessor().getAnnotation(Schema.class);
        ObjectNode schema = addKeywords(of(component.type(), declared), declared);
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
