package dev.steppe.api;

import java.lang.System.Logger.Level;
import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import org.jspecify.annotations.Nullable;

/**
 * Gives the runs of a {@link Worker} their threads. A run that gets no thread does not count as a failed attempt: it
 * waits here, and is offered again. Owned by the worker's thread, except for {@link #isShutDown}.
 */
final class RunLauncher {
    private static final System.Logger LOG = System.getLogger("dev.steppe");
    private static final long OFFER_PERIOD_MS = 20;
    private static final long WARNING_PERIOD_MS = 60_000;

    private final String nodeId;
    private final @Nullable Executor executor;
    private final HandlerThreads threads;
    private final ArrayDeque<WorkRun> rejected = new ArrayDeque<>();
    private @Nullable Throwable rejection;
    private long nextWarningMs = Long.MIN_VALUE;

    /** Without an executor, the runs get the {@link HandlerThreads}. */
    RunLauncher(String nodeId, @Nullable Executor executor) {
        this.nodeId = nodeId;
        this.executor = executor;
        threads = new HandlerThreads(nodeId, HandlerThreads.IDLE_MAX_MS);
    }

    /** Starts or queues the run. Runs that are already waiting go first. */
    void launch(WorkRun run) {
        if (!rejected.isEmpty() || !offer(run)) {
            rejected.add(run);
        }
    }

    /** Returns whether the run has got a thread, or a place in the queue of the executor. */
    private boolean offer(WorkRun run) {
        rejection = null;
        try {
            if (executor == null) {
                threads.start(run.work().name(), run);
            } else {
                executor.execute(run);
            }
        } catch (Throwable noThread) {
            rejection = noThread;
        }
        return rejection == null;
    }

    /** The executor has called the run on the worker's thread, as {@code CallerRunsPolicy} does. */
    void onCalledBack() {
        rejection =
                new IllegalStateException("the executor runs a task on the calling thread, which must keep the lease");
    }

    /** Offers the waiting runs again; returns when to do so next, or {@code Long.MAX_VALUE}. */
    long offerAgain(long nowMs) {
        while (!rejected.isEmpty() && (rejected.getFirst().isTaken() || offer(rejected.getFirst()))) {
            rejected.removeFirst();
        }
        if (!rejected.isEmpty() && nowMs >= nextWarningMs) {
            nextWarningMs = nowMs + WARNING_PERIOD_MS;
            LOG.log(
                    Level.WARNING,
                    "tasks on node " + nodeId + " wait for threads; give its executor one for each task that fits",
                    rejection);
        }
        return rejected.isEmpty() ? Long.MAX_VALUE : nowMs + OFFER_PERIOD_MS;
    }

    /** See {@link HandlerThreads#awaitBegun}. */
    void awaitBegun() {
        threads.awaitBegun();
    }

    /** Ends the worker's own threads, once all runs have ended. */
    void close() {
        threads.close();
    }

    /** Whether the executor will take no run any more. Any thread. */
    boolean isShutDown() {
        try {
            return executor instanceof ExecutorService service && service.isShutdown();
        } catch (IllegalStateException managed) { // The executors of Jakarta EE refuse all lifecycle methods.
            return false;
        }
    }
}
