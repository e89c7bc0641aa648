package dev.steppe.agent.object;

import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Converts between the records of the API and JSON. Thread-safe.
 *
 * <p>A field is named after its component: {@code jobId} is {@code JobID}, {@code memoryMb} is {@code MemoryMB}. Other
 * names need {@code @JsonProperty}. The fields of a {@code @JsonUnwrapped} component appear in its owner, and
 * {@link ConstantFields} follow. Components are strings, numbers, booleans, records, JSON trees, and lists and maps of
 * these.
 */
public final class ApiJson {
    /** The mapper of the API. Records are read with {@link #read}. */
    public static final ObjectMapper MAPPER = new ObjectMapper()
            .setVisibility(PropertyAccessor.IS_GETTER, Visibility.NONE)
            .setPropertyNamingStrategy(new FieldNames())
            .registerModule(new SimpleModule().setSerializerModifier(new ConstantFieldsWriter()));

    private static final ClassValue<Constructor<?>> CONSTRUCTORS = new ClassValue<>() {
        @Override
        protected Constructor<?> computeValue(Class<?> type) {
            try {
                return type.getConstructor(Arrays.stream(type.getRecordComponents())
                        .map(RecordComponent::getType)
                        .toArray(Class<?>[]::new));
            } catch (NoSuchMethodException fault) {
                throw new IllegalStateException(type + " is not a public record", fault);
            }
        }
    };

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
        if (value instanceof String text) { // Filters convert a field of every row.
            return TextNode.valueOf(text);
        }
        return value instanceof JsonNode tree ? tree : MAPPER.valueToTree(value);
    }

    /** The object whose {@code fields} stand in the program's text, with single or double quotes. */
    public static ObjectNode literal(String fields) {
        try {
            return (ObjectNode)
                    MAPPER.reader().with(JsonReadFeature.ALLOW_SINGLE_QUOTES).readTree("{" + fields + "}");
        } catch (IOException fault) {
            throw new IllegalStateException("these are no fields of JSON: " + fields, fault);
        }
    }

    /** The names of the fields that a record has in JSON. */
    public static Set<String> fieldsOf(Class<?> record) {
        Set<String> fields = new HashSet<>();
        for (Component component : Component.allOf(record)) {
            fields.addAll(component.isUnwrapped() ? fieldsOf((Class<?>) component.type()) : Set.of(component.field()));
        }
        ConstantFieldsWriter.of(record).fieldNames().forEachRemaining(fields::add);
        return fields;
    }

    /** The same, for a reader that looks at {@code fields} only: other fields may be missing. */
    public static JsonNode tree(Object value, Set<String> fields) {
        return value instanceof Record record ? addFields(MAPPER.createObjectNode(), record, fields) : tree(value);
    }

    private static ObjectNode addFields(ObjectNode tree, Object record, Set<String> fields) {
        for (Component component : Component.allOf(record.getClass())) {
            boolean isNeeded = component.isUnwrapped() || fields.contains(component.field());
            Object value = isNeeded ? component.valueIn(record) : null;
            if (value != null && component.isUnwrapped()) {
                addFields(tree, value, fields);
            } else if (value != null) {
                tree.set(component.field(), tree(value));
            }
        }
        return tree.setAll(ConstantFieldsWriter.of(record.getClass()));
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
        @Nullable Object[] values = new Object[components.size()];
        for (int i = 0; i < values.length; i++) {
            Component component = components.get(i);
            JsonNode field = component.isUnwrapped() ? json : json.path(component.field());
            boolean isNull = component.isNullable() && (field.isNull() || field.isMissingNode());
            values[i] = isNull ? null : value(field, component.type());
        }
        try {
            return CONSTRUCTORS.get(type).newInstance(values);
        } catch (ReflectiveOperationException fault) {
            throw new IllegalStateException(type + " must accept all values", fault);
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
