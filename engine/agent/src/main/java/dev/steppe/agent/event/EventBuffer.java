package dev.steppe.agent.event;

import dev.steppe.model.time.Timeline;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The changes of the newest entries, and for each topic the index up to which changes may be lost. Exceeds its size
 * only while the newest entry alone does. Thread-safe.
 */
final class EventBuffer {
    /** An entry with its list, its topics, its timeline and its node of the map. */
    private static final int ENTRY_BYTES = 216;

    private final long maxBytes;
    private final TreeMap<Long, Entry> entries = new TreeMap<>();
    private final Map<Topic, Long> lostIndexes = new EnumMap<>(Topic.class);
    private long bytes;
    private long droppedIndex;
    private long gapIndex;

    /** The changes of one log entry, in the order of their events. */
    record Entry(long index, Timeline timeline, List<Change> changes, Set<Topic> topics, long heapBytes) {}

    EventBuffer(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** Adds the newest entry; returns the index up to which no entry is kept. */
    synchronized long add(Entry entry) {
        bytes += ENTRY_BYTES + entry.heapBytes();
        while (bytes > maxBytes && !entries.isEmpty()) {
            Entry oldest = entries.pollFirstEntry().getValue();
            bytes -= ENTRY_BYTES + oldest.heapBytes();
            droppedIndex = oldest.index();
            for (Topic topic : oldest.topics()) {
                lostIndexes.put(topic, droppedIndex);
            }
        }
        entries.put(entry.index(), entry);
        return droppedIndex;
    }

    /** The changes up to {@code index} are unknown. Drops all entries, which would retain rows of a former state. */
    synchronized void restartAfter(long index) {
        entries.clear();
        bytes = 0;
        droppedIndex = index;
        gapIndex = index;
        lostIndexes.clear();
    }

    /** The first entry from {@code index} on. Check {@link #loss} afterwards, since entries are dropped at any time. */
    synchronized @Nullable Entry from(long index) {
        Map.Entry<Long, Entry> found = entries.ceilingEntry(index);
        return found == null ? null : found.getValue();
    }

    /** The message for a reader of {@code topics} from {@code index} on; null if it would miss nothing. */
    synchronized @Nullable String loss(long index, Set<Topic> topics) {
        long lostIndex = 0;
        for (Topic topic : topics) {
            lostIndex = Math.max(lostIndex, lostIndexes.getOrDefault(topic, gapIndex));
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
