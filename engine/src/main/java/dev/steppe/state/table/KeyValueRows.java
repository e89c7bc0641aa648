package dev.steppe.state.table;

import dev.steppe.base.Invariant;
import dev.steppe.model.keyvalue.KeyValue;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The key-value table: rows ordered by {@link KeyValue#compare}, in a tree whose parts are shared between versions of
 * the table. Immutable.
 */
public final class KeyValueRows {
    /** The table before anything was written. */
    public static final KeyValueRows EMPTY = new KeyValueRows(KeyValueTree.EMPTY, 0, 0, 0);

    private final KeyValueTree rows;
    private final int rowCount;
    private final long rowHashSum;
    private final long lastIndex;

    /**
     * The hash of the table, or 0 until it is first read: a batch of reports makes a version for each row, and only the
     * last is hashed.
     */
    private volatile long hash;

    private KeyValueRows(KeyValueTree rows, int rowCount, long rowHashSum, long lastIndex) {
        this.rows = rows;
        this.rowCount = rowCount;
        this.rowHashSum = rowHashSum;
        this.lastIndex = lastIndex;
    }

    /** Number of rows. */
    public int rowCount() {
        return rowCount;
    }

    /** The log entry that last wrote or deleted a row; 0 = none did. */
    public long lastIndex() {
        return lastIndex;
    }

    /** Hash of the table; 0 if nothing was ever written. {@code hasher} is empty before and after the call. */
    public long hash(CanonicalHash hasher) {
        long known = hash;
        if (known == 0) {
            known = rowHashSum + hashOf(lastIndex, hasher);
            hash = known;
        }
        return known;
    }

    /** The row, or null. */
    public @Nullable KeyValue get(String key) {
        return rows.get(key);
    }

    /**
     * Rows whose keys begin with {@code prefix} and are above {@code afterKey}, in order.
     *
     * @param limit most rows that are returned
     */
    public List<KeyValue> list(String prefix, String afterKey, int limit) {
        List<KeyValue> found = new ArrayList<>();
        boolean isAfter = KeyValue.compare(afterKey, prefix) >= 0;
        String first = isAfter ? afterKey : prefix;
        rows.visit(
                first,
                row -> (isAfter && row.key().equals(afterKey))
                        || (found.size() < limit && row.key().startsWith(prefix) && found.add(row)));
        return found;
    }

    /** The table with {@code row}, written by entry {@code index}, in place of the row with its key. */
    public KeyValueRows with(KeyValue row, long index) {
        return replacing(rows.get(row.key()), row, index, new CanonicalHash());
    }

    /**
     * Like {@link #with}, for a caller that has already read the {@code old} row with that key; null if there is none.
     * {@code hasher} is empty before and after the call.
     */
    public KeyValueRows replacing(@Nullable KeyValue old, KeyValue row, long index, CanonicalHash hasher) {
        long hashSum = rowHashSum + hashOf(row, hasher) - (old == null ? 0 : hashOf(old, hasher));
        return new KeyValueRows(rows.with(row), rowCount + (old == null ? 1 : 0), hashSum, index);
    }

    /** The table without the row {@code key}, which must exist; entry {@code index} deletes it. */
    public KeyValueRows without(String key, long index) {
        KeyValue old = rows.get(key);
        if (old == null) {
            throw Invariant.broken("the key-value to delete does not exist", key);
        }
        return without(old, index, new CanonicalHash());
    }

    /**
     * The table without {@code old}, which must be a row of this table. {@code hasher} is empty before and after the
     * call.
     */
    public KeyValueRows without(KeyValue old, long index, CanonicalHash hasher) {
        long hashSum = rowHashSum - hashOf(old, hasher);
        return new KeyValueRows(rows.without(old.key()), rowCount - 1, hashSum, index);
    }

    /** A table with the same rows, last changed by entry {@code index}. */
    public KeyValueRows changedAt(long index) {
        return new KeyValueRows(rows, rowCount, rowHashSum, index);
    }

    private static long hashOf(long lastIndex, CanonicalHash hasher) {
        return lastIndex == 0 ? 0 : hasher.text("key values").number(lastIndex).value();
    }

    private static long hashOf(KeyValue row, CanonicalHash hasher) {
        return hasher.text("key value")
                .text(row.key())
                .bytes(row.value().bytes())
                .number(row.createIndex())
                .number(row.modifyIndex())
                .value();
    }
}
