package dev.steppe.agent.ui;

import static dev.steppe.agent.http.HttpStatus.METHOD_NOT_ALLOWED;
import static dev.steppe.agent.http.HttpStatus.NOT_FOUND;
import static dev.steppe.agent.http.HttpStatus.NOT_MODIFIED;
import static dev.steppe.agent.http.HttpStatus.OK;
import static dev.steppe.agent.http.HttpStatus.TEMPORARY_REDIRECT;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.agent.config.UiConfig;
import dev.steppe.agent.http.Content;
import dev.steppe.agent.http.HttpServer.Request;
import dev.steppe.agent.http.HttpServer.Response;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/** Responds to requests for the page. They need no token, as its files are the same for everybody. Thread-safe. */
public final class UiHandler {
    private static final String ROOT = "/ui/";
    /** The only module that is written for each request. */
    private static final String AGENT_MODULE = "agent.js";

    /** Trusted types without a policy make the browser refuse every string that a script would parse as HTML. */
    private static final String POLICY = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self';"
            + " connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none';"
            + " require-trusted-types-for 'script'; trusted-types 'none'";

    private final UiFiles files = new UiFiles();
    private final UiConfig config;
    private final LongSupplier wallClock;

    /** {@code wallClock} in Unix milliseconds. */
    public UiHandler(UiConfig config, LongSupplier wallClock) {
        this.config = config;
        this.wallClock = wallClock;
    }

    /** Whether {@code path} belongs to the page, and not to the API. */
    public static boolean serves(String path) {
        return path.startsWith(ROOT) || path.equals("/ui") || path.equals("/");
    }

    /**
     * The response to a request whose path it {@link #serves}. May block to read a file.
     *
     * @param region that of the port which received the request
     * @param knownTags the header {@code If-None-Match}
     */
    public Response respond(Request request, String region, String knownTags) {
        if (!config.isEnabled()) {
            return Response.text(NOT_FOUND, "this agent serves no web page: set ui.enabled, or open another agent");
        } else if (!request.method().equals("GET") && !request.method().equals("HEAD")) {
            return Response.text(METHOD_NOT_ALLOWED, "Invalid method");
        } else if (!request.path().startsWith(ROOT)) {
            String location = request.query().isEmpty() ? ROOT : ROOT + "?" + request.query();
            return new Response(TEMPORARY_REDIRECT, "", Map.of("Location", location), Content.NONE);
        }
        String path = request.path().substring(ROOT.length());
        if (path.equals(AGENT_MODULE)) {
            return agentModule(region);
        }
        UiFiles.File file = files.find(path);
        if (file == null && Stream.of("frame/", "lib/", "style/", "views/").noneMatch(path::startsWith)) {
            file = files.find(UiFiles.INDEX); // The address of a view, which the page routes itself.
        }
        if (file == null) {
            return Response.text(NOT_FOUND, "the page has no such file");
        }
        Map<String, String> headers = headers("no-cache");
        headers.put("ETag", file.entityTag());
        return knownTags.contains(file.entityTag())
                ? new Response(NOT_MODIFIED, "", headers, Content.NONE)
                : new Response(OK, file.contentType(), headers, file.content());
    }

    /** What the page needs before it has a token; the time corrects the browser's clock. */
    private Response agentModule(String region) {
        ObjectNode agent = JsonNodeFactory.instance
                .objectNode()
                .put("region", region)
                .put("label", config.label())
                .put("nowMs", wallClock.getAsLong());
        Content module = Content.of("export const agent = " + agent + ";\n");
        return new Response(OK, "text/javascript; charset=utf-8", headers("no-store"), module);
    }

    private static Map<String, String> headers(String caching) {
        Map<String, String> headers = new LinkedHashMap<>();
        headers.put("Cache-Control", caching);
        headers.put("Content-Security-Policy", POLICY);
        headers.put("X-Content-Type-Options", "nosniff");
        headers.put("X-Frame-Options", "DENY");
        headers.put("Referrer-Policy", "same-origin");
        headers.put("Cross-Origin-Opener-Policy", "same-origin");
        return headers;
    }
}
