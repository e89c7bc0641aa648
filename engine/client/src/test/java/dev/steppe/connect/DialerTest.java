package dev.steppe.connect;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientAgent;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.RequestOptions;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A name with the addresses 127.0.0.1, 127.0.0.2 and 127.0.0.3. */
final class DialerTest {
    private final Vertx loops = EventLoops.start(2);
    private final List<Integer> tried = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Integer> discarded = new CompletableFuture<>();

    @AfterEach
    void close() {
        loops.close().await();
    }

    private static InetAddress loopback(int last) throws IOException {
        return InetAddress.getByAddress("name.test", new byte[] {127, 0, 0, (byte) last});
    }

    private static HostAddresses host(String name, int port) throws IOException {
        return new HostAddresses(name, port, List.of(loopback(1), loopback(2), loopback(3)));
    }

    /** {@code attempt} receives the last byte of the address. */
    private int dial(String name, Function<Integer, Future<Integer>> attempt) throws Exception {
        HostAddresses host = host(name, 1);
        Function<InetSocketAddress, Future<Integer>> recorded = address -> {
            int last = address.getAddress().getAddress()[3];
            tried.add(last);
            return attempt.apply(last);
        };
        Promise<Integer> result = Promise.promise();
        loops.runOnContext(ready ->
                new Dialer<>(loops, recorded, discarded::complete).dial(host).onComplete(result));
        return result.future().toCompletionStage().toCompletableFuture().get();
    }

    private static Future<Integer> refused() {
        return Future.failedFuture(new ConnectException("refused"));
    }

    @Test
    void triesEveryAddressAndThenBeginsWithTheOneThatAccepted() throws Exception {
        assertEquals(3, dial("a.test", last -> last == 3 ? Future.succeededFuture(last) : refused()));
        assertEquals(2, dial("a.test", last -> last == 2 ? Future.succeededFuture(last) : refused()));
        assertEquals(List.of(1, 2, 3, 3, 1, 2), tried);
    }

    @Test
    void passesASilentAddressAndDiscardsItsLateConnection() throws Exception {
        Promise<Integer> silent = Promise.promise();
        assertEquals(2, dial("b.test", last -> last == 1 ? silent.future() : Future.succeededFuture(last)));
        silent.complete(1);
        assertEquals(1, discarded.get());
    }

    @Test
    void reportsTheFaultOfTheAddressThatResponds() {
        ExecutionException fault = assertThrows(
                ExecutionException.class,
                () -> dial("c.test", last -> last == 2 ? Future.failedFuture(new SSLException("name")) : refused()));
        assertInstanceOf(SSLException.class, fault.getCause());
    }

    @Test
    void sendsARequestWithTheNameToTheAddressThatListens() throws Exception {
        int port = loops.createHttpServer()
                .requestHandler(
                        request -> request.response().end(request.authority().host()))
                .listen(0, "127.0.0.3")
                .await()
                .actualPort();
        HostAddresses host = host("name.test", port);
        HttpClientAgent client = loops.createHttpClient();
        RequestOptions options = new RequestOptions().setHost("name.test").setPort(port);
        Promise<Buffer> body = Promise.promise();
        loops.runOnContext(ready -> Dialer.ofRequest(loops, client, options)
                .dial(host)
                .compose(request -> request.send().compose(HttpClientResponse::body))
                .onComplete(body));
        assertEquals("name.test", body.future().await().toString());
        client.close().await();
    }

    @Test
    void connectsASocketToTheAddressThatListens() throws Exception {
        try (ServerSocket server = new ServerSocket(0, 1, loopback(3));
                Socket socket = host("d.test", server.getLocalPort()).connect(60_000)) {
            assertEquals(loopback(3), socket.getInetAddress());
        }
    }
}
