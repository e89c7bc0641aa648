package dev.steppe.metrics;

import java.util.concurrent.atomic.AtomicLongArray;

/** When the newest entries of a log reached one stage. One writer, any readers. */
final class IndexTimes {
    /** The number of entries whose times are kept: twice as many as a leader has in flight, and a power of two. */
    private static final int ENTRY_COUNT = 1 << 13;

    /** The time of each entry, and then the highest index. */
    private final AtomicLongArray slots = new AtomicLongArray(ENTRY_COUNT + 1);

    /** All entries after the highest {@code index} so far, up to this one, reached the stage at {@code nowNs}. */
    void reached(long index, long nowNs) {
        long lastIndex = slots.getPlain(ENTRY_COUNT);
        for (long each = Math.max(lastIndex, index - ENTRY_COUNT) + 1; each <= index; each++) {
            slots.setOpaque(slotOf(each), nowNs);
        }
        slots.setRelease(ENTRY_COUNT, Math.max(lastIndex, index));
    }

    /** When entry {@code index} reached the stage; 0 if it has not, or if later entries have overwritten its time. */
    long at(long index) {
        long lastIndex = slots.getAcquire(ENTRY_COUNT);
        return index > lastIndex || index <= lastIndex - ENTRY_COUNT ? 0 : slots.getOpaque(slotOf(index));
    }

    private static int slotOf(long index) {
        return (int) (index & (ENTRY_COUNT - 1));
    }
}
