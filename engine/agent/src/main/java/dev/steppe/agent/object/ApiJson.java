package dev.steppe.agent.object;

import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Converts between the records of the API and JSON. Thread-safe.
 *
 * <p>A field is named after its component: {@code jobId} is {@code JobID}, {@code memoryMb} is {@code MemoryMB}. Other
 * names need {@code @JsonProperty}. The fields of a {@code @JsonUnwrapped} component appear in its owner. Components
 * are strings, numbers, booleans, records, JSON trees, and lists and maps of these.
 */
public final class ApiJson {
    /** The mapper of the API. Records are read with {@link #read}. */
    public static final ObjectMapper MAPPER = new ObjectMapper()
            .setVisibility(PropertyAccessor.IS_GETTER, Visibility.NONE)
            .setPropertyNamingStrategy(new FieldNames());

    private ApiJson() {}

    private static final class FieldNames extends PropertyNamingStrategies.NamingBase {
        private static final long serialVersionUID = 1;

        @Override
        public String translate(String name) {
            return Component.fieldName(name);
        }
    }

    /** The JSON of {@code value}, which may be a tree already. */
    public static JsonNode tree(Object value) {
        return value instanceof JsonNode tree ? tree : MAPPER.valueToTree(value);
    }

    /**
     * Reads a response of any release of Steppe or Nomad, and never fails. Unknown fields are ignored. A field that is
     * absent or null reads as null if its component is {@code @Nullable}; otherwise as zero, false, empty, or a record
     * of such values.
     */
    public static <T extends Record> T read(JsonNode json, Class<T> type) {
        return type.cast(record(json, type));
    }

    /** Reads the elements of a list, as {@link #read} does. */
    public static <T extends Record> List<T> readList(JsonNode json, Class<T> type) {
        return json.valueStream().map(element -> read(element, type)).toList();
    }

    // Jackson's own binding has no zero values, and setting it up would delay the start of every command.
    private static Object record(JsonNode json, Class<?> type) {
        List<Component> components = Component.allOf(type);
        Class<?>[] types = new Class<?>[components.size()];
        @Nullable Object[] values = new Object[types.length];
        for (int i = 0; i < types.length; i++) {
            Component component = components.get(i);
            JsonNode field = component.isUnwrapped() ? json : json.path(component.field());
            boolean isNull = component.isNullable() && (field.isNull() || field.isMissingNode());
            types[i] = component.accessor().getReturnType();
            values[i] = isNull ? null : value(field, component.type());
        }
        try {
            return type.getConstructor(types).newInstance(values);
        } catch (ReflectiveOperationException fault) {
            throw new IllegalStateException(type + " is not a public record that accepts all values", fault);
        }
    }

    private static Object value(JsonNode json, Type type) {
        if (type instanceof ParameterizedType generic) {
            Type[] arguments = generic.getActualTypeArguments();
            if (generic.getRawType() == List.class) {
                return json.valueStream()
                        .map(element -> value(element, arguments[0]))
                        .toList();
            }
            Map<String, Object> map = new LinkedHashMap<>();
            json.properties().forEach(entry -> map.put(entry.getKey(), value(entry.getValue(), arguments[1])));
            return map;
        }
        Class<?> plain = (Class<?>) type;
        return switch (plain.getSimpleName()) {
            case "String" -> json.asText("");
            case "int", "Integer" -> json.asInt();
            case "long", "Long" -> json.asLong();
            case "double", "Double" -> json.asDouble();
            case "boolean", "Boolean" -> json.asBoolean();
            default -> plain.isRecord() ? record(json, plain) : json;
        };
    }
}
