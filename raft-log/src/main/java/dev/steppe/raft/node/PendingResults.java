package dev.steppe.raft.node;

import dev.steppe.base.Invariant;
import dev.steppe.raft.api.ProposalListener;
import dev.steppe.raft.api.SessionListener;
import dev.steppe.raft.node.Replica.Outcome;
import dev.steppe.runtime.CallbackFault;
import dev.steppe.runtime.FailStop;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The proposals that wait for this member's own entries, in the order of indexes, and their results, which are
 * delivered once the state machine has published the batch of their entries. Owned by the apply agent; allocates
 * nothing after construction.
 */
final class PendingResults<R> {
    private final ProposalQueue<R> queue;
    private final FailStop failStop;
    private final int mask;
    private final int[] slotIds;
    private final long[] indexes;
    private final long[] terms;
    private long head;
    private long tail;
    private final PendingResult<R>[] results;
    private int responseCount;

    /** The response for one proposer. */
    private static final class PendingResult<R> {
        private @Nullable ProposalListener<R> listener;
        private Outcome outcome = Outcome.NOTHING;
        private long index;
        private long term;
        private @Nullable R result;

        @SuppressWarnings("NullAway") // The result of a state machine is passed on unchanged, even null.
        void deliver() {
            ProposalListener<R> waiting = Objects.requireNonNull(listener);
            try {
                switch (outcome) {
                    case APPLIED -> waiting.onApplied(index, term, result);
                    case OPENED -> ((SessionOpener<R>) waiting).opened(index);
                    case CLOSED -> ((SessionCloser<R>) waiting).closed();
                    case SKIPPED -> waiting.onSkipped(index);
                    case DUPLICATE -> ((SessionListener<R>) waiting).onDuplicate(index);
                    case EXPIRED -> ((SessionListener<R>) waiting).onExpired();
                    case NOTHING ->
                        throw Invariant.broken("a proposer waits for an entry that has no result: index", index);
                }
            } catch (Throwable e) {
                CallbackFault.threw(waiting, e);
            }
            listener = null;
            result = null;
        }

        void abandon() {
            ProposalRejector.unknown(listener, "this member has stopped after a fault");
            listener = null;
            result = null;
        }
    }

    /** Creates an empty list of proposals; at most {@code batchCount} entries are applied between two deliveries. */
    @SuppressWarnings({"unchecked", "rawtypes"}) // A generic array cannot be created otherwise.
    PendingResults(ProposalQueue<R> queue, int batchCount, FailStop failStop) {
        this.queue = queue;
        this.failStop = failStop;
        int slotCount = queue.slotCount();
        mask = slotCount - 1;
        slotIds = new int[slotCount];
        indexes = new long[slotCount];
        terms = new long[slotCount];
        results = new PendingResult[batchCount];
        for (int i = 0; i < batchCount; i++) {
            results[i] = new PendingResult<>();
        }
    }

    void expect(int slotId, long index, long term) {
        int slot = (int) (tail++ & mask);
        slotIds[slot] = slotId;
        indexes[slot] = index;
        terms[slot] = term;
    }

    /** Records the result of the entry applied last, if a proposal waits for it. */
    void note(Replica<R> replica, Outcome outcome) {
        int slotId = leave(replica.appliedIndex(), replica.term());
        ProposalListener<R> listener = slotId < 0 ? null : queue.take(slotId);
        if (listener != null) {
            PendingResult<R> response = results[responseCount++];
            response.listener = listener;
            response.outcome = outcome;
            response.index = replica.originalIndex();
            response.term = replica.term();
            response.result = replica.result();
        }
    }

    /** Delivers all recorded results. */
    void deliver() {
        for (int i = 0; i < responseCount; i++) {
            if (failStop.isStopped()) {
                results[i].abandon();
            } else {
                results[i].deliver();
            }
        }
        responseCount = 0;
    }

    /** A snapshot has replaced everything up to {@code index}: the results of single entries are unknown. */
    void skipTo(long index) {
        while (head < tail && indexes[(int) (head & mask)] <= index) {
            ProposalRejector.unknown(
                    queue.take(slotIds[(int) (head++ & mask)]),
                    "a snapshot of another leader came in place of the entries up to " + index);
        }
    }

    /** Reports an unknown outcome to every proposal after {@code index}. */
    void abandonBehind(long index) {
        while (head < tail && indexes[(int) ((tail - 1) & mask)] > index) {
            ProposalRejector.unknown(
                    queue.take(slotIds[(int) (--tail & mask)]),
                    "this member lost the leadership before a majority had answered");
        }
    }

    /** Removes and returns the slot that waits for this entry; -1 if there is none. */
    private int leave(long index, long term) {
        int slot = (int) (head & mask);
        if (head == tail || indexes[slot] > index) {
            return -1;
        }
        if (indexes[slot] < index || terms[slot] != term) {
            throw Invariant.broken(
                    "the applied entry is not the entry that its proposer waits for: index, term, expected term",
                    index,
                    term,
                    terms[slot]);
        }
        head++;
        return slotIds[slot];
    }
}
