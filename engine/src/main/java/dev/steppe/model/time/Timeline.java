package dev.steppe.model.time;

import dev.steppe.base.Internal;
import dev.steppe.base.Invariant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The epochs of a log, and marks with the wall-clock time of its entries. An entry has the time of the last mark at or
 * before it, so a response never changes once the entry is applied.
 *
 * <p>Immutable for its readers. A timeline shares its arrays with the one that it was made from, and writes behind that
 * one's end: only one thread adds marks, and only to the newest timeline.
 */
public final class Timeline {
    /** Before the first epoch: no time is known. */
    public static final Timeline NONE = new Timeline(List.of(), new long[0], new long[0], 0);

    /** An entry gets a mark of its own if the last mark is at least this old. */
    public static final long RESOLUTION_MS = 10;

    /** Clocks of servers may differ so much. A stored time that is further ahead was read from a wrong clock. */
    public static final long SKEW_MAX_MS = 60_000;

    /** How long, in log time, a clock that has jumped ahead must stay there before anything is deleted by it. */
    public static final long JUMP_CONFIRMATION_MS = 3_600_000;

    private static final int FIRST_CAPACITY = 64;

    private final List<Epoch> epochs;
    private final long[] markIndexes;
    private final long[] markTimesMs;
    private final int markCount;

    private Timeline(List<Epoch> epochs, long[] markIndexes, long[] markTimesMs, int markCount) {
        this.epochs = epochs;
        this.markIndexes = markIndexes;
        this.markTimesMs = markTimesMs;
        this.markCount = markCount;
    }

    /** A timeline without marks; {@code epochs} ascend by their first index. */
    public static Timeline of(List<Epoch> epochs) {
        return new Timeline(List.copyOf(epochs), new long[0], new long[0], 0);
    }

    /** The epochs in ascending order; empty while the region is below level 2. */
    public List<Epoch> epochs() {
        return epochs;
    }

    /** The epoch that new entries belong to; null if none has begun. */
    public @Nullable Epoch current() {
        return epochs.isEmpty() ? null : epochs.get(epochs.size() - 1);
    }

    /** The {@linkplain Epoch#salt salt} of entry {@code index}; 0 for entries before the first epoch. */
    public long salt(long index) {
        int position = lastEpoch(Epoch::firstIndex, index);
        return position < 0 ? 0 : epochs.get(position).salt();
    }

    /**
     * Unix milliseconds at which entry {@code index} was written, up to {@link #RESOLUTION_MS} early. An estimate for
     * entries before the first epoch, and for those that no row names any more; 0 if there are no marks.
     */
    public long writtenMs(long index) {
        return markCount == 0 ? 0 : markTimesMs[markOf(index)];
    }

    /** Unix milliseconds of a log time that has passed; 0 if there are no epochs. */
    public long wallMs(long logTimeMs) {
        // The last entry of an epoch may have the log time at which the next epoch begins.
        return wallMsIn(lastEpoch(Epoch::logTimeMs, logTimeMs - 1), logTimeMs);
    }

    /** Unix milliseconds of any log time, as it was expected when entry {@code index} was written. */
    public long wallMs(long logTimeMs, long index) {
        return wallMsIn(lastEpoch(Epoch::firstIndex, index), logTimeMs);
    }

    /** Unix milliseconds of the present log time, without the recent jumps of the clock; 0 if there are no epochs. */
    public long steadyWallMs(long nowMs) {
        return wallMsIn(lastEpoch(Epoch::logTimeMs, nowMs - JUMP_CONFIRMATION_MS), nowMs);
    }

    /**
     * The earlier of the present Unix milliseconds with and without the recent jumps of the clock. Actions that cannot
     * be undone use this time.
     */
    public long confirmedWallMs(long nowMs) {
        return Math.min(wallMsIn(epochs.size() - 1, nowMs), steadyWallMs(nowMs));
    }

    private long wallMsIn(int epochPosition, long logTimeMs) {
        return epochs.isEmpty() ? 0 : epochs.get(Math.max(0, epochPosition)).wallMs(logTimeMs);
    }

    /** Position of the last epoch whose key is at most {@code max}; -1 if there is none. */
    private int lastEpoch(ToLongFunction<Epoch> key, long max) {
        int low = 0;
        int high = epochs.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (key.applyAsLong(epochs.get(middle)) <= max) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low - 1;
    }

    private int markOf(long index) {
        int found = Arrays.binarySearch(markIndexes, 0, markCount, index);
        return found >= 0 ? found : Math.max(0, -found - 2);
    }

    public int markCount() {
        return markCount;
    }

    /** The entry of mark {@code mark}, from 0; ascending. */
    public long markIndex(int mark) {
        return markIndexes[mark];
    }

    /** Unix milliseconds of mark {@code mark}; they go back where a wall clock was set back. */
    public long markTimeMs(int mark) {
        return markTimesMs[mark];
    }

    /** A timeline with a further epoch, whose first entry gets a mark. */
    public Timeline with(Epoch epoch) {
        List<Epoch> all = new ArrayList<>(epochs);
        all.add(epoch);
        return new Timeline(List.copyOf(all), markIndexes, markTimesMs, markCount)
                .withMark(epoch.firstIndex(), epoch.wallMs(epoch.logTimeMs()));
    }

    /** A timeline with a further mark behind all others. Amortized O(1). */
    public Timeline withMark(long index, long wallMs) {
        if (markCount > 0 && index <= markIndexes[markCount - 1]) {
            throw Invariant.broken(
                    "the marks of the timeline must have increasing indexes: index, previous index",
                    index,
                    markIndexes[markCount - 1]);
        }
        boolean isFull = markCount == markIndexes.length;
        int capacity = Math.max(FIRST_CAPACITY, 2 * markCount);
        long[] indexes = isFull ? Arrays.copyOf(markIndexes, capacity) : markIndexes;
        long[] timesMs = isFull ? Arrays.copyOf(markTimesMs, capacity) : markTimesMs;
        indexes[markCount] = index;
        timesMs[markCount] = wallMs;
        return new Timeline(epochs, indexes, timesMs, markCount + 1);
    }

    /** An equal timeline with arrays of its own, to which another thread may add marks. */
    @Internal
    public Timeline copy() {
        return new Timeline(
                epochs, Arrays.copyOf(markIndexes, markCount), Arrays.copyOf(markTimesMs, markCount), markCount);
    }

    /**
     * A timeline with only the last mark, and the marks that give the times of the wanted entries.
     *
     * @param wantedIndexes passes these entries to its argument, in any order
     */
    public Timeline retaining(Consumer<LongConsumer> wantedIndexes) {
        if (markCount == 0) {
            return this;
        }
        BitSet kept = new BitSet(markCount);
        kept.set(markCount - 1);
        wantedIndexes.accept(index -> kept.set(markOf(index)));
        long[] indexes = kept.stream().mapToLong(mark -> markIndexes[mark]).toArray();
        long[] timesMs = kept.stream().mapToLong(mark -> markTimesMs[mark]).toArray();
        return new Timeline(epochs, indexes, timesMs, indexes.length);
    }
}
