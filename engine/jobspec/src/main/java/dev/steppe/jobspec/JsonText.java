package dev.steppe.jobspec;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import dev.steppe.base.Invariant;
import dev.steppe.jobspec.Json.Place;
import dev.steppe.text.ByteOrderMark;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Parses bytes to {@link Json} and writes it back. A document is one value without duplicate names and with bounded
 * size and depth, in UTF-8, or UTF-16 with a byte order mark. Comments and trailing commas are accepted, since people
 * write these files by hand.
 */
public final class JsonText {
    /** Maximum length of a job document. */
    static final int JOB_MAX_BYTES = 1 << 20;
    /** Maximum nesting depth of a job document. */
    static final int DEPTH_MAX = 32;

    static final JsonFactory FACTORY = JsonFactory.builder()
            .enable(JsonReadFeature.ALLOW_JAVA_COMMENTS)
            .enable(JsonReadFeature.ALLOW_YAML_COMMENTS)
            .enable(JsonReadFeature.ALLOW_TRAILING_COMMA)
            .build();

    private final JsonParser parser;

    private JsonText(JsonParser parser) {
        this.parser = parser;
    }

    /** Thrown when bytes are not a valid document. */
    public static final class Refused extends Exception {
        private static final long serialVersionUID = 1L;

        private final transient DocumentProblem problem;

        Refused(Place place, String violation) {
            super(violation);
            problem = DocumentProblem.at("", place, violation);
        }

        /** What is wrong, and where. */
        public DocumentProblem problem() {
            return problem;
        }
    }

    /** Parses a document of at most {@link #JOB_MAX_BYTES}. */
    static Json parse(byte[] document) throws Refused {
        return parse(document, JOB_MAX_BYTES);
    }

    /** For callers that report no positions, which may all be the start. The result may refer to {@code document}. */
    static Json parseWithoutPlaces(byte[] document, int maxBytes) throws Refused {
        JsonIndex index = document.length <= maxBytes ? JsonIndex.of(document) : null;
        return index == null ? parse(document, maxBytes) : index.value(JsonIndex.ROOT);
    }

    /** Parses a document of at most {@code maxBytes}. */
    public static Json parse(byte[] document, int maxBytes) throws Refused {
        if (document.length > maxBytes) {
            throw new Refused(Place.START, "has " + document.length + " bytes; it may have at most " + maxBytes);
        }
        String text = decoded(document);
        try (JsonParser parser = FACTORY.createParser(text)) {
            return new JsonText(parser).document();
        } catch (JsonProcessingException e) {
            JsonLocation at = e.getLocation();
            Place place = at == null ? Place.START : new Place(at.getLineNr(), at.getColumnNr());
            throw new Refused(place, "is not JSON: " + printable(plain(e.getOriginalMessage())));
        } catch (IOException e) {
            // Parsing a string in memory involves no I/O.
            throw Invariant.broken("reading from memory failed", e.toString());
        }
    }

    /** The parser's message without its advice to programmers. */
    private static String plain(String message) {
        int adviceAt = message.indexOf(": enable `JsonReadFeature");
        return adviceAt < 0 ? message : message.substring(0, adviceAt);
    }

    /** {@code fields} as a compact JSON object, with numbers as written. */
    static String compact(Map<String, Json> fields) {
        StringWriter text = new StringWriter();
        try (JsonGenerator generator = FACTORY.createGenerator(text)) {
            generator.writeStartObject();
            writeFields(fields, generator);
            generator.writeEndObject();
        } catch (IOException e) {
            throw Invariant.broken("writing to memory failed", e.toString());
        }
        return text.toString();
    }

    /** Writes {@code fields} into the object that {@code generator} has open. */
    static void writeFields(Map<String, Json> fields, JsonGenerator generator) throws IOException {
        for (Map.Entry<String, Json> field : fields.entrySet()) {
            generator.writeFieldName(field.getKey());
            write(field.getValue(), generator);
        }
    }

    private static void write(Json value, JsonGenerator generator) throws IOException {
        switch (value) {
            case Json.Obj object -> {
                generator.writeStartObject();
                writeFields(object.fields(), generator);
                generator.writeEndObject();
            }
            case Json.Arr list -> {
                generator.writeStartArray();
                for (Json item : list.items()) {
                    write(item, generator);
                }
                generator.writeEndArray();
            }
            case Json.Text text -> generator.writeString(text.value());
            case Json.Num number -> generator.writeNumber(number.digits());
            case Json.Bool bool -> generator.writeBoolean(bool.value());
            case null, default -> generator.writeNull();
        }
    }

