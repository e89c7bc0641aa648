package dev.steppe.remote;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import dev.steppe.api.WorkerResponse;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One object of a message that is being written. Its values are strings, numbers, booleans, lists, maps and other such
 * objects. Used by one thread.
 */
final class JsonOutput {
    private static final JsonFactory JSON = new JsonFactory();

    private final Map<String, Object> fields = new LinkedHashMap<>();

    /** How a constant is spelled: {@code TIMED_OUT} is {@code timed-out}. */
    static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    JsonOutput put(String name, Object value) {
        fields.put(name, value);
        return this;
    }

    /** Leaves out a value that equals {@code defaultValue}, and converts any other with {@code writer}. */
    <T> JsonOutput putUnless(String name, T value, T defaultValue, Function<T, Object> writer) {
        return value.equals(defaultValue) ? this : put(name, writer.apply(value));
    }

    /** Leaves out null, 0, false, and whatever is empty. */
    JsonOutput putIfSet(String name, @Nullable Object value) {
        return value == null || isUnset(value) ? this : put(name, value);
    }

    /** Puts a list whose items {@code writer} converts, unless the list is empty. */
    <T> JsonOutput putIfSet(String name, List<T> items, Function<T, Object> writer) {
        return putIfSet(name, items.stream().map(writer).toList());
    }

    /** Puts a map whose values {@code writer} converts, unless the map is empty. */
    <T> JsonOutput putIfSet(String name, SortedMap<String, T> entries, Function<T, Object> writer) {
        JsonOutput object = new JsonOutput();
        entries.forEach((key, value) -> object.put(key, writer.apply(value)));
        return putIfSet(name, object);
    }

    private static boolean isUnset(Object value) {
        return (value instanceof String text && text.isEmpty())
                || (value instanceof Boolean flag && !flag)
                || (value instanceof Number number && number.longValue() == 0)
                || (value instanceof List<?> items && items.isEmpty())
                || (value instanceof Map<?, ?> entries && entries.isEmpty())
                || (value instanceof JsonOutput object && object.fields.isEmpty());
    }

    /** The object in UTF-8. Jackson's own encoder would spell a surrogate pair with twelve bytes. */
    byte[] bytes() {
        StringWriter text = new StringWriter(256);
        try (JsonGenerator generator = JSON.createGenerator(text)) {
            write(generator, fields);
        } catch (IOException fault) {
            throw new UncheckedIOException(fault);
        }
        return text.toString().getBytes(StandardCharsets.UTF_8);
    }

    private static void write(JsonGenerator generator, Object value) throws IOException {
        switch (value) {
            case JsonOutput object -> write(generator, object.fields);
            case Map<?, ?> entries -> {
                generator.writeStartObject();
                for (Map.Entry<?, ?> entry : entries.entrySet()) {
                    generator.writeFieldName(entry.getKey().toString());
                    write(generator, entry.getValue());
                }
                generator.writeEndObject();
            }
            case List<?> items -> {
                generator.writeStartArray();
                for (Object item : items) {
                    write(generator, item);
                }
                generator.writeEndArray();
            }
            case Number number ->
                // Only a time can be greater, and it then means "never".
                generator.writeNumber(Math.min(number.longValue(), WorkerResponse.UNLIMITED));
            case Boolean flag -> generator.writeBoolean(flag);
            case null, default -> generator.writeString((String) value);
        }
    }
}
