package dev.steppe.model.placement;

import dev.steppe.base.Internal;
import java.util.AbstractList;
import java.util.Arrays;
import java.util.Objects;
import java.util.RandomAccess;

/**
 * The placements of a plan as columns, if they are plain: of one job version, outside of deployments, replacing nothing
 * and holding nothing but amounts. As a list it creates each {@link Plan.Place} on demand. Immutable, any thread.
 */
@Internal
public final class PlaceColumns extends AbstractList<Plan.Place> implements RandomAccess {

    private final long jobVersion;
    private final int count;

    /** Group and node of each placement, in turn. */
    private final String[] names;

    /** Of each placement, in turn: the spec index of its node, and its ordinal and score. */
    private final long[] numbers;

    private PlaceColumns(Builder from) {
        jobVersion = from.jobVersion;
        count = from.count;
        names = from.names;
        numbers = from.numbers;
    }

    @Override
    public int size() {
        return count;
    }

    @Override
    public Plan.Place get(int row) {
        Objects.checkIndex(row, count);
        return new Plan.Place(
                group(row), ordinal(row), nodeId(row), nodeSpecIndex(row), jobVersion, false, null, score(row));
    }

    public long jobVersion() {
        return jobVersion;
    }

    public String group(int row) {
        return names[2 * row];
    }

    public String nodeId(int row) {
        return names[2 * row + 1];
    }

    public long nodeSpecIndex(int row) {
        return numbers[2 * row];
    }

    public int ordinal(int row) {
        return (int) (numbers[2 * row + 1] >> Integer.SIZE);
    }

    public int score(int row) {
        return (int) numbers[2 * row + 1];
    }

    /** Collects placements. Used by one thread; columns that were built do not see later placements. */
    public static final class Builder {
        private final long jobVersion;
        private String[] names;
        private long[] numbers;
        private int count;

        /** Grows beyond {@code expectedCount} placements if necessary. */
        public Builder(long jobVersion, int expectedCount) {
            this.jobVersion = jobVersion;
            names = new String[2 * expectedCount];
            numbers = new long[2 * expectedCount];
        }

        /** Appends a placement; the arguments are components of {@link Plan.Place}. */
        public void add(String group, int ordinal, String nodeId, long nodeSpecIndex, int score) {
            int at = 2 * count++;
            if (at == names.length) {
                names = Arrays.copyOf(names, Math.max(2, 2 * at));
                numbers = Arrays.copyOf(numbers, names.length);
            }
            names[at] = group;
            names[at + 1] = nodeId;
            numbers[at] = nodeSpecIndex;
            numbers[at + 1] = (long) ordinal << Integer.SIZE | Integer.toUnsignedLong(score);
        }

        public PlaceColumns build() {
            return new PlaceColumns(this);
        }
    }
}
