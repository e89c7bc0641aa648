package dev.steppe.raft.node;

import dev.steppe.base.Invariant;
import dev.steppe.raft.api.ProposalListener;
import dev.steppe.raft.api.SessionOpening;
import dev.steppe.runtime.CallbackFault;

/** Waits for the opening of a session, in the slot of a proposal. */
final class SessionOpener<R> implements ProposalListener<R> {
    private final SessionOpening listener;

    SessionOpener(SessionOpening listener) {
        this.listener = listener;
    }

    void opened(long sessionId) {
        try {
            listener.onOpened(sessionId);
        } catch (Throwable e) {
            CallbackFault.threw(listener, e);
        }
    }

    @Override
    public void onApplied(long index, long term, R result) {
        throw Invariant.broken("the entry that opens a session was applied as a command: index", index);
    }

    @Override
    public void onLost(String reason) {
        try {
            listener.onLost(reason);
        } catch (Throwable e) {
            CallbackFault.threw(listener, e);
        }
    }

    @Override
    public void onUnknown(String reason) {
        try {
            listener.onUnknown(reason);
        } catch (Throwable e) {
            CallbackFault.threw(listener, e);
        }
    }
}
