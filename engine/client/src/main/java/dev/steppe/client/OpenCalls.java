package dev.steppe.client;

import dev.steppe.base.OperatingFault;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The calls to a client that have no result yet. A closed client drops its queued actions and timers, so their callers
 * get a fault from here. Any thread.
 */
final class OpenCalls {
    private final Set<CompletableFuture<?>> results = new LinkedHashSet<>();
    private boolean isClosed;

    /** Returns {@code call}, which fails if the client is closed before it has a result. */
    <T> CompletableFuture<T> track(CompletionStage<T> call) {
        CompletableFuture<T> result = call.toCompletableFuture();
        if (add(result)) {
            CompletionStage<T> unused = result.whenComplete((value, fault) -> remove(result));
        } else {
            fail(result);
        }
        return result;
    }

    /** Fails the open calls, and all later calls. */
    void close() {
        List<CompletableFuture<?>> open;
        synchronized (this) {
            isClosed = true;
            open = List.copyOf(results);
        }
        open.forEach(OpenCalls::fail);
    }

    private synchronized boolean add(CompletableFuture<?> result) {
        return !isClosed && results.add(result);
    }

    private synchronized void remove(CompletableFuture<?> result) {
        results.remove(result);
    }

    private static void fail(CompletableFuture<?> result) {
        result.completeExceptionally(new OperatingFault("the client has ended; try again when it runs"));
    }
}
