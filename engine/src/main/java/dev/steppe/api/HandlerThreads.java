package dev.steppe.api;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * The threads of a {@link Worker} that has no executor. A run gets a thread that has just ended its run, or the one
 * that became idle last, or a new one, so threads that the load does not need stay idle and end. Each run begins
 * without an interrupt, and with the name, priority and context class loader of a new thread. Only the worker's thread
 * calls it.
 *
 * <p>Waking a thread costs more than a short run. So the runs wait in a queue, and one thread at a time is woken. That
 * thread takes a run, and wakes the next thread before it begins. No run waits for the end of another, as the queue
 * never has more runs than there are threads without a run.
 */
final class HandlerThreads implements AutoCloseable {
    static final long IDLE_MAX_MS = 10_000;

    /** The longest wait in {@link #awaitBegun}: about the duration of the call to the engine that the wait saves. */
    private static final long BEGIN_MAX_NS = 500_000;

    private final String idleName;
    private final long idleMaxNs;
    /** Each thread removes itself when it ends. */
    private final Set<Thread> threads = ConcurrentHashMap.newKeySet();

    /** Guards the fields below. */
    private final Object lock = new Object();

    private final ArrayDeque<Run> runs = new ArrayDeque<>();
    /** The parked threads, with the one that became idle last at the end. */
    private final ArrayDeque<Runner> idle = new ArrayDeque<>();
    /** The threads that were started or woken, and have yet to read the queue. */
    private int wakingCount;

    /** The worker's thread while it is in {@link #awaitBegun}. */
    private @Nullable Thread awaiting;

    private boolean isClosed;

    private record Run(String name, Runnable body) {}

    HandlerThreads(String nodeId, long idleMaxMs) {
        idleName = "steppe-idle-" + nodeId;
        idleMaxNs = TimeUnit.MILLISECONDS.toNanos(idleMaxMs);
    }

    /** Runs the work of that name. Throws an {@code OutOfMemoryError} if the platform gives no further thread. */
    void start(String name, Runnable body) {
        Run run = new Run(name, body);
        Thread woken;
        synchronized (lock) {
            if (runs.size() >= idle.size() + wakingCount) {
                startThread();
            }
            runs.addLast(run);
            woken = nextToWake();
        }
        LockSupport.unpark(woken);
    }

    /**
     * Waits a moment until all runs have begun. Short runs have then ended too, and one call reports them all.
     * Otherwise the first end would take a call of its own.
     */
    void awaitBegun() {
        synchronized (lock) {
            if (runs.size() < 2) {
                return;
            }
        }
        long endNs = System.nanoTime() + BEGIN_MAX_NS;
        for (long leftNs = BEGIN_MAX_NS; isAwaited(leftNs > 0); leftNs = endNs - System.nanoTime()) {
            LockSupport.parkNanos(leftNs);
        }
    }

    private boolean isAwaited(boolean hasTime) {
        synchronized (lock) {
            awaiting = hasTime && !runs.isEmpty() ? Thread.currentThread() : null;
            return awaiting != null;
        }
    }

    private void startThread() {
        Thread thread = new Runner().thread;
        threads.add(thread);
        try {
            thread.start();
        } catch (OutOfMemoryError noThread) {
            threads.remove(thread);
            throw noThread;
        }
        wakingCount++;
    }

    /** The thread that the caller must unpark; null if no run waits, or a thread is on its way to the queue. */
    private @Nullable Thread nextToWake() {
        if (runs.isEmpty() || wakingCount > 0) {
            return null;
        }
        Runner runner = idle.removeLast();
        runner.isWaking = true;
        wakingCount++;
        return runner.thread;
    }

    private final class Runner {
        private final Thread thread = new Thread(this::work, idleName);
        /** Whether this thread counts in {@code wakingCount}. Guarded by the lock. */
        private boolean isWaking = true;

        private void work() {
            try {
                boolean isNeeded = true;
                while (isNeeded) {
                    isNeeded = runNext() || awaitRun();
                }
            } finally {
                threads.remove(thread);
            }
        }

        /** Returns false if the queue was empty; the thread is then among the idle ones. */
        private boolean runNext() {
            Run run;
            Thread woken;
            synchronized (lock) {
                wakingCount -= isWaking ? 1 : 0;
                isWaking = false;
                run = runs.pollFirst();
                if (run == null) {
                    idle.addLast(this);
                    return false;
                }
                woken = runs.isEmpty() ? awaiting : nextToWake();
            }
            LockSupport.unpark(woken);
            runAsNew(run);
            return true;
        }

        @SuppressWarnings("ThreadPriorityCheck") // It only undoes what a handler has set.
        private void runAsNew(Run run) {
            ClassLoader loader = thread.getContextClassLoader();
            int priority = thread.getPriority();
            thread.setName("steppe-task-" + run.name());
            Thread.interrupted();
            run.body().run();
            thread.setContextClassLoader(loader);
            if (thread.getPriority() != priority) {
                thread.setPriority(priority);
            }
        }

        /** Parks until the thread is woken; returns false if it is to end. */
        private boolean awaitRun() {
            thread.setName(idleName);
            long startNs = System.nanoTime();
            while (true) {
                long leftNs = idleMaxNs - (System.nanoTime() - startNs);
                synchronized (lock) {
                    if (isWaking) {
                        return true;
                    } else if (leftNs <= 0 || isClosed) {
                        idle.remove(this);
                        // A waiting run may count on this thread.
                        isWaking = !runs.isEmpty();
                        wakingCount += isWaking ? 1 : 0;
                        return isWaking;
                    }
                }
                Thread.interrupted(); // An interrupt that a handler has left would prevent parking.
                LockSupport.parkNanos(this, leftNs);
            }
        }
    }

    /**
     * Runs a handler on the calling thread, which is that of an invoked engine. An interrupt that is already pending is
     * hidden from the handler, and kept for the caller.
     */
    static void runInPlace(Runnable run) {
        boolean isInterrupted = Thread.interrupted();
        try {
            run.run();
        } finally {
            if (isInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Ends the threads, and waits for them. Call it when all handlers have returned. */
    @Override
    public void close() {
        List<Thread> ending = List.copyOf(threads);
        synchronized (lock) {
            isClosed = true;
        }
        ending.forEach(LockSupport::unpark);
        boolean isInterrupted = false;
        for (Thread thread : ending) {
            while (thread.isAlive()) {
                try {
                    thread.join();
                } catch (InterruptedException e) {
                    isInterrupted = true;
                }
            }
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
