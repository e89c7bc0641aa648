package dev.steppe.runtime;

import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.EpochClock;

/**
 * Detects that a monotonic clock stood still while time passed, as on most platforms while the machine is suspended:
 * afterwards the wall clock is ahead. Setting the wall clock forward looks the same. A pause that the wall clock missed
 * as well goes undetected, as in a virtual machine whose host does not update the time.
 *
 * <p>Owned by one thread. Costs a reading of the wall clock.
 */
public final class SuspensionDetector {
    /** The tolerance for a lead of the wall clock, which shows only whole milliseconds. */
    private static final long RESOLUTION_NS = TimeUnit.MILLISECONDS.toNanos(2);

    private final EpochClock wallClock;
    /** The smallest lead of the wall clock over the monotonic one since the last suspension. */
    private long leastAheadNs = Long.MAX_VALUE;

    public SuspensionDetector(EpochClock wallClock) {
        this.wallClock = wallClock;
    }

    /**
     * Whether more time may have passed since the last call than the monotonic clock shows.
     *
     * @param nowNs its reading, now or a moment ago
     */
    public boolean hasBeenSuspended(long nowNs) {
        long aheadNs = TimeUnit.MILLISECONDS.toNanos(wallClock.time()) - nowNs;
        boolean isLeap = leastAheadNs != Long.MAX_VALUE && aheadNs - leastAheadNs > RESOLUTION_NS;
        leastAheadNs = isLeap ? aheadNs : Math.min(leastAheadNs, aheadNs);
        return isLeap;
    }

    /** The earliest wall-clock time at a reading of the monotonic clock; only after {@link #hasBeenSuspended}. */
    public long wallMsAt(long readingNs) {
        return TimeUnit.NANOSECONDS.toMillis(readingNs + leastAheadNs);
    }
}
