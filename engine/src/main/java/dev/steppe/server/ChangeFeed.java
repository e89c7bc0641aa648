package dev.steppe.server;

import dev.steppe.api.StateChange;
import dev.steppe.api.Subscription;
import dev.steppe.base.Required;
import dev.steppe.runtime.CallbackFault;
import dev.steppe.runtime.HaltSwitch;
import dev.steppe.runtime.NamedThreads;
import dev.steppe.state.StateView;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Feeds the listeners of an embedded engine. The apply agent only adds each view to the {@link MissedViews} of every
 * subscription. A thread of the feed, or the one that drives an invoked engine, hands the subscriptions to their
 * executors: an executor that blocks delays other subscriptions, never the engine.
 *
 * <p>Guarantees: one call of a listener at a time; after the last view each listener is called at least once more, so
 * that it sees everything. Access modes: a subscription is marked as idle before its missed views are read again.
 */
final class ChangeFeed implements ServerWorld.ViewListener, AutoCloseable {
    private static final FeedSubscription[] NONE = {};
    /** How long a rejected task waits before it is offered again. */
    private static final long REJECTED_WAIT_NS = 100_000_000;
    /** How long closing waits for an executor that blocks. */
    private static final long END_WAIT_MS = 1_000;

    private static final System.Logger LOG = System.getLogger("dev.steppe");

    private final String name;
    private final boolean isInvoked;
    private volatile FeedSubscription[] subscriptions = NONE;
    private volatile @Nullable StateView latest;
    private volatile @Nullable Thread thread;
    private volatile boolean isClosed;
    /** The thread inside {@link #drive}. Each thread compares it only with itself. */
    private @Nullable Thread driver;

    /**
     * Creates a feed. With {@code isInvoked} the engine has no threads, and the thread that drives it calls
     * {@link #drive}.
     */
    ChangeFeed(String name, boolean isInvoked) {
        this.name = name;
        this.isInvoked = isInvoked;
    }

    /** Adds the view to each subscription that wants it. On the apply agent. */
    @Override
    public void onView(StateView view) {
        latest = view; // Before the subscriptions are read: a new one sees this view, or is seen here.
        FeedSubscription[] all = subscriptions;
        boolean isWanted = false;
        for (FeedSubscription other : all) {
            if (other.wantsViews.getAsBoolean()) {
                other.missed.add(view);
                isWanted = true;
            }
        }
        if (isWanted) {
            LockSupport.unpark(thread);
        }
    }

    /**
     * The newer of {@code published} and the last view that listeners may have got. They get a view before the server
     * publishes it, so whoever begins to wait for a change must not look at the published view alone.
     */
    StateView newest(StateView published) {
        StateView fed = latest;
        return fed != null && fed.index() > published.index() ? fed : published;
    }

    /** A subscription that begins with the change after {@code sinceIndex} as soon as {@code recovered} is complete. */
    Subscription subscribe(
            long sinceIndex,
            Consumer<? super StateChange> listener,
            Executor executor,
            CompletableFuture<?> recovered) {
        FeedSubscription subscription = new FeedSubscription(
                sinceIndex, Required.value("listener", listener), Required.value("executor", executor), () -> true);
        subscription.begin = recovered.thenRun(() -> add(subscription));
        return subscription;
    }

    /**
     * Calls the listener on the thread of the feed until the feed is closed. The apply agent asks {@code wantsViews}
     * for each view, and wakes no thread for a view that is not wanted. The next change then has no journals.
     */
    void follow(long sinceIndex, Consumer<? super StateChange> listener, BooleanSupplier wantsViews) {
        add(new FeedSubscription(sinceIndex, listener, Runnable::run, wantsViews));
    }

    private void add(FeedSubscription subscription) {
        synchronized (this) {
            if (isClosed || subscription.isOver) {
                return;
            }
            FeedSubscription[] longer = Arrays.copyOf(subscriptions, subscriptions.length + 1);
            longer[longer.length - 1] = subscription;
            subscriptions = longer;
            if (thread == null && !isInvoked) {
                Thread made = new NamedThreads(name + "-watch", HaltSwitch.log()).newThread(this::run);
                thread = made;
                startOrForget(made);
            }
        }
        LockSupport.unpark(thread);
    }

    private void startOrForget(Thread made) {
        try {
            made.start();
        } catch (OutOfMemoryError noThread) {
            thread = null;
            throw noThread;
        }
    }

    private synchronized void remove(FeedSubscription subscription) {
        subscription.isOver = true;
        subscriptions = Arrays.stream(subscriptions)
                .filter(other -> other != subscription)
                .toArray(FeedSubscription[]::new);
    }

