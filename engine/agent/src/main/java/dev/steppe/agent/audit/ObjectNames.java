package dev.steppe.agent.audit;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import dev.steppe.agent.http.Content;
import dev.steppe.agent.http.Query;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.routing.InputCheck;
import java.io.IOException;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Picks the names of objects out of requests and responses. Only listed parameters and fields are taken, since any
 * other may hold a secret: the command of an exec, the items of a variable, the environment of a job. Stateless.
 */
final class ObjectNames {
    /** Names a field that the body has twice. Which of the two counts depends on the route. */
    static final String REPEATED = "repeated";

    /** Names that are taken from one list. Lists alone are cut, so that no padding displaces another name. */
    private static final int LISTED_MAX = 32;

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
            "force",
            "full",
            "member",
            "prune",
            "enable",
            "publish_time",
            "lock-acquire",
            "lock-renew",
            "lock-release",
            "global");

    /** The fields that name an object. */
    private static final List<String> FIELDS = List.of(
            "ID", "Name", "Namespace", "Region", "AccessorID", "NodeID", "TaskName", "EvalID", "DispatchedJobID");

    /** The fields at the top of a body whose own fields name the object. */
    private static final List<String> ENVELOPES = List.of("Job", "Volume", "Token", "OneTimeToken");

    private static final String EVALUATIONS = "EvalIDs";
    private static final String VOLUMES = "Volumes";
    private static final List<String> TOP_FIELDS = Stream.of(FIELDS, ENVELOPES, List.of(EVALUATIONS, VOLUMES))
            .flatMap(List::stream)
            .toList();

    private ObjectNames() {}

    static Map<String, String> of(Map<String, String> path, String queryText, Content body) {
        Map<String, String> names = new LinkedHashMap<>(path);
        try {
            Query query = Query.of(queryText);
            PARAMETERS.stream().filter(query::has).forEach(name -> names.putIfAbsent(name, query.text(name)));
        } catch (RequestRefused malformed) {
            return names; // The request is refused for the same reason.
        }
        names.putAll(of(body));
        return names;
    }

    /**
     * By their paths, such as {@code Job.ID}, however the body spells them; of a malformed body, those before the
     * fault.
     */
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
        Set<String> seen = new HashSet<>(); // look-up only
        while (parser.nextToken() == JsonToken.FIELD_NAME) {
            String field = find(prefix.isEmpty() ? TOP_FIELDS : FIELDS, parser.currentName());
            parser.nextToken();
            if (field == null) {
                parser.skipChildren();
            } else if (!seen.add(field)) {
                names.put(REPEATED, prefix + field);
                parser.skipChildren();
            } else if (field.equals(EVALUATIONS) || field.equals(VOLUMES)) {
                readList(parser, field, names);
            } else {
                readValue(parser, prefix + field, ENVELOPES.contains(field), names);
            }
        }
    }

    /** Ignores case in the same way as the routes. */
    private static @Nullable String find(List<String> fields, String written) {
        return fields.stream().filter(written::equalsIgnoreCase).findFirst().orElse(null);
    }

    private static void readList(JsonParser parser, String field, Map<String, String> names) throws IOException {
        if (!parser.hasToken(JsonToken.START_ARRAY)) {
            parser.skipChildren();
            return;
        }
        int sizeMax = names.size() + LISTED_MAX;
        for (int i = 0; parser.nextToken() != JsonToken.END_ARRAY; i++) {
            if (names.size() < sizeMax) {
                readValue(parser, field + "[" + i + "]", field.equals(VOLUMES), names);
            } else {
                names.put("more", "omitted");
                parser.skipChildren();
            }
        }
    }

    private static void readValue(JsonParser parser, String path, boolean isEnvelope, Map<String, String> names)
            throws IOException {
        JsonToken value = parser.currentToken();
        if (isEnvelope && value == JsonToken.START_OBJECT) {
            readObject(parser, path + ".", names);
        } else if (!isEnvelope
                && value.isScalarValue()
                && value != JsonToken.VALUE_NULL
                && parser.getTextLength() > 0) {
            names.put(path, parser.getText());
        } else {
            parser.skipChildren();
        }
    }
}
