package dev.steppe.multiregion;

import dev.steppe.base.Invariant;
import dev.steppe.region.spi.IntentSink;
import dev.steppe.region.spi.RolloutEvent.Answered;
import dev.steppe.region.spi.RolloutEvent.Looked;
import dev.steppe.region.spi.RolloutIntent;
import java.util.ArrayDeque;
import java.util.TreeMap;
import java.util.function.LongFunction;

/** Numbers outgoing intents, queues those that the sink refused, and routes responses to their handlers. */
final class IntentOutbox {
    /** Receives the response to an intent. */
    interface ResponseHandler {
        void looked(Looked looked, long nowMs);

        void answered(Answered response, long nowMs);
    }

    private final ArrayDeque<RolloutIntent> waiting = new ArrayDeque<>();
    private final TreeMap<Long, ResponseHandler> handlers = new TreeMap<>();
    private long lastRequestId;

    /**
     * Sends the intent that {@code intent} creates from a new request id; {@code handler} gets the response. Returns
     * the id.
     */
    long request(ResponseHandler handler, LongFunction<RolloutIntent> intent) {
        long requestId = ++lastRequestId;
        handlers.put(requestId, handler);
        send(intent.apply(requestId));
        return requestId;
    }

    /** Sends an intent that is not answered. */
    void send(RolloutIntent intent) {
        if (!waiting.offer(intent)) {
            throw Invariant.broken("the queue of intents is full: request", intent.requestId());
        }
    }

    /** A new request id for an intent that is not answered. */
    long nextRequestId() {
        return ++lastRequestId;
    }

    /** Passes queued intents to {@code sink}, in order, until it refuses one. */
    void flush(IntentSink sink) {
        while (!waiting.isEmpty() && sink.offer(waiting.element())) {
            waiting.remove();
        }
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    /** Routes a response; an unexpected response is ignored. */
    void looked(Looked looked, long nowMs) {
        ResponseHandler handler = handlers.remove(looked.requestId());
        if (handler != null) {
            handler.looked(looked, nowMs);
        }
    }

    /** Routes a response; an unexpected response is ignored. */
    void answered(Answered response, long nowMs) {
        ResponseHandler handler = handlers.remove(response.requestId());
        if (handler != null) {
            handler.answered(response, nowMs);
        }
    }

    /** Forgets everything; request ids continue. */
    void clear() {
        waiting.clear();
        handlers.clear();
    }
}
