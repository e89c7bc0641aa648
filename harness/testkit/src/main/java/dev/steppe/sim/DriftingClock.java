package dev.steppe.sim;

import dev.steppe.runtime.ManualClock;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;

/** The monotonic clock of a machine: starts at any value and runs faster or slower than simulated time. */
final class DriftingClock implements NanoClock {
    private static final long MILLION = 1_000_000;
    /** Longer than any run; later times need not be exact. */
    private static final long FAR_NS = 1L << 60;

    private static final long RUNS = Long.MIN_VALUE;

    private final ManualClock world;
    private final long startNs;
    private long originNs;
    private final long driftPpm;
    private long stoppedNs = RUNS;
    private long missedNs;

    /** A clock that currently shows {@code originNs}. */
    DriftingClock(ManualClock world, long originNs, long driftPpm) {
        this.world = world;
        this.originNs = originNs;
        this.driftPpm = driftPpm;
        startNs = world.nanoTime();
    }

    @Override
    public long nanoTime() {
        return stoppedNs == RUNS ? runningNs() : stoppedNs;
    }

    /** The machine's wall clock, which continues during a suspension. */
    EpochClock wallClock() {
        return () -> TimeUnit.NANOSECONDS.toMillis(runningNs() + missedNs);
    }

    /** Stops the clock: the machine is suspended. */
    void stop() {
        stoppedNs = nanoTime();
    }

    /** Resumes a stopped clock where it stopped. */
    void goOn() {
        if (stoppedNs != RUNS) {
            long byNs = runningNs() - stoppedNs;
            originNs -= byNs;
            missedNs += byNs;
            stoppedNs = RUNS;
        }
    }

    private long runningNs() {
        long passedNs = world.nanoTime() - startNs;
        return originNs + passedNs + passedNs * driftPpm / MILLION;
    }

    /** Advances the clock by {@code byNs}; it never goes back. */
    void jump(long byNs) {
        originNs += byNs;
    }

    /** The simulated time from which on this clock shows at least {@code readingNs}. */
    long worldNsAt(long readingNs) {
        long aheadNs = readingNs - originNs;
        if (readingNs == Long.MAX_VALUE || aheadNs > FAR_NS) {
            return Long.MAX_VALUE;
        }
        if (aheadNs <= 0) {
            return startNs;
        }
        long rate = MILLION + driftPpm;
        return startNs + aheadNs / rate * MILLION + aheadNs % rate * MILLION / rate + 2;
    }
}
