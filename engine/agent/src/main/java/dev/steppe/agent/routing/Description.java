package dev.steppe.agent.routing;

import static dev.steppe.agent.http.HttpStatus.BAD_REQUEST;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.http.RequestRefused;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * A namespace, node pool or volume as a request describes it. Fields may be absent or {@code null}; a field of the
 * wrong type refuses the request.
 */
public record Description(JsonNode json) {
    private static final int NAME_MAX_CHARS = 128;
    private static final int TEXT_MAX_CHARS = 256;

    public static RequestRefused refusal(String message) {
        return new RequestRefused(BAD_REQUEST, message);
    }

    /** The name; the one in the path, if there is one, must be the same. */
    public String name(String ofPath) {
        String name = text("Name");
        name = name.isEmpty() ? ofPath : name;
        if (!ofPath.isEmpty() && !ofPath.equals(name)) {
            throw refusal("the name in the path is " + ofPath + " and Name is " + name + "; write the same one");
        }
        return plain("Name", name);
    }

    /** A name that can stand in a path and in a key. */
    public static String plain(String field, String name) {
        boolean isPlain = name.chars()
                .allMatch(c -> c == '-'
                        || c == '_'
                        || (c >= '0' && c <= '9')
                        || (c >= 'a' && c <= 'z')
                        || (c >= 'A' && c <= 'Z'));
        if (!isPlain || name.isEmpty() || name.length() > NAME_MAX_CHARS) {
            throw refusal(field + " must have 1 to " + NAME_MAX_CHARS + " letters, digits, dashes or underscores");
        }
        return name;
    }

    public String text(String field) {
        JsonNode value = json.path(field);
        if (value.isMissingNode() || value.isNull()) {
            return "";
        }
        if (!value.isTextual()) {
            throw refusal(field + " must be a text");
        }
        return value.textValue();
    }

    /** A text for people, of limited length. */
    public String remark(String field) {
        String text = text(field);
        if (text.length() > TEXT_MAX_CHARS) {
            throw refusal(field + " has " + text.length() + " characters; it may have at most " + TEXT_MAX_CHARS);
        }
        return text;
    }

    /** Texts by name. */
    public SortedMap<String, String> textMap(String field) {
        JsonNode value = json.path(field);
        if (!value.isObject() && !isAbsent(value)) {
            throw refusal(field + " must be an object");
        }
        SortedMap<String, String> texts = new TreeMap<>();
        for (Map.Entry<String, JsonNode> entry : value.properties()) {
            if (!entry.getValue().isTextual()) {
                throw refusal(field + "." + entry.getKey() + " must be a text");
            }
            texts.put(entry.getKey(), entry.getValue().textValue());
        }
        return texts;
    }

    /** A list of texts. */
    public List<String> texts(String field) {
        JsonNode value = json.path(field);
        if (!value.isArray() && !isAbsent(value)) {
            throw refusal(field + " must be a list");
        }
        List<String> texts = new ArrayList<>();
        for (JsonNode element : value) {
            if (!element.isTextual()) {
                throw refusal(field + " must be a list of texts");
            }
            texts.add(element.textValue());
        }
        return texts;
    }

    private static boolean isAbsent(JsonNode value) {
        return value.isNull() || (value.isEmpty() && !value.isValueNode());
    }

    /** Refuses a field that says something and has no effect here. */
    public void refuseIfSet(String field, String why) {
        JsonNode value = json.path(field);
        boolean isSet =
                value.isContainerNode() ? !value.isEmpty() : !value.asText("").isEmpty();
        if (isSet && !value.isNull()) {
            throw refusal(field + " is set: " + why);
        }
    }

    /** A number that must be given. */
    public long whole(String field, long least, long most) {
        JsonNode value = json.path(field);
        if (!value.canConvertToExactIntegral()
                || !value.canConvertToLong()
                || value.asLong() < least
                || value.asLong() > most) {
            throw refusal(field + " must be a whole number from " + least + " to " + most);
        }
        return value.asLong();
    }

    /** The result of a call into the engine; an {@link IllegalArgumentException} becomes the refusal of the request. */
    public static <T> T valid(Supplier<T> call) {
        try {
            return call.get();
        } catch (IllegalArgumentException invalid) {
            throw refusal(String.valueOf(invalid.getMessage()));
        }
    }
}
