package dev.steppe.agent.routing;

import static dev.steppe.agent.http.HttpStatus.BAD_REQUEST;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.agent.http.RequestRefused;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A namespace, node pool or volume as a request describes it. Members may be absent or {@code null}; a member of the
 * wrong type refuses the request.
 */
public record Description(JsonNode json) {
    private static final int NAME_MAX_CHARS = 128;
    private static final int TEXT_MAX_CHARS = 256;

    /** Texts by name as the API shows them: null if there are none. */
    public static @Nullable ObjectNode objectOf(SortedMap<String, String> texts) {
        ObjectNode object = JsonNodeFactory.instance.objectNode();
        texts.forEach(object::put);
        return texts.isEmpty() ? null : object;
    }

    public static RequestRefused refusal(String sentence) {
        return new RequestRefused(BAD_REQUEST, sentence);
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
    public static String plain(String member, String name) {
        boolean isPlain = name.chars()
                .allMatch(one -> one == '-'
                        || one == '_'
                        || (one >= '0' && one <= '9')
                        || (one >= 'a' && one <= 'z')
                        || (one >= 'A' && one <= 'Z'));
        if (!isPlain || name.isEmpty() || name.length() > NAME_MAX_CHARS) {
            throw refusal(member + " must have 1 to " + NAME_MAX_CHARS + " letters, digits, dashes or underscores");
        }
        return name;
    }

    public String text(String member) {
        JsonNode value = json.path(member);
        if (value.isMissingNode() || value.isNull()) {
            return "";
        }
        if (!value.isTextual()) {
            throw refusal(member + " must be a text");
        }
        return value.textValue();
    }

    /** A text for people, of limited length. */
    public String remark(String member) {
        String text = text(member);
        if (text.length() > TEXT_MAX_CHARS) {
            throw refusal(member + " has " + text.length() + " characters; it may have at most " + TEXT_MAX_CHARS);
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

    /** Refuses a member that says something and has no effect here. */
    public void refuseIfSet(String member, String why) {
        JsonNode value = json.path(member);
        boolean isSet =
                value.isContainerNode() ? !value.isEmpty() : !value.asText("").isEmpty();
        if (isSet && !value.isNull()) {
            throw refusal(member + " is set: " + why);
        }
    }
}
