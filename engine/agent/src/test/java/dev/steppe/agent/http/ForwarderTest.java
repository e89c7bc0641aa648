package dev.steppe.agent.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.agent.http.Forwarder.Effect;
import dev.steppe.agent.http.Forwarder.Terms;
import dev.steppe.agent.http.HttpServer.Exchange;
import dev.steppe.agent.http.HttpServer.Request;
import dev.steppe.agent.http.HttpServer.Response;
import dev.steppe.agent.http.HttpServer.Stream;
import dev.steppe.agent.tls.CertificateAuthority;
import dev.steppe.agent.tls.ClientCertificates;
import dev.steppe.base.OperatingFault;
import dev.steppe.transport.tls.TlsConfig;
import dev.steppe.transport.tls.TlsCredentials;
import dev.steppe.waiting.Eventually;
import io.vertx.core.MultiMap;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A forwarder whose time the test advances, before HTTP servers whose responses the test gives. */
@Timeout(120)
@Tag("system")
final class ForwarderTest {
    private static final String SECRET = "the secret";
    private static final Terms READ = new Terms(0, Effect.NONE);
    private static final Terms BLOCKING = new Terms(60_000, Effect.NONE);
    private static final Terms WRITE = new Terms(0, Effect.RECEIPTED);
    private static final Readiness CURRENT = new Readiness(false, 7);
    private static final Readiness OLD = new Readiness(false, 0);
    private static final Readiness LEADERLESS = new Readiness(true, 7);

    private final Vertx loops = VertxHttpServer.loops();
    private Forwarder forwarder = new Forwarder(loops, null);

    private final Map<String, TlsCredentials> credentials = new TreeMap<>();
    private final BlockingQueue<String> tlsFailures = new LinkedBlockingQueue<>();
    private volatile long aheadMs;

    @TempDir
    private Path directory;

    private record Received(Request request, Exchange exchange) {
        void respond(String text) {
            exchange.respond(Response.text(200, text));
        }

        /** Returns when the first part is sent. */
        Stream stream(String part) {
            Stream stream = exchange.stream("text/plain", Map.of());
            stream.send(Content.of(part)).toCompletableFuture().join();
            return stream;
        }
    }

    /** Is silent until it is given a readiness. */
    private final class Agent {
        private final BlockingQueue<Received> requests = new LinkedBlockingQueue<>();
        private final Semaphore probes = new Semaphore(0);
        private final OpenConnections connections = new OpenConnections(500, 500);
        private final VertxHttpServer server;
        private final String address;
        private volatile CompletableFuture<Readiness> readiness = new CompletableFuture<>();

        Agent(@Nullable HttpTls tls) throws OperatingFault {
            VertxHttpServer.Binding binding = new VertxHttpServer.Binding("127.0.0.1", 0, 1 << 20);
            server = VertxHttpServer.listen(loops, binding, tls, connections, this::handle);
            address = "127.0.0.1:" + server.port();
        }

        private void handle(Request request, Exchange exchange) {
            if (Readiness.isProbe(request)) {
                CompletableFuture<Void> unused = readiness.thenAccept(state -> exchange.respond(state.response()));
                probes.release();
            } else {
                requests.add(new Received(request, exchange));
            }
        }

        Agent become(Readiness state) {
            readiness.complete(state);
            readiness = CompletableFuture.completedFuture(state);
            return this;
        }

        Received take() throws InterruptedException {
            return requests.take();
        }

        Received takeAndFreeze() throws InterruptedException {
            Received received = take();
            readiness = new CompletableFuture<>();
            return received;
        }

        CompletableFuture<Void> stop(long streamsMaxMs) {
            return CompletableFuture.runAsync(() -> {
                connections.drain().await(120_000, streamsMaxMs);
                server.close();
            });
        }

        /** Falls silent first: a server that is closing may still answer a probe, and get the next attempt. */
        void die() {
            readiness = new CompletableFuture<>();
            server.close();
        }
    }

    @AfterEach
    void close() {
        VertxHttpServer.close(loops);
    }

    private Agent agent() throws OperatingFault {
        return new Agent(null);
    }

    private static Destination region(String name, Agent... servers) {
        return Destination.region(
                name,
                CompletableFuture.completedFuture(
                        Arrays.stream(servers).map(server -> server.address).toList()));
    }

    private CompletableFuture<String> forward(Destination destination, Terms terms) {
        return forward(destination, terms, Provenance.DIRECT, false);
    }

