package dev.steppe.state;

import dev.steppe.codec.MalformedBytes;
import dev.steppe.codec.WireReader;
import dev.steppe.codec.WireWriter;
import dev.steppe.model.placement.TaskStateKeys;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The entry that last changed each table, removals included; 0 if none did. From level 3 on all servers have the same
 * indexes, and snapshots keep them. In an older snapshot, every table counts as changed by its last entry. Not part of
 * the state's hash.
 */
public final class TableIndexes {
    private final long[] indexes;

    /** The tables as readers know them. */
    public enum Table {
        JOBS(0),
        /** Allocations, with the states of their tasks and the outcomes of runs. */
        ALLOCATIONS(1),
        EVALUATIONS(2),
        DEPLOYMENTS(3),
        /** Nodes, without their usage. */
        NODES(4),
        /** Scheduler configuration, node pools and volumes. */
        SETTINGS(5),
        /** Key-values, without the states of tasks and the outcomes of runs. */
        KEY_VALUES(6);

        private static final int COUNT = 7;

        /** The position in an image. */
        private final int code;

        Table(int code) {
            this.code = code;
        }
    }

    private TableIndexes(long[] indexes) {
        this.indexes = indexes;
    }

    /** Indexes as if entry {@code index} had changed every table. */
    public static TableIndexes allAt(long index) {
        long[] indexes = new long[Table.COUNT];
        Arrays.fill(indexes, index);
        return new TableIndexes(indexes);
    }

    static TableIndexes take(WireReader values) throws MalformedBytes {
        long[] indexes = new long[Table.COUNT];
        for (int code = 0; code < indexes.length; code++) {
            indexes[code] = values.var();
        }
        return new TableIndexes(indexes);
    }

    void put(WireWriter out) {
        for (long index : indexes) {
            out.var(index);
        }
    }

    /** The last change of {@code table}. */
    public long of(Table table) {
        return indexes[table.code];
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof TableIndexes that && Arrays.equals(indexes, that.indexes);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(indexes);
    }

    @Override
    public String toString() {
        return Arrays.toString(indexes);
    }

    /** Follows the writes of a transaction. Owned by the apply agent; only {@link #publish} allocates. */
    static final class Tracker {
        private final long[] indexes = new long[Table.COUNT];
        private final long[] hashes = new long[Table.COUNT];
        private int changedBits;

        void onChange(Table table) {
            changedBits |= 1 << table.code;
        }

        void onChangeOfAll() {
            changedBits = (1 << Table.COUNT) - 1;
        }

        void onKey(String key) {
            boolean isOfWork = key.startsWith(TaskStateKeys.PREFIX) || key.startsWith(VerifyView.OUTCOME_PREFIX);
            onChange(isOfWork ? Table.ALLOCATIONS : Table.KEY_VALUES);
        }

        /**
         * Detects a change by the table's hash. This suits a table with many writers, all of which keep its hash up to
         * date.
         */
        void onHash(Table table, long hash) {
            if (hashes[table.code] != hash) {
                hashes[table.code] = hash;
                onChange(table);
            }
        }

        /** Attributes the changes since the last call to entry {@code index}. */
        void endEntry(long index) {
            for (; changedBits != 0; changedBits &= changedBits - 1) {
                indexes[Integer.numberOfTrailingZeros(changedBits)] = index;
            }
        }

        void load(TableIndexes loaded) {
            System.arraycopy(loaded.indexes, 0, indexes, 0, indexes.length);
        }

        TableIndexes publish() {
            return new TableIndexes(indexes.clone());
        }
    }
}
