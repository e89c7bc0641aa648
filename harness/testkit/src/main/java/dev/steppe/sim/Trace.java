package dev.steppe.sim;

import java.io.PrintWriter;
import org.jspecify.annotations.Nullable;

/**
 * Hashes the events of a run and optionally writes them as text. Equal hashes mean equal runs, except for collisions.
 * Owned by the simulation.
 */
public final class Trace {
    private final @Nullable PrintWriter lines;
    private long hash = 0x5851F42D4C957F2DL;
    private long eventCount;

    /** Also writes lines if {@code lines} is not null. */
    public Trace(@Nullable PrintWriter lines) {
        this.lines = lines;
    }

    /** Adds an event, such as a duty cycle or a delivery. */
    public void event(long what, long first, long second) {
        eventCount++;
        hash = fold(fold(fold(hash, what), first), second);
    }

    /** Adds an event that is also written as a line; {@code nowNs} is simulated time. */
    public void tell(long nowNs, String who, String what) {
        eventCount++;
        for (int i = 0; i < what.length(); i++) {
            hash = fold(hash, what.charAt(i));
        }
        if (lines != null) {
            write(nowNs, who, what);
        }
    }

    /** Whether lines are written; frequent ones are built only then. */
    public boolean isRead() {
        return lines != null;
    }

    /** Writes a line without changing the hash. */
    public void write(long nowNs, String who, String what) {
        if (lines != null) {
            lines.printf(java.util.Locale.ROOT, "%10d %12.6f %-10s %s%n", eventCount, nowNs / 1e9, who, what);
        }
    }

    /** Adds a number from the final state to the hash. */
    public void end(long number) {
        hash = fold(hash, number);
    }

    /** The hash of all events so far. */
    public long hash() {
        return hash;
    }

    public long eventCount() {
        return eventCount;
    }

    private static long fold(long hash, long value) {
        long mixed = (hash ^ value) * 0x9E3779B97F4A7C15L;
        return mixed ^ (mixed >>> 32);
    }
}
