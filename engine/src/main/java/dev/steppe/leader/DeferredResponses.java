package dev.steppe.leader;

import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Accepted;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.Unknown;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Holds back responses of the leader until the view of this server has their entry, so that the caller can read its own
 * write. Owned by the leader agent.
 */
final class DeferredResponses {
    /** How long a response waits for the view. */
    private static final long WAIT_MAX_MS = 10_000;

    private static final long CHECK_MS = 1_000;

    private final PriorityQueue<Waiting> waiting = new PriorityQueue<>(Comparator.comparingLong(Waiting::index));
    private final Supplier<String> lagReason;
    private long checkDueMs = Long.MIN_VALUE; // A monotonic clock may be negative.

    private record Waiting(long index, Answer response, Consumer<Answer> onResponse, long deadlineMs) {}

    /** {@code lagReason} tells why this server receives no entries; empty if that is not known. */
    DeferredResponses(Supplier<String> lagReason) {
        this.lagReason = lagReason;
    }

    /** Delivers the response once {@code viewIndex}, or the index of a later view, has reached the response's entry. */
    void add(Answer response, Consumer<Answer> onResponse, long viewIndex, long nowMs) {
        Answer plain = response instanceof GatewayMessage.Applied applied ? applied.accepted() : response;
        if (plain instanceof Accepted accepted && accepted.index() > viewIndex) {
            waiting.add(new Waiting(accepted.index(), response, onResponse, nowMs + WAIT_MAX_MS));
        } else {
            onResponse.accept(response);
        }
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    /**
     * Delivers the responses whose entries are in the view of {@code viewIndex}. Requests that have waited too long,
     * such as on a server that was removed from its region, end as {@code Unknown}. Returns the number of responses.
     */
    int doWork(long viewIndex, long nowMs) {
        int answeredCount = 0;
        while (!waiting.isEmpty() && waiting.peek().index() <= viewIndex) {
            Waiting waiter = waiting.remove();
            waiter.onResponse().accept(waiter.response());
            answeredCount++;
        }
        return answeredCount + (waiting.isEmpty() || nowMs < checkDueMs ? 0 : giveUp(nowMs));
    }

    private int giveUp(long nowMs) {
        checkDueMs = nowMs + CHECK_MS;
        List<Waiting> overdue =
                waiting.stream().filter(waiter -> waiter.deadlineMs() <= nowMs).toList();
        String reason = lagReason.get();
        for (Waiting waiter : overdue) {
            waiting.remove(waiter);
            waiter.onResponse()
                    .accept(new Unknown(
                            waiter.response().requestId(),
                            "the request was carried out by entry "
                                    + waiter.index()
                                    + " of the log, which this server has not received: do not repeat it"
                                    + (reason.isEmpty() ? "" : "; " + reason)));
        }
        return overdue.size();
    }
}
