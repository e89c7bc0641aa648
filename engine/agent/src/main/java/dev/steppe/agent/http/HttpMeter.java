package dev.steppe.agent.http;

import dev.steppe.metrics.DurationHistogram;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLongArray;
import org.jspecify.annotations.Nullable;

/**
 * Counts the responses of the API, and times them from the head of the request until the response is handed to the
 * connection. Any thread; recording neither allocates nor locks.
 */
@SuppressWarnings("EnumOrdinal") // Arrays, as they are written for each request.
public final class HttpMeter {
    private static final int STATUS_COUNT = 600;

    private final AtomicLongArray counts = new AtomicLongArray(Kind.values().length * STATUS_COUNT);
    private final DurationHistogram reads = new DurationHistogram();
    private final DurationHistogram writes = new DurationHistogram();

    /** The kinds of requests. Routes are not distinguished: cached responses are sent without finding the route. */
    public enum Kind {
        READ,
        WRITE,
        /** A read with an {@code index}. Not timed, as it is meant to wait. */
        BLOCKING,
        /** A WebSocket, or a response that is sent piece by piece. Counted when it begins, and not timed. */
        STREAM;

        static Kind of(String method, @Nullable String query) {
            if (!method.equals("GET") && !method.equals("HEAD")) {
                return WRITE;
            }
            return query != null && (query.startsWith("index=") || query.contains("&index=")) ? BLOCKING : READ;
        }
    }

    void onResponse(Kind kind, int status, long tookNs) {
        if (status >= 0 && status < STATUS_COUNT) { // A forwarded response has whatever status its sender chose.
            counts.getAndIncrement(kind.ordinal() * STATUS_COUNT + status);
        }
        DurationHistogram times = times(kind);
        if (times != null) {
            times.recordConcurrently(tookNs);
        }
    }

    /** Null for a kind that is not timed. */
    public @Nullable DurationHistogram times(Kind kind) {
        return kind == Kind.READ ? reads : kind == Kind.WRITE ? writes : null;
    }

    /** The number of responses for each status that has occurred. */
    public SortedMap<Integer, Long> counts(Kind kind) {
        SortedMap<Integer, Long> byStatus = new TreeMap<>();
        for (int status = 0; status < STATUS_COUNT; status++) {
            long count = counts.get(kind.ordinal() * STATUS_COUNT + status);
            if (count > 0) {
                byStatus.put(status, count);
            }
        }
        return byStatus;
    }
}
