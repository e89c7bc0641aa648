package dev.steppe.agent.routes;

import static dev.steppe.agent.http.HttpStatus.BAD_REQUEST;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.jobspec.Times;
import dev.steppe.keyvalue.VariableLock;
import java.util.UUID;

/** The lock of a variable in requests and responses. */
final class LockJson {
    private static final long TTL_MIN_MS = 10_000;
    private static final long TTL_MAX_MS = 86_400_000;
    private static final long DEFAULT_MS = 15_000;

    private LockJson() {}

    /** A new lock as a client requests it, at log time {@code nowMs}. */
    static VariableLock read(JsonNode request, long nowMs) {
        long ttlMs = duration(request, "TTL");
        if (ttlMs < TTL_MIN_MS || ttlMs > TTL_MAX_MS) {
            throw new RequestRefused(BAD_REQUEST, "the TTL of a lock must be between 10s and 24h");
        }
        return new VariableLock(UUID.randomUUID().toString(), ttlMs, duration(request, "LockDelay"), nowMs);
    }

    private static long duration(JsonNode request, String name) {
        String text = request.path(name).asText("");
        long ms = text.isEmpty() ? DEFAULT_MS : Times.durationMs(text);
        if (ms < 0) {
            throw new RequestRefused(BAD_REQUEST, name + " of a lock must be a duration such as 15s");
        }
        return ms;
    }

    /** As its holder is told. */
    static ObjectNode write(VariableLock lock) {
        return JsonNodeFactory.instance
                .objectNode()
                .put("ID", lock.id())
                .put("TTL", lock.ttlMs() + "ms")
                .put("LockDelay", lock.delayMs() + "ms");
    }
}
