package dev.steppe.agent.state;

import static dev.steppe.agent.http.HttpStatus.NOT_IMPLEMENTED;
import static dev.steppe.agent.http.HttpStatus.UNAVAILABLE;

import dev.steppe.agent.http.RequestRefused;
import dev.steppe.client.link.ServerRequests;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Answer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.NanoClock;

/**
 * Where the servers of a client's region have their HTTP APIs. The client requests the addresses over its link, and
 * only while its agent forwards requests. Thread-safe.
 */
public final class ServerApiAddresses {
    private static final long FRESH_NS = TimeUnit.SECONDS.toNanos(5);
    /** Older addresses are still used while the region does not respond, as its servers may serve stale reads. */
    private static final long REFRESH_WAIT_MS = 1_000;

    private static final long FIRST_WAIT_MS = 10_000;
    /** A server announces its address a moment after the region has a leader. */
    private static final long RETRY_MS = 250;

    private final ServerRequests servers;
    private final NanoClock clock;
    private volatile List<String> known = List.of();
    private CompletableFuture<List<String>> lookup = CompletableFuture.completedFuture(List.of());
    private long lookupNs;

    public ServerApiAddresses(ServerRequests servers, NanoClock clock) {
        this.servers = servers;
        this.clock = clock;
    }

    /** Never empty; fails with {@link RequestRefused} instead. */
    public synchronized CompletionStage<List<String>> find() {
        if (lookup.isDone() && (known.isEmpty() || clock.nanoTime() - lookupNs > FRESH_NS)) {
            lookupNs = clock.nanoTime();
            lookup = new CompletableFuture<List<String>>()
                    .completeOnTimeout(known, known.isEmpty() ? FIRST_WAIT_MS : REFRESH_WAIT_MS, TimeUnit.MILLISECONDS);
            request(lookup);
        }
        return lookup.thenApply(addresses -> {
            if (addresses.isEmpty()) {
                throw new RequestRefused(
                        UNAVAILABLE, "this agent is a client, and reaches no leader: check client.servers");
            }
            return addresses;
        });
    }

    /** If the mailbox is full, the time-out ends the look-up. */
    private void request(CompletableFuture<List<String>> result) {
        boolean _ = servers.post(
                () -> servers.request(GatewayMessage.FindApiAddresses::new, response -> accept(response, result)));
    }

    private void accept(Answer response, CompletableFuture<List<String>> result) {
        if (response instanceof GatewayMessage.ApiAddresses found
                && !found.addresses().isEmpty()) {
            known = found.addresses();
            result.complete(known);
        } else if (!known.isEmpty()) {
            result.complete(known);
        } else if (response instanceof GatewayMessage.Refused) {
            result.completeExceptionally(new RequestRefused(
                    NOT_IMPLEMENTED, "this agent is a client of older servers: send the request to a server"));
        } else if (!result.isDone()) {
            CompletableFuture.delayedExecutor(RETRY_MS, TimeUnit.MILLISECONDS, Runnable::run)
                    .execute(() -> request(result));
        }
    }
}
