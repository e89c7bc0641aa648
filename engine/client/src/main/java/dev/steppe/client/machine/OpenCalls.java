package dev.steppe.client.machine;

import dev.steppe.base.OperatingFault;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The calls to a client that have no result yet. A closed client drops its queued actions and timers, so their callers
 * get a fault from here. Any thread.
 */
public final class OpenCalls {
    private final Map<Object, CompletableFuture<?>> results = new LinkedHashMap<>();
    private boolean isClosed;

    /** Returns {@code call}, which fails if the client is closed before it has a result. */
    public <T> CompletableFuture<T> track(CompletionStage<T> call) {
        CompletableFuture<T> result = call.toCompletableFuture();
        Object key = new Object();
        if (add(key, result)) {
            CompletionStage<T> _ = result.whenComplete((value, fault) -> remove(key));
        } else {
            fail(result);
        }
        return result;
    }

    /** Fails the open calls, and all later calls. */
    public void close() {
        List<CompletableFuture<?>> open;
        synchronized (this) {
            isClosed = true;
            open = List.copyOf(results.values());
        }
        open.forEach(OpenCalls::fail);
    }

    private synchronized boolean add(Object key, CompletableFuture<?> result) {
        return !isClosed && results.put(key, result) == null;
    }

    private synchronized void remove(Object key) {
        results.remove(key);
    }

    private static void fail(CompletableFuture<?> result) {
        result.completeExceptionally(new OperatingFault("the client has ended; try again when it runs"));
    }
}
