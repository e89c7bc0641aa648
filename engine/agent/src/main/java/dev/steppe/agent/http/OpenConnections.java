package dev.steppe.agent.http;

import dev.steppe.agent.log.Repetition;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/** Counts the open connections of the API, and refuses those beyond its limits. Any thread. */
public final class OpenConnections {
    /** Refused connections that may wait for their response; more are closed without one. */
    private static final int REFUSED_MAX = 100;

    private final int most;
    private final int perAddressMost;
    private final AtomicInteger count = new AtomicInteger();
    private final AtomicInteger refusedCount = new AtomicInteger();
    private final Map<String, Integer> byAddress = new ConcurrentHashMap<>(); // look-up only
    private final HttpMeter meter = new HttpMeter();
    private final RequestDrain drain = new RequestDrain();
    private final Repetition refusals = new Repetition(System::nanoTime);

    public OpenConnections(int most, int perAddressMost) {
        this.most = most;
        this.perAddressMost = perAddressMost;
    }

    /** The connections that are open now, including refused ones. */
    public int count() {
        return count.get();
    }

    /** Measures the requests on all connections. */
    public HttpMeter meter() {
        return meter;
    }

    /** Ends the requests on all connections in order. */
    public RequestDrain drain() {
        return drain;
    }

    /** What becomes of a connection. */
    enum Verdict {
        ACCEPTED,
        /** Its first request is answered with a refusal. */
        REFUSED,
        /** It is closed at once. */
        CLOSED
    }

    /** A connection from {@code address} was opened; {@link #close} must follow. */
    Verdict open(String address) {
        int all = count.incrementAndGet();
        int own = byAddress.merge(address, 1, Integer::sum);
        if (all - refusedCount.get() <= most && own <= perAddressMost) {
            return Verdict.ACCEPTED;
        }
        if (refusals.begins()) {
            System.getLogger("dev.steppe")
                    .log(
                            System.Logger.Level.WARNING,
                            "the HTTP API refuses connections, such as one from " + address + ": " + message()
                                    + ". Further refusals are not logged while they go on");
        }
        return refusedCount.incrementAndGet() <= REFUSED_MAX ? Verdict.REFUSED : Verdict.CLOSED;
    }

    /** The connection was closed. */
    void close(String address, Verdict verdict) {
        byAddress.computeIfPresent(address, (key, own) -> own == 1 ? null : own - 1);
        count.decrementAndGet();
        if (verdict != Verdict.ACCEPTED) {
            refusedCount.decrementAndGet();
        }
    }

    /** The limits, for people. */
    String message() {
        return "at most " + most + " connections are open at a time, " + perAddressMost
                + " of them from one address (limits.http_max_conns, limits.http_max_conns_per_client)";
    }
}
