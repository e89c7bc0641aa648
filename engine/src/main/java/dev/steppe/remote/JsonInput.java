package dev.steppe.remote;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import dev.steppe.api.WorkerResponse;
import dev.steppe.model.placement.AllocationId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One value of a parsed message, which may be absent. Each accessor checks the type, and throws {@link Malformed} with
 * the path of the value. No message quotes a value, since it may be large or secret. Used by one thread.
 */
final class JsonInput {
    /** Bounds the tree, which takes many times the bytes of a text such as {@code [[],[],[]]}. */
    static final int VALUES_MAX = 500_000;

    private static final int DEPTH_MAX = 32;
    private static final int QUOTED_MAX_CHARS = 64;
    private static final JsonFactory JSON = JsonFactory.builder()
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxStringLength(WorkerProtocol.RESPONSE_MAX_BYTES)
                    .build())
            .build();

    private final @Nullable JsonInput parent;
    /** The name of a field, or the position in a list. */
    private final Object key;

    private final @Nullable Object value;
    private final boolean isStrict;
    /** The fields that were read, in that order. */
    private final List<String> knownFields = new ArrayList<>(0);

    /** A message that cannot be read. */
    static final class Malformed extends IllegalArgumentException {
        private static final long serialVersionUID = 1L;

        Malformed(String message) {
            super(message);
        }
    }

    private JsonInput(@Nullable JsonInput parent, Object key, @Nullable Object value, boolean isStrict) {
        this.parent = parent;
        this.key = key;
        this.value = value;
        this.isStrict = isStrict;
    }

    /** Parses a whole message. If {@code isStrict}, {@link #object} refuses the fields that were not read. */
    static JsonInput parse(byte[] bytes, boolean isStrict) {
        try (JsonParser parser = JSON.createParser(StandardCharsets.UTF_8
                .newDecoder()
                .decode(ByteBuffer.wrap(bytes))
                .toString())) {
            if (parser.nextToken() != JsonToken.START_OBJECT) {
                throw new Malformed("the message is no JSON object");
            }
            Object root = new TreeReader(parser).read(0);
            if (parser.nextToken() != null) {
                throw new Malformed("the message goes on after its JSON object");
            }
            return new JsonInput(null, "", root, isStrict);
        } catch (JsonProcessingException fault) {
            JsonLocation place = fault.getLocation();
            throw new Malformed("the message is no valid JSON"
                    + (place == null ? "" : " at line " + place.getLineNr() + ", column " + place.getColumnNr()));
        } catch (IOException notUtf8) {
            throw new Malformed("the message is not in UTF-8");
        }
    }

    private static final class TreeReader {
        private final JsonParser parser;
        private int valueCount;

        TreeReader(JsonParser parser) {
            this.parser = parser;
        }

        @Nullable
        Object read(int depth) throws IOException {
            if (++valueCount > VALUES_MAX || depth > DEPTH_MAX) {
                throw new Malformed("the message has more than " + VALUES_MAX + " values, or " + DEPTH_MAX + " levels");
            }
            return switch (parser.currentToken()) {
                case START_OBJECT -> fields(depth);
                case START_ARRAY -> items(depth);
                case VALUE_STRING -> parser.getText();
                case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> parser.getDoubleValue();
                case VALUE_TRUE, VALUE_FALSE -> parser.getBooleanValue();
                default -> null;
            };
        }

        private Map<String, @Nullable Object> fields(int depth) throws IOException {
            Map<String, @Nullable Object> fields = new LinkedHashMap<>();
            while (parser.nextToken() == JsonToken.FIELD_NAME) {
                String name = parser.currentName();
                if (fields.containsKey(name)) {
                    throw new Malformed("the field " + quoted(name) + " occurs twice in one object");
                }
                parser.nextToken();
                fields.put(name, read(depth + 1));
            }
            return fields;
        }

        private List<@Nullable Object> items(int depth) throws IOException {
            List<@Nullable Object> items = new ArrayList<>();
            while (parser.nextToken() != JsonToken.END_ARRAY) {
                items.add(read(depth + 1));
            }
            return items;
        }
    }

    /** Whether it is neither left out nor {@code null}. */
    boolean isPresent() {
        return value != null;
    }

    boolean isObject() {
        return value instanceof Map;
    }

    boolean isText() {
        return value instanceof String;
    }

    /** The value as {@code reader} converts it, or {@code otherwise} if the value is absent. */
    <T> T or(T otherwise, Function<JsonInput, T> reader) {
        return isPresent() ? reader.apply(this) : otherwise;
    }

    /** Reads an object, whose fields {@code reader} gets with {@link #field}. */
    <T> T object(Function<JsonInput, T> reader) {
        Map<?, ?> fields = as(Map.class, "an object");
        T result = checked(() -> reader.apply(this));
        for (Object name : fields.keySet()) {
            if (isStrict && !knownFields.contains(name.toString())) {
                throw malformed("has the unknown field " + quoted(name.toString()) + "; its fields are "
                        + String.join(", ", knownFields));
            }
        }
        return result;
    }

    /** Adds the path to the refusal of a constructor. */
    private <T> T checked(Supplier<T> construction) {
        try {
            return construction.get();
        } catch (Malformed inner) {
            throw inner;
        } catch (IllegalArgumentException invalid) {
            throw malformed("is invalid: " + invalid.getMessage());
        }
    }

    JsonInput field(String name) {
        knownFields.add(name);
        return new JsonInput(this, name, as(Map.class, "an object").get(name), isStrict);
    }

    /** The items of a list; none if it is absent. */
    <T> List<T> list(Function<JsonInput, T> reader) {
        List<T> items = new ArrayList<>();
        for (Object item : isPresent() ? (List<?>) as(List.class, "a list") : List.of()) {
            items.add(reader.apply(new JsonInput(this, items.size(), item, isStrict)));
        }
        return items;
    }

    /** The items of a list of objects; none if the list is absent. */
    <T> List<T> objects(Function<JsonInput, T> reader) {
        return list(item -> item.object(reader));
    }

    /** The fields of an object with names of the sender's choice; none if it is absent. */
    <T> SortedMap<String, T> map(Function<JsonInput, T> reader) {
        SortedMap<String, T> entries = new TreeMap<>();
        if (isPresent()) {
            Map<?, ?> fields = as(Map.class, "an object");
            fields.forEach((name, item) ->
                    entries.put(name.toString(), reader.apply(new JsonInput(this, name, item, isStrict))));
        }
        return entries;
    }

    String text() {
        return as(String.class, "a string");
    }

    String textOr(String otherwise) {
        return or(otherwise, JsonInput::text);
    }

    /** The value as a boolean; false if it is absent. */
    boolean flag() {
        return isPresent() && as(Boolean.class, "true or false");
    }

    /** A number from 0 to {@code max}, which is at most {@link WorkerResponse#UNLIMITED}; 0 if it is absent. */
    long whole(long max) {
        return isPresent() ? whole(0, max) : 0;
    }

    /** A number that must be present. Some languages write every number with a fraction, so {@code 5.0} counts. */
    long whole(long min, long max) {
        String expected = "a whole number from " + min + " to " + max;
        double number = as(Double.class, expected);
        if (number < (double) min || number > (double) max || number != Math.rint(number)) {
            throw malformed("must be " + expected);
        }
        return (long) number;
    }

    /** The same as {@code whole(Integer.MAX_VALUE)}. */
    int count() {
        return (int) whole(Integer.MAX_VALUE);
    }

    /** A number that travels as its decimal digits; 0 if it is absent. */
    long digits() {
        String expected = "a string of decimal digits, as a response gave it";
        try {
            String text = isPresent() ? as(String.class, expected) : "0";
            if (text.chars().allMatch(c -> c >= '0' && c <= '9')) {
                return Long.parseLong(text);
            }
        } catch (NumberFormatException tooLong) {
            throw malformed("must be " + expected);
        }
        throw malformed("must be " + expected);
    }

    AllocationId id() {
        String expected = "the id of a start, as a string";
        String text = as(String.class, expected);
        try {
            return AllocationId.parse(text);
        } catch (IllegalArgumentException other) {
            throw malformed("must be " + expected);
        }
    }

    /** The constant whose {@link JsonOutput#word} equals the value. */
    <E extends Enum<E>> E constant(E[] constants) {
        for (E constant : constants) {
            if (JsonOutput.word(constant).equals(value)) {
                return constant;
            }
        }
        throw malformed("must be one of "
                + Arrays.stream(constants).map(JsonOutput::word).collect(Collectors.joining(", ")));
    }

    private <T> T as(Class<T> type, String expected) {
        if (value == null) {
            throw malformed("is missing; it must be " + expected);
        } else if (!type.isInstance(value)) {
            throw malformed("must be " + expected);
        }
        return type.cast(value);
    }

    /** The fault of this value; {@code predicate} completes a sentence that begins with its path. */
    Malformed malformed(String predicate) {
        return new Malformed((parent == null ? "the message" : path()) + " " + predicate);
    }

    private String path() {
        String above = parent == null ? "" : parent.path();
        if (key instanceof Integer) {
            return above + "[" + key + "]";
        }
        return (above.isEmpty() ? "" : above + ".") + shortened(key.toString());
    }

    private static String quoted(String name) {
        return "\"" + shortened(name) + "\"";
    }

    private static String shortened(String name) {
        return name.length() > QUOTED_MAX_CHARS ? name.substring(0, QUOTED_MAX_CHARS) + "..." : name;
    }
}
