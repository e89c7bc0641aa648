package dev.steppe.agent.routing;

import static dev.steppe.agent.http.HttpStatus.BAD_REQUEST;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.util.RawValue;
import dev.steppe.agent.http.Query;
import dev.steppe.agent.http.RequestRefused;
import java.nio.charset.StandardCharsets;
import java.util.stream.Stream;

/**
 * A list of bounded size that is the whole body of a response. Rows are kept as text, which takes a fraction of the
 * memory of their trees and tells the size of the response before it is built. Owned by one thread.
 */
public final class JsonList {
    /** A worker holds the text three times while it builds the response. */
    static final long MAX_BYTES = Runtime.getRuntime().maxMemory() / 16;

    private final ArrayNode rows = JsonNodeFactory.instance.arrayNode();
    private final boolean isPretty;
    private final long maxBytes;
    private long bytes;

    JsonList(Query query, long maxBytes) {
        isPretty = Answers.isPretty(query);
        this.maxBytes = maxBytes;
    }

    /** The rows of a route that has no pages; refuses them if they do not fit. */
    public static JsonNode of(Stream<?> rows, Query query) {
        JsonList list = new JsonList(query, MAX_BYTES);
        rows.forEachOrdered(row -> {
            if (!list.offer(row)) {
                throw list.tooLarge();
            }
        });
        return list.json();
    }

    /** Adds the row unless the list is full; the first one always fits. */
    boolean offer(Object row) {
        byte[] text = Answers.jsonBytes(row, isPretty);
        if (!rows.isEmpty() && bytes + text.length > maxBytes) {
            return false;
        }
        bytes += text.length;
        rows.addRawValue(new RawValue(new String(text, StandardCharsets.UTF_8)));
        return true;
    }

    int size() {
        return rows.size();
    }

    /** Can be written, but its rows cannot be looked into. */
    JsonNode json() {
        return rows;
    }

    RequestRefused tooLarge() {
        return new RequestRefused(
                BAD_REQUEST,
                "this list has more than " + maxBytes + " bytes: read its rows from a list that takes per_page and"
                        + " filter, or give the agent a larger heap");
    }
}
