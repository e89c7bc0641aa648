package dev.steppe.raft.core;

import dev.steppe.base.Invariant;
import dev.steppe.raft.quorum.Membership;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The memberships in one log, by the index of their entry. The latest is in force, committed or not; if its entry is
 * truncated, the one before it is in force again. The first is that of the snapshot, or the configured one at index 0.
 * Owned by the consensus agent once the core has it.
 */
public final class MembershipHistory {
    private long[] indexes = new long[4];
    private @Nullable Membership[] memberships = new Membership[4];
    private int count;
    private long changeCount;

    /** A log that begins after {@code baseIndex}, 0 for a whole log, with {@code base} in force there. */
    public MembershipHistory(long baseIndex, Membership base) {
        put(baseIndex, base);
    }

    private MembershipHistory(MembershipHistory other) {
        indexes = other.indexes.clone();
        memberships = other.memberships.clone();
        count = other.count;
        changeCount = other.changeCount;
    }

    /** An independent copy. */
    MembershipHistory copy() {
        return new MembershipHistory(this);
    }

    /** The membership in force. */
    public Membership latest() {
        return get(count - 1);
    }

    /** Index of the entry with the membership in force; that of the snapshot, or 0, if the log has none. */
    long latestIndex() {
        return indexes[count - 1];
    }

    /** The membership before the latest; null if the log has only one. */
    @Nullable
    Membership previous() {
        return count == 1 ? null : memberships[count - 2];
    }

    /** The membership in force at {@code index}, which must not be before the log's base. */
    Membership at(long index) {
        return get(slotAt(index));
    }

    /** Increases with every change of {@link #latest()}. */
    long changeCount() {
        return changeCount;
    }

    /** Adds the membership of an entry at {@code index}, after all others. */
    public MembershipHistory push(long index, Membership membership) {
        if (index <= latestIndex()) {
            throw Invariant.broken("the indexes of memberships must increase: latest, pushed", latestIndex(), index);
        }
        put(index, membership);
        return this;
    }

    /** Removes the memberships of entries after {@code keptIndex}. */
    void truncateAfter(long keptIndex) {
        while (count > 1 && latestIndex() > keptIndex) {
            memberships[--count] = null;
            changeCount++;
        }
    }

    /** The log now begins after {@code index}; the membership in force there becomes the first. */
    void compact(long index) {
        if (index <= indexes[0]) {
            return;
        }
        int first = slotAt(index);
        System.arraycopy(indexes, first, indexes, 0, count - first);
        System.arraycopy(memberships, first, memberships, 0, count - first);
        Arrays.fill(memberships, count - first, count, null);
        count -= first;
    }

    /** The whole log was replaced by a snapshot up to {@code index} with {@code membership}. */
    void reset(long index, Membership membership) {
        Arrays.fill(memberships, null);
        count = 0;
        put(index, membership);
    }

    /** Folds all fields into {@code hash}. */
    long fold(long hash) {
        long folded = StateHash.fold(hash, count);
        for (int i = 0; i < count; i++) {
            folded = StateHash.fold(StateHash.fold(folded, indexes[i]), get(i).fingerprint());
        }
        return folded;
    }

    private int slotAt(long index) {
        int slot = count - 1;
        while (slot > 0 && indexes[slot] > index) {
            slot--;
        }
        if (indexes[slot] > index) {
            throw Invariant.broken(
                    "a membership was requested for an index before the first known membership: first, requested",
                    indexes[slot],
                    index);
        }
        return slot;
    }

    private Membership get(int slot) {
        Membership membership = memberships[slot];
        if (membership == null) {
            throw Invariant.broken("a slot of the membership history is empty: slot, count", slot, count);
        }
        return membership;
    }

    private void put(long index, Membership membership) {
        if (count == indexes.length) {
            indexes = Arrays.copyOf(indexes, 2 * count);
            memberships = Arrays.copyOf(memberships, 2 * count);
        }
        indexes[count] = index;
        memberships[count++] = membership;
        changeCount++;
    }
}
