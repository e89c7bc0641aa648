package dev.steppe.state.page;

import java.util.Arrays;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Row numbers in ascending order. Immutable to its readers: a longer run shares the array of the shorter one and writes
 * only behind its end, where no reader of the shorter one reads. Therefore only the newest run may be appended to, and
 * only by the one writer.
 */
public final class OrdinalRun {
    public static final OrdinalRun EMPTY = new OrdinalRun(new int[0], 0);

    private final int[] ordinals;
    private final int rowCount;

    private OrdinalRun(int[] ordinals, int rowCount) {
        this.ordinals = ordinals;
        this.rowCount = rowCount;
    }

    /** A run that takes over {@code ordinals}, which ascend. */
    public static OrdinalRun of(int[] ordinals) {
        return new OrdinalRun(ordinals, ordinals.length);
    }

    /** How many rows. */
    public int rowCount() {
        return rowCount;
    }

    /** The row number at position {@code place}, from 0. */
    public int at(int place) {
        return ordinals[place];
    }

    /** The first position with {@code ordinal} or more; {@link #rowCount()} if there is none. */
    int placeFrom(int ordinal) {
        int place = Arrays.binarySearch(ordinals, 0, rowCount, ordinal);
        return place < 0 ? -place - 1 : place;
    }

    /** Whether it has that row. O(log n). */
    public boolean contains(int ordinal) {
        return Arrays.binarySearch(ordinals, 0, rowCount, ordinal) >= 0;
    }

    /** This run with {@code ordinal} appended. Amortised O(1). */
    public OrdinalRun with(int ordinal) {
        int[] capacity = rowCount < ordinals.length ? ordinals : Arrays.copyOf(ordinals, Math.max(2, rowCount * 2));
        capacity[rowCount] = ordinal;
        return new OrdinalRun(capacity, rowCount + 1);
    }

    /** This run with the {@code count} ordinals from {@code first} on appended. Amortised O(count). */
    public OrdinalRun withRange(int first, int count) {
        int end = rowCount + count;
        int[] capacity = end <= ordinals.length ? ordinals : Arrays.copyOf(ordinals, Math.max(end, rowCount * 2));
        for (int i = 0; i < count; i++) {
            capacity[rowCount + i] = first + i;
        }
        return new OrdinalRun(capacity, end);
    }

    /** This run with {@code ordinal}, which it must not have, at its place. O(n). */
    public OrdinalRun including(int ordinal) {
        int place = placeFrom(ordinal);
        int[] more = Arrays.copyOf(ordinals, rowCount + 1);
        System.arraycopy(ordinals, place, more, place + 1, rowCount - place);
        more[place] = ordinal;
        return new OrdinalRun(more, rowCount + 1);
    }

    /** Another object with the same rows. Only it may be appended to from now on. */
    public OrdinalRun renewed() {
        return new OrdinalRun(ordinals, rowCount);
    }

    /** This run without the rows that {@code isKept} rejects; this object if there are none. O(n). */
    public OrdinalRun retain(IntPredicate isKept) {
        int[] rest = new int[rowCount];
        int restCount = 0;
        for (int i = 0; i < rowCount; i++) {
            if (isKept.test(ordinals[i])) {
                rest[restCount++] = ordinals[i];
            }
        }
        if (restCount == rowCount) {
            return this;
        }
        return restCount == 0 ? EMPTY : new OrdinalRun(Arrays.copyOf(rest, restCount), restCount);
    }

    /** This run without {@code ordinal}; null if it is absent. O(n). */
    public @Nullable OrdinalRun without(int ordinal) {
        int place = Arrays.binarySearch(ordinals, 0, rowCount, ordinal);
        if (place < 0) {
            return null;
        }
        int[] rest = Arrays.copyOf(ordinals, rowCount - 1);
        System.arraycopy(ordinals, place + 1, rest, place, rest.length - place);
        return new OrdinalRun(rest, rest.length);
    }
}