    private Json document() throws IOException, Refused {
        if (parser.nextToken() == null) {
            throw new Refused(Place.START, "is empty; it must be a JSON object");
        }
        Json value = value(1);
        if (parser.nextToken() != null) {
            throw new Refused(place(), "goes on after its end; remove what follows the last brace");
        }
        return value;
    }

    private Json value(int depth) throws IOException, Refused {
        Place place = place();
        JsonToken token = parser.currentToken();
        if (depth > DEPTH_MAX && token.isStructStart()) {
            throw new Refused(place, "is nested deeper than " + DEPTH_MAX + " levels; flatten it");
        }
        return switch (token) {
            case START_OBJECT -> object(depth, place);
            case START_ARRAY -> list(depth, place);
            case VALUE_STRING -> new Json.Text(wellFormed(parser.getText(), place), place);
            case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> new Json.Num(parser.getText(), place);
            case VALUE_TRUE -> new Json.Bool(true, place);
            case VALUE_FALSE -> new Json.Bool(false, place);
            case VALUE_NULL -> new Json.Null(place);
            default -> throw new Refused(place, "is not JSON: " + token + " where a value must be");
        };
    }

    private Json object(int depth, Place place) throws IOException, Refused {
        Map<String, Json> fields = new LinkedHashMap<>();
        while (parser.nextToken() == JsonToken.FIELD_NAME) {
            Place nameAt = place();
            String name = wellFormed(parser.currentName(), nameAt);
            parser.nextToken();
            if (fields.putIfAbsent(name, value(depth + 1)) != null) {
                throw new Refused(nameAt, "has the member \"" + printable(name) + "\" twice; remove one");
            }
        }
        return new Json.Obj(fields, place);
    }

    private Json list(int depth, Place place) throws IOException, Refused {
        List<Json> items = new ArrayList<>();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
            items.add(value(depth + 1));
        }
        return new Json.Arr(items, place);
    }

    private static String decoded(byte[] document) throws Refused {
        // Lenient decoding is quick, and replaces malformed bytes and UTF-16's byte order marks by U+FFFD.
        String lenient = new String(document, StandardCharsets.UTF_8);
        if (lenient.indexOf('\ufffd') < 0 && !lenient.startsWith("\ufeff")) {
            return lenient;
        }
        ByteOrderMark mark = ByteOrderMark.of(document, document.length);
        ByteBuffer bytes = ByteBuffer.wrap(document).position(mark == null ? 0 : mark.length());
        Charset charset = mark == null ? StandardCharsets.UTF_8 : mark.charset();
        try {
            // A new decoder reports malformed bytes instead of replacing them.
            return charset.newDecoder().decode(bytes).toString();
        } catch (CharacterCodingException e) {
            throw new Refused(placeOf(document, bytes.position()), "is not " + charset + "; save it as UTF-8");
        }
    }

    private static Place placeOf(byte[] document, int offset) {
        int line = 1;
        int column = 1;
        for (int i = 0; i < offset; i++) {
            column = document[i] == '\n' ? 1 : column + 1;
            line += document[i] == '\n' ? 1 : 0;
        }
        return new Place(line, column);
    }

    private static String wellFormed(String text, Place place) throws Refused {
        for (int i = 0; i < text.length(); i++) {
            if (Character.isSurrogate(text.charAt(i))) {
                if (i + 1 == text.length() || !Character.isSurrogatePair(text.charAt(i), text.charAt(i + 1))) {
                    throw new Refused(place, "has half of a surrogate pair in a text; write well-formed Unicode");
                }
                i++;
            }
        }
        return text;
    }

    private Place place() {
        JsonLocation at = parser.currentTokenLocation();
        return new Place(at.getLineNr(), at.getColumnNr());
    }

    /** At most 200 characters, with control characters replaced by {@code ?}. */
    public static String printable(String text) {
        String shown = text.length() <= 200 ? text : text.substring(0, 200) + "…";
        StringBuilder clean = new StringBuilder(shown.length());
        shown.chars().forEach(c -> clean.append(Character.isISOControl(c) ? '?' : (char) c));
        return clean.toString();
    }
}
