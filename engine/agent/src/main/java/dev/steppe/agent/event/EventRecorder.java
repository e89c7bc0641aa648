package dev.steppe.agent.event;

import dev.steppe.agent.api.EntryTimes;
import dev.steppe.agent.api.RegionRows;
import dev.steppe.agent.catalog.ServiceInstances;
import dev.steppe.jobspec.PublicIds;
import dev.steppe.state.Journal;
import dev.steppe.state.StateView;
import java.util.EnumSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Records the changes of each entry of one server in an {@link EventBuffer}. The apply agent only enqueues its views,
 * and an executor compares them. No view is ever dropped: while the queue is full, or there is no executor yet, the
 * apply agent compares the oldest views itself. Subscribers never delay either of them.
 *
 * <p>Of the bytes that events may take, the queue gets 1/8, the encoded events 1/16, {@link SharedSpecs} 1/64, and the
 * buffer the rest.
 */
public final class EventRecorder {
    /** Without subscribers, views wait for so long, and so share one wake-up of the executor. */
    private static final long IDLE_DELAY_MS = 10;
    /** A view, its journal and the roots of its tables. */
    private static final int VIEW_BYTES = 2_048;
    /** An estimate of what an entry frees with a row that it overwrites. */
    private static final int ROW_BYTES = 128;

    private final String region;
    private final long maxBytes;
    private final LongSupplier wallClock;
    private final PublicIds ids;
    private final ServiceInstances services;
    private final EventBuffer buffer;
    private final EntryTimes times = new EntryTimes();
    private final SharedSpecs specs;
    private final Queue<Queued> queue = new ConcurrentLinkedQueue<>();
    private final AtomicLong queuedBytes = new AtomicLong();
    private final AtomicBoolean isScheduled = new AtomicBoolean();
    /** Fair, so that the apply agent waits for one view and not for the whole queue. */
    private final ReentrantLock recording = new ReentrantLock(true);

    private volatile @Nullable ScheduledExecutorService executor;
    private volatile @Nullable Runnable listener;
    /** The last view that was enqueued; owned by the apply agent. */
    private StateView enqueued;
    /** The last view that was recorded; guarded by {@link #recording}. */
    private StateView recorded;

    /** {@code heapBytes}: what the view before retains beyond this one. */
    private record Queued(StateView view, long heapBytes) {}

    /** Records the entries after {@code first}. {@code wallClock} in Unix milliseconds. */
    public EventRecorder(
            String region, StateView first, long maxBytes, boolean listsOnlyPassing, LongSupplier wallClock) {
        this.region = region;
        this.maxBytes = maxBytes;
        this.wallClock = wallClock;
        ids = new PublicIds(region);
        services = new ServiceInstances(region, listsOnlyPassing);
        specs = new SharedSpecs(maxBytes);
        buffer = new EventBuffer(maxBytes - queueMaxBytes() - encodedMaxBytes() - maxBytes / 64);
        buffer.restartAfter(first.index());
        enqueued = first;
        recorded = first;
    }

    private long queueMaxBytes() {
        return maxBytes / 8;
    }

    long encodedMaxBytes() {
        return maxBytes / 16;
    }

    EventBuffer buffer() {
        return buffer;
    }

    /** {@code view} with the identifiers and times of this region. */
    RegionRows rowsOf(StateView view) {
        return new RegionRows(region, view, ids, times);
    }

    /** Records on {@code newExecutor} from now on. */
    public void runOn(ScheduledExecutorService newExecutor) {
        executor = newExecutor;
    }

    /** Calls {@code newListener} whenever the buffer has changed; null while there is no subscriber. */
    void listen(@Nullable Runnable newListener) {
        listener = newListener;
    }

    /** The view after a committed entry. On the apply agent. */
    public void onView(StateView view) {
        if (view.index() <= enqueued.index()) {
            return;
        }
        Queued next = new Queued(view, retainedBytes(enqueued, view));
        enqueued = view;
        queuedBytes.addAndGet(next.heapBytes());
        queue.add(next);
        ScheduledExecutorService running = executor;
        recordDownTo(running == null ? 0 : queueMaxBytes());
        if (running != null && isScheduled.compareAndSet(false, true)) {
            long delayMs = listener == null ? IDLE_DELAY_MS : 0;
            ScheduledFuture<?> unused = running.schedule(this::drain, delayMs, TimeUnit.MILLISECONDS);
        }
    }

    private long retainedBytes(StateView before, StateView view) {
        Journal journal = view.journal();
        long copiedBytes = view.copies().bytes() - before.copies().bytes();
        if (journal.sinceIndex() != before.index() || copiedBytes < 0) {
            return maxBytes; // The state was loaded, so the views share nothing.
        }
        long freedBytes = Math.max(0, before.sizeBytes() - view.sizeBytes());
        return VIEW_BYTES + copiedBytes + freedBytes + (long) ROW_BYTES * journal.rowCount();
    }

    private void drain() {
        isScheduled.set(false);
        recordDownTo(0);
    }

    private void recordDownTo(long bytes) {
        while (queuedBytes.get() > bytes) {
            recording.lock();
            try {
                Queued next = queue.poll();
                if (next == null) {
                    return;
                }
                queuedBytes.addAndGet(-next.heapBytes());
                record(next.view());
            } finally {
                recording.unlock();
            }
        }
    }

    private void record(StateView view) {
        StateView before = recorded;
        recorded = view;
        boolean isComplete = false;
        try {
            times.applied(view, wallClock.getAsLong());
            if (view.journal().sinceIndex() == before.index()) {
                addChanges(before, view);
                isComplete = true;
            }
        } finally { // A fault must not lose events in silence either.
            if (!isComplete) {
                buffer.restartAfter(view.index());
                specs.forgetUpTo(view.index());
                notifyListener();
            }
        }
    }

    private void addChanges(StateView before, StateView view) {
        List<Change> changes = EntryDiff.between(before, rowsOf(view), services);
        long bytes = specs.charge(before, view, changes);
        Set<Topic> topics = EnumSet.noneOf(Topic.class);
        for (Change change : changes) {
            topics.add(change.topic());
            bytes += change.heapBytes();
        }
        if (bytes > 0) {
            specs.forgetUpTo(buffer.add(new EventBuffer.Entry(view.index(), view.timeline(), changes, topics, bytes)));
            notifyListener();
        }
    }

    private void notifyListener() {
        Runnable current = listener;
        if (current != null) {
            current.run();
        }
    }
}
