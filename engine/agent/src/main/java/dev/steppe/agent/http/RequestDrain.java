package dev.steppe.agent.http;

import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * Lets a server stop without leaving the outcome of a write in doubt. It first fails the probes of other agents, which
 * then choose another server. It next begins no further request, and waits for the responses to the writes that it has
 * begun. Reads are not awaited, since their senders can repeat them. Any thread.
 */
public final class RequestDrain {
    /** A write that cannot be repeated follows its probe at once; this is the time for it to arrive. */
    private static final long AFTER_PROBE_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(2);

    private final AtomicInteger openWriteCount = new AtomicInteger();
    private volatile long lastProbeNs = System.nanoTime() - AFTER_PROBE_NS;
    private volatile boolean acceptsProbes = true;
    private volatile boolean acceptsRequests = true;

    RequestDrain() {}

    /** Whether the request may begin. If not, the caller closes its connection. */
    boolean admits(HttpServerRequest request) {
        // Each branch leaves its trace before it reads the flag, so that await() cannot miss an admitted request.
        if (request.method().equals(Readiness.PROBE_METHOD) && request.uri().equals(Readiness.PROBE_PATH)) {
            if (acceptsProbes) {
                lastProbeNs = System.nanoTime();
            }
            return acceptsProbes;
        } else if (!request.method().equals(HttpMethod.GET)) {
            openWriteCount.incrementAndGet();
            request.response().endHandler(ended -> openWriteCount.decrementAndGet());
        }
        return acceptsRequests;
    }

    /** Blocks until the server can close; begun writes get {@code writesMaxMs}. An interrupt ends the wait. */
    public void await(long writesMaxMs) {
        acceptsProbes = false;
        while (isBefore(lastProbeNs + AFTER_PROBE_NS)) {
            LockSupport.parkNanos(POLL_NS);
        }
        acceptsRequests = false;
        long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(writesMaxMs);
        while (openWriteCount.get() > 0 && isBefore(deadlineNs)) {
            LockSupport.parkNanos(POLL_NS);
        }
    }

    private static boolean isBefore(long deadlineNs) {
        return System.nanoTime() - deadlineNs < 0 && !Thread.currentThread().isInterrupted();
    }
}
