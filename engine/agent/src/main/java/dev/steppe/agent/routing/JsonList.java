package dev.steppe.agent.routing;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.util.RawValue;
import dev.steppe.agent.http.Query;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.stream.Stream;

/**
 * A list of bounded size that is the whole body of a response. Rows are kept as text, which takes a fraction of the
 * memory of their trees and tells the size of the response before it is built. Owned by one thread.
 */
public final class JsonList {
    /** A worker holds the text three times while it builds the response. */
    static final long PAGE_MAX_BYTES = Runtime.getRuntime().maxMemory() / 16;

    /** A longer list without pages is streamed. A shorter one is a whole response, which equal requests can share. */
    private static final long WHOLE_MAX_BYTES = Math.min(8 << 20, PAGE_MAX_BYTES);

    private final ArrayNode rows = JsonNodeFactory.instance.arrayNode();
    private final boolean isPretty;
    private final long maxBytes;
    private long bytes;

    JsonList(Query query, long maxBytes) {
        isPretty = Responses.isPretty(query);
        this.maxBytes = maxBytes;
    }

    /** All rows, as the body of a read: their JSON, or a {@link LongList} if they are too many for one response. */
    public static Object of(Stream<?> rows, Query query) {
        return of(rows.iterator(), query, WHOLE_MAX_BYTES);
    }

    static Object of(Iterator<?> rows, Query query, long wholeMaxBytes) {
        JsonList list = new JsonList(query, Long.MAX_VALUE);
        while (rows.hasNext()) {
            if (list.bytes > wholeMaxBytes) {
                return new LongList(list.json(), rows, list.isPretty);
            }
            list.offer(rows.next());
        }
        return list.json();
    }

    /** Adds the row unless the list is full; the first one always fits. */
    boolean offer(Object row) {
        byte[] text = Responses.jsonBytes(row, isPretty);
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
}
