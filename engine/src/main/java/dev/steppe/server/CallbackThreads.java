package dev.steppe.server;

import dev.steppe.runtime.HaltSwitch;
import dev.steppe.runtime.NamedThreads;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs tasks in their order on one thread, unless a task blocks. It may be waiting for a later task, through a latch or
 * {@code allOf}, which no future can detect. So a supervisor replaces a worker whose task keeps the next one waiting,
 * and the old worker ends with its task. Both threads start with the first task. Any thread.
 *
 * <p>Access modes: a worker is marked as idle before it reads the queue again, and a task is added before
 * {@code isClosed} is read. Likewise the supervisor is marked as asleep before it reads the queue again. It is woken
 * when a task is added while the worker is not idle, and when the worker begins a task with another behind it.
 */
final class CallbackThreads implements AutoCloseable {
    /** A worker that is parked or blocked in one task for so long is replaced. */
    private static final long CHECK_NS = 50_000_000;
    /** A worker that computes, or reads from a socket, is replaced after so many checks: a second. */
    private static final int RUNNING_MAX_CHECKS = 20;
    /** How long closing waits for tasks that block. */
    private static final long END_WAIT_NS = 1_000_000_000;

    private final NamedThreads threads;
    private final Consumer<Runnable> runner;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final List<Thread> workerThreads = new CopyOnWriteArrayList<>();
    private volatile @Nullable Worker worker;
    private volatile @Nullable Thread supervisor; // written under this
    private volatile boolean isSupervisorAsleep;
    private volatile boolean isClosed;

    /** {@code runner} runs each task. */
    CallbackThreads(String name, Consumer<Runnable> runner) {
        threads = new NamedThreads(name, HaltSwitch.log());
        this.runner = runner;
    }

    /** After {@link #close}, the task runs at once on the calling thread. */
    void execute(Runnable task) {
        tasks.add(task);
        Worker current = worker;
        if (current == null) {
            start();
        } else if (current.isIdle) {
            LockSupport.unpark(current.thread);
        } else if (isSupervisorAsleep) {
            wakeSupervisor();
        }
        if (isClosed && tasks.remove(task)) {
            runner.accept(task);
        }
    }

    /** Whether the calling thread is a worker. */
    boolean isCurrent() {
        return workerThreads.contains(Thread.currentThread());
    }

    private synchronized void start() {
        if (supervisor == null && !isClosed) {
            startWorker();
            Thread thread = threads.newThread(this::supervise);
            supervisor = thread;
            thread.start();
        }
    }

    private void startWorker() {
        Worker next = new Worker();
        workerThreads.removeIf(thread -> !thread.isAlive());
        workerThreads.add(next.thread);
        worker = next;
        next.thread.start();
    }

    private void supervise() {
        int stalledCount = 0;
        while (!isClosed || !tasks.isEmpty()) {
            sleepWhileNoTaskWaits();
            Runnable next = tasks.peek();
            awaitCheck();
            Worker current = worker;
            stalledCount = next != null && next == tasks.peek() ? stalledCount + 1 : 0;
            if (current != null && stalledCount >= current.allowedCheckCount()) {
                stalledCount = 0;
                startWorker();
            }
        }
    }

    private void sleepWhileNoTaskWaits() {
        isSupervisorAsleep = true;
        // It does not sleep again after a wake-up, or a busy worker would wake it for each task.
        if (tasks.isEmpty() && !isClosed) {
            LockSupport.park(this);
        }
        isSupervisorAsleep = false;
    }

    /** A late wake-up must not shorten the time, or a worker that has just begun its task would be replaced. */
    private void awaitCheck() {
        long startNs = System.nanoTime();
        long leftNs = CHECK_NS;
        while (leftNs > 0 && !(isClosed && tasks.isEmpty())) {
            LockSupport.parkNanos(this, leftNs);
            leftNs = CHECK_NS - (System.nanoTime() - startNs);
        }
    }

    /** Returns when every task has begun, and every thread has ended that no task blocks. Idempotent. */
    @Override
    public void close() {
        Thread supervising;
        synchronized (this) {
            isClosed = true;
            supervising = supervisor;
        }
        if (supervising != null) {
            workerThreads.forEach(LockSupport::unpark);
            wakeSupervisor();
            awaitEnd(supervising, Long.MAX_VALUE);
            long startNs = System.nanoTime();
            workerThreads.forEach(thread -> awaitEnd(thread, END_WAIT_NS - (System.nanoTime() - startNs)));
        }
    }

    private void wakeSupervisor() {
        isSupervisorAsleep = false;
        LockSupport.unpark(supervisor);
    }

    private static void awaitEnd(Thread thread, long limitNs) {
        boolean isInterrupted = false;
        long startNs = System.nanoTime();
        long leftNs = limitNs;
        while (leftNs > 0 && thread.isAlive() && thread != Thread.currentThread()) {
            try {
                TimeUnit.NANOSECONDS.timedJoin(thread, leftNs);
            } catch (InterruptedException e) {
                isInterrupted = true;
            }
            leftNs = limitNs - (System.nanoTime() - startNs);
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private final class Worker {
        private final Thread thread = threads.newThread(this::work);
        private volatile boolean isIdle = true;

        private void work() {
            isIdle = false;
            while (worker == this) {
                boolean isLastRound = isClosed;
                Runnable task = tasks.poll();
                if (task != null) {
                    if (isSupervisorAsleep && !tasks.isEmpty()) {
                        wakeSupervisor();
                    }
                    runner.accept(task);
                } else if (isLastRound) {
                    wakeSupervisor();
                    return;
                } else {
                    isIdle = true;
                    if (tasks.isEmpty() && !isClosed && worker == this) {
                        LockSupport.park(this);
                    }
                    isIdle = false;
                }
            }
        }

        /**
         * How many checks the worker may stall before it is replaced. An idle worker that leaves a task waiting only
         * lacks a processor.
         */
        private int allowedCheckCount() {
            if (isIdle) {
                return Integer.MAX_VALUE;
            }
            return thread.getState() == Thread.State.RUNNABLE ? RUNNING_MAX_CHECKS : 1;
        }
    }
}
