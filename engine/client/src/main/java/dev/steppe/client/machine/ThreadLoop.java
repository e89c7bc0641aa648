package dev.steppe.client.machine;

import java.lang.System.Logger.Level;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;

/** An event loop with a thread of its own, which sleeps while nothing is due. Any thread may call it. */
public final class ThreadLoop implements EventLoop, AutoCloseable {
    private static final System.Logger LOG = System.getLogger(ThreadLoop.class.getName());

    private final NanoClock clock;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private final ArrayDeque<Runnable> inbox = new ArrayDeque<>();
    private final PriorityQueue<Timer> timers =
            new PriorityQueue<>(Comparator.comparingLong(Timer::dueNs).thenComparingLong(Timer::number));
    private final Thread thread;
    private long timerCount;
    private boolean isClosed;

    public ThreadLoop(String name, NanoClock clock) {
        this.clock = clock;
        thread = new Thread(this::run, name);
        thread.setDaemon(true);
    }

    @Override
    public void start() {
        thread.start();
    }

    private void end() {
        lock.lock();
        try {
            isClosed = true;
        } finally {
            lock.unlock();
        }
    }

    /** After {@link #close}, actions are dropped. */
    @Override
    public void execute(Runnable action) {
        lock.lock();
        try {
            if (!isClosed) {
                inbox.add(action);
                changed.signal();
            }
        } finally {
            lock.unlock();
        }
    }

    @Override
    public Timer after(long delayMs, Runnable action) {
        lock.lock();
        try {
            Timer timer = new Timer(clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(delayMs), timerCount++, action);
            timers.add(timer);
            changed.signal();
            return timer;
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void cancel(@Nullable Timer timer) {
        lock.lock();
        try {
            timers.remove(timer);
        } finally {
            lock.unlock();
        }
    }

    @Override
    public long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(clock.nanoTime());
    }

    @Override
    public boolean isCurrentThread() {
        return Thread.currentThread() == thread;
    }

    private void run() {
        for (Runnable next = next(); next != null; next = next()) {
            try {
                next.run();
            } catch (RuntimeException | Error e) { // Without this thread, no task would ever be stopped.
                LOG.log(Level.ERROR, "an action of the client failed; others go on", e);
            }
        }
    }

    /** The next action, once there is one; null when the loop is closed. */
    private @Nullable Runnable next() {
        lock.lock();
        try {
            while (!isClosed) {
                Timer first = timers.peek();
                long waitNs = first == null ? Long.MAX_VALUE : first.dueNs() - clock.nanoTime();
                if (first != null && waitNs <= 0) {
                    timers.remove();
                    return first.action();
                }
                if (!inbox.isEmpty()) {
                    return inbox.remove();
                }
                changed.awaitNanos(waitNs);
            }
            return null;
        } catch (InterruptedException e) {
            isClosed = true; // Nobody else knows this thread.
            return null;
        } finally {
            lock.unlock();
        }
    }

    /** Runs what was given to it before, and then nothing more. */
    @Override
    public void close() {
        execute(this::end);
        boolean isInterrupted = false;
        while (thread.isAlive() && Thread.currentThread() != thread) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                isInterrupted = true;
            }
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
