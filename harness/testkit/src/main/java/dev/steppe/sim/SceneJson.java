package dev.steppe.sim;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.model.field.Fields;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Opaque;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The records of a scene as JSON, with the names of their components as fields. A field is left out if it has its
 * default: the value in the baseline of the record, or else zero, false or empty. So lines are short, and a scene
 * outlives the addition of a component.
 *
 * <p>The readers of jobs do not serve here: they add defaults and implied fields, and a replay needs the same job.
 */
final class SceneJson {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
    private static final Map<Class<?>, Object> EMPTY = Map.ofEntries( // look-up only
            Map.entry(int.class, 0),
            Map.entry(long.class, 0L),
            Map.entry(boolean.class, false),
            Map.entry(String.class, ""),
            Map.entry(Opaque.class, Opaque.NONE),
            Map.entry(Fields.class, Fields.NONE),
            Map.entry(List.class, List.of()),
            Map.entry(SortedMap.class, Collections.emptySortedMap()));

    private final Map<Class<?>, Object> baselines = new HashMap<>(); // look-up only

    SceneJson(List<? extends Record> baselines) {
        baselines.forEach(baseline -> this.baselines.put(baseline.getClass(), baseline));
    }

    /** The word for a choice or a constant, such as {@code power-loss}. */
    static String word(Object value) {
        return value instanceof Enum<?> constant
                ? constant.name().toLowerCase(Locale.ROOT).replace('_', '-')
                : value.toString();
    }

    ObjectNode write(Record value) {
        return writeRecord(value, null);
    }

    /** Throws {@link IllegalArgumentException} with a message for the author of the scene. */
    <T> T read(JsonNode json, Class<T> type) {
        json.properties().forEach(field -> {
            require(!field.getValue().isNull(), field.getKey(), "a value");
            require(!field.getKey().endsWith("Ms") || field.getValue().asLong() >= 0, field.getKey(), "0 or more");
        });
        return type.cast(readRecord(json, type, null, "the value"));
    }

    private JsonNode write(@Nullable Object value, @Nullable Object baseline) {
        return switch (value) {
            case null -> NODES.nullNode();
            case Number number -> NODES.numberNode(number.longValue());
            case Boolean flag -> NODES.booleanNode(flag);
            case JobKey key -> NODES.textNode(key.namespace() + "/" + key.id());
            // One character for each byte, so that text is readable and other bytes survive.
            case Opaque opaque -> NODES.textNode(new String(opaque.bytes(), StandardCharsets.ISO_8859_1));
            case Fields options ->
                throw new IllegalArgumentException("a scene cannot hold the options of a command: " + options);
            case List<?> list -> {
                ArrayNode array = NODES.arrayNode();
                list.forEach(element -> array.add(write(element, null)));
                yield array;
            }
            case Map<?, ?> map -> {
                ObjectNode object = NODES.objectNode();
                map.forEach((key, element) -> object.set((String) key, write(element, null)));
                yield object;
            }
            case Record fields -> writeRecord(fields, baseline);
            default -> NODES.textNode(word(value));
        };
    }

    private ObjectNode writeRecord(Record value, @Nullable Object inherited) {
        Object baseline = inherited == null ? baselines.get(value.getClass()) : inherited;
        ObjectNode object = NODES.objectNode();
        for (RecordComponent component : value.getClass().getRecordComponents()) {
            Object field = valueOf(component, value);
            Object absent = baseline == null ? EMPTY.get(component.getType()) : valueOf(component, baseline);
            if (!isInMeta(component) && (!Objects.equals(field, absent) || (field == null && baseline == null))) {
                object.set(component.getName(), write(field, absent));
            }
        }
        return object;
    }

    private Object read(JsonNode json, Type type, @Nullable Object baseline, String name) {
        if (type instanceof ParameterizedType generic) {
            Type[] arguments = generic.getActualTypeArguments();
            if (generic.getRawType() == List.class) {
                require(json.isArray(), name, "a list");
                List<Object> list = new ArrayList<>();
                json.forEach(element -> list.add(read(element, arguments[0], null, name)));
                return list;
            }
            require(json.isObject(), name, "an object");
            SortedMap<String, Object> map = new TreeMap<>();
            for (Map.Entry<String, JsonNode> entry : json.properties()) {
                map.put(entry.getKey(), read(entry.getValue(), arguments[1], null, name));
            }
            return map;
        }
        Class<?> plain = (Class<?>) type;
        return plain.isRecord() && plain != JobKey.class
                ? readRecord(json, plain, baseline, name)
                : readScalar(json, plain, name);
    }

