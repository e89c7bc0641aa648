package dev.steppe.agent.routing;

import static dev.steppe.agent.http.HttpStatus.ERROR;
import static dev.steppe.agent.http.HttpStatus.OK;
import static dev.steppe.agent.http.HttpStatus.UNAVAILABLE;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.agent.http.Content;
import dev.steppe.agent.http.HttpServer.Response;
import dev.steppe.agent.http.Query;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.routing.Route.Written;
import dev.steppe.agent.state.Found;
import dev.steppe.base.OperatingFault;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.stream.Stream;

/** Puts results into the form of an HTTP response: JSON for objects, plain text for errors. */
public final class Responses {
    private static final String JSON = "application/json";
    private static final String LAST_CONTACT = "X-Nomad-LastContact";

    private static final ObjectWriter COMPACT = ApiJson.MAPPER.writer();
    private static final ObjectWriter PRETTY = COMPACT.withDefaultPrettyPrinter();

    private Responses() {}

    /** The headers of the result of a read; {@code hasLeader}: whether the region has one. */
    static Response head(Found found, String nextToken, boolean hasLeader) {
        Map<String, String> headers = new LinkedHashMap<>();
        headers.put("X-Nomad-Index", Long.toString(found.index()));
        headers.put(LAST_CONTACT, "0");
        headers.put("X-Nomad-KnownLeader", Boolean.toString(hasLeader));
        if (!nextToken.isEmpty()) {
            headers.put("X-Nomad-NextToken", nextToken);
        }
        return new Response(OK, JSON, headers, Content.NONE);
    }

    /** The whole result, whose {@code body} is computed. */
    static Response found(Found found, Found.Body body, Query query, boolean hasLeader) {
        Map<String, String> headers = head(found, body.nextToken(), hasLeader).headers();
        return found.isMissing()
                ? new Response(
                        found.status(),
                        Response.TEXT,
                        headers,
                        Content.of(body.json().toString()))
                : json(OK, body.json(), query, headers);
    }

    /** The result of a read on a server that a leader last confirmed as current {@code ageMs} ago. */
    static Response asOf(Response response, long index, long ageMs) {
        Map<String, String> headers = new LinkedHashMap<>(response.headers());
        headers.put("X-Nomad-Index", Long.toString(index));
        headers.put(LAST_CONTACT, Long.toString(ageMs));
        return new Response(response.status(), response.contentType(), headers, response.body());
    }

    /** The outcome of a change. All warnings go into a header, and into the body if that has a field for them. */
    public static Response written(Written written, Query query, List<String> inputWarnings) {
        List<String> warnings = written.warnings().isEmpty()
                ? inputWarnings
                : Stream.concat(inputWarnings.stream(), written.warnings().stream())
                        .toList();
        Map<String, String> headers = new LinkedHashMap<>();
        if (written.index() != 0) {
            headers.put("X-Nomad-Index", Long.toString(written.index()));
        }
        Object body = written.body();
        if (!warnings.isEmpty()) {
            headers.put("X-Nomad-Warnings", String.join("; ", warnings));
            if (body != null && ApiJson.tree(body) instanceof ObjectNode object && object.has("Warnings")) {
                String all = object.path("Warnings").asText() + "\n" + String.join("\n", warnings);
                body = object.put("Warnings", all.strip());
            }
        }
        return body == null
                ? new Response(written.status(), "", headers, Content.NONE)
                : json(written.status(), body, query, headers);
    }

    public static Response json(int status, Object body, Query query, Map<String, String> headers) {
        return new Response(status, JSON, headers, Content.of(jsonBytes(body, isPretty(query))));
    }

    static boolean isPretty(Query query) {
        return query.has("pretty") && !query.text("pretty").equals("0");
    }

    public static byte[] jsonBytes(Object body, boolean isPretty) {
        try {
            return (isPretty ? PRETTY : COMPACT).writeValueAsBytes(body);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("an object of the API cannot be written", e);
        }
    }

    /** The response to a request whose handling threw. */
    public static Response refusal(Throwable fault) {
        RequestRefused refused = refused(fault);
        return Response.text(refused.status(), refused.message());
    }

    /** Why a request was not carried out. What is no refusal is a fault of ours, and is logged. */
    public static RequestRefused refused(Throwable fault) {
        Throwable cause = fault instanceof CompletionException && fault.getCause() != null ? fault.getCause() : fault;
        if (cause instanceof RequestRefused refused) {
            return refused;
        } else if (cause instanceof OperatingFault known) {
            return new RequestRefused(ERROR, String.valueOf(known.getMessage()));
        } else if (cause instanceof RejectedExecutionException) {
            return new RequestRefused(UNAVAILABLE, "the agent is busy, or shutting down: try again");
        }
        System.getLogger("dev.steppe").log(System.Logger.Level.ERROR, "a request failed", cause);
        return new RequestRefused(ERROR, "internal error: " + cause);
    }
}
