package dev.steppe.agent.audit;

import java.util.function.LongSupplier;

/** A number of bytes that may be spent in each period of the wall clock. Thread-safe. */
final class ByteBudget {
    private final long periodBytes;
    private final long periodMs;
    private final LongSupplier wallClock;

    private long period;
    private long spentBytes;

    ByteBudget(long periodBytes, long periodMs, LongSupplier wallClock) {
        this.periodBytes = periodBytes;
        this.periodMs = periodMs;
        this.wallClock = wallClock;
    }

    /** Spends the bytes if the current period has so many left. */
    synchronized boolean trySpend(long bytes) {
        long current = wallClock.getAsLong() / periodMs;
        if (current != period) {
            period = current;
            spentBytes = 0;
        }
        boolean fits = spentBytes + bytes <= periodBytes;
        spentBytes += fits ? bytes : 0;
        return fits;
    }
}
