package dev.steppe.client.consul;

import dev.steppe.client.provider.DataResult;
import dev.steppe.client.provider.Provider;
import io.vertx.core.http.HttpMethod;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Follows one query by blocking requests, one after the other, or polls it while too many others block. Reads are
 * answered by Consul's leader: a stale server that has just lost its data would empty the files of running tasks.
 */
final class QueryWatch implements Provider.Watch {
    /** Between two requests, so that data that change all the time cost ten requests a second. */
    private static final long GAP_MS = 100;
    /** The same for a query that cannot block. */
    private static final long POLL_MS = 5_000;

    private static final long RETRY_MIN_MS = 250;
    private static final long RETRY_MAX_MS = 8_000;
    private static final int NOT_FOUND = 404;

    private final ConsulApi api;
    private final ConsulQuery query;
    private final Supplier<String> ownNode;
    private final Semaphore blockingPermits;
    private final Consumer<DataResult> listener;
    private volatile boolean isClosed;
    /** The Consul index of the latest result; 0 if the next request must not block. */
    private long index;

    private long retryMs = RETRY_MIN_MS;

    /** @param ownNode the name of the agent; empty while it is unknown */
    QueryWatch(
            ConsulApi api,
            ConsulQuery query,
            Supplier<String> ownNode,
            Semaphore blockingPermits,
            Consumer<DataResult> listener) {
        this.api = api;
        this.query = query;
        this.ownNode = ownNode;
        this.blockingPermits = blockingPermits;
        this.listener = listener;
    }

    QueryWatch start() {
        if (query.isOfNothing()) {
            listener.accept(
                    query.kind() == ConsulQuery.Kind.KEY ? new DataResult.Present("") : new DataResult.Absent());
        } else {
            api.after(0, this::request);
        }
        return this;
    }

    private void request() {
        if (isClosed) {
            return;
        }
        String target = query.target(ownNode.get());
        if (target == null) {
            failed("the name of this node's Consul agent is unknown; it must run, and consul.token must read it");
        } else if (index == 0) {
            send(target, false);
        } else if (blockingPermits.tryAcquire()) {
            send(
                    target + (target.contains("?") ? "&" : "?") + "index=" + index + "&wait=" + ConsulApi.WAIT_S + "s",
                    true);
        } else {
            index = 0;
            api.after(POLL_MS, this::request);
        }
    }

    private void send(String target, boolean isBlocking) {
        CompletableFuture<?> _ = api.send(HttpMethod.GET, target, null, isBlocking)
                .whenComplete((response, fault) -> {
                    if (isBlocking) {
                        blockingPermits.release();
                    }
                    take(response, fault);
                });
    }

    private void take(ConsulApi.@Nullable Response response, @Nullable Throwable fault) {
        if (isClosed) {
            return;
        } else if (response == null) {
            failed(api.unreachable(fault == null ? new IOException("no response") : fault));
            return;
        }
        // Only Consul's own 404 has an index; that of a proxy says nothing about the key.
        boolean isAbsent = response.status() == NOT_FOUND && response.index() > 0;
        if (!response.isOk() && !isAbsent) {
            failed(response.refusal());
            return;
        }
        try {
            Object value = isAbsent ? null : QueryValues.of(query, response.json());
            listener.accept(value == null ? new DataResult.Absent() : new DataResult.Present(value));
        } catch (IOException | IllegalArgumentException e) {
            failed("the response is not that of a Consul agent; check consul.address");
            return;
        }
        retryMs = RETRY_MIN_MS;
        index = response.index() < index ? 0 : response.index(); // It goes back when Consul is restored.
        api.after(response.index() == 0 ? POLL_MS : GAP_MS, this::request);
    }

    private void failed(String message) {
        index = 0;
        listener.accept(new DataResult.Failed(message));
        api.after(ThreadLocalRandom.current().nextLong(retryMs / 2, retryMs), this::request);
        retryMs = Math.min(RETRY_MAX_MS, 2 * retryMs);
    }

    /** A request that blocks keeps its permit to its end, because Consul counts its connection as long. */
    @Override
    public void close() {
        isClosed = true;
    }
}
