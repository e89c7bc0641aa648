package dev.steppe.agent.http;

import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * Lets a server stop without leaving the outcome of a write in doubt. It first fails the probes of other agents, which
 * then choose another server. It next begins no further request, and waits for the responses to the writes that it has
 * begun. The sender of a read can repeat it until it has relayed a part of the response, so a read is awaited only if
 * its response comes in parts and has begun. Any thread.
 */
public final class RequestDrain {
    /** A write that cannot be repeated follows its probe at once; this is the time for it to arrive. */
    private static final long AFTER_PROBE_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(2);

    private final AtomicInteger openWriteCount = new AtomicInteger();
    private final AtomicInteger openStreamCount = new AtomicInteger();
    private volatile long lastStreamNs;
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

    /** Whether an open response may begin to be sent in parts. If not, the caller closes its connection. */
    boolean admitsStream(HttpServerRequest request) {
        if (!request.method().equals(HttpMethod.GET)) {
            return true; // Awaited as a write.
        }
        lastStreamNs = System.nanoTime();
        openStreamCount.incrementAndGet();
        request.response().endHandler(ended -> openStreamCount.decrementAndGet());
        return acceptsRequests;
    }

    /**
     * Blocks until the server can close. An interrupt ends the wait.
     *
     * @param writesMaxMs the time for begun writes, from now on
     * @param streamsMaxMs the time for responses in parts, from the start of the latest; some never end
     */
    public void await(long writesMaxMs, long streamsMaxMs) {
        acceptsProbes = false;
        while (isBefore(lastProbeNs + AFTER_PROBE_NS)) {
            LockSupport.parkNanos(POLL_NS);
        }
        acceptsRequests = false;
        long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(writesMaxMs);
        long streamsMaxNs = TimeUnit.MILLISECONDS.toNanos(streamsMaxMs);
        while ((openWriteCount.get() > 0 && isBefore(deadlineNs))
                || (openStreamCount.get() > 0 && isBefore(lastStreamNs + streamsMaxNs))) {
            LockSupport.parkNanos(POLL_NS);
        }
    }

    private static boolean isBefore(long deadlineNs) {
        return System.nanoTime() - deadlineNs < 0 && !Thread.currentThread().isInterrupted();
    }
}