    private void run() {
        while (!isClosed) {
            if (dispatch()) {
                LockSupport.park(this);
            } else {
                LockSupport.parkNanos(this, REJECTED_WAIT_NS);
            }
        }
    }

    /** {@link #dispatch} on the thread that drives an invoked engine. */
    void drive() {
        Thread outer = driver;
        driver = Thread.currentThread();
        try {
            dispatch();
        } finally {
            driver = outer;
        }
    }

    /** Runs other code of the embedder on the driving thread. Like a listener, that code cannot wait for the engine. */
    int driving(IntSupplier work) {
        Thread outer = driver;
        driver = Thread.currentThread();
        try {
            return work.getAsInt();
        } finally {
            driver = outer;
        }
    }

    /** Whether the calling thread runs a listener instead of driving the engine. */
    boolean isDrivenByCurrentThread() {
        return driver == Thread.currentThread();
    }

    /** Whether the calling thread is the thread of the feed. */
    boolean isOwnThread() {
        return thread == Thread.currentThread();
    }

    /** Hands each subscription with news to its executor; false if one of them rejected it. */
    boolean dispatch() {
        boolean areAllTaken = true;
        for (FeedSubscription other : subscriptions) {
            areAllTaken &= other.offer();
        }
        return areAllTaken;
    }

    /** Ends all subscriptions. Waits for the thread of the feed, unless it is the caller or its executor blocks. */
    @Override
    public void close() {
        Thread running;
        synchronized (this) {
            isClosed = true;
            subscriptions = NONE;
            running = thread;
        }
        if (running != null && running != Thread.currentThread()) {
            LockSupport.unpark(running);
            boolean wasInterrupted = Thread.interrupted();
            try {
                running.join(END_WAIT_MS);
            } catch (InterruptedException e) {
                wasInterrupted = true;
            }
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** One subscription. */
    private final class FeedSubscription implements Subscription, Runnable {
        private final Consumer<? super StateChange> listener;
        private final Executor executor;
        private final BooleanSupplier wantsViews;
        private final MissedViews missed = new MissedViews();
        /** Whether the executor has a task of this subscription. */
        private final AtomicBoolean isBusy = new AtomicBoolean();

        /** Adds the subscription to the feed once the state is recovered. */
        private volatile @Nullable CompletableFuture<Void> begin;

        private volatile boolean isStarted;
        private volatile boolean isOver;
        private boolean isRejectionLogged;
        /** The last index that the listener has seen; only the running task uses it. */
        private long seenIndex;

        private FeedSubscription(
                long sinceIndex,
                Consumer<? super StateChange> listener,
                Executor executor,
                BooleanSupplier wantsViews) {
            this.wantsViews = wantsViews;
            seenIndex = sinceIndex;
            this.listener = listener;
            this.executor = executor;
        }

        /** Hands over a task if there is news and none is running; false if the executor rejected it. */
        private boolean offer() {
            if ((isStarted && missed.isEmpty()) || !isBusy.compareAndSet(false, true)) {
                return true;
            }
            try {
                executor.execute(this);
                return true;
            } catch (Throwable e) {
                isBusy.set(false);
                if (!isRejectionLogged) {
                    isRejectionLogged = true;
                    LOG.log(
                            System.Logger.Level.WARNING,
                            "the executor of a watch rejects its task; it is offered again until the watch is closed",
                            e);
                }
                return false;
            }
        }

        @Override
        public void run() {
            try {
                StateView first = latest; // Read first: a later view arrives with its journals.
                MissedViews.Missed views = missed.take();
                isStarted = true;
                StateView view = views == null ? first : views.newest();
                if (!isOver && !isClosed && view != null && view.index() != seenIndex) {
                    deliver(view, views);
                }
            } finally {
                isBusy.set(false);
                if (!missed.isEmpty()) {
                    LockSupport.unpark(thread);
                }
            }
        }

        /**
         * Calls the listener. If it has seen an index beyond the view's, that index belongs to another state, and the
         * change begins at 0.
         */
        private void deliver(StateView view, MissedViews.@Nullable Missed views) {
            long sinceIndex = seenIndex > view.index() ? 0 : seenIndex;
            seenIndex = view.index();
            try {
                listener.accept(new StateChangeOf(sinceIndex, view, views));
            } catch (Throwable e) {
                CallbackFault.threw(listener, e);
            }
        }

        @Override
        public void close() {
            CompletableFuture<Void> beginning = begin;
            if (beginning != null) {
                beginning.cancel(false);
            }
            remove(this);
        }
    }
}
