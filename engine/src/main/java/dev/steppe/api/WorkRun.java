package dev.steppe.api;

import dev.steppe.base.Required;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.placement.Allocation.Outcome;
import java.lang.System.Logger.Level;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * One run of a handler on a thread of an executor. It reports exactly one end, whatever the handler throws. Its
 * interrupt reaches the thread only while the handler runs, so the executor's next task never sees it. Thread-safe.
 */
final class WorkRun implements WorkContext, Runnable {
    private static final System.Logger LOG = System.getLogger("dev.steppe");
    private static final ThreadLocal<Worker> CURRENT = new ThreadLocal<>();

    private static final String SHUT_DOWN = "the executor of its worker was shut down";

    private final Worker worker;
    private final Work work;
    private final Worker.Handler handler;
    private final AtomicBoolean isReady = new AtomicBoolean();
    /** The newest progress that the worker has yet to fetch. */
    private final AtomicReference<@Nullable String> progress = new AtomicReference<>();

    private volatile Opaque result = Opaque.NONE;
    private volatile boolean isPermanent;
    private volatile boolean isStopped;
    private final Object lock = new Object();
    /** Whether it has begun, or never will. Guarded by the lock. */
    private boolean isTaken;
    /** The thread that runs the handler, while it does. Guarded by the lock. */
    private @Nullable Thread thread;

    WorkRun(Worker worker, Work work, Worker.Handler handler) {
        this.worker = worker;
        this.work = work;
        this.handler = handler;
    }

    /** Whether the calling thread runs a handler of that worker. */
    @SuppressWarnings("ReferenceEquality")
    static boolean isInside(Worker worker) {
        return CURRENT.get() == worker;
    }

    @Override
    public void run() {
        if (worker.isOwnThread()) {
            worker.launcher().onCalledBack();
        } else if (take(Thread.currentThread())) {
            Throwable failure = null;
            try {
                CURRENT.set(worker);
                handler.run(this);
            } catch (Throwable thrown) {
                failure = thrown;
            }
            CURRENT.remove();
            releaseThread();
            end(failure);
        }
    }

    private boolean take(@Nullable Thread runner) {
        synchronized (lock) {
            if (isTaken) {
                return false;
            }
            isTaken = true;
            thread = runner;
            return true;
        }
    }

    private void releaseThread() {
        synchronized (lock) {
            thread = null;
        }
        if (isStopped) {
            Thread.interrupted();
        }
    }

    /** Whether it has begun, or never will. */
    boolean isTaken() {
        synchronized (lock) {
            return isTaken;
        }
    }

    /** Reports the work as lost, so that another worker can run it, unless the run has begun. */
    void giveBack() {
        if (take(null)) {
            worker.onEnd(WorkReport.ended(work.id(), Outcome.LOST, SHUT_DOWN));
        }
    }

    /** Interrupts the handler. A run that still waits for a thread ends at once. */
    void stop() {
        isStopped = true;
        if (take(null)) {
            end(null);
            return;
        }
        synchronized (lock) {
            if (thread != null) {
                thread.interrupt();
            }
        }
    }

    private void end(@Nullable Throwable failure) {
        WorkReport.Builder end = WorkReport.builder(work.id());
        try {
            if (failure == null) {
                end.outcome(Outcome.SUCCEEDED).result(result);
            } else if (failure instanceof InterruptedException
                    && worker.launcher().isShutDown()) {
                end.outcome(Outcome.LOST).message(SHUT_DOWN);
            } else {
                end.outcome(Outcome.FAILED).permanent(isPermanent);
                FailureText text = new FailureText(failure);
                end.message(text.brief());
                String heading = "attempt " + work.attempt() + " of " + work;
                text.log(LOG, isStopped ? Level.DEBUG : Level.WARNING, heading + " has failed");
            }
        } finally { // The logger is foreign code too, and memory may be short.
            worker.onEnd(end.build());
        }
    }

    @Override
    public Work work() {
        return work;
    }

    @Override
    public void ready() {
        if (work.isService() && isReady.compareAndSet(false, true)) {
            worker.onReady(this);
        }
    }

    @Override
    public void progress(String text) {
        if (progress.getAndSet(Required.value("text", text)) == null) {
            worker.onProgress(this);
        }
    }

    /** The newest progress since the last call; null if there is none. */
    @Nullable
    String takeProgress() {
        return progress.getAndSet(null);
    }

    @Override
    public void result(Opaque bytes) {
        result = Required.value("bytes", bytes);
    }

    @Override
    public void failForGood() {
        isPermanent = true;
    }
}
