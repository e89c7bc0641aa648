package dev.steppe.runtime;

import dev.steppe.base.Invariant;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;

/** A clock that advances only when it is told to: for tests and simulations. Read and advanced by any thread. */
public final class ManualClock implements NanoClock, EpochClock {
    private final AtomicLong nowNs;

    /** A clock that starts at {@code startNs}. */
    public ManualClock(long startNs) {
        nowNs = new AtomicLong(startNs);
    }

    @Override
    public long nanoTime() {
        return nowNs.get();
    }

    /** The time of {@link #nanoTime()} in milliseconds. */
    @Override
    public long time() {
        return TimeUnit.NANOSECONDS.toMillis(nowNs.get());
    }

    /** Advances by {@code stepNs}, 0 or more, and returns the new time in nanoseconds. */
    public long advanceNs(long stepNs) {
        if (stepNs < 0) {
            throw Invariant.broken("a clock must not move backwards: step", stepNs);
        }
        return nowNs.addAndGet(stepNs);
    }
}
