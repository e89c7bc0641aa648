package dev.steppe.load;

import java.util.concurrent.atomic.AtomicLongArray;

/**
 * When the newest entries of a log reached one stage. One writer, any readers. Entries that are not there yet, or were
 * overwritten by later ones, read 0.
 */
final class StageTimes {
    private static final int ENTRY_COUNT = 1 << 15;

    private final AtomicLongArray times = new AtomicLongArray(ENTRY_COUNT);
    private volatile long lastIndex;

    /** All entries after the previous call's {@code index}, up to this one, reached the stage at {@code nowNs}. */
    void reached(long index, long nowNs) {
        for (long each = Math.max(lastIndex, index - ENTRY_COUNT) + 1; each <= index; each++) {
            times.setRelease(place(each), nowNs);
        }
        lastIndex = Math.max(lastIndex, index);
    }

    /** When entry {@code index} reached the stage; 0 if unknown. */
    long at(long index) {
        return index > lastIndex || index <= lastIndex - ENTRY_COUNT ? 0 : times.getAcquire(place(index));
    }

    private static int place(long index) {
        return (int) (index & (ENTRY_COUNT - 1));
    }
}
