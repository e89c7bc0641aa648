package dev.steppe.keyvalue;

import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.state.StateReads;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The key-value rows whose keys have one prefix, with a type for keys and values. Immutable, any thread.
 *
 * @param <K> what identifies a row
 * @param <V> what a row holds
 * @param prefix what all keys begin with; not a prefix of another table's prefix
 * @param keys maps what follows the prefix
 * @param owner decides when the garbage collector removes a row
 */
public record KeyValueTable<K, V>(String prefix, KeyCodec<K> keys, RowCodec<V> values, Owner<K> owner) {
    /** A decoded row, with the indexes of its {@link KeyValue}. */
    public record Row<K, V>(K key, V value, long createIndex, long modifyIndex) {}

    /** What the rows of a table belong to. */
    @FunctionalInterface
    public interface Owner<K> {
        /** Whether {@code row} belongs to nothing any more. Once true, it stays true until the row is written again. */
        boolean isGone(StateReads state, K key, KeyValue row);

        /** The owner of rows that stay until somebody deletes them. */
        static <K> Owner<K> none() {
            return (state, key, row) -> false;
        }
    }

    /** Whether the job owns the row. A row that is older than its job was written for a purged job of the same name. */
    public static boolean isOfJob(StateReads state, JobKey key, KeyValue row) {
        JobVersion job = state.job(key);
        return job != null && row.modifyIndex() >= job.indexes().createIndex();
    }

    /** The key under which the row is stored. */
    public String storedKey(K key) {
        // The JIT compiler would expand the method handles behind + in each of the many callers.
        return prefix.concat(keys.encode(key));
    }

    /** The inverse of {@link #storedKey}; null if {@code storedKey} is no key of this table. */
    public @Nullable K keyOf(String storedKey) {
        return storedKey.startsWith(prefix) ? keys.decode(storedKey.substring(prefix.length())) : null;
    }

    /** The row without decoding it; null if there is none. */
    public @Nullable KeyValue stored(StateReads state, K key) {
        return state.keyValue(storedKey(key));
    }

    /**
     * The row; null if there is none.
     *
     * @throws UnreadableRow if its value cannot be decoded
     */
    public @Nullable Row<K, V> get(StateReads state, K key) {
        KeyValue row = stored(state, key);
        return row == null ? null : new Row<>(key, decode(row), row.createIndex(), row.modifyIndex());
    }

    /**
     * The value of the row, or {@code absent} if there is no row.
     *
     * @throws UnreadableRow if it cannot be decoded
     */
    public V valueOr(StateReads state, K key, V absent) {
        KeyValue row = stored(state, key);
        return row == null ? absent : decode(row);
    }

    /** The keys of all rows, in the order of their stored keys. */
    public List<K> keys(StateReads state) {
        List<K> found = new ArrayList<>();
        for (KeyValue row : state.keyValues(prefix, "", Integer.MAX_VALUE)) {
            K key = keyOf(row.key());
            if (key != null) {
                found.add(key);
            }
        }
        return found;
    }

    /**
     * The value of a row of this table.
     *
     * @throws UnreadableRow if it cannot be decoded
     */
    public V decode(KeyValue row) {
        try {
            return values.decode(row.value());
        } catch (IllegalArgumentException malformed) {
            throw new UnreadableRow(row.key(), malformed);
        }
    }

    /** A write that stores {@code value}; {@code ifIndex} as in {@link Write}. */
    public Write put(K key, V value, long ifIndex) {
        return Write.put(storedKey(key), values.encode(value), ifIndex);
    }

    /**
     * A write that replaces a row of {@code state} unless it is deleted first; below level 3, unless it is changed
     * first.
     */
    public Write replace(StateReads state, K key, V value) {
        KeyValue row = Objects.requireNonNull(stored(state, key));
        return put(
                key, value, state.follows(ApplyRule.DECIDES_DEPENDENT_WRITES) ? Command.IF_EXISTS : row.modifyIndex());
    }

    /** A write that removes the row. */
    public Write delete(K key, long ifIndex) {
        return Write.delete(storedKey(key), ifIndex);
    }

    /** A condition on the row that writes nothing. */
    public Write check(K key, long ifIndex) {
        return Write.check(storedKey(key), ifIndex);
    }

    /** Whether {@code row} is of this table and its owner is gone. A row with a key of another form stays. */
    public boolean isOrphan(StateReads state, KeyValue row) {
        K key = keyOf(row.key());
        return key != null && owner.isGone(state, key, row);
    }
}
