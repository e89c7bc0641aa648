package dev.steppe.keyvalue;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.util.ByteArrayBuilder;
import dev.steppe.model.job.Opaque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The fields of one JSON object, in order. A field that is absent or null reads as empty, zero or false; a field of
 * another type throws {@link IllegalArgumentException}. Nested values stay text until they are read, so nothing here
 * recurses. Used by one thread.
 */
public final class JsonFields {
    /** Apply reads rows, so what is readable must not depend on the library's defaults. An entry bounds the length. */
    private static final JsonFactory JSON = JsonFactory.builder()
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNestingDepth(Integer.MAX_VALUE)
                    .maxNameLength(Integer.MAX_VALUE)
                    .maxNumberLength(Integer.MAX_VALUE)
                    .maxStringLength(Integer.MAX_VALUE)
                    .build())
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            // Buffers in the embedder's threads would retain the class loader of a closed engine.
            .disable(JsonFactory.Feature.USE_THREAD_LOCAL_FOR_BUFFER_RECYCLING)
            .build();

    private static final Value NULL = new Value(JsonToken.VALUE_NULL, "null");

    private final Map<String, Value> fields = new LinkedHashMap<>();

    /** The content of a string, or the JSON of any other value. */
    private record Value(JsonToken type, String text) {}

    private interface Output {
        void writeTo(JsonGenerator generator) throws Exception;
    }

    public static JsonFields parse(String json) {
        JsonFields object = new JsonFields();
        children(json, JsonToken.START_OBJECT).forEach(field -> object.set(field.getKey(), field.getValue()));
        return object;
    }

    public List<String> names() {
        return List.copyOf(fields.keySet());
    }

    public boolean isEmpty() {
        return fields.isEmpty();
    }

    boolean isNumber(String name) {
        return fields.getOrDefault(name, NULL).type() == JsonToken.VALUE_NUMBER_INT;
    }

    public String text(String name) {
        return read(name, JsonToken.VALUE_STRING, "");
    }

    public long number(String name) {
        return Long.parseLong(read(name, JsonToken.VALUE_NUMBER_INT, "0"));
    }

    public int intNumber(String name) {
        return Integer.parseInt(read(name, JsonToken.VALUE_NUMBER_INT, "0"));
    }

    public boolean flag(String name) {
        return fields.getOrDefault(name, NULL).type() == JsonToken.VALUE_TRUE
                || Boolean.parseBoolean(read(name, JsonToken.VALUE_FALSE, "false"));
    }

    /** The JSON of a nested object; empty if there is none. */
    String objectJson(String name) {
        return read(name, JsonToken.START_OBJECT, "");
    }

    public JsonFields object(String name) {
        return parse(read(name, JsonToken.START_OBJECT, "{}"));
    }

    SortedMap<String, String> textMap(String name) {
        JsonFields object = object(name);
        SortedMap<String, String> texts = new TreeMap<>();
        object.fields.keySet().forEach(key -> texts.put(key, object.text(key)));
        return texts;
    }

    public List<String> texts(String name) {
        return elements(name, JsonToken.VALUE_STRING);
    }

    List<JsonFields> objects(String name) {
        return elements(name, JsonToken.START_OBJECT).stream()
                .map(JsonFields::parse)
                .toList();
    }

    /** Sets a text field; null is written as JSON's null. */
    public JsonFields put(String name, @Nullable String text) {
        return set(name, text == null ? NULL : new Value(JsonToken.VALUE_STRING, text));
    }

    public JsonFields put(String name, long number) {
        return set(name, new Value(JsonToken.VALUE_NUMBER_INT, Long.toString(number)));
    }

    public JsonFields put(String name, boolean flag) {
        return set(name, new Value(flag ? JsonToken.VALUE_TRUE : JsonToken.VALUE_FALSE, Boolean.toString(flag)));
    }

    JsonFields putNull(String name) {
        return set(name, NULL);
    }

    public JsonFields put(String name, JsonFields object) {
        return putObjectJson(name, object.bytes().text());
    }

    /** The inverse of {@link #objectJson}. */
    JsonFields putObjectJson(String name, String json) {
        return set(name, json.isEmpty() ? NULL : new Value(JsonToken.START_OBJECT, json));
    }

    public JsonFields put(String name, SortedMap<String, String> texts) {
        JsonFields object = new JsonFields();
        texts.forEach(object::put);
        return put(name, object);
    }

    public JsonFields putUnlessEmpty(String name, SortedMap<String, String> texts) {
        return texts.isEmpty() ? this : put(name, texts);
    }

    public JsonFields putUnlessEmpty(String name, List<String> texts) {
        Output array = generator -> generator.writeArray(texts.toArray(String[]::new), 0, texts.size());
        return texts.isEmpty()
                ? this
                : set(name, new Value(JsonToken.START_ARRAY, write(array).text()));
    }

    JsonFields putObjects(String name, List<JsonFields> objects) {
        StringJoiner array = new StringJoiner(",", "[", "]");
        objects.forEach(object -> array.add(object.bytes().text()));
        return set(name, new Value(JsonToken.START_ARRAY, array.toString()));
    }

    /** The object in UTF-8, without spaces. */
    public Opaque bytes() {
        return write(generator -> {
            generator.writeStartObject();
            for (Map.Entry<String, Value> field : fields.entrySet()) {
                generator.writeFieldName(field.getKey());
                if (field.getValue().type() == JsonToken.VALUE_STRING) {
                    generator.writeString(field.getValue().text());
                } else {
                    generator.writeRawValue(field.getValue().text());
                }
            }
            generator.writeEndObject();
        });
    }

    private JsonFields set(String name, Value value) {
        fields.put(name, value);
        return this;
    }

    private String read(String name, JsonToken type, String absent) {
        Value value = fields.getOrDefault(name, NULL);
        return value.type() == JsonToken.VALUE_NULL ? absent : textOf(name, value, type);
    }

    private List<String> elements(String name, JsonToken type) {
        return children(read(name, JsonToken.START_ARRAY, "[]"), JsonToken.START_ARRAY).stream()
                .map(element -> textOf(name, element.getValue(), type))
                .toList();
    }

    private static String textOf(String name, Value value, JsonToken type) {
        if (value.type() != type) {
            throw new IllegalArgumentException("field " + name + " has the wrong type");
        }
        return value.text();
    }

    /** The fields of an object, or the elements of an array, whose names are empty. */
    private static List<Map.Entry<String, Value>> children(String json, JsonToken start) {
        List<Map.Entry<String, Value>> children = new ArrayList<>();
        try (JsonParser parser = JSON.createParser(json.toCharArray())) {
            if (parser.nextToken() != start) {
                throw new IllegalArgumentException("it is no JSON object");
            }
            String name = "";
            for (JsonToken token = parser.nextToken(); !token.isStructEnd(); token = parser.nextToken()) {
                if (token == JsonToken.FIELD_NAME) {
                    name = parser.currentName();
                } else if (token.isStructStart()) {
                    int from = (int) parser.currentTokenLocation().getCharOffset();
                    int to = (int) parser.skipChildren().currentLocation().getCharOffset();
                    children.add(Map.entry(name, new Value(token, json.substring(from, to))));
                } else {
                    children.add(Map.entry(name, new Value(token, parser.getText())));
                }
            }
            if (parser.nextToken() != null) {
                throw new IllegalArgumentException("text follows its JSON object");
            }
        } catch (Exception malformed) { // Whatever the parser throws, apply must have a response.
            throw new IllegalArgumentException("it is no JSON object", malformed);
        }
        return children;
    }

    private static Opaque write(Output output) {
        ByteArrayBuilder bytes = new ByteArrayBuilder();
        try (JsonGenerator generator = JSON.createGenerator(bytes)) {
            output.writeTo(generator);
        } catch (Exception malformed) {
            throw new IllegalArgumentException("it cannot be written as JSON", malformed);
        }
        return Opaque.of(bytes.toByteArray());
    }
}
