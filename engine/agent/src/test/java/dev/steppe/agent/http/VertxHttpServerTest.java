package dev.steppe.agent.http;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.agent.http.HttpServer.Exchange;
import dev.steppe.agent.http.HttpServer.Request;
import dev.steppe.agent.http.HttpServer.Response;
import dev.steppe.waiting.Eventually;
import io.vertx.core.Vertx;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Clients that stall, on real connections to a server with small budgets and a clock that the test moves. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("system")
final class VertxHttpServerTest {
    private static final int MIB = 1 << 20;
    /** More than the buffers of a connection take. */
    private static final int LARGE_BYTES = 16 * MIB;

    private static final String OK = "HTTP/1.1 200 OK";
    private static final String BUSY = "HTTP/1.1 503 Service Unavailable";

    private final AtomicLong nowNs = new AtomicLong();
    private final MemoryBudget requests = new MemoryBudget(16 << 10, MIB, nowNs::get);
    private final MemoryBudget responses = new MemoryBudget(MIB, MIB, nowNs::get);
    private final BlockingQueue<Exchange> unanswered = new LinkedBlockingQueue<>();
    private final List<Socket> sockets = new ArrayList<>();
    private final Vertx loops = VertxHttpServer.loops();
    private int port;

    @BeforeEach
    void listen() throws Exception {
        VertxHttpServer.Binding binding = new VertxHttpServer.Binding("127.0.0.1", 0, 2 * MIB, requests, responses);
        port = VertxHttpServer.listen(loops, binding, null, new OpenConnections(100, 100), this::handle)
                .port();
    }