    private static Object readScalar(JsonNode json, Class<?> type, String name) {
        if (json.isInt() || json.isLong()) {
            SceneLimits.check(name, json.longValue());
        }
        if (type == int.class || type == Integer.class) {
            require(json.isInt() || (json.isLong() && json.canConvertToInt()), name, "a whole number of 32 bits");
            return json.intValue();
        } else if (type == long.class || type == Long.class) {
            require(json.isInt() || json.isLong(), name, "a whole number");
            return json.longValue();
        } else if (type == boolean.class || type == Boolean.class) {
            require(json.isBoolean(), name, "true or false");
            return json.booleanValue();
        }
        require(type != Fields.class, name, "left out");
        require(json.isTextual(), name, "a string");
        String text = json.textValue();
        if (type.isEnum()) {
            List<String> words =
                    Stream.of(type.getEnumConstants()).map(SceneJson::word).toList();
            require(words.contains(text), name, "one of " + String.join(", ", words));
            return type.getEnumConstants()[words.indexOf(text)];
        } else if (type == JobKey.class) {
            int slash = text.indexOf('/');
            return slash < 0 ? JobKey.of(text) : new JobKey(text.substring(0, slash), text.substring(slash + 1));
        }
        return type == Opaque.class ? Opaque.of(text.getBytes(StandardCharsets.ISO_8859_1)) : text;
    }

    private Object readRecord(JsonNode json, Class<?> type, @Nullable Object inherited, String name) {
        require(json.isObject(), name, "an object");
        RecordComponent[] components = type.getRecordComponents();
        List<String> names = Stream.of(components)
                .filter(component -> !isInMeta(component))
                .map(RecordComponent::getName)
                .toList();
        json.fieldNames().forEachRemaining(field -> {
            if (!names.contains(field)) {
                throw new IllegalArgumentException("there is no field \"" + field + "\" among " + names);
            }
        });
        Object baseline = inherited == null ? baselines.get(type) : inherited;
        List<@Nullable Object> values = new ArrayList<>();
        for (RecordComponent component : components) {
            JsonNode field = json.get(component.getName());
            Object absent = baseline == null ? EMPTY.get(component.getType()) : valueOf(component, baseline);
            if (isInMeta(component)) {
                values.add(component.getType().isPrimitive() ? EMPTY.get(component.getType()) : null);
            } else if (field == null) {
                require(absent != null || baseline != null, component.getName(), "given");
                values.add(absent);
            } else if (field.isNull() && absent == null) {
                values.add(null);
            } else {
                values.add(read(field, component.getGenericType(), absent, component.getName()));
            }
        }
        return construct(type, values);
    }

    /** Whether the meta of the record spells the component, so that a scene need not. */
    private static boolean isInMeta(RecordComponent component) {
        return component.getType() != Fields.class && component.getAccessor().isAnnotationPresent(JsonIgnore.class);
    }

    private static Object construct(Class<?> type, List<@Nullable Object> values) {
        try {
            Constructor<?> constructor = type.getDeclaredConstructor(Stream.of(type.getRecordComponents())
                    .map(RecordComponent::getType)
                    .toArray(Class<?>[]::new));
            constructor.setAccessible(true);
            return constructor.newInstance(values.toArray());
        } catch (InvocationTargetException refusal) {
            throw new IllegalArgumentException(refusal.getTargetException().getMessage(), refusal);
        } catch (ReflectiveOperationException odd) {
            throw new IllegalStateException("cannot construct " + type, odd);
        }
    }

    private static @Nullable Object valueOf(RecordComponent component, Object value) {
        try {
            Method accessor = component.getAccessor();
            accessor.setAccessible(true);
            return accessor.invoke(value);
        } catch (ReflectiveOperationException odd) {
            throw new IllegalStateException("cannot read " + component, odd);
        }
    }

    private static void require(boolean holds, String name, String expected) {
        if (!holds) {
            throw new IllegalArgumentException(name + " must be " + expected);
        }
    }
}
