package dev.steppe.api;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * The threads of a {@link Worker} that has no executor. A run gets the thread that became idle last, or a new one, so
 * threads that the load does not need stay idle and end. Each run begins without an interrupt, and with the name,
 * priority and context class loader of a new thread. Owned by the worker's thread.
 */
final class HandlerThreads implements AutoCloseable {
    static final long IDLE_MAX_MS = 10_000;

    private final String idleName;
    /** Each thread removes itself when it ends. */
    private final Set<Thread> threads = ConcurrentHashMap.newKeySet();
    /** It clears the interrupt of a thread before each run. */
    private final ThreadPoolExecutor pool;

    HandlerThreads(String nodeId, long idleMaxMs) {
        idleName = "steppe-idle-" + nodeId;
        pool = new ThreadPoolExecutor(
                0, Integer.MAX_VALUE, idleMaxMs, TimeUnit.MILLISECONDS, new SynchronousQueue<>(), this::newThread);
    }

    private Thread newThread(Runnable runs) {
        Runnable life = () -> {
            try {
                runs.run();
            } finally {
                threads.remove(Thread.currentThread());
            }
        };
        Thread thread = new Thread(life, idleName);
        threads.add(thread);
        return thread;
    }

    /** Runs the work of that name. Throws an {@code OutOfMemoryError} if the platform gives no further thread. */
    void start(String name, Runnable run) {
        try {
            pool.execute(() -> runAs(name, run));
        } catch (OutOfMemoryError noThread) {
            threads.removeIf(thread -> thread.getState() == Thread.State.NEW);
            throw noThread;
        }
    }

    @SuppressWarnings("ThreadPriorityCheck") // It only undoes what a handler has set.
    private void runAs(String name, Runnable run) {
        Thread thread = Thread.currentThread();
        ClassLoader loader = thread.getContextClassLoader();
        int priority = thread.getPriority();
        thread.setName("steppe-task-" + name);
        run.run();
        thread.setName(idleName);
        thread.setContextClassLoader(loader);
        if (thread.getPriority() != priority) {
            thread.setPriority(priority);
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
        pool.shutdown();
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
