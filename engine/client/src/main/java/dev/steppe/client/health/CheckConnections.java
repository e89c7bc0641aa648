package dev.steppe.client.health;

import dev.steppe.connect.HttpClients;
import io.vertx.core.Future;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.RequestOptions;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/**
 * Connects HTTP and gRPC checks with their services. The JDK's client can neither send a {@code Host} of the caller's
 * choice nor begin with HTTP/2 in plain text.
 */
final class CheckConnections {
    private CheckConnections() {}

    /** @param isTrusting whether any certificate is accepted */
    static HttpClientOptions options(boolean isTrusting) {
        return new HttpClientOptions()
                .setTrustAll(isTrusting)
                .setVerifyHost(!isTrusting)
                .setMaxHeaderSize(1 << 16);
    }

    /**
     * Runs {@code exchange} on the event loop, over a connection of its own to {@code host}, and waits for its result.
     *
     * @param deadlineNs by {@link System#nanoTime}
     */
    static <T> T await(
            HttpClientOptions options,
            String host,
            RequestOptions request,
            long deadlineNs,
            Function<HttpClientRequest, Future<T>> exchange)
            throws IOException, InterruptedException {
        HttpClient client = HttpClients.create(options, 1);
        Future<T> result = HttpClients.request(client, host, request).compose(exchange);
        try {
            return result.toCompletionStage()
                    .toCompletableFuture()
                    .get(deadlineNs - System.nanoTime(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            throw new SocketTimeoutException("the check timed out");
        } catch (ExecutionException e) {
            Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
            throw cause instanceof IOException fault ? fault : new IOException(cause.getMessage(), cause);
        } finally {
            var _ = client.close();
        }
    }
}
