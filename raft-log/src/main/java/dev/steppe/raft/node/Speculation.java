package dev.steppe.raft.node;

import dev.steppe.raft.api.machine.EntryPosition;
import dev.steppe.raft.api.machine.SpeculativeStateMachine;
import dev.steppe.raft.core.StateHashHistory;
import org.jspecify.annotations.Nullable;

/**
 * The entries after the applied index of the {@link Replica} that a {@link SpeculativeStateMachine} has applied before
 * their commit. They are plain commands of one term, in which this member led; any other entry waits for its commit, so
 * sessions and membership are never rolled back. The end of a leadership changes nothing here: the next leader mostly
 * commits these entries. Owned by the apply agent; stays empty for any other state machine.
 */
final class Speculation<R> {
    /** The most entries that are applied before their commit; further entries wait for commits. A power of two. */
    static final int ENTRIES_MAX = 1 << 10;

    private final Replica<R> replica;
    private final CheckedEntries entries;
    private final UncommittedTail tail;
    private final @Nullable SpeculativeStateMachine<R> machine;
    /** The applied entries, by index modulo the length; filled on demand. */
    private final @Nullable Entry<R>[] ring;

    private int entryCount;
    private long entryBytes;
    private long ledTerm;
    private boolean hasCommandFailed;

    /** An applied entry; reused. */
    static final class Entry<R> {
        final EntryPosition position = new EntryPosition();
        int chainCrc;
        int recordBytes;

        @Nullable
        R result;

        /** The number of entries in the batch that begins with this entry. */
        private int batchCount;
    }

    @SuppressWarnings({"unchecked", "rawtypes"}) // A generic array cannot be created otherwise.
    Speculation(Replica<R> replica, CheckedEntries entries, UncommittedTail tail) {
        this.replica = replica;
        this.entries = entries;
        this.tail = tail;
        machine = replica.speculativeMachine();
        ring = new Entry[machine == null ? 0 : ENTRIES_MAX];
        if (machine != null) {
            tail.subscribe();
        }
    }

    /** This member leads in {@code term}, whose first entry is applied; 0 = it does not lead. */
    void lead(long term) {
        ledTerm = term;
    }

    boolean isEmpty() {
        return entryCount == 0;
    }

    /** Whether the state machine threw at the entry after {@link #lastIndex}. */
    boolean hasCommandFailed() {
        return hasCommandFailed;
    }

    /** Whether the state machine wants the running batch to end. */
    boolean isBatchFull() {
        return machine != null && machine.isBatchFull();
    }

    /** The last entry that the state machine has applied, committed or not. */
    long lastIndex() {
        return replica.appliedIndex() + entryCount;
    }

    /**
     * Applies newly appended entries as one batch; returns their number. Like a committed batch, it ends at a hash mark
     * and where an image becomes due.
     *
     * @param imageBytes the bytes of log after which an image is due; 0 = never
     */
    int applyBatch(int limitCount, long imageBytes) {
        if (machine == null || ledTerm == 0) {
            return 0;
        }
        long firstIndex = lastIndex() + 1;
        boolean isBeforeImage = replica.bytesSinceImage() + entryBytes < imageBytes;
        int appliedCount = 0;
        while (appliedCount < limitCount && entryCount < ENTRIES_MAX && hasReadNext()) {
            apply(machine);
            appliedCount++;
            boolean isAtImage = isBeforeImage && replica.bytesSinceImage() + entryBytes >= imageBytes;
            if (isAtImage || StateHashHistory.isMark(lastIndex()) || isBatchFull()) {
                break;
            }
        }
        if (appliedCount > 0) {
            at(firstIndex).batchCount = appliedCount;
            machine.appended(lastIndex(), at(lastIndex()).position.logTimeMs());
        }
        return appliedCount;
    }

    /**
     * Reads the next entry; false unless it may be applied before its commit. A damaged entry is left alone here, and
     * stops the server once it is committed.
     */
    private boolean hasReadNext() {
        long index = lastIndex() + 1;
        if (replica.maySkip(index) || !tail.tryBeginRead(index)) {
            return false;
        }
        try {
            int previousCrc = isEmpty() ? replica.chainCrc() : at(index - 1).chainCrc;
            return entries.moveTo(index, index, previousCrc) == CheckedEntries.Verdict.VALID
                    && entries.term() == ledTerm
                    && entries.kind() == NodeMailboxes.KIND_COMMAND;
        } finally {
            tail.endRead();
        }
    }

    private void apply(SpeculativeStateMachine<R> target) {
        long index = lastIndex() + 1;
        Entry<R> entry = at(index);
        entry.position.at(index, entries.term(), entries.logTimeMs());
        entry.chainCrc = entries.chainCrc();
        entry.recordBytes = entries.recordBytes();
        hasCommandFailed = true;
        entry.result = target.applyUncommitted(
                entry.position, entries.buffer(), entries.payloadOffset(), entries.payloadBytes());
        hasCommandFailed = false;
        entryCount++;
        entryBytes += entry.recordBytes;
    }

    /**
     * Rolls the state machine back if the log, which is committed up to {@code commitIndex}, has another entry in place
     * of an applied one. Equal terms at an index mean equal entries up to it.
     */
    void rollBackIfReplaced(long commitIndex) {
        long index = Math.min(commitIndex, lastIndex());
        if (machine != null
                && index > replica.appliedIndex()
                && !entries.hasTerm(index, at(index).position.term())) {
            clear();
            machine.rollBack();
        }
    }

    /** The number of entries in the oldest batch; 0 if there is none, or it ends after {@code commitIndex}. */
    int committedBatchCount(long commitIndex) {
        int batchCount = isEmpty() ? 0 : at(replica.appliedIndex() + 1).batchCount;
        return replica.appliedIndex() + batchCount <= commitIndex ? batchCount : 0;
    }

    /** Moves the oldest entry, which is committed, to the replica. */
    void commitNext() {
        Entry<R> entry = at(replica.appliedIndex() + 1);
        replica.advance(entry);
        entry.result = null;
        entryCount--;
        entryBytes -= entry.recordBytes;
    }

    /** Forgets all entries; call it before the replica is restored. */
    void clear() {
        for (; entryCount > 0; entryCount--) {
            at(lastIndex()).result = null;
        }
        entryBytes = 0;
    }

    private Entry<R> at(long index) {
        int slot = (int) index & (ENTRIES_MAX - 1);
        Entry<R> entry = ring[slot];
        if (entry == null) {
            entry = new Entry<>();
            ring[slot] = entry;
        }
        return entry;
    }
}
