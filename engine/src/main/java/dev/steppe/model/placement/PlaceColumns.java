package dev.steppe.model.placement;

import dev.steppe.base.Internal;
import java.util.AbstractList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.RandomAccess;
import org.jspecify.annotations.Nullable;

/**
 * The placements of a plan as columns, which have the names of the components of {@link Plan.Place}. Planner, codecs,
 * verification and apply all read these; as a list, it creates each record on demand. A column that is not used takes
 * no memory. Immutable, any thread.
 */
@Internal
public final class PlaceColumns extends AbstractList<Plan.Place> implements RandomAccess {
    private static final PlaceColumns EMPTY = new Builder(0, 0).build();

    private static final int IN_DEPLOYMENT = 1;
    private static final int CANARY = 1 << 1;
    private static final int RESCHEDULED = 1 << 2;

    private final int count;
    private final long firstJobVersion;

    /** Group and node of each placement, in turn. */
    private final String[] names;

    /** Two numbers for each placement, in turn: the spec index of its node, and its ordinal and score. */
    private final long[] numbers;

    // Each of these columns is null if no placement uses it.
    private final long @Nullable [] versionDifferences;
    private final byte @Nullable [] flags;
    private final @Nullable AllocationId @Nullable [] previous;
    private final @Nullable Held @Nullable [] held;

    private PlaceColumns(Builder from) {
        count = from.count;
        firstJobVersion = from.firstJobVersion;
        names = from.names;
        numbers = from.numbers;
        versionDifferences = from.versionDifferences;
        flags = from.flags;
        previous = from.previous;
        held = from.held;
    }

    /** The columns of {@code places}; costs nothing for the places of a {@link Plan}, which are columns. */
    public static PlaceColumns of(List<Plan.Place> places) {
        if (places instanceof PlaceColumns columns) {
            return columns;
        }
        if (places.isEmpty()) {
            return EMPTY;
        }
        Builder builder = new Builder(0, places.size());
        places.forEach(builder::add);
        return builder.build();
    }

    @Override
    public int size() {
        return count;
    }

    @Override
    public Plan.Place get(int row) {
        Objects.checkIndex(row, count);
        return new Plan.Place(
                group(row),
                ordinal(row),
                nodeId(row),
                nodeSpecIndex(row),
                jobVersion(row),
                inDeployment(row),
                previous(row),
                score(row),
                held(row),
                canary(row),
                rescheduled(row));
    }

    /** Whether all placements run {@code jobVersion} outside of deployments, replace nothing and hold nothing. */
    public boolean arePlain(long jobVersion) {
        return (count == 0 || firstJobVersion == jobVersion)
                && versionDifferences == null
                && flags == null
                && previous == null
                && held == null;
    }

    /**
     * Whether a placement differs from the one before only in ordinal and score, and both replace and hold nothing.
     * Packing puts many allocations of a large group on one node in a row.
     */
    public boolean repeats(int row) {
        return nodeSpecIndex(row) == nodeSpecIndex(row - 1)
                && nodeId(row).hashCode() == nodeId(row - 1).hashCode() // Ids differ in their last characters.
                && Objects.equals(nodeId(row), nodeId(row - 1))
                && Objects.equals(group(row), group(row - 1))
                && (arePlain(firstJobVersion) || repeatsDetails(row));
    }

