package dev.steppe.raft.node;

import dev.steppe.raft.api.ProposeVerdict;
import dev.steppe.raft.api.ReadListener;
import dev.steppe.runtime.CallbackFault;
import dev.steppe.runtime.Mailbox;
import dev.steppe.runtime.WakeupSignal;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The queue of linearizable reads. All reads that wait when the consensus agent polls form one batch, which the core
 * treats as one read; the apply agent answers the batch and returns it for reuse.
 */
final class ReadQueue {
    private static final int WAITING_COUNT = 1 << 14;
    private static final int BATCH_COUNT = 64;

    private final Mailbox<Ticket> waiting;
    private final Mailbox<Batch> returned = new Mailbox<>(BATCH_COUNT);
    private final Deque<Batch> free = new ArrayDeque<>();
    private final List<Batch> batches = new ArrayList<>();
    private volatile boolean isClosed;

    /** One read; empty once it has been answered. */
    private static final class Ticket extends AtomicReference<@Nullable ReadListener> {
        private static final long serialVersionUID = 1L;

        Ticket(ReadListener listener) {
            super(listener);
        }
    }

    /** Reads that are confirmed together. */
    static final class Batch {
        private final int id;
        private final List<Ticket> tickets = new ArrayList<>();
        /** Apply agent only: the index that must be applied before the response. */
        long readIndex;

        Batch(int id) {
            this.id = id;
        }

        /** Permits every read to proceed; {@code appliedIndex} is applied and published. */
        void readable(long appliedIndex) {
            for (Ticket ticket : tickets) {
                ReadListener listener = ticket.getAndSet(null);
                if (listener != null) {
                    try {
                        listener.onReadable(appliedIndex);
                    } catch (Throwable e) {
                        CallbackFault.threw(listener, e);
                    }
                }
            }
            tickets.clear();
        }

        /** Refuses every read. */
        void refuse(String reason) {
            for (Ticket ticket : tickets) {
                ReadListener listener = ticket.getAndSet(null);
                if (listener != null) {
                    try {
                        listener.onRefused(reason);
                    } catch (Throwable e) {
                        CallbackFault.threw(listener, e);
                    }
                }
            }
            tickets.clear();
        }
    }

    /** A queue that signals {@code wakeupSignal} for the consensus agent. */
    ReadQueue(WakeupSignal wakeupSignal) {
        waiting = new Mailbox<>(WAITING_COUNT, wakeupSignal);
        for (int id = 0; id < BATCH_COUNT; id++) {
            Batch batch = new Batch(id);
            batches.add(batch);
            free.add(batch);
        }
    }

    /** Accepts a read, or returns why not. Any thread. */
    ProposeVerdict offer(ReadListener listener) {
        if (isClosed) {
            return ProposeVerdict.CLOSED;
        }
        Ticket ticket = new Ticket(listener);
        if (!waiting.offer(ticket)) {
            return ProposeVerdict.BACK_PRESSURED;
        }
        return isClosed && ticket.getAndSet(null) != null ? ProposeVerdict.CLOSED : ProposeVerdict.ACCEPTED;
    }

    /** Number of a new batch of all waiting reads; -1 if none wait or no batch is free. Consensus agent. */
    int collect() {
        if (waiting.waitingCount() == 0) {
            return -1;
        }
        returned.drain(free::addLast, BATCH_COUNT);
        Batch batch = free.pollFirst();
        if (batch == null) {
            return -1;
        }
        waiting.drain(batch.tickets::add, WAITING_COUNT);
        return batch.id;
    }

    /** The batch of that number. Apply agent, from receiving its number until it returns the batch. */
    Batch batch(int id) {
        return batches.get(id);
    }

    /** Returns an answered batch for reuse. Apply agent. */
    void giveBack(Batch batch) {
        returned.offer(batch);
    }

    /** Makes the queue reject all further reads. Any thread. */
    void close() {
        isClosed = true;
    }

    /** Refuses every read that still waits; after the agents have ended. */
    void refuseAll(String reason) {
        Batch last = new Batch(BATCH_COUNT);
        waiting.drain(last.tickets::add, WAITING_COUNT);
        last.refuse(reason);
        batches.forEach(batch -> batch.refuse(reason));
    }
}
