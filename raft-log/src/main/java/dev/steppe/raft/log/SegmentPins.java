package dev.steppe.raft.log;

import dev.steppe.base.Invariant;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Counts the users of one mapped segment: its log, and readers on any threads. Unmapping a segment with readers would
 * crash the process, so the owner checks {@link #isFree()} first.
 *
 * <p>Assumption: the owner removes the segment from the table before it calls {@link #retire()}, once; a reader may
 * still find it in an older copy of the table. Guarantee: once {@link #isFree()} has returned true, {@link #tryPin()}
 * always returns false, and all reads of former readers happened before. Access modes: one atomic counter that starts
 * with the log's own use and never increases from 0.
 */
final class SegmentPins {
    private final AtomicInteger useCount = new AtomicInteger(1);

    /** The pins of a segment that its log uses. */
    public SegmentPins() {}

    /** Adds a reader; false if the segment is free. Any thread; allocates nothing. */
    boolean tryPin() {
        int seen = useCount.get();
        while (seen > 0) {
            if (useCount.compareAndSet(seen, seen + 1)) {
                return true;
            }
            seen = useCount.get();
        }
        return false;
    }

    /** Removes a reader. Any thread, once for each successful {@link #tryPin()}. */
    void unpin() {
        int left = useCount.decrementAndGet();
        if (left < 0) {
            throw Invariant.broken("a segment was unpinned more often than it was pinned: uses left", left);
        }
    }

    /** The log does not use the segment any more. Called by its owner, once. */
    void retire() {
        unpin();
    }

    /** True once the log has retired the segment and it has no readers. */
    boolean isFree() {
        return useCount.get() == 0;
    }
}
