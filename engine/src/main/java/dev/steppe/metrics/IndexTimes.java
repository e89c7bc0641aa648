package dev.steppe.metrics;

import java.util.concurrent.atomic.AtomicLongArray;

/** When the newest entries of a log reached one stage. One writer, any readers. */
public final class IndexTimes {
    private final int entryCount;
    /** The time of each entry, and then the highest index. */
    private final AtomicLongArray slots;

    /** Keeps twice as many entries as a leader has in flight. */
    IndexTimes() {
        this(1 << 13);
    }

    /** Keeps the newest {@code entryCount} entries, a power of two. */
    public IndexTimes(int entryCount) {
        this.entryCount = entryCount;
        slots = new AtomicLongArray(entryCount + 1);
    }

    /** All entries after the highest {@code index} so far, up to this one, reached the stage at {@code nowNs}. */
    public void reached(long index, long nowNs) {
        long lastIndex = slots.getPlain(entryCount);
        for (long each = Math.max(lastIndex, index - entryCount) + 1; each <= index; each++) {
            slots.setOpaque(slotOf(each), nowNs);
        }
        slots.setRelease(entryCount, Math.max(lastIndex, index));
    }

    /** When entry {@code index} reached the stage; 0 if it has not, or if later entries have overwritten its time. */
    public long at(long index) {
        long lastIndex = slots.getAcquire(entryCount);
        return index > lastIndex || index <= lastIndex - entryCount ? 0 : slots.getOpaque(slotOf(index));
    }

    private int slotOf(long index) {
        return (int) (index & (entryCount - 1));
    }
}
