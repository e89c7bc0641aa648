package dev.steppe.agent.state;

import dev.steppe.runtime.HaltSwitch;
import dev.steppe.runtime.NamedThreads;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import org.jspecify.annotations.Nullable;

/**
 * The one thread of all feeds, or the threads that read files. Logs what a task throws, which would otherwise be lost,
 * and goes on.
 */
public final class FeedExecutor extends ScheduledThreadPoolExecutor {
    public FeedExecutor() {
        this("api-feed", 1);
    }

    public FeedExecutor(String name, int threadCount) {
        super(threadCount, new NamedThreads(name, HaltSwitch.log()));
        setRemoveOnCancelPolicy(true);
        setRejectedExecutionHandler(new DiscardPolicy()); // Servers go on for a moment after the API was closed.
    }

    @Override
    protected void afterExecute(Runnable task, @Nullable Throwable unused) {
        if (task instanceof Future<?> future && future.isDone() && !future.isCancelled()) {
            try {
                future.get();
            } catch (ExecutionException fault) {
                System.getLogger("dev.steppe")
                        .log(System.Logger.Level.ERROR, "a task of the HTTP API failed", fault.getCause());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt(); // The server is being closed.
            }
        }
    }
}