    private CompletableFuture<String> forward(Destination to, Terms terms, Provenance from, boolean lacksCertificate) {
        String method = terms.effect() == Effect.NONE ? "GET" : "PUT";
        ResponseCollector user = new ResponseCollector();
        Request request = new Request(method, "/v1/jobs", "", null, "", from, SECRET, Content.NONE, lacksCertificate);
        forwarder.forward(to, request, terms, user);
        return user.response()
                .thenApply(response ->
                        response.status() + " " + new String(response.body().bytes(), UTF_8))
                .toCompletableFuture();
    }

    private void tick(int count) {
        for (int i = 0; i < count; i++) {
            forwarder.tick();
        }
    }

    @Test
    void passesOverServersThatAreDeadSilentOrWithoutALeader() throws Exception {
        Agent dead = agent();
        Agent live = agent();
        Agent leaderless = agent().become(LEADERLESS);
        Destination west = region("west", dead, agent(), leaderless, live);
        dead.die();

        CompletableFuture<String> response = forward(west, WRITE);
        leaderless.probes.acquire();
        Received received = live.become(CURRENT).take();
        assertEquals(SECRET, received.request().secret());
        assertTrue(received.request().isForwarded());
        received.respond("done");
        assertEquals("200 done", response.get());
    }

    @Test
    void aServerThatStopsFinishesItsWriteAndLeavesLaterWritesToAnother() throws Exception {
        Terms once = new Terms(0, Effect.UNREPEATABLE);
        Agent stopping = agent().become(CURRENT);
        CompletableFuture<String> begun = forward(region("west", stopping), once);
        Received received = stopping.take();
        CompletableFuture<Void> stopped = stopping.stop(120_000);
        awaitRefusal(stopping, once);

        Agent other = agent().become(CURRENT);
        CompletableFuture<String> moved = forward(region("west", stopping, other), once);
        other.take().respond("moved");
        received.respond("finished");

        assertEquals("200 moved", moved.get());
        assertEquals("200 finished", begun.get());
        stopped.get();
    }

