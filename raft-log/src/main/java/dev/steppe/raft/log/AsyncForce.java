package dev.steppe.raft.log;

import dev.steppe.base.Invariant;
import dev.steppe.base.OperatingFault;
import org.jspecify.annotations.Nullable;

/**
 * A force that another thread performs while the owner of the log continues to write. One reusable object for each log:
 * filled by {@link RaftLog#beginForce}, performed by {@link #perform}, returned to {@link RaftLog#endForce}. Each
 * hand-over goes through a queue, which orders the accesses to the fields. The segment stays mapped and open meanwhile.
 */
public final class AsyncForce {
    private final RaftLog log;
    private @Nullable LogSegment segment;
    private long lastIndex;
    private long lastTerm;
    private int truncationCount;

    AsyncForce(RaftLog log) {
        this.log = log;
    }

    /** Covers what has been written to {@code active} so far; the segment is pinned. */
    AsyncForce of(LogSegment active, long index, long term, int newTruncationCount) {
        segment = active;
        lastIndex = index;
        lastTerm = term;
        truncationCount = newTruncationCount;
        return this;
    }

    /** Forces and unpins the segment. Any one thread, once. */
    public void perform() throws OperatingFault {
        LogSegment forced = segment;
        if (forced == null) {
            throw Invariant.broken("an asynchronous force was performed twice: last index", lastIndex);
        }
        try {
            forced.forceConcurrently();
        } finally {
            segment = null;
            forced.pins().unpin();
            log.cursorClosed();
        }
    }

    long lastIndex() {
        return lastIndex;
    }

    long lastTerm() {
        return lastTerm;
    }

    int truncationCount() {
        return truncationCount;
    }
}
