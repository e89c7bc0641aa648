package dev.steppe.raft.core;

import org.HdrHistogram.AbstractHistogram;
import org.HdrHistogram.IntCountsHistogram;
import org.jspecify.annotations.Nullable;

/**
 * Latencies in windows of fixed length: the current one and the {@value #ENDED_COUNT} before it. Older values are
 * dropped. Owned by one thread; recording allocates nothing. Takes about 100 KiB permanently.
 */
public final class LatencyWindows {
    /** Upper limit of recorded latencies in nanoseconds: one minute. */
    static final long LONGEST_NS = 60_000_000_000L;

    private static final int ENDED_COUNT = 3;
    private static final int WINDOW_COUNT = ENDED_COUNT + 1;
    private static final long SHORTEST_NS = 1_000;
    private static final int DIGITS = 2;

    private final long windowNs;
    private final AbstractHistogram[] windows = new AbstractHistogram[WINDOW_COUNT];
    private final AbstractHistogram merged = emptyHistogram();
    private long windowOrdinal;
    /** The cached summary of all windows; null if a window has changed since the last merge. */
    private @Nullable Latency recent;

    /**
     * Starts to measure at {@code nowNs}.
     *
     * @param windowNs length of one window, above 0
     * @param nowNs 0 or more
     */
    public LatencyWindows(long windowNs, long nowNs) {
        this.windowNs = windowNs;
        for (int i = 0; i < WINDOW_COUNT; i++) {
            windows[i] = emptyHistogram();
        }
        windowOrdinal = nowNs / windowNs;
    }

    /** Records one latency, clamped to the range from zero to {@link #LONGEST_NS}. */
    public void record(long latencyNs, long nowNs) {
        advance(nowNs);
        recent = null;
        windows[(int) (windowOrdinal % WINDOW_COUNT)].recordValue(Math.min(Math.max(latencyNs, 0), LONGEST_NS));
    }

    /** Latencies in all kept windows. Reads the histograms and allocates: for a status, not for every batch. */
    Latency recent(long nowNs) {
        advance(nowNs);
        if (recent == null) {
            merged.reset();
            for (AbstractHistogram window : windows) {
                if (window.getTotalCount() > 0) {
                    merged.add(window);
                }
            }
            recent = latencyOf(merged);
        }
        return recent;
    }

    /** Latencies of the last complete window. Reads the histogram and allocates. */
    public Latency lastEnded(long nowNs) {
        advance(nowNs);
        return latencyOf(windows[(int) ((windowOrdinal + ENDED_COUNT) % WINDOW_COUNT)]);
    }

    /** Number of the window that is current at {@code nowNs}: increases by one for each window. */
    public long windowOrdinal(long nowNs) {
        advance(nowNs);
        return windowOrdinal;
    }

    private void advance(long nowNs) {
        long newest = nowNs / windowNs;
        if (newest <= windowOrdinal) {
            return;
        }
        long firstStale = Math.max(windowOrdinal + 1, newest - ENDED_COUNT);
        for (long ordinal = firstStale; ordinal <= newest; ordinal++) {
            windows[(int) (ordinal % WINDOW_COUNT)].reset();
        }
        windowOrdinal = newest;
        recent = null;
    }

    private static AbstractHistogram emptyHistogram() {
        return new IntCountsHistogram(SHORTEST_NS, LONGEST_NS, DIGITS);
    }

    private static Latency latencyOf(AbstractHistogram histogram) {
        if (histogram.getTotalCount() == 0) {
            return Latency.NONE;
        }
        return new Latency(
                histogram.getTotalCount(),
                histogram.getValueAtPercentile(50),
                histogram.getValueAtPercentile(99),
                histogram.getValueAtPercentile(99.9),
                histogram.getMaxValue());
    }
}
