package dev.steppe.connect;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientAgent;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.PoolOptions;
import io.vertx.core.http.RequestOptions;

/**
 * Creates the HTTP clients for checks, downloads, Consul and Vault. They share one event loop, which starts at the
 * first use of this class, writes no files and does not keep the JVM alive. Any thread.
 */
public final class HttpClients {
    private static final Vertx LOOP = EventLoops.startDaemon();

    private HttpClients() {}

    /** A client that the caller closes; {@code connectionsMax} is to one address. */
    public static HttpClientAgent create(HttpClientOptions options, int connectionsMax) {
        return LOOP.httpClientBuilder()
                .with(options)
                .with(new PoolOptions().setHttp1MaxSize(connectionsMax))
                // The request has the fault; without a handler it would be logged as well.
                .withConnectHandler(connection -> connection.exceptionHandler(fault -> {}))
                .build();
    }

    /** As {@link Dialer#request}, on the shared event loop. */
    public static Future<HttpClientRequest> request(HttpClient client, String host, RequestOptions options) {
        return Dialer.request(LOOP, client, host, options);
    }

    /** Runs {@code action}, which must not block, on the event loop. */
    public static void after(long delayMs, Runnable action) {
        LOOP.setTimer(Math.max(1, delayMs), timer -> action.run());
    }
}
