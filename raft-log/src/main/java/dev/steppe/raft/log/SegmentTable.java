package dev.steppe.raft.log;

import dev.steppe.base.Invariant;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The segments of the log in order, the one being written, and the last entry. Belongs to the owner of the log; readers
 * may call {@link #segmentOf} and {@link #firstIndex()} under the rules of {@link LogSegment}.
 */
final class SegmentTable {
    private static final LogSegment[] NONE = {};

    private volatile LogSegment[] segments = NONE;
    private int activeOrdinal;
    private LogPosition base = LogPosition.ORIGIN;
    private long lastIndex;
    private long lastTerm;
    private int lastChainCrc = LogPosition.ORIGIN.chainCrc();
    private int truncationCount;

    public SegmentTable() {}

    /** All segments, ascending by generation; must not be modified. */
    LogSegment[] segments() {
        return segments;
    }

    /** The segment for the next frame. */
    LogSegment active() {
        return segments[activeOrdinal];
    }

    /** True if there is a prepared segment after the active one. */
    boolean isNextPrepared() {
        return activeOrdinal + 1 < segments.length;
    }

    /** The next prepared segment. */
    LogSegment nextPrepared() {
        return segments[activeOrdinal + 1];
    }

    /** True if the active segment or a prepared one has space for a frame of {@code frameBytes}. */
    boolean hasSpace(int frameBytes) {
        LogSegment[] current = segments;
        for (int i = activeOrdinal; i < current.length; i++) {
            if (current[i].hasSpace(frameBytes)) {
                return true;
            }
        }
        return false;
    }

    /** Generation of the segment after the last one. */
    long nextGeneration() {
        LogSegment[] current = segments;
        return current[current.length - 1].generation() + 1;
    }

    /** The entry before the first one in the log. */
    LogPosition base() {
        return base;
    }

    /** First index in the log; in an empty log, that of the next entry. Any thread. */
    long firstIndex() {
        return segments[0].firstIndex();
    }

    /** Last index; that of the base in an empty log. */
    long lastIndex() {
        return lastIndex;
    }

    /** Term of the last entry, or of the base. */
    long lastTerm() {
        return lastTerm;
    }

    /** Chain checksum of the last entry, or of the base. */
    int lastChainCrc() {
        return lastChainCrc;
    }

    /** Number of truncation marks ever written to the log, including those in removed segments. */
    int truncationCount() {
        return truncationCount;
    }

    /**
     * Removes all segments before {@code first}, which is unused: the log is empty and continues after
     * {@code position}. Also initializes a new table.
     *
     * @return the removed segments
     */
    LogSegment[] beginWith(LogSegment first, LogPosition position, int newTruncationCount) {
        LogSegment[] current = segments;
        int ordinal = Arrays.asList(current).indexOf(first);
        if (ordinal < 0 && current.length > 0) {
            throw Invariant.broken(
                    "the log continues in a segment that is not in its table: generation", first.generation());
        }
        first.begin(position, newTruncationCount);
        base = position;
        lastIndex = position.index();
        lastTerm = position.term();
        lastChainCrc = position.chainCrc();
        truncationCount = newTruncationCount;
        activeOrdinal = 0;
        segments = ordinal < 0 ? new LogSegment[] {first} : Arrays.copyOfRange(current, ordinal, current.length);
        return Arrays.copyOf(current, Math.max(ordinal, 0));
    }

    /** Adds a segment after the last one. */
    void addSegment(LogSegment segment) {
        LogSegment[] current = segments;
        LogSegment[] grown = Arrays.copyOf(current, current.length + 1);
        grown[current.length] = segment;
        segments = grown;
    }

    /** Removes the prepared segments and returns them. */
    LogSegment[] dropPrepared() {
        LogSegment[] current = segments;
        segments = Arrays.copyOf(current, activeOrdinal + 1);
        return Arrays.copyOfRange(current, activeOrdinal + 1, current.length);
    }

    /** Makes the next segment the active one; it begins with entry {@code lastIndex + 1}. */
    void roll() {
        LogPosition before = new LogPosition(lastIndex, lastTerm, lastChainCrc, logTimeAt(lastIndex));
        activeOrdinal++;
        active().begin(before, truncationCount);
    }

    /**
     * Ordinal of the last segment with which the log could begin if no entry up to {@code index} were needed; 0 if no
     * segment can be removed. A segment cannot be the first if a truncation mark from there on removes an entry of an
     * earlier segment, because recovery would then miss that entry.
     */
    int beginnableOrdinal(long index) {
        LogSegment[] current = segments;
        int ordinal = 0;
        for (int i = 1; i <= activeOrdinal && current[i].firstIndex() - 1 <= index; i++) {
            ordinal = current[i].isStartIntact() ? i : ordinal;
        }
        return ordinal;
    }

    /** Removes the segments before {@code ordinal}, see {@link #beginnableOrdinal}, and returns them. */
    LogSegment[] dropBefore(int ordinal) {
        LogSegment[] current = segments;
        base = current[ordinal].start();
        activeOrdinal -= ordinal;
        segments = Arrays.copyOfRange(current, ordinal, current.length);
        return Arrays.copyOf(current, ordinal);
    }

    /** The segment of entry {@code index}; null if the entry was removed. One binary search, allocates nothing. */
    @Nullable
    LogSegment segmentOf(long index) {
        LogSegment[] current = segments;
        int low = 0;
        int high = current.length - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (current[middle].firstIndex() <= index) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return current[low].firstIndex() <= index ? current[low] : null;
    }

    /**
     * Adds a checked frame of {@code frameBytes} at {@code offset} of the active segment; its last entry has
     * {@code term} and {@code chainCrc}.
     */
    void addBatch(int offset, int frameBytes, RecordStarts starts, long term, int chainCrc) {
        LogSegment segment = active();
        segment.addEntries(offset, starts);
        segment.tailAt(offset + frameBytes);
        lastIndex += starts.count();
        lastTerm = term;
        lastChainCrc = chainCrc;
    }

    /** Applies the truncation mark at {@code offset} of the active segment: {@code index} is the next entry. */
    void addTruncation(int offset, long index) {
        LogSegment[] current = segments;
        long termBefore = termAt(index - 1);
        int chainCrcBefore = chainCrcAt(index - 1);
        // From the tail back to the first segment that keeps an entry; earlier ones are not affected.
        for (int i = activeOrdinal; i >= 0; i--) {
            boolean isLast = current[i].firstIndex() < index;
            current[i].truncate(index);
            if (isLast) {
                break;
            }
        }
        lastIndex = index - 1;
        lastTerm = termBefore;
        lastChainCrc = chainCrcBefore;
        truncationCount++;
        active().tailAt(offset + FrameHeader.BYTES);
    }

    /** Term of entry {@code index}, from the base to the last. */
    long termAt(long index) {
        if (index == lastIndex) {
            return lastTerm;
        }
        if (index == base.index()) {
            return base.term();
        }
        LogSegment segment = present(index);
        return RecordLayout.term(segment.bytes(), segment.offsetOf(index));
    }

    /** Chain checksum of entry {@code index}, from the base to the last. */
    int chainCrcAt(long index) {
        if (index == lastIndex) {
            return lastChainCrc;
        }
        if (index == base.index()) {
            return base.chainCrc();
        }
        LogSegment segment = present(index);
        return RecordLayout.chainCrc(segment.bytes(), segment.offsetOf(index));
    }

    /** Log time of entry {@code index}, from the base to the last, in milliseconds. */
    long logTimeAt(long index) {
        if (index == base.index()) {
            return base.logTimeMs();
        }
        LogSegment segment = present(index);
        return RecordLayout.logTimeMs(segment.bytes(), segment.offsetOf(index));
    }

    private LogSegment present(long index) {
        LogSegment segment = segmentOf(index);
        if (segment == null || index > lastIndex) {
            throw Invariant.broken("no such entry: index, base, last", index, base.index(), lastIndex);
        }
        return segment;
    }
}
