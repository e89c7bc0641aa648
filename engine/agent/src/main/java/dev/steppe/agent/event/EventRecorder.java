package dev.steppe.agent.event;

import dev.steppe.agent.api.AllocationWriter;
import dev.steppe.agent.api.EntryTimes;
import dev.steppe.agent.api.RegionRows;
import dev.steppe.agent.catalog.ServiceInstances;
import dev.steppe.jobspec.PublicIds;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.Journal;
import dev.steppe.state.StateView;
import dev.steppe.state.TableIndexes;
import dev.steppe.state.TableIndexes.Table;
import java.util.Queue;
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
 * Records the changes of each entry of one server in an {@link EventBuffer}, whether or not anybody subscribes. The
 * apply agent only enqueues its views. An executor compares them in batches, unless the publisher needs them earlier
 * and does so itself. No view is ever dropped: while the queue is full, or there is no executor yet, the apply agent
 * compares the oldest views itself. Subscribers never delay it.
 *
 * <p>Of the bytes that events may take, the queue gets 1/8, the encoded events 1/16, {@link SharedSpecs} 1/64, and the
 * buffer the rest.
 */
public final class EventRecorder {
    /** Views that no subscriber needs wait for so long, and so share one wake-up of the executor. */
    private static final long IDLE_DELAY_MS = 50;
    /** They wait no longer once they retain so much, since the garbage collector may have to copy it. */
    private static final long IDLE_MAX_BYTES = 2 << 20;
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
    private final ChangeWriter writer = new ChangeWriter();
    private final Queue<Queued> queue = new ConcurrentLinkedQueue<>();
    private final AtomicLong queuedBytes = new AtomicLong();
    private final AtomicBoolean isScheduled = new AtomicBoolean();
    private final AtomicBoolean isHurried = new AtomicBoolean();
    /** Fair, so that the apply agent waits for one view and not for the whole queue. */
    private final ReentrantLock recording = new ReentrantLock(true);

    private volatile @Nullable ScheduledExecutorService executor;
    private volatile @Nullable Listener listener;
    /** The last view that was enqueued; written by the apply agent. */
    private volatile StateView enqueued;
    /** The last view that was recorded; written under {@link #recording}, which also guards writer and specs. */
    private volatile StateView recorded;

    /** {@code heapBytes}: what the view before retains beyond this one. */
    private record Queued(StateView view, long heapBytes, long appliedMs) {}

    /**
     * The subscribers of these topics. {@code wake} is called on any thread when the buffer has changed, and at once
     * for a view that may have such events; {@link #catchUp} then records it.
     */
    record Listener(int topicBits, Runnable wake) {}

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

    /** Null while there is no subscriber. */
    void listen(@Nullable Listener newListener) {
        listener = newListener;
    }

    /** The view after a committed entry. On the apply agent. */
    public void onView(StateView view) {
        StateView before = enqueued;
        if (view.index() <= before.index()) {
            return;
        }
        Queued next = new Queued(view, retainedBytes(before, view), wallClock.getAsLong());
        queuedBytes.addAndGet(next.heapBytes());
        queue.add(next);
        enqueued = view;
        ScheduledExecutorService running = executor;
        recordDownTo(running == null ? 0 : queueMaxBytes());
        if (running == null) {
            return;
        }
        Listener current = listener;
        if (current != null && (current.topicBits() & possibleTopicBits(view, before.index())) != 0) {
            current.wake().run();
        }
        if (isScheduled.compareAndSet(false, true)) {
            ScheduledFuture<?> _ = running.schedule(() -> drain(isScheduled), IDLE_DELAY_MS, TimeUnit.MILLISECONDS);
        }
        if (queuedBytes.get() > Math.min(IDLE_MAX_BYTES, queueMaxBytes() / 2) && isHurried.compareAndSet(false, true)) {
            running.execute(() -> drain(isHurried));
        }
    }

    /** The topics of the tables that have changed after {@code sinceIndex}. */
    private static int possibleTopicBits(StateView view, long sinceIndex) {
        TableIndexes changed = view.tableIndexes();
        return (changed.of(Table.JOBS) > sinceIndex ? Topic.JOB.bit() : 0)
                | (changed.of(Table.EVALUATIONS) > sinceIndex ? Topic.EVALUATION.bit() : 0)
                | (changed.of(Table.ALLOCATIONS) > sinceIndex ? Topic.ALLOCATION.bit() | Topic.SERVICE.bit() : 0)
                | (changed.of(Table.DEPLOYMENTS) > sinceIndex ? Topic.DEPLOYMENT.bit() : 0)
                | (changed.of(Table.NODES) > sinceIndex ? Topic.NODE.bit() | Topic.SERVICE.bit() : 0);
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

    private void drain(AtomicBoolean isPending) {
        isPending.set(false);
        recordDownTo(0);
    }

    private void recordDownTo(long bytes) {
        while (queuedBytes.get() > bytes && !queue.isEmpty()) {
            if (recordOldest()) {
                wakeListener();
            }
        }
    }

    /** Records the views that wait now, on the calling thread; it wakes the listener only at a gap. */
    void catchUp() {
        long lastIndex = enqueued.index();
        while (recorded.index() < lastIndex) {
            try {
                recordOldest();
            } catch (RuntimeException fault) { // Subscribers learn of it as a gap.
                System.getLogger("dev.steppe").log(System.Logger.Level.ERROR, "events cannot be recorded", fault);
            }
        }
    }

    /** Returns whether the buffer has got an entry. */
    private boolean recordOldest() {
        recording.lock();
        try {
            Queued next = queue.poll();
            if (next == null) {
                return false;
            }
            queuedBytes.addAndGet(-next.heapBytes());
            StateView before = recorded;
            recorded = next.view();
            return record(before, next.view(), next.appliedMs());
        } finally {
            recording.unlock();
        }
    }

    private boolean record(StateView before, StateView view, long appliedMs) {
        boolean isComplete = false;
        try {
            times.applied(view, appliedMs);
            if (view.journal().sinceIndex() != before.index()) {
                return false;
            }
            boolean isAdded = addChanges(before, view);
            isComplete = true;
            return isAdded;
        } finally { // A fault must not lose events in silence either.
            writer.clear();
            if (!isComplete) {
                buffer.restartAfter(view.index());
                specs.forgetUpTo(view.index());
                wakeListener();
            }
        }
    }

    private boolean addChanges(StateView before, StateView view) {
        EntryDiff.between(before, rowsOf(view), services, new EntryDiff.Sink() {
            @Override
            public void accept(Change change) {
                ChangeCodec.write(change, view.index(), writer);
                writer.charge(specs.charge(before, view, change));
            }

            @Override
            public void accept(AllocationCursor row, AllocationWriter.Related related, boolean isNew) {
                ChangeCodec.write(row, related, isNew, writer);
                specs.note(row.job(), view.index());
            }
        });
        writer.charge(specs.charge(before, view));
        EventBuffer.Entry entry = writer.entry(view.index(), view.timeline());
        if (entry != null) {
            specs.forgetUpTo(buffer.add(entry));
        }
        return entry != null;
    }

    private void wakeListener() {
        Listener current = listener;
        if (current != null) {
            current.wake().run();
        }
    }
}
