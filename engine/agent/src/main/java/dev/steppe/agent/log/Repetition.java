package dev.steppe.agent.log;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/** Tells whether an event begins a series, of which the log names only the first. Any thread. */
public final class Repetition {
    /** After this time without an event, the next one begins a new series. */
    private static final long PAUSE_NS = TimeUnit.MINUTES.toNanos(1);

    private final LongSupplier clockNs;
    private final AtomicLong lastNs;

    /** No event yet; {@code clockNs} is monotonic. */
    public Repetition(LongSupplier clockNs) {
        this.clockNs = clockNs;
        lastNs = new AtomicLong(clockNs.getAsLong() - 2 * PAUSE_NS);
    }

    /** An event happened; whether it begins a series. */
    public boolean begins() {
        long nowNs = clockNs.getAsLong();
        return nowNs - lastNs.getAndSet(nowNs) > PAUSE_NS;
    }
}
