package dev.steppe.state.page;

import java.util.Arrays;
import java.util.Objects;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Row numbers in ascending order. Consecutive numbers, such as the rows of one plan, need no array. Immutable to its
 * readers: a longer run shares the array of the shorter one and writes only behind its end, where no reader of the
 * shorter one reads. Therefore only the newest run may be appended to, and only by the one writer.
 */
public final class OrdinalRun {
    public static final OrdinalRun EMPTY = range(0, 0);

    /** The row numbers; null if they are consecutive. */
    private final int @Nullable [] ordinals;

    /** The first of consecutive numbers. */
    private final int first;

    private final int rowCount;

    private OrdinalRun(int @Nullable [] ordinals, int first, int rowCount) {
        this.ordinals = ordinals;
        this.first = first;
        this.rowCount = rowCount;
    }

    /** A run that takes over {@code ordinals}, which ascend. */
    public static OrdinalRun of(int[] ordinals) {
        return new OrdinalRun(ordinals, 0, ordinals.length);
    }

    /** The {@code count} ordinals from {@code first} on. */
    public static OrdinalRun range(int first, int count) {
        return new OrdinalRun(null, first, count);
    }

    /** How many rows. */
    public int rowCount() {
        return rowCount;
    }

    /** The row number at position {@code place}, from 0 and below {@link #rowCount()}. */
    public int at(int place) {
        return ordinals == null ? first + Objects.checkIndex(place, rowCount) : ordinals[place];
    }

    /** The first position with {@code ordinal} or more; {@link #rowCount()} if there is none. */
    int placeFrom(int ordinal) {
        if (ordinals == null) {
            return Math.min(rowCount, Math.max(0, ordinal - first));
        }
        int guess = rowCount == 0 ? -1 : rowCount - 1 - (ordinals[rowCount - 1] - ordinal);
        if (guess >= 0 && guess < rowCount && ordinals[guess] == ordinal) {
            return guess; // The youngest rows are often consecutive.
        }
        int place = Arrays.binarySearch(ordinals, 0, rowCount, ordinal);
        return place < 0 ? -place - 1 : place;
    }

    /** The first position after {@code place} whose row is in another page; {@link #rowCount()} if there is none. */
    public int endOfPage(int place) {
        return placeFrom((Page.pageOf(at(place)) + 1) << Page.SHIFT);
    }

    /** The position of {@code ordinal}, or {@link Rows#ABSENT}. O(log n). */
    public int placeOf(int ordinal) {
        int place = placeFrom(ordinal);
        return place < rowCount && at(place) == ordinal ? place : Rows.ABSENT;
    }

    /** Whether the run has that row. O(log n). */
    public boolean contains(int ordinal) {
        return placeOf(ordinal) != Rows.ABSENT;
    }

    /** This run with {@code ordinal} appended. Amortised O(1). */
    public OrdinalRun with(int ordinal) {
        return withRange(ordinal, 1);
    }

    /** This run with the {@code count} ordinals from {@code from} on appended. Amortised O(count). */
    public OrdinalRun withRange(int from, int count) {
        int end = rowCount + count;
        if (ordinals == null && (rowCount == 0 || first + rowCount == from)) {
            return range(from - rowCount, end);
        }
        int[] capacity = ordinals != null && end <= ordinals.length ? ordinals : copy(Math.max(end, rowCount * 2));
        for (int i = 0; i < count; i++) {
            capacity[rowCount + i] = from + i;
        }
        return new OrdinalRun(capacity, 0, end);
    }

    /** This run with {@code ordinal}, which it must not have, at its place. O(n), unless that is the end. */
    public OrdinalRun including(int ordinal) {
        int place = placeFrom(ordinal);
        if (place == rowCount) {
            return with(ordinal);
        }
        int[] more = copy(rowCount + 1);
        System.arraycopy(more, place, more, place + 1, rowCount - place);
        more[place] = ordinal;
        return of(more);
    }

    /** Another object with the same rows. Only the new object may be appended to from now on. */
    public OrdinalRun renewed() {
        return new OrdinalRun(ordinals, first, rowCount);
    }

    /** This run without the rows that {@code isKept} rejects; this object if there are none. O(n). */
    public OrdinalRun retain(IntPredicate isKept) {
        int[] rest = new int[rowCount];
        int restCount = 0;
        for (int i = 0; i < rowCount; i++) {
            if (isKept.test(at(i))) {
                rest[restCount++] = at(i);
            }
        }
        if (restCount == rowCount) {
            return this;
        }
        return restCount == 0 ? EMPTY : of(Arrays.copyOf(rest, restCount));
    }

    /** This run without {@code ordinal}; null if it is absent. O(n). */
    public @Nullable OrdinalRun without(int ordinal) {
        int place = placeOf(ordinal);
        if (place == Rows.ABSENT) {
            return null;
        }
        if (rowCount == 1 || (ordinals == null && place == 0)) {
            return range(ordinal + 1, rowCount - 1);
        }
        int[] all = ordinals == null ? copy(rowCount) : ordinals;
        int[] rest = Arrays.copyOf(all, rowCount - 1);
        System.arraycopy(all, place + 1, rest, place, rest.length - place);
        return of(rest);
    }

    /** An array of {@code length} that begins with the ordinals. */
    private int[] copy(int length) {
        if (ordinals != null) {
            return Arrays.copyOf(ordinals, length);
        }
        int[] copy = new int[length];
        for (int i = 0; i < rowCount; i++) {
            copy[i] = first + i;
        }
        return copy;
    }
}
