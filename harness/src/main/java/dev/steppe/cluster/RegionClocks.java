package dev.steppe.cluster;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.concurrent.EpochClock;

/**
 * The wall clocks of the servers of a {@link Federation}, each of which can be set. Monotonic clocks go on unchanged.
 * Thread-safe.
 */
public final class RegionClocks {
    private final EpochClock actual;
    private final Map<String, AtomicLong> aheadMs = new ConcurrentHashMap<>();

    /** Clocks that all show what {@code actual} shows. */
    public RegionClocks(EpochClock actual) {
        this.actual = actual;
    }

    private AtomicLong ahead(String region, int memberId) {
        return aheadMs.computeIfAbsent(region + "-" + memberId, _ -> new AtomicLong());
    }

    /** The clock of one server. */
    EpochClock of(String region, int memberId) {
        AtomicLong own = ahead(region, memberId);
        return () -> actual.time() + own.get();
    }

    /** Sets the clock of one server forward by {@code byMs}, or back if that is negative. */
    public void set(String region, int memberId, long byMs) {
        ahead(region, memberId).addAndGet(byMs);
    }
}
