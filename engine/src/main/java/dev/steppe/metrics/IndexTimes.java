package dev.steppe.metrics;

import java.util.concurrent.atomic.AtomicLongArray;

/** When the newest entries of a log reached one stage. One writer, any readers. */
public final class IndexTimes {
    /** Twice as many entries as a leader has in flight. */
    private static final int ENTRY_COUNT = 1 << 13;

    private static final int LAST_INDEX_SLOT = ENTRY_COUNT;

    private final AtomicLongArray slots = new AtomicLongArray(ENTRY_COUNT + 1);

    /** All entries after the highest {@code index} so far, up to this one, reached the stage at {@code nowNs}. */
    public void reached(long index, long nowNs) {
        long lastIndex = slots.getPlain(LAST_INDEX_SLOT);
        for (long each = Math.max(lastIndex, index - ENTRY_COUNT) + 1; each <= index; each++) {
            slots.setOpaque(slotOf(each), nowNs);
        }
        slots.setRelease(LAST_INDEX_SLOT, Math.max(lastIndex, index));
    }

    /** When entry {@code index} reached the stage; 0 if it has not, or if later entries have overwritten its time. */
    public long at(long index) {
        long lastIndex = slots.getAcquire(LAST_INDEX_SLOT);
        return index > lastIndex || index <= lastIndex - ENTRY_COUNT ? 0 : slots.getOpaque(slotOf(index));
    }

    private static int slotOf(long index) {
        return (int) (index & (ENTRY_COUNT - 1));
    }
}