    private boolean repeatsDetails(int row) {
        return (flags == null || flags[row] == flags[row - 1])
                && jobVersion(row) == jobVersion(row - 1)
                && (previous == null || (previous[row] == null && previous[row - 1] == null))
                && (held == null || (held[row] == null && held[row - 1] == null));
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

    public long jobVersion(int row) {
        return versionDifferences == null ? firstJobVersion : firstJobVersion + versionDifferences[row];
    }

    public boolean inDeployment(int row) {
        return has(row, IN_DEPLOYMENT);
    }

    public boolean canary(int row) {
        return has(row, CANARY);
    }

    public boolean rescheduled(int row) {
        return has(row, RESCHEDULED);
    }

    private boolean has(int row, int flag) {
        return flags != null && (flags[row] & flag) != 0;
    }

    public @Nullable AllocationId previous(int row) {
        return previous == null ? null : previous[row];
    }

    public Held held(int row) {
        Held parts = held == null ? null : held[row];
        return parts == null ? Held.NONE : parts;
    }

    /**
     * Collects placements. {@link #add} appends a plain placement, and each of the other methods may then be called
     * once to complete it. Used by one thread; columns that were built do not see later placements.
     */
    public static final class Builder {
        private final long defaultJobVersion;
        private int count;
        private long firstJobVersion;
        private String[] names;
        private long[] numbers;
        private long @Nullable [] versionDifferences;
        private byte @Nullable [] flags;
        private @Nullable AllocationId @Nullable [] previous;
        private @Nullable Held @Nullable [] held;

        /** Placements run {@code jobVersion} by default. Grows beyond {@code expectedCount} if necessary. */
        public Builder(long jobVersion, int expectedCount) {
            defaultJobVersion = jobVersion;
            names = new String[2 * expectedCount];
            numbers = new long[2 * expectedCount];
        }

        /** Appends a plain placement. */
        public Builder add(String group, int ordinal, String nodeId, long nodeSpecIndex, int score) {
            return append(group, ordinal, nodeId, nodeSpecIndex, score).putJobVersion(defaultJobVersion);
        }

        /** Appends a plain placement of another version than the default. */
        public Builder add(String group, int ordinal, String nodeId, long nodeSpecIndex, long jobVersion, int score) {
            return append(group, ordinal, nodeId, nodeSpecIndex, score).putJobVersion(jobVersion);
        }

        /** Appends any placement. */
        public Builder add(Plan.Place place) {
            return add(
                            place.group(),
                            place.ordinal(),
                            place.nodeId(),
                            place.nodeSpecIndex(),
                            place.jobVersion(),
                            place.score())
                    .inDeployment(place.inDeployment())
                    .previous(place.previous())
                    .held(place.held())
                    .canary(place.canary())
                    .rescheduled(place.rescheduled());
        }

        private Builder append(String group, int ordinal, String nodeId, long nodeSpecIndex, int score) {
            if (count == capacity()) {
                grow(Math.max(1, 2 * count));
            }
            int at = 2 * count++;
            names[at] = group;
            names[at + 1] = nodeId;
            numbers[at] = nodeSpecIndex;
            numbers[at + 1] = (long) ordinal << Integer.SIZE | Integer.toUnsignedLong(score);
            return this;
        }

        private int capacity() {
            return names.length / 2;
        }

        private void grow(int capacity) {
            names = Arrays.copyOf(names, 2 * capacity);
            numbers = Arrays.copyOf(numbers, 2 * capacity);
            versionDifferences = versionDifferences == null ? null : Arrays.copyOf(versionDifferences, capacity);
            flags = flags == null ? null : Arrays.copyOf(flags, capacity);
            previous = previous == null ? null : Arrays.copyOf(previous, capacity);
            held = held == null ? null : Arrays.copyOf(held, capacity);
        }

        private Builder putJobVersion(long value) {
            if (count == 1) {
                firstJobVersion = value;
            } else if (value != firstJobVersion) {
                versionDifferences = versionDifferences == null ? new long[capacity()] : versionDifferences;
                versionDifferences[count - 1] = value - firstJobVersion;
            }
            return this;
        }

        public Builder inDeployment(boolean value) {
            return value ? set(IN_DEPLOYMENT) : this;
        }

        public Builder canary(boolean value) {
            return value ? set(CANARY) : this;
        }

        public Builder rescheduled(boolean value) {
            return value ? set(RESCHEDULED) : this;
        }

        private Builder set(int flag) {
            flags = flags == null ? new byte[capacity()] : flags;
            flags[count - 1] = (byte) (flags[count - 1] | flag);
            return this;
        }

        public Builder previous(@Nullable AllocationId value) {
            if (value != null) {
                previous = previous == null ? new AllocationId[capacity()] : previous;
                previous[count - 1] = value;
            }
            return this;
        }

        public Builder held(Held value) {
            if (!value.isNone()) {
                held = held == null ? new Held[capacity()] : held;
                held[count - 1] = value;
            }
            return this;
        }

        public PlaceColumns build() {
            return new PlaceColumns(this);
        }
    }
}
