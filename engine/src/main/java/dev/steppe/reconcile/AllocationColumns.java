package dev.steppe.reconcile;

import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.state.AllocationCursor;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The allocations of one job by position, in the order of their ids and without the {@link EndedAllocations}; a set of
 * them is a {@link BitSet} of positions. Most allocations stay as they are, which a few columns show. A record is
 * created only for the others, and only once. Used by one thread.
 */
public final class AllocationColumns {
    final EndedAllocations ended;

    private final AllocationCursor cursor;
    private final int[] cursorPositions;
    private final Allocation.Origin[] origins;
    private final Allocation.Status[] statuses;
    private final int[] ordinals;
    private final String[] nodeIds;
    private final BitSet plain;
    private final @Nullable Allocation[] records;
    private final SortedMap<String, BitSet> byGroup = new TreeMap<>();

    /** Reads the columns of {@code cursor}, which must have no other user from now on. */
    public AllocationColumns(AllocationCursor cursor, EndedAllocations ended) {
        this.cursor = cursor;
        this.ended = ended;
        cursorPositions = ended.update(cursor);
        int count = cursorPositions.length;
        origins = new Allocation.Origin[count];
        statuses = new Allocation.Status[count];
        ordinals = new int[count];
        nodeIds = new String[count];
        plain = new BitSet(count);
        records = new Allocation[count];
        String group = null;
        BitSet members = null;
        for (int position = 0; position < count; position++) {
            origins[position] = row(position).origin();
            statuses[position] = cursor.status();
            ordinals[position] = cursor.ordinal();
            nodeIds[position] = cursor.nodeId();
            plain.set(position, cursor.hasPlainHistory());
            if (members == null || !cursor.group().equals(group)) {
                group = cursor.group();
                members = byGroup.computeIfAbsent(group, _ -> new BitSet());
            }
            members.set(position);
        }
    }

    int count() {
        return records.length;
    }

    /** The allocations of each group that has any. The caller owns the map, but not the sets. */
    SortedMap<String, BitSet> byGroup() {
        return new TreeMap<>(byGroup);
    }

    /** The position of the allocation; negative if it is not among these allocations. */
    int positionOf(AllocationId id) {
        int found = cursor.positionOf(id);
        return count() == cursor.count() ? found : Arrays.binarySearch(cursorPositions, found);
    }

    /** The shared cursor, moved to this allocation. */
    AllocationCursor row(int position) {
        cursor.moveTo(cursorPositions[position]);
        return cursor;
    }

    AllocationId id(int position) {
        return row(position).id();
    }

    Allocation.Origin origin(int position) {
        return origins[position];
    }

    Allocation.Status status(int position) {
        return statuses[position];
    }

    /** The number in the allocation's name. */
    int ordinal(int position) {
        return ordinals[position];
    }

    String nodeId(int position) {
        return nodeIds[position];
    }

    /** See {@link AllocationCursor#hasPlainHistory()}. */
    boolean hasPlainHistory(int position) {
        return plain.get(position);
    }

    /** See {@link Allocation#isServerTerminal()}. */
    boolean isServerTerminal(int position) {
        return statuses[position].desired() != Allocation.DesiredStatus.RUN;
    }

    /** See {@link Allocation#isTerminal()}. */
    boolean isTerminal(int position) {
        return isServerTerminal(position) || statuses[position].client().isTerminal();
    }

    Allocation record(int position) {
        Allocation record = records[position];
        if (record == null) {
            record = row(position).record();
            records[position] = record;
        }
        return record;
    }

    /** The record of the allocation; null if {@code id} is null, or is not among these allocations. */
    @Nullable
    Allocation find(@Nullable AllocationId id) {
        int position = id == null ? -1 : positionOf(id);
        return position < 0 ? null : record(position);
    }

    /** The records of these allocations, ordered by id. The caller owns the list. */
    List<Allocation> records(BitSet positions) {
        List<Allocation> all = new ArrayList<>(positions.cardinality());
        for (int position = positions.nextSetBit(0); position >= 0; position = positions.nextSetBit(position + 1)) {
            all.add(record(position));
        }
        return all;
    }

    /** The subset of {@code positions} that {@code filter} accepts; the filter is called in the order of ids. */
    static BitSet where(BitSet positions, IntPredicate filter) {
        BitSet accepted = new BitSet(positions.length());
        for (int position = positions.nextSetBit(0); position >= 0; position = positions.nextSetBit(position + 1)) {
            accepted.set(position, filter.test(position));
        }
        return accepted;
    }

    /** These positions in the order of {@link GroupAllocations#BY_ORDINAL}. */
    int[] byOrdinal(BitSet positions) {
        long[] keys = new long[positions.cardinality()];
        for (int i = 0, position = -1; i < keys.length; i++) {
            position = positions.nextSetBit(position + 1);
            keys[i] = (long) ordinals[position] << Integer.SIZE | position;
        }
        Arrays.sort(keys);
        int[] sorted = new int[keys.length];
        for (int i = 0; i < keys.length; i++) {
            sorted[i] = (int) keys[i];
        }
        return sorted;
    }
}
