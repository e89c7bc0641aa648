package dev.steppe.raft.node;

import dev.steppe.runtime.WakeupSignal;

/**
 * How far the apply agent may read the entries that this member has written as leader, although they may be truncated.
 * Written by the log agent. Guarantee: no entry is read between a successful {@link #tryWithdraw} and the next
 * {@link #extendTo}.
 *
 * <p>Access modes: each side sets its own volatile field before it reads that of the other side, so at least one of
 * them sees the other.
 */
final class UncommittedTail {
    private final WakeupSignal readerSignal;
    private boolean hasReader;
    private volatile long lastIndex;
    private volatile boolean isBeingRead;

    UncommittedTail(WakeupSignal readerSignal) {
        this.readerSignal = readerSignal;
    }

    /** Makes {@link #extendTo} publish new entries and wake the apply agent. Must be called before the agents run. */
    void subscribe() {
        hasReader = true;
    }

    /** The entries up to {@code index} are written. On the log agent. */
    void extendTo(long index) {
        if (hasReader) {
            lastIndex = index;
            readerSignal.raise();
        }
    }

    /** Ends all access; false while an entry is being read, which takes as long as a copy. On the log agent. */
    boolean tryWithdraw() {
        lastIndex = 0;
        return !isBeingRead;
    }

    /** Whether entry {@code index} may be read, until {@link #endRead}. On the apply agent. */
    boolean tryBeginRead(long index) {
        if (index > lastIndex) {
            return false;
        }
        isBeingRead = true;
        if (index <= lastIndex) {
            return true;
        }
        endRead();
        return false;
    }

    void endRead() {
        isBeingRead = false;
    }
}