    @Test
    void aServerThatStopsFinishesAResponseThatItHasBegun() throws Exception {
        Agent stopping = agent().become(CURRENT);
        CompletableFuture<String> begun = forward(region("west", stopping), READ);
        Stream stream = stopping.take().stream("begun");
        CompletableFuture<Void> stopped = stopping.stop(120_000);
        awaitRefusal(stopping, READ);

        stream.send(Content.of(" and finished"));
        stream.end();

        assertEquals("200 begun and finished", begun.get());
        stopped.get();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aServerThatStopsLeavesAResponseInPartsToAnother(boolean hasLength) throws Exception {
        Agent stopping = agent().become(CURRENT);
        Agent other = agent();
        CompletableFuture<String> response = forward(region("west", stopping, other), READ);
        Received received = stopping.take();
        stopping.connections.drain().await(0, 0);

        if (hasLength) {
            received.respond("x".repeat(100_000));
        } else {
            received.exchange().stream("text/plain", Map.of()).send(Content.of("part"));
        }
        other.become(CURRENT).take().respond("moved");

        assertEquals("200 moved", response.get());
    }

    @Test
    void aStreamWithoutEndDoesNotKeepAServerFromStopping() throws Exception {
        Agent stopping = agent().become(CURRENT);
        CompletableFuture<String> endless = forward(region("west", stopping), READ);
        stopping.take().stream("begun");

        stopping.stop(1).get();

        assertTrue(endless.get().startsWith("502 "), endless.get());
    }

    private void awaitRefusal(Agent stopping, Terms terms) {
        Eventually.value(
                () -> {
                    CompletableFuture<String> later = forward(region("west", stopping), terms);
                    while (!later.isDone()) {
                        Optional.ofNullable(stopping.requests.poll()).ifPresent(early -> early.respond("early"));
                    }
                    return later.get();
                },
                outcome -> outcome.startsWith("502 region west cannot be reached"));
    }

    @Test
    void usesAServerWithoutALeaderWhenThereIsNoOther() throws Exception {
        Agent leaderless = agent().become(LEADERLESS);
        Agent dead = agent();
        dead.die();
        CompletableFuture<String> response = forward(region("west", dead, leaderless), READ);
        leaderless.take().respond("stale");
        assertEquals("200 stale", response.get());
    }

    @Test
    void repeatsAWriteUnderItsIdWhenItsServerFreezes() throws Exception {
        Agent first = agent().become(CURRENT);
        Agent second = agent();
        CompletableFuture<String> response = forward(region("west", first, second), WRITE);
        String writeId = first.takeAndFreeze().request().provenance().writeId();
        assertTrue(writeId.startsWith("7/"), writeId);

        second.become(CURRENT);
        tick(ForwardedRequest.SUSPICION_TICKS);
        Received repeated = second.take();
        assertEquals(writeId, repeated.request().provenance().writeId());
        repeated.respond("once");
        assertEquals("200 once", response.get());
    }

    /** "Try again" would make the user repeat a write that the first server may have carried out. */
    @Test
    void reportsAnUnknownOutcomeWhenARepetitionIsRefusedBeforeItsReceiptIsRead() throws Exception {
        Response busy = Response.text(503, "the server is busy: try again");
        Agent first = agent().become(CURRENT);
        Agent second = agent();
        CompletableFuture<String> unknown = forward(region("west", first, second), WRITE);
        first.take();
        second.become(CURRENT);
        first.die();
        second.take().exchange().respond(busy);
        second.take().exchange().respond(busy);
        assertTrue(unknown.get().startsWith("502 the outcome is not known"), unknown.get());

        CompletableFuture<String> refused = forward(region("west", first, second), WRITE);
        second.take().exchange().respond(busy);
        assertEquals("503 the server is busy: try again", refused.get(), "no earlier attempt has arrived");
    }

    @Test
    void sendsAWriteOnlyOnceWhenItsServerKeepsNoReceiptOfIt() throws Exception {
        Agent first = agent().become(CURRENT);
        Agent second = agent();
        CompletableFuture<String> done = forward(region("west", first, second), WRITE);
        first.take().exchange().respond(Provenance.noReceipt());
        Received plain = first.take();
        assertEquals("", plain.request().provenance().writeId());
        plain.respond("done");
        assertEquals("200 done", done.get());

        CompletableFuture<String> unknown = forward(region("west", first, second), WRITE);
        first.take().exchange().respond(Provenance.noReceipt());
        first.take();
        second.become(CURRENT);
        first.die();
        assertTrue(unknown.get().startsWith("502 the outcome is not known"), unknown.get());
        assertEquals(0, second.requests.size());
    }

    @Test
    void keepsTheIdOfAWriteThatAnotherServerMayHaveBegun() throws Exception {
        Agent first = agent().become(CURRENT);
        Agent second = agent();
        CompletableFuture<String> response = forward(region("west", first, second), WRITE);
        String writeId = first.take().request().provenance().writeId();
        second.become(CURRENT);
        first.die();
        for (int i = 0; i < 2; i++) {
            Received repeated = second.take();
            assertEquals(writeId, repeated.request().provenance().writeId());
            repeated.exchange().respond(Provenance.noReceipt());
        }
        assertTrue(response.get().startsWith("502 the outcome is not known"), response.get());
    }

    @Test
    void relaysTheStoredRefusalOfARepeatedWrite() throws Exception {
        Agent first = agent().become(CURRENT);
        Agent second = agent();
        CompletableFuture<String> response = forward(region("west", first, second), WRITE);
        first.take();
        second.become(CURRENT);
        first.die();
        second.take().exchange().respond(Provenance.asOutcome(Response.text(404, "job not found")));
        assertEquals("404 job not found", response.get());
    }

    @Test
    void collectsNoRefusalWithoutALimit() throws Exception {
        Agent client = agent().become(OLD);
        CompletableFuture<String> response = forward(region("west", client), WRITE);
        client.take().exchange().respond(Response.text(500, "x".repeat((4 << 20) + 1)));
        assertTrue(response.get().endsWith("its refusal has more than 4194304 bytes"));
    }

    @Test
    void closesTheConnectionOfAnUploadThatIsRefusedBeforeItsEnd() throws Exception {
        ResponseCollector user = new ResponseCollector();
        Queue<Content> parts = new ArrayDeque<>(List.of(Content.of("first")));
        Exchange uploading = new DelegatingExchange(user) {
            @Override
            public HttpServer.Upload upload() {
                return () ->
                        parts.isEmpty() ? new CompletableFuture<>() : CompletableFuture.completedFuture(parts.remove());
            }
        };
        Request request = new Request(
                "PUT", ApiPaths.REGION_SNAPSHOT, "", null, "", Provenance.DIRECT, SECRET, Content.NONE, false);
        try (ServerSocket server = new ServerSocket(0, 2, InetAddress.getLoopbackAddress())) {
            Destination leader = Destination.server("west", 1, "127.0.0.1:" + server.getLocalPort());
            forwarder.forward(leader, request, new Terms(Terms.UNBOUNDED, Effect.UNREPEATABLE), uploading);
            respondAndAwaitClose(server, "HTTP/1.1 204 No Content\r\nConnection: close\r\n\r\n");
            respondAndAwaitClose(server, "HTTP/1.1 403 Forbidden\r\nContent-Length: 0\r\n\r\n");
        }
        assertEquals(403, user.response().toCompletableFuture().get().status());
    }

    private static void respondAndAwaitClose(ServerSocket server, String response) throws IOException {
        try (Socket connection = server.accept()) {
            connection.setSoTimeout(30_000);
            assertTrue(connection.getInputStream().read() >= 0);
            connection.getOutputStream().write(response.getBytes(UTF_8));
            connection.getInputStream().transferTo(OutputStream.nullOutputStream());
        }
    }

    @Test
    void endsABlockingQueryAndAStreamAtTheirServerWhenTheUserLeaves() throws Exception {
        Agent server = agent();
        for (boolean isStream : List.of(false, true)) {
            CompletableFuture<Runnable> leave = new CompletableFuture<>();
            Semaphore relayed = new Semaphore(0);
            Exchange user = new DelegatingExchange(new ResponseCollector()) {
                @Override
                public HttpServer.Stream stream(String contentType, Map<String, String> headers) {
                    relayed.release();
                    return super.stream(contentType, headers);
                }

                @Override
                public void onClosed(Runnable closed) {
                    leave.complete(closed);
                }
            };
            Request request = new Request("GET", "/", "", null, "", Provenance.DIRECT, SECRET, Content.NONE, false);
            forwarder.forward(region("west", server), request, BLOCKING, user);
            Exchange served = server.take().exchange();
            Semaphore closed = new Semaphore(0);
            served.onClosed(closed::release);
            if (isStream) {
                assertTrue(served.stream("text/plain").write(Content.of("line")));
                relayed.acquire();
            }
            leave.get().run();
            closed.acquire();
        }
    }

    @Test
    void repeatsAReadButNoWriteWhereEitherServerKeepsNoReceipts() throws Exception {
        for (List<Readiness> builds : List.of(List.of(OLD, CURRENT), List.of(CURRENT, OLD))) {
            Agent first = agent().become(builds.get(0));
            Agent second = agent();
            CompletableFuture<String> write = forward(region("west", first, second), WRITE);
            first.take();
            CompletableFuture<String> read = forward(region("west", first, second), READ);
            first.take();

            second.become(builds.get(1));
            first.die();
            assertTrue(write.get().startsWith("502 the outcome is not known: region west cannot be"), write.get());
            second.take().respond("read");
            assertEquals("200 read", read.get());
            assertEquals(0, second.requests.size());
        }
    }

    @Test
    void sendsNoWriteToASilentRegionAndEndsItsRequestsAtTheDeadline() throws Exception {
        Agent frozen = agent();
        CompletableFuture<String> write = forward(region("west", frozen), WRITE);
        CompletableFuture<String> query = forward(region("west", frozen), BLOCKING);
        assertEquals("GET", frozen.take().request().method());

        tick(ForwardedRequest.SILENCE_MAX_TICKS);
        assertEquals("504 region west has not responded for 10 s", write.get());
        assertEquals("504 region west has not responded for 10 s", query.get());
        assertEquals(0, frozen.requests.size());
    }

    @Test
    void keepsABlockingQueryWhileItsServerRespondsToProbesButNotForEver() throws Exception {
        Agent live = agent().become(OLD);
        Destination west = region("west", live);
        CompletableFuture<String> query = forward(west, BLOCKING);
        live.take();
        tick(1);
        live.probes.acquire();

        int ticks = 1;
        for (; !query.isDone(); ticks++) {
            tick(1);
            CompletableFuture<String> write = forward(west, WRITE); // It follows a probe, which has ended by then.
            live.take().respond("done");
            assertEquals("200 done", write.get());
        }
        assertEquals(60 + ForwardedRequest.RESPONSE_MAX_TICKS, ticks);
        assertEquals("504 region west has not responded for 180 s", query.get());
    }

    @Test
    void waitingRequestsHoldUpNeitherOtherRequestsNorOtherRegions() throws Exception {
        Agent busy = agent().become(CURRENT);
        for (int i = 0; i < 300; i++) {
            CompletableFuture<String> unused = forward(region("west", busy), BLOCKING);
            busy.take();
        }
        Destination silent = region("south", agent(), agent());
        for (int i = 0; i < Forwarder.LASTING_MAX; i++) {
            CompletableFuture<String> unused = forward(silent, BLOCKING);
        }
        assertEquals(
                "503 4096 blocking queries and streams to region south are open already: try again",
                forward(silent, BLOCKING).get());
        CompletableFuture<String> brief = forward(silent, READ);

        for (Terms terms : List.of(READ, BLOCKING, WRITE)) {
            CompletableFuture<String> response = forward(region("west", busy), terms);
            busy.take().respond("done");
            assertEquals("200 done", response.get());
        }
        assertFalse(brief.isDone(), "it has a limit of its own");
    }

    @Test
    void endsALoop() throws Exception {
        Agent agent = agent();
        Provenance way = Provenance.of(MultiMap.caseInsensitiveMultiMap().add("X-Steppe-Forwarded", "1"));
        for (int hop = 1; hop < Provenance.HOPS_MAX; hop++) {
            CompletableFuture<String> unused = forward(region("west", agent), READ, way, false);
            way = agent.take().request().provenance();
            assertTrue(way.hasPassedOldAgent());
        }
        String response = forward(region("west", agent), READ, way, false).get();
        assertTrue(response.startsWith("500 the request was forwarded 4 times"), response);
    }

    private HttpTls tls(String holder) throws Exception {
        String name = holder.replace('/', '-');
        CertificateAuthority.in(directory)
                .issue(name, new CertificateAuthority.Names("sched://steppe/" + holder, List.of()), 1);
        Path lists = directory.resolve("crl.pem");
        boolean unused = CertificateAuthority.in(directory).prepareList();
        TlsCredentials opened = TlsCredentials.open(
                new TlsConfig.Pem(
                                directory.resolve("ca.pem"),
                                directory.resolve(name + ".pem"),
                                directory.resolve(name + "-key.pem"))
                        .withRevocations(lists),
                () -> System.currentTimeMillis() + aheadMs);
        credentials.put(name, opened);
        return new HttpTls(opened, ClientCertificates.OPTIONAL, (address, reason) -> tlsFailures.add(reason));
    }

    private void renew(String name) throws Exception {
        CertificateAuthority authority = CertificateAuthority.open(directory);
        authority.issue(name, authority.names(name), 30);
    }

    private void reloadAll() throws OperatingFault {
        for (TlsCredentials identity : credentials.values()) {
            identity.reload();
        }
    }

    /** Forwards a request, on a pooled connection if there is one, and lets the agent respond. */
    private void assertReaches(Agent agent) throws Exception {
        CompletableFuture<String> response = forward(region("west", agent), READ);
        Eventually.holds("the request has arrived or failed", () -> response.isDone() || !agent.requests.isEmpty());
        assertEquals("", response.getNow(""));
        agent.take().respond("here");
        assertEquals("200 here", response.get());
    }

    @Test
    void keepsOpenRequestsAndDropsPooledConnectionsWhenCertificatesAndAuthorityAreReplaced() throws Exception {
        forwarder = new Forwarder(loops, tls("east/server"));
        Agent west = new Agent(tls("west/server")).become(CURRENT);
        CompletableFuture<String> open = forward(region("west", west), READ);
        Received held = west.take();
        assertReaches(west);

        renew("west-server");
        reloadAll();
        assertReaches(west);
        renew("east-server");
        reloadAll();
        assertReaches(west);
        aheadMs = TimeUnit.DAYS.toMillis(2);
        assertReaches(west);

        CertificateAuthority.open(directory).addAuthority(Duration.ofDays(60));
        reloadAll();
        renew("west-server");
        renew("east-server");
        credentials.get("west-server").reload();
        assertReaches(west);
        CertificateAuthority.open(directory).retireOthers();
        reloadAll();
        assertReaches(west);

        held.respond("late");
        assertEquals("200 late", open.get());
        assertEquals(List.of(), List.copyOf(tlsFailures));
    }

    @Test
    void doesNotReuseAConnectionToAnAgentWhoseCertificateHasExpired() throws Exception {
        forwarder = new Forwarder(loops, tls("east/server"));
        Agent west = new Agent(tls("west/server")).become(CURRENT);
        renew("east-server");
        reloadAll();
        assertReaches(west);
        aheadMs = TimeUnit.DAYS.toMillis(2);
        String response = forward(region("west", west), READ).get();
        assertTrue(response.startsWith("502") && response.contains("has expired"), response);
        assertTrue(tlsFailures.take().contains("has expired"));
    }

    @ParameterizedTest
    @CsvSource({"east-server, west-server", "west-server, east-server"})
    void endsTheOpenRequestsOfARevokedPeerAtEitherEnd(String revoked, String informed) throws Exception {
        forwarder = new Forwarder(loops, tls("east/server"));
        Agent west = new Agent(tls("west/server")).become(CURRENT);
        CompletableFuture<String> open = forward(region("west", west), READ);
        west.take();
        CertificateAuthority authority = CertificateAuthority.open(directory);
        authority.revoke(List.of(CertificateAuthority.certificateIn(authority.file(revoked))));
        credentials.get(informed).reload();
        assertTrue(open.get().startsWith("502"), open.get());
        assertEquals(0, west.requests.size());
    }

    @ParameterizedTest
    @CsvSource({"east-server, west-server", "west-server, east-server"})
    void closesTheWebSocketOfARevokedPeerAtEitherEnd(String revoked, String informed) throws Exception {
        AgentConnections connections = new AgentConnections(loops, tls("east/server"));
        Agent west = new Agent(tls("west/server"));
        CompletableFuture<?> opened = openSocket(connections, region("west", west), false);
        Semaphore closed = new Semaphore(0);
        CompletionStage<?> unused = west.take().exchange().socket(new HttpServer.SocketReceiver() {
            @Override
            public CompletionStage<Void> onText(String text) {
                return CompletableFuture.completedFuture(null);
            }

            @Override
            public void onClosed() {
                closed.release();
            }
        });
        opened.get();
        CertificateAuthority authority = CertificateAuthority.open(directory);
        authority.revoke(List.of(CertificateAuthority.certificateIn(authority.file(revoked))));
        assertEquals(0, closed.availablePermits());
        credentials.get(informed).reload();
        closed.acquire();
    }

    @Test
    void sendsATokenOnlyToTheExpectedCertificateAndLendsItsOwnToNobody() throws Exception {
        HttpTls own = tls("east/server");
        forwarder = new Forwarder(loops, own);
        AgentConnections connections = new AgentConnections(loops, own);
        Agent client = new Agent(tls("west/client/5"));
        Agent server = new Agent(tls("south/server"));

        Destination node = Destination.node("west", "n5", 5, client.address);
        for (boolean lacksCertificate : List.of(false, true)) {
            CompletableFuture<String> unused = forward(node, READ, Provenance.DIRECT, lacksCertificate);
            assertEquals(lacksCertificate, client.take().request().lacksCertificate());
            CompletableFuture<?> unusedSocket = openSocket(connections, node, lacksCertificate);
            assertEquals(lacksCertificate, client.take().request().lacksCertificate());
        }
        for (Destination other : List.of(
                region("west", client), region("west", server), Destination.node("west", "n6", 6, client.address))) {
            String response = forward(other, READ).get();
            assertTrue(response.endsWith(AgentConnections.WRONG_CERTIFICATE), response);
            Throwable fault = assertThrows(ExecutionException.class, openSocket(connections, other, false)::get);
            while (fault.getCause() != null) {
                fault = fault.getCause();
            }
            assertEquals(AgentConnections.WRONG_CERTIFICATE, fault.getMessage());
        }
        assertEquals(0, client.requests.size() + server.requests.size());
    }

    private static CompletableFuture<?> openSocket(AgentConnections connections, Destination to, boolean isKeyless) {
        String address = to.addresses().toCompletableFuture().join().get(0);
        return connections
                .openSocket(
                        new AgentConnections.Peer(address, to.identity(), isKeyless),
                        "/exec",
                        MultiMap.caseInsensitiveMultiMap())
                .toCompletionStage()
                .toCompletableFuture();
    }

    /** Runs in a JVM of its own, since a JVM reads its table of hosts only from an option. */
    static final class ByName {
        private ByName() {}

        public static void main(String[] arguments) throws Exception {
            ForwarderTest test = new ForwarderTest();
            try {
                assertEquals("127.0.0.2", InetAddress.getByName("localhost").getHostAddress());
                Agent west = test.agent().become(CURRENT);
                List<String> named = List.of("localhost:" + west.server.port());
                CompletableFuture<String> response =
                        test.forward(Destination.region("west", CompletableFuture.completedFuture(named)), WRITE);
                Eventually.holds(
                        "the request has arrived or failed", () -> response.isDone() || !west.requests.isEmpty());
                assertEquals("", response.getNow(""));
                west.take().respond("here");
                assertEquals("200 here", response.get());
            } finally {
                test.close();
            }
        }
    }
}
