package dev.steppe.leader;

import dev.steppe.runtime.Mailbox;
import dev.steppe.runtime.Published;
import dev.steppe.runtime.WakeupSignal;
import dev.steppe.state.StateView;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Distributes each view of the apply agent: calls the listener, publishes the view to all readers, then queues it for
 * the leader agent. A full queue drops views, which the reader notices by the missing journals; but the newest view
 * always arrives, even if no other follows.
 *
 * <p>Access modes: {@code missed} is set after the dropped view was published, and taken by get-and-set before the
 * newest view is read, so that the view read is never older than the dropped one.
 */
final class ViewSink implements Consumer<StateView> {
    private final Published<StateView> published;
    private final Mailbox<StateView> views;
    private final Consumer<StateView> listener;
    private final AtomicBoolean missed = new AtomicBoolean();

    /** {@code viewsMax}: capacity of the leader agent's queue, which raises {@code signal}. */
    ViewSink(Published<StateView> published, int viewsMax, WakeupSignal signal, Consumer<StateView> listener) {
        this.published = published;
        this.views = new Mailbox<>(viewsMax, signal);
        this.listener = listener;
    }

    @Override
    public void accept(StateView view) {
        listener.accept(view);
        published.publish(view);
        if (!views.offer(view)) {
            missed.set(true);
        }
    }

    /**
     * Passes views to {@code handler}, in ascending order, but one may come twice. Returns their number, which is less
     * than {@code limitCount} only if none is left. On the leader agent.
     */
    int drain(Consumer<StateView> handler, int limitCount) {
        int drainedCount = views.drain(handler, limitCount);
        if (drainedCount < limitCount && missed.getAndSet(false)) {
            handler.accept(published.get());
            drainedCount++;
        }
        return drainedCount;
    }
}
