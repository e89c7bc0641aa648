package dev.steppe.client;

import dev.steppe.download.EventLoops;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/**
 * Connects HTTP and gRPC checks with their services. The JDK's client can neither send a {@code Host} of the caller's
 * choice nor begin with HTTP/2 in plain text. One event loop, started by the first such check, serves the whole JVM.
 */
final class CheckConnections {
    private static final Vertx VERTX = EventLoops.single();

    private CheckConnections() {}

    /** @param isTrusting whether any certificate is accepted */
    static HttpClientOptions options(boolean isTrusting) {
        return new HttpClientOptions()
                .setTrustAll(isTrusting)
                .setVerifyHost(!isTrusting)
                .setMaxHeaderSize(1 << 16);
    }

    /**
     * Runs {@code exchange} on the event loop, over a connection of its own, and waits for its result.
     *
     * @param deadlineNs by {@link System#nanoTime}
     */
    static <T> T await(HttpClientOptions options, long deadlineNs, Function<HttpClient, Future<T>> exchange)
            throws IOException, InterruptedException {
        HttpClient client = VERTX.httpClientBuilder()
                .with(options)
                // The result has the fault; without a handler it would be logged as well.
                .withConnectHandler(connection -> connection.exceptionHandler(fault -> {}))
                .build();
        Promise<T> result = Promise.promise();
        VERTX.runOnContext(
                ready -> Future.succeededFuture(client).compose(exchange).onComplete(result));
        try {
            return result.future()
                    .toCompletionStage()
                    .toCompletableFuture()
                    .get(deadlineNs - System.nanoTime(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            throw new SocketTimeoutException("the check timed out");
        } catch (ExecutionException e) {
            Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
            throw cause instanceof IOException fault ? fault : new IOException(cause.getMessage(), cause);
        } finally {
            Future<Void> unused = client.close();
        }
    }
}
