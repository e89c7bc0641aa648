package dev.steppe.check;

import org.jspecify.annotations.Nullable;

/**
 * Append-only lists, one per key; each append has a unique id. The response to a read or append contains the list's
 * length and a hash of the whole list, so a single response reveals all earlier appends and their order.
 */
public final class AppendListModel implements SequentialModel<AppendListModel.Prefix, AppendListModel.Operation> {
    /** Every list is empty at first. */
    public AppendListModel() {}

    /** A list, represented by its length and a hash of its ids in order. */
    public record Prefix(long entryCount, long hash) {
        /** The empty list. */
        public static final Prefix EMPTY = new Prefix(0, 0);

        /** The list with one more id. The hash depends on the order of ids and on duplicates. */
        public Prefix plus(long id) {
            // Two rounds of multiply and shift, with the constants of splitmix64 (Steele, Lea, Flood 2014).
            long mixed = (hash ^ (id + 0x9E3779B97F4A7C15L)) * 0xBF58476D1CE4E5B9L;
            mixed = (mixed ^ (mixed >>> 31)) * 0x94D049BB133111EBL;
            return new Prefix(entryCount + 1, mixed ^ (mixed >>> 29));
        }
    }

    /** An operation on a list. */
    public sealed interface Operation {
        /** The key of the list. */
        long key();

        /** An append whose response is unknown, or did not contain the list. */
        record Append(long key, long id) implements Operation {}

        /** An append whose response contained the list, which ends with {@code id}. */
        record Appended(long key, long id, Prefix seen) implements Operation {}

        /** A read that returned this list. Leave out reads without a response: they prove nothing. */
        record Read(long key, Prefix seen) implements Operation {}
    }

    @Override
    public Prefix initial() {
        return Prefix.EMPTY;
    }

    @Override
    public long key(Operation operation) {
        return operation.key();
    }

    @Override
    public @Nullable Prefix step(Prefix state, Operation operation) {
        if (operation instanceof Operation.Append append) {
            return state.plus(append.id());
        }
        if (operation instanceof Operation.Appended appended) {
            Prefix after = state.plus(appended.id());
            return after.equals(appended.seen()) ? after : null;
        }
        return state.equals(((Operation.Read) operation).seen()) ? state : null;
    }
}
