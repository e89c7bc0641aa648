package dev.steppe.leader;

import dev.steppe.runtime.Mailbox;
import dev.steppe.runtime.Published;
import dev.steppe.runtime.WakeupSignal;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Distributes each view of the apply agent: calls the listener, publishes the view to all readers, then queues it for
 * the leader agent. A full queue drops views, which the reader notices by the missing journals; but the newest view
 * always arrives, even if no other follows.
 *
 * <p>Access modes: {@code missed} is set after the dropped view was published, and taken by get-and-set before the
 * newest view is read, so that the view read is never older than the dropped one.
 *
 * @param <V> the type of view: committed or appended
 */
final class ViewSink<V> implements Consumer<V> {
    private final Published<V> published;
    private final Mailbox<V> views;
    private final Consumer<V> listener;
    private final AtomicBoolean missed = new AtomicBoolean();

    /** {@code viewsMax}: capacity of the leader agent's queue, which raises {@code signal}. */
    ViewSink(Published<V> published, int viewsMax, WakeupSignal signal, Consumer<V> listener) {
        this.published = published;
        this.views = new Mailbox<>(viewsMax, signal);
        this.listener = listener;
    }

    /** The newest view. */
    Published<V> published() {
        return published;
    }

    @Override
    public void accept(V view) {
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
    int drain(Consumer<V> handler, int limitCount) {
        int drainedCount = views.drain(handler, limitCount);
        if (drainedCount < limitCount && missed.getAndSet(false)) {
            handler.accept(published.get());
            drainedCount++;
        }
        return drainedCount;
    }
}
