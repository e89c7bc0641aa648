package dev.steppe.runtime;

import java.lang.invoke.VarHandle;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Wakes a thread, which may be idle, because there is a message for its agent.
 *
 * <p>Guarantees: a message that is offered before {@link #raise()} is noticed by a thread that calls {@link #clear()}
 * and then polls its mailboxes: either the poll finds the message, or the signal runs the wake-up action. Between a
 * signal and the next {@link #clear()} further signals cost a fence and a read.
 *
 * <p>Access modes: {@code isRaised} is read after a full fence, which keeps the message before it, set by
 * compare-and-set, and cleared by a volatile store, which keeps the poll after it. No lock and no allocation.
 */
public final class WakeupSignal {
    private final AtomicBoolean isRaised = new AtomicBoolean();
    private volatile @Nullable Runnable onRaised;

    /** Signals that there is a message. Any thread, after the offer. */
    public void raise() {
        VarHandle.fullFence();
        if (!isRaised.getOpaque() && isRaised.compareAndSet(false, true)) {
            Runnable action = onRaised;
            if (action != null) {
                action.run();
            }
        }
    }

    /**
     * Runs {@code newAction} at the first signal after each {@link #clear()}, on the signalling thread: it must not
     * block.
     */
    void onRaised(Runnable newAction) {
        onRaised = newAction;
    }

    /** Whether the signal is raised. If it is not, the next signal runs the wake-up action. Draining thread only. */
    boolean isRaised() {
        return isRaised.get();
    }

    /** Resets the signal before the mailboxes are polled. Draining thread only. */
    void clear() {
        isRaised.set(false);
    }
}
