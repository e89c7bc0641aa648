package dev.steppe.agent.event;

import dev.steppe.model.time.Timeline;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A ring with the changes of the newest entries, and for each topic the index up to which changes may be lost. Exceeds
 * its size only while the newest entry alone does. Thread-safe.
 */
final class EventBuffer {
    /** An entry with the headers of its arrays, its timeline, and its places in the ring. */
    private static final int ENTRY_BYTES = 160;

    private static final int FIRST_CAPACITY = 16;

    private final long maxBytes;
    /** By the code of the topic. */
    private final long[] lostIndexes = new long[Topic.COUNT];
    /** Its length is a power of two. */
    private @Nullable Entry[] ring = new Entry[FIRST_CAPACITY];

    private int oldestPosition;
    private int entryCount;
    private long bytes;
    private long droppedIndex;
    private long gapIndex;

    /** The changes of one log entry in the order of their events, as a {@link ChangeWriter} packs them. Immutable. */
    static final class Entry {
        final long index;
        final Timeline timeline;
        final byte[] bytes;
        final @Nullable Object[] references;
        final int topicBits;
        final long heapBytes;

        Entry(
                long index,
                Timeline timeline,
                byte[] bytes,
                @Nullable Object[] references,
                int topicBits,
                long heapBytes) {
            this.index = index;
            this.timeline = timeline;
            this.bytes = bytes;
            this.references = references;
            this.topicBits = topicBits;
            this.heapBytes = heapBytes;
        }
    }

    EventBuffer(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** Adds the newest entry; returns the index up to which no entry is kept. */
    synchronized long add(Entry entry) {
        bytes += ENTRY_BYTES + entry.heapBytes;
        while (bytes > maxBytes && entryCount > 0) {
            dropOldest();
        }
        if (entryCount == ring.length) {
            @Nullable Entry[] larger = new Entry[2 * ring.length];
            for (int rank = 0; rank < entryCount; rank++) {
                larger[rank] = at(rank);
            }
            ring = larger;
            oldestPosition = 0;
        }
        ring[positionOf(entryCount++)] = entry;
        return droppedIndex;
    }

    private void dropOldest() {
        Entry oldest = at(0);
        ring[oldestPosition] = null;
        oldestPosition = positionOf(1);
        entryCount--;
        bytes -= ENTRY_BYTES + oldest.heapBytes;
        droppedIndex = oldest.index;
        for (int left = oldest.topicBits; left != 0; left &= left - 1) {
            lostIndexes[Integer.numberOfTrailingZeros(left)] = droppedIndex;
        }
    }

    private int positionOf(int rank) {
        return (oldestPosition + rank) & (ring.length - 1);
    }

    private Entry at(int rank) {
        return Objects.requireNonNull(ring[positionOf(rank)]);
    }

    /** The changes up to {@code index} are unknown. Drops all entries, which would retain rows of a former state. */
    synchronized void restartAfter(long index) {
        ring = new Entry[FIRST_CAPACITY];
        oldestPosition = 0;
        entryCount = 0;
        bytes = 0;
        droppedIndex = index;
        gapIndex = index;
        Arrays.fill(lostIndexes, index);
    }

    /** An estimate of the heap that the entries retain. */
    synchronized long heapBytes() {
        return bytes;
    }

    /** The first entry from {@code index} on. Check {@link #loss} afterwards, since entries are dropped at any time. */
    synchronized @Nullable Entry from(long index) {
        int high = entryCount - 1;
        if (high < 0 || at(high).index < index) {
            return null;
        }
        // Indexes differ, so a reader that is nearly current searches only the newest entries.
        int low = (int) Math.max(0, high - (at(high).index - index));
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (at(middle).index < index) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return at(low);
    }

    /** The message for a reader of these topics from {@code index} on; null if it would miss nothing. */
    synchronized @Nullable String loss(long index, int topicBits) {
        long lostIndex = 0;
        for (int left = topicBits; left != 0; left &= left - 1) {
            lostIndex = Math.max(lostIndex, lostIndexes[Integer.numberOfTrailingZeros(left)]);
        }
        if (index > lostIndex) {
            return null;
        }
        String cause = index <= gapIndex
                ? "it has loaded a later state, as from a snapshot"
                : "they have left its buffer (read faster, or raise server.event_buffer_mb)";
        return "this server lacks events from index " + index + " to " + lostIndex + ": " + cause
                + ". Read the state again, and subscribe from index " + (lostIndex + 1) + " or later";
    }
}
