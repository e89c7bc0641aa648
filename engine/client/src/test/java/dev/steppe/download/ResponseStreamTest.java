package dev.steppe.download;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.connect.EventLoops;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClientAgent;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpMethod;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class ResponseStreamTest {
    private final Vertx loops = EventLoops.start(1);

    @AfterEach
    void close() {
        loops.close().await();
    }

    @Test
    void readsABodyThatArrivedWhileTheReaderWasDescheduled() throws Exception {
        int port = loops.createHttpServer()
                .requestHandler(request -> request.response().end("body"))
                .listen(0, "127.0.0.1")
                .await()
                .actualPort();
        HttpClientAgent client = loops.createHttpClient(new HttpClientOptions().setKeepAlive(false));
        Future<HttpClientRequest> request = client.request(HttpMethod.GET, port, "127.0.0.1", "/");
        CompletableFuture<Void> closed = new CompletableFuture<>();
        request.await().connection().closeHandler(closed::complete);

        try (ResponseStream body = ResponseStream.send(returningAfter(closed, request), 60_000)) {
            assertEquals("body", new String(body.readAllBytes(), StandardCharsets.UTF_8));
        }
    }

    /** Each method has its effect at once, but returns to its caller only after {@code event}. */
    @SuppressWarnings("unchecked")
    private static <T> Future<T> returningAfter(CompletableFuture<Void> event, Future<T> future) {
        InvocationHandler handler = (proxy, method, arguments) -> {
            Object result = method.invoke(future, arguments);
            event.get();
            return result;
        };
        return (Future<T>)
                Proxy.newProxyInstance(Future.class.getClassLoader(), new Class<?>[] {Future.class}, handler);
    }
}
