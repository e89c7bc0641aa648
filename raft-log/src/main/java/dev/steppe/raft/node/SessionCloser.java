package dev.steppe.raft.node;

import dev.steppe.base.Invariant;
import dev.steppe.raft.api.ProposalListener;
import dev.steppe.raft.api.SessionClosing;
import dev.steppe.runtime.CallbackFault;

/** Waits for the closing of a session, in the slot of a proposal. */
final class SessionCloser<R> implements ProposalListener<R> {
    private final SessionClosing listener;

    /** Exceptions of {@code listener} are contained. */
    SessionCloser(SessionClosing listener) {
        this.listener = CallbackFault.contained(SessionClosing.class, listener);
    }

    /** The session is closed. */
    void closed() {
        listener.onClosed();
    }

    @Override
    public void onApplied(long index, long term, R result) {
        throw Invariant.broken("the entry that closes a session was applied as a command: index", index);
    }

    @Override
    public void onLost(String reason) {
        listener.onLost(reason);
    }

    @Override
    public void onUnknown(String reason) {
        listener.onUnknown(reason);
    }
}
