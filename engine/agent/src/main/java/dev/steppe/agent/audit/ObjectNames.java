package dev.steppe.agent.audit;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import dev.steppe.agent.http.Content;
import dev.steppe.agent.http.Query;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.routing.InputCheck;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * Picks the names of objects out of requests and responses. Only listed parameters and fields are taken, since any
 * other may hold a secret: the command of an exec, the items of a variable, the environment of a job. Stateless.
 */
final class ObjectNames {
    private static final int NAMES_MAX = 32;

    private static final List<String> PARAMETERS = List.of(
            "region",
            "namespace",
            "task",
            "group",
            "action",
            "allocID",
            "node_id",
            "node",
            "id",
            "address",
            "purge",
            "global");

    /** In small letters, as the routes ignore case. */
    private static final Set<String> FIELDS = Set.of(
            "id",
            "name",
            "namespace",
            "region",
            "accessorid",
            "nodeid",
            "taskname",
            "evalid",
            "evalids",
            "dispatchedjobid");

    /** The fields at the top of a body whose own fields name the object. */
    private static final Set<String> ENVELOPES = Set.of("job", "volume", "volumes", "token", "onetimetoken");

    private ObjectNames() {}

    static Map<String, String> of(Map<String, String> path, String queryText, Content body) {
        Map<String, String> names = new LinkedHashMap<>(path);
        try {
            Query query = Query.of(queryText);
            PARAMETERS.stream().filter(query::has).forEach(name -> names.putIfAbsent(name, query.text(name)));
        } catch (RequestRefused malformed) {
            return names; // The request is refused for the same reason.
        }
        of(body).forEach(names::putIfAbsent);
        return names;
    }

    /** By their paths, such as {@code Job.ID}; of a malformed body, those before the fault. */
    static Map<String, String> of(Content body) {
        Map<String, String> names = new LinkedHashMap<>();
        try (JsonParser parser = InputCheck.JSON.createParser(body.bytes())) {
            if (parser.nextToken() == JsonToken.START_OBJECT) {
                readObject(parser, "", names);
            }
        } catch (IOException malformed) {
            return names; // The route reports it.
        }
        return names;
    }

    private static void readObject(JsonParser parser, String prefix, Map<String, String> names) throws IOException {
        while (parser.nextToken() == JsonToken.FIELD_NAME) {
            String field = parser.currentName();
            String word = field.toLowerCase(Locale.ROOT);
            boolean isEnvelope = prefix.isEmpty() && ENVELOPES.contains(word);
            JsonToken start = parser.nextToken();
            if (!isEnvelope && !FIELDS.contains(word)) {
                parser.skipChildren();
            } else if (start == JsonToken.START_ARRAY) {
                for (int i = 0; parser.nextToken() != JsonToken.END_ARRAY; i++) {
                    readValue(parser, prefix + field + "[" + i + "]", isEnvelope, names);
                }
            } else {
                readValue(parser, prefix + field, isEnvelope, names);
            }
        }
    }

    private static void readValue(JsonParser parser, String path, boolean isEnvelope, Map<String, String> names)
            throws IOException {
        if (isEnvelope && parser.hasToken(JsonToken.START_OBJECT)) {
            readObject(parser, path + ".", names);
        } else if (isEnvelope || !parser.hasToken(JsonToken.VALUE_STRING) || parser.getTextLength() == 0) {
            parser.skipChildren();
        } else if (names.size() < NAMES_MAX || names.containsKey(path)) {
            names.put(path, parser.getText());
        } else {
            names.put("more", "omitted");
        }
    }
}
