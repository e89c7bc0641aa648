package dev.steppe.keyvalue;

import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.state.StateReads;
import dev.steppe.state.StateView;

/**
 * The lock of a variable: only a caller that knows the lock's id may write the variable. It ends when it is released,
 * or when nobody has renewed it for its time to live and the delay after that.
 *
 * @param sinceMs log time at which it was acquired or last renewed
 */
public record VariableLock(String id, long ttlMs, long delayMs, long sinceMs) {
    /** The locks, keyed by the key of the variable. A lock that has ended is collected. */
    public static final KeyValueTable<NamespacedName, VariableLock> TABLE = new KeyValueTable<>(
            "lock/",
            NamespacedName.CODEC,
            RowCodec.json(1, VariableLock::fields, VariableLock::of),
            VariableLock::isOwnerGone);

    /** A copy of the lock, renewed at log time {@code nowMs}. */
    public VariableLock renewed(long nowMs) {
        return new VariableLock(id, ttlMs, delayMs, nowMs);
    }

    /** Whether others may acquire it at log time {@code nowMs}. */
    public boolean hasEnded(long nowMs) {
        return nowMs - sinceMs - ttlMs >= delayMs;
    }

    private JsonFields fields() {
        return new JsonFields()
                .put("ID", id)
                .put("TtlMs", ttlMs)
                .put("DelayMs", delayMs)
                .put("SinceMs", sinceMs);
    }

    private static VariableLock of(JsonFields fields) {
        return new VariableLock(
                fields.text("ID"), fields.number("TtlMs"), fields.number("DelayMs"), fields.number("SinceMs"));
    }

    private static boolean isOwnerGone(StateReads state, NamespacedName key, KeyValue row) {
        try {
            return Tables.VARIABLES.stored(state, key) == null
                    || (state instanceof StateView view && TABLE.decode(row).hasEnded(view.logTimeMs()));
        } catch (UnreadableRow unreadable) {
            return false;
        }
    }
}
