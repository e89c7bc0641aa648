package dev.steppe.agent.routing;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * What a route reads of a request, besides the path. {@link InputCheck} holds each request against it, and the OpenAPI
 * document lists it.
 *
 * @param parameters of the query, without {@link #COMMON_PARAMETERS}
 * @param fields of the body, without {@link #COMMON_FIELDS}
 */
public record Inputs(List<String> parameters, List<Field> fields) {
    static final Inputs NONE = new Inputs(List.of(), List.of());

    /**
     * Clients add these to any request. A route that does not block satisfies {@code index}, {@code wait} and
     * {@code stale} by answering at once.
     */
    static final List<String> COMMON_PARAMETERS = List.of("region", "namespace", "pretty", "index", "wait", "stale");

    /** A job, whose fields the route checks. */
    public static final Field JOB = Field.any("Job");

    public static final Field NAMESPACE = Field.ofQuery("Namespace", "namespace");

    /** Clients add these to any body. A route that declares a field of the same name reads it by itself. */
    static final List<Field> COMMON_FIELDS = List.of(
            Field.ofQuery("Region", "region"),
            NAMESPACE,
            Field.inert("SecretID", "the token is read from the headers only"));

    Inputs withParameters(List<String> more) {
        return new Inputs(Stream.concat(parameters.stream(), more.stream()).toList(), fields);
    }

    Inputs withFields(List<Field> more) {
        return new Inputs(
                parameters, Stream.concat(fields.stream(), more.stream()).toList());
    }

    /** Renames the fields of {@code body} that are written in another case than declared, and returns it. */
    JsonNode respell(JsonNode body) {
        respell(body, fields);
        return body;
    }

    private static void respell(JsonNode node, List<Field> declared) {
        if (declared.isEmpty()) {
            return;
        }
        if (!(node instanceof ObjectNode object)) {
            node.forEach(item -> respell(item, declared));
            return;
        }
        for (String written : object.propertyStream().map(Map.Entry::getKey).toList()) {
            Field field = Field.find(declared, written);
            if (field != null) {
                respell(object.path(written), field.fields());
                if (!field.name().equals(written)) {
                    object.set(field.name(), object.remove(written));
                }
            }
        }
    }
}
