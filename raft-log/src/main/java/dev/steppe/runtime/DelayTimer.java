package dev.steppe.runtime;

import java.lang.System.Logger.Level;
import java.util.Comparator;
import java.util.TreeSet;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The threads of {@link Delays}, as leader and followers. The leader sleeps until the first task is due, and runs it. A
 * follower leads meanwhile, so a thread is started only if all are inside tasks. Without tasks the threads end one
 * after the other. Thread-safe; the lock guards all fields.
 *
 * <p>The executors of the JDK are unsuitable. An executor that ends idle threads keeps waking a thread for that check
 * while the thread waits for a later task, and an executor that starts threads on demand cannot delay a task.
 */
final class DelayTimer {
    private static final System.Logger LOG = System.getLogger("dev.steppe");
    /** The most threads that wait for tasks; further threads end when they return from their task. */
    private static final int FREE_MAX_COUNT = 4;
    /** The longest delay: a century, so that no sum overflows. */
    private static final long DELAY_MAX_NS = TimeUnit.DAYS.toNanos(36_500);

    private final String name;
    private final long idleMaxNs;
    private final long originNs = System.nanoTime();
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition leaderWake = lock.newCondition();
    private final Condition leadFree = lock.newCondition();
    private final TreeSet<Task> tasks =
            new TreeSet<>(Comparator.<Task>comparingLong(task -> task.dueNs).thenComparingLong(task -> task.number));
    private long taskCount;
    /** The threads that are not inside a task. */
    private int freeCount;

    private boolean hasLeader;
    /** Until when the leader sleeps. */
    private long wakeNs;
    /** When the last task was taken or cancelled. */
    private long removedNs;

    private final class Task extends FutureTask<@Nullable Void> {
        private final long dueNs;
        private final long number = taskCount++;

        Task(Runnable action, long dueNs) {
            super(action, null);
            this.dueNs = dueNs;
        }

        /** Never interrupts, since the thread goes on to other tasks. */
        @Override
        public boolean cancel(boolean mayInterruptIfRunning) {
            forget(this);
            return super.cancel(false);
        }

        @Override
        protected void setException(Throwable failure) {
            super.setException(failure);
            LOG.log(Level.WARNING, "a delayed task has failed", failure);
        }
    }

    /** The threads end when there has been no task for {@code idleMaxMs}. */
    DelayTimer(String name, long idleMaxMs) {
        this.name = NamedThreads.PREFIX + name;
        idleMaxNs = TimeUnit.MILLISECONDS.toNanos(idleMaxMs);
    }

    Future<?> schedule(long delayMs, Runnable action) {
        long dueNs = nowNs() + Math.min(DELAY_MAX_NS, TimeUnit.MILLISECONDS.toNanos(Math.max(0, delayMs)));
        lock.lock();
        try {
            if (freeCount == 0) {
                startThread();
            }
            Task task = new Task(action, dueNs);
            tasks.add(task);
            wakeLeaderBy(dueNs);
            return task;
        } finally {
            lock.unlock();
        }
    }

    private void forget(Task task) {
        lock.lock();
        try {
            if (tasks.remove(task) && tasks.isEmpty()) {
                removedNs = nowNs();
                wakeLeaderBy(removedNs + idleMaxNs);
            }
        } finally {
            lock.unlock();
        }
    }

    private void wakeLeaderBy(long dueNs) {
        if (dueNs < wakeNs) {
            wakeNs = dueNs;
            leaderWake.signal();
        }
    }

    /**
     * Starts a plain thread, not one of {@link NamedThreads}, as the tasks are an embedder's continuations and may
     * block.
     */
    private void startThread() {
        Thread thread = new Thread(null, this::work, name, 0, false);
        thread.setDaemon(true);
        thread.start();
        freeCount++;
    }

    private void work() {
        boolean isFree = true;
        while (runNext(isFree)) {
            isFree = false;
        }
    }

    /** Returns false if the thread is to end. A method of its own, so that no task stays reachable after its run. */
    private boolean runNext(boolean isFree) {
        Task task;
        lock.lock();
        try {
            if (!isFree && freeCount >= FREE_MAX_COUNT) {
                return false;
            }
            freeCount += isFree ? 0 : 1;
            while (hasLeader) {
                leadFree.awaitUninterruptibly();
            }
            hasLeader = true;
            task = awaitDue();
            hasLeader = false;
            freeCount--;
            handOver();
        } finally {
            lock.unlock();
        }
        if (task != null) {
            Thread.interrupted(); // An earlier task may have left the interrupt flag set.
            task.run();
        }
        return task != null;
    }

    /** Takes the first task when it is due; null once there has been none for long enough. */
    private @Nullable Task awaitDue() {
        while (true) {
            wakeNs = tasks.isEmpty() ? removedNs + idleMaxNs : tasks.first().dueNs;
            long nowNs = nowNs();
            if (nowNs >= wakeNs) {
                removedNs = tasks.isEmpty() ? removedNs : nowNs;
                return tasks.pollFirst();
            }
            try {
                var _ = leaderWake.awaitNanos(wakeNs - nowNs);
            } catch (InterruptedException leftByTask) {
                LOG.log(Level.DEBUG, "the timer ignores an interrupt");
            }
        }
    }

    private void handOver() {
        if (freeCount > 0) {
            leadFree.signal();
        } else if (!tasks.isEmpty()) {
            try {
                startThread();
            } catch (OutOfMemoryError noThread) {
                LOG.log(Level.DEBUG, "delayed tasks wait until a thread returns from its task", noThread);
            }
        }
    }

    private long nowNs() {
        return System.nanoTime() - originNs;
    }
}