    @AfterEach
    void close() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
        VertxHttpServer.close(loops);
    }

    private void handle(Request request, Exchange exchange) {
        if (request.query().equals("forward") && !request.isForwarded()) {
            Forwarder.start(loops, null)
                    .forward(
                            Destination.server("east", 1, "127.0.0.1:" + port),
                            request,
                            new Forwarder.Terms(0, Forwarder.Effect.NONE),
                            exchange);
            return;
        }
        switch (request.path()) {
            case "/later" -> unanswered.add(exchange);
            case "/large" ->
                exchange.respond(new Response(200, "", Map.of("X-Nomad-Index", "7"), Content.of(largeBody())));
            default -> exchange.respond(Response.text(200, "done"));
        }
    }

    private static byte[] largeBody() {
        byte[] body = new byte[LARGE_BYTES];
        new SplittableRandom(1).nextBytes(body);
        return body;
    }

    private Socket send(String line, int announcedBytes, String body) throws IOException {
        Socket socket = new Socket();
        sockets.add(socket);
        socket.setReceiveBufferSize(4_096);
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        String head = line + " HTTP/1.1\r\nHost: localhost\r\nContent-Length: " + announcedBytes + "\r\n\r\n";
        socket.getOutputStream().write((head + body).getBytes(UTF_8));
        return socket;
    }

    private String put(String body) throws IOException {
        return status(send("PUT /", body.length(), body));
    }

    private static String status(Socket socket) throws IOException {
        return new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8)).readLine();
    }

    @Test
    void spreadsTheConnectionsOfOnePortOverItsEventLoops() throws Exception {
        Set<String> threads = ConcurrentHashMap.newKeySet();
        HttpServer.Handler handler = (request, exchange) -> {
            threads.add(Thread.currentThread().getName());
            handle(request, exchange);
        };
        VertxHttpServer.Binding binding = new VertxHttpServer.Binding("127.0.0.1", 0, MIB);
        port = VertxHttpServer.listen(loops, binding, null, new OpenConnections(100, 100), handler, 2)
                .port();

        for (int i = 0; i < 4; i++) {
            assertEquals(OK, put(""));
        }

        assertEquals(2, threads.size(), threads::toString);
    }

    @Test
    void servesSmallRequestsBesideAStalledUploadAndLargeOnesInItsPlace() throws IOException {
        Socket stalled = send("PUT /", 2 * MIB, " ".repeat(MIB + 1));
        Eventually.value(requests::usedBytes, bytes -> bytes >= MIB);
        assertEquals(OK, put("[" + "0,".repeat(2_000) + "0]"), "as many values as an ordinary job");
        String large = " ".repeat(100_000);
        assertEquals(BUSY, put(large));
        Eventually.equal(
                OK,
                () -> { // The last bytes of the stalled upload may still count as progress.
                    nowNs.addAndGet(MemoryBudget.STALL_NS);
                    return put(large);
                });
        assertEquals(BUSY, status(stalled));
        Eventually.equal(0L, requests::usedBytes);
    }

    @Test
    void servesSmallRequestsBesideStalledSmallOnes() throws IOException {
        Socket stalled = send("PUT /", 30_000, " ".repeat(20_000));
        Eventually.value(requests::usedBytes, bytes -> bytes >= 20_000);
        assertEquals(OK, put("{}"));
        assertEquals(BUSY, status(stalled));
    }

    @Test
    void disconnectsAClientThatStallsInItsHeadersWhenAnotherNeedsTheMemory() throws IOException {
        Socket stalled = new Socket(InetAddress.getLoopbackAddress(), port);
        sockets.add(stalled);
        stalled.getOutputStream()
                .write(("GET / HTTP/1.1\r\n" + ("a: " + "b".repeat(60) + "\r\n").repeat(100)).getBytes(UTF_8));
        Eventually.value(requests::usedBytes, bytes -> bytes >= 101 * 128 + 2 * 6_500);
        assertEquals(OK, put("{}"));
        assertEquals(-1, stalled.getInputStream().read());
        Eventually.equal(0L, requests::usedBytes);
    }

    @Test
    void limitsTheHeadersButNotTheLinesOfABody() throws IOException {
        assertEquals(OK, put("a\n".repeat(1_000)));
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        sockets.add(socket);
        socket.getOutputStream().write(("GET / HTTP/1.1\r\n" + "a: b\r\n".repeat(101)).getBytes(UTF_8));
        assertEquals("HTTP/1.1 431 Request Header Fields Too Large", status(socket));
    }

    @Test
    void countsWhatParsingMakesOfABodyUntilItIsAnswered() throws Exception {
        String body = "[" + "{},".repeat(10_000) + "{}]";
        send("PUT /later", body.length(), body);
        Exchange exchange = unanswered.take();
        nowNs.addAndGet(MemoryBudget.STALL_NS);
        assertEquals(BUSY, put(body));
        exchange.respond(Response.text(200, "done"));
        Eventually.equal(0L, requests::usedBytes);
        assertEquals(OK, put(body));
    }

    @Test
    void refusesABodyWithTooManyBytesOrValues() throws IOException {
        assertTrue(put(" ".repeat(2 * MIB + 1)).startsWith("HTTP/1.1 413"));
        assertTrue(put("[" + "0,".repeat(VertxRequestReader.VALUES_MAX) + "0]").startsWith("HTTP/1.1 413"));
        Eventually.equal(0L, requests::usedBytes);
    }

    @Test
    void countsNoSeparatorsInStringsButThoseThatCouldBeHidden() {
        assertEquals(2, VertxRequestReader.valueCount("{\"a\": \"[,\\\",//#\\\\\"}".getBytes(UTF_8)));
        assertEquals(3, VertxRequestReader.valueCount("/* \" */ [1, 2, 3]".getBytes(UTF_8)));
        assertEquals(3, VertxRequestReader.valueCount("[\"\u0122\", 2, 3]".getBytes(UTF_16LE)));
    }

    @Test
    void disconnectsAStalledReaderWhenAnotherNeedsTheMemory() throws IOException {
        Socket stalled = send("GET /large", 0, "");
        Eventually.value(responses::usedBytes, bytes -> bytes >= LARGE_BYTES);
        assertEquals(OK, put(""));
        assertEquals(BUSY, status(send("GET /large", 0, "")));
        byte[] body = Eventually.value(this::downloadLater, bytes -> bytes.length > 0);
        assertArrayEquals(largeBody(), body);
        assertTrue(stalled.getInputStream().readAllBytes().length < LARGE_BYTES);
        Eventually.equal(0L, responses::usedBytes);
    }

    @Test
    void relaysALargeResponseWithItsHeaders() throws IOException {
        HttpURLConnection connection = get("/large?forward");
        assertEquals("7", connection.getHeaderField("X-Nomad-Index"));
        assertEquals(LARGE_BYTES, connection.getContentLength());
        assertArrayEquals(largeBody(), connection.getInputStream().readAllBytes());
    }

    private HttpURLConnection get(String path) throws IOException {
        return (HttpURLConnection)
                URI.create("http://127.0.0.1:" + port + path).toURL().openConnection();
    }

    /** Empty if it is refused: the stalled connection progresses until its buffers are full. */
    private byte[] downloadLater() throws IOException {
        nowNs.addAndGet(MemoryBudget.STALL_NS);
        HttpURLConnection connection = get("/large");
        return connection.getResponseCode() == 200 ? connection.getInputStream().readAllBytes() : new byte[0];
    }
}
