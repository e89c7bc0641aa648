package dev.steppe.client.vault;

import java.lang.System.Logger.Level;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** The thread that owns the state of the provider. Once closed, it drops what it is given. Any thread may call it. */
final class VaultThread implements Executor, AutoCloseable {
    private static final System.Logger LOG = System.getLogger(VaultThread.class.getName());
    private static final long CLOSE_MAX_S = 10;

    private final ScheduledThreadPoolExecutor executor =
            new ScheduledThreadPoolExecutor(1, VaultThread::thread, new ThreadPoolExecutor.DiscardPolicy());

    VaultThread() {
        executor.setRemoveOnCancelPolicy(true);
        executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    private static Thread thread(Runnable work) {
        Thread thread = new Thread(work, "steppe-vault");
        thread.setDaemon(true);
        return thread;
    }

    @Override
    public void execute(Runnable action) {
        var _ = after(0, action);
    }

    Future<?> after(long delayMs, Runnable action) {
        return executor.schedule(() -> run(action), delayMs, TimeUnit.MILLISECONDS);
    }

    private static void run(Runnable action) {
        try {
            action.run();
        } catch (RuntimeException fault) { // The executor would swallow it.
            LOG.log(Level.ERROR, "a step of the client's work with Vault failed", fault);
        }
    }

    /** Lets the actions finish that are due: the next client reads their files. */
    @Override
    public void close() {
        executor.shutdown();
        try {
            executor.awaitTermination(CLOSE_MAX_S, TimeUnit.SECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
