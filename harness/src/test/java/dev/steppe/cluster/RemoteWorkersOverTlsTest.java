package dev.steppe.cluster;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.api.Engine;
import dev.steppe.api.EngineConfig;
import dev.steppe.api.PayloadCodec;
import dev.steppe.api.RetryPolicy;
import dev.steppe.api.SessionRequest;
import dev.steppe.api.SessionResponse;
import dev.steppe.api.TaskId;
import dev.steppe.api.TaskQueue;
import dev.steppe.api.TaskStatus;
import dev.steppe.api.TaskType;
import dev.steppe.api.WorkerResponse.Status;
import dev.steppe.api.WorkerServer;
import dev.steppe.base.OperatingFault;
import dev.steppe.processes.StartsProcesses;
import dev.steppe.remote.WorkerClient;
import dev.steppe.runtime.SystemClocks;
import dev.steppe.transport.tls.CertificateMint;
import dev.steppe.transport.tls.CertificateMint.Minted;
import dev.steppe.transport.tls.TlsConfig;
import dev.steppe.transport.tls.TlsCredentials;
import dev.steppe.waiting.Eventually;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Java's client and the example's Python worker, against an engine that serves them over TLS. */
@StartsProcesses
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class RemoteWorkersOverTlsTest {
    private static final TaskType<byte[], byte[]> REVERSE =
            TaskType.of("reverse", PayloadCodec.BYTES, PayloadCodec.BYTES);
    private static final TaskType<String, String> FAIL = TaskType.of("fail", PayloadCodec.TEXT, PayloadCodec.TEXT)
            .withRetries(RetryPolicy.fixed(5, Duration.ofMillis(1)));
    private static final TaskType<String, String> HOLD = TaskType.of("hold", PayloadCodec.TEXT, PayloadCodec.TEXT);
    private static final SessionRequest FIRST = SessionRequest.builder("w", "s").build();

    /** A task {@code hold} runs until it is stopped, or until the file of its input exists. */
    private static final String PYTHON = """
        import os, sys
        from steppe_worker import *

        def fail(task):
            raise PermanentFailure("for good") if task.attempt == 2 else ValueError("once")

        def hold(task):
            task.progress = "holding"
            print("started", flush=True)
            while not os.path.exists(task.input):
                if task.stopped.wait(0.05):
                    print("stopped", flush=True)
                    return "too early"
            return "released"

        handlers = {"reverse": lambda task: (task.input + b"".join(task.awaited.values()))[::-1], "fail": fail, "hold": hold}
        node = {"datacenter": "dc1", "cpuMhz": 4000, "memoryMb": 4096, "diskMb": 10000}
        Worker("w", node, Client(sys.argv[3:], sys.argv[1], sys.argv[2]), handlers, leave_seconds=100).run()
        """;

    private final Minted authority = CertificateMint.authority("steppe");

    @TempDir
    private Path directory;

    private TlsCredentials credentials;
    private Engine engine;
    private WorkerServer server;
    private String token;

    @BeforeEach
    void serve() throws Exception {
        credentials = TlsCredentials.open(files("server", "server/1", authority), SystemClocks.epoch());
        engine = Engine.open(EngineConfig.builder()
                .inMemory()
                .heartbeats(Duration.ofSeconds(4))
                .build());
        server = engine.serveWorkers("127.0.0.1:0", credentials);
    }

    @AfterEach
    void close() {
        engine.close();
    }

    private TlsConfig.Pem files(String name, String role, Minted signer) throws IOException {
        Minted holder = CertificateMint.issue(signer, CertificateMint.request().uris("sched://test/local/" + role));
        return CertificateMint.write(directory.resolve(name), holder, signer);
    }

    private Path authorities() {
        return ((TlsConfig.Pem) credentials.config()).authorities();
    }

    private String token() {
        token = token == null ? engine.acls().createWorkerToken("w").join().secret() : token;
        return token;
    }

    private Process python(String secret, String... addresses) throws IOException {
        ProcessBuilder command =
                new ProcessBuilder("python3", "-B", "-c", PYTHON, authorities().toString(), secret);
        command.command().addAll(List.of(addresses));
        command.environment().put("PYTHONPATH", "examples/dispatcher/src/main/python");
        return command.redirectError(directory.resolve("errors").toFile()).start();
    }

    /** Unlike {@link Process#destroy}, it leaves the streams open. */
    private static void terminate(Process process) {
        process.toHandle().destroy();
    }

    @Test
    void tlsDemandsATokenEvenInARegionWithoutAcls() throws OperatingFault {
        assertEquals(
                Status.REFUSED,
                WorkerClient.connect(List.of(server.address()), authorities(), "")
                        .exchange(FIRST)
                        .join()
                        .status());
        assertEquals(
                Status.NO_SESSION,
                WorkerClient.connect(List.of(server.address()), credentials, token())
                        .exchange(FIRST)
                        .join()
                        .status());
    }

    @Test
    void aClientFollowsANewAuthorityOnceItsFileHasIt() throws Exception {
        Path trusted = Files.copy(authorities(), directory.resolve("trusted.pem"));
        WorkerClient client = WorkerClient.connect(List.of(server.address()), trusted, token());
        client.exchange(FIRST).join();
        credentials.reload(files("renewed", "server/1", CertificateMint.authority("next")));
        client.exchange(FIRST).join();

        String failure = assertThrows(CompletionException.class, client.exchange(FIRST)::join)
                .getMessage();
        assertTrue(failure.contains("authority of this cluster"), failure);
        Files.write(trusted, Files.readAllBytes(authorities()));
        assertEquals(Status.NO_SESSION, client.exchange(FIRST).join().status());
    }

    @Test
    void noWorkerSendsItsTokenToTheHolderOfAClientsCertificate() throws Exception {
        TlsCredentials ofClient = TlsCredentials.open(files("client", "client/1", authority), SystemClocks.epoch());
        assertThrows(OperatingFault.class, () -> engine.serveWorkers("127.0.0.1:0", ofClient));
        SSLContext context = SSLContext.getInstance("TLSv1.3");
        context.init(new KeyManager[] {ofClient.currentKey()}, null, null);
        try (ServerSocket other =
                context.getServerSocketFactory().createServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            String address = "127.0.0.1:" + other.getLocalPort();
            CompletableFuture<SessionResponse> call = WorkerClient.connect(List.of(address), authorities(), token())
                    .exchange(FIRST);
            assertEquals(-1, firstByte(other));
            assertTrue(assertThrows(CompletionException.class, call::join)
                    .getMessage()
                    .contains("which is no server"));

            Process worker = python(token(), address);
            assertEquals(-1, firstByte(other));
            terminate(worker);
            assertEquals(0, worker.waitFor());
        }
    }

    private static int firstByte(ServerSocket listener) {
        try (Socket connection = listener.accept()) {
            return connection.getInputStream().read();
        } catch (IOException refused) {
            return -1;
        }
    }

    @Test
    void pythonPassesAMemberThatHangsAndRunsTasks() throws Exception {
        try (ServerSocket hanging = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            Process worker = python(token(), "127.0.0.1:" + hanging.getLocalPort(), server.address());
            TaskQueue tasks = engine.tasks();
            TaskId<byte[]> first = tasks.submit(REVERSE, new byte[] {0, -1}).join();
            TaskId<byte[]> second =
                    tasks.submit(REVERSE.request(new byte[] {'a'}).after(first)).join();
            TaskId<String> failing = tasks.submit(FAIL, "").join();

            assertArrayEquals(new byte[] {0, -1, 'a'}, tasks.await(second).join());
            assertThrows(CompletionException.class, tasks.await(failing)::join);
            TaskStatus<String> status = tasks.status(failing).join().orElseThrow();
            assertEquals(2, status.attempt());
            assertTrue(status.failure().contains("for good"), status.failure());
            terminate(worker);
            assertEquals(0, worker.waitFor());
        }
    }

    @Test
    void pythonLetsItsTaskEndAndTakesNoOtherAfterSigterm() throws Exception {
        Process worker = python(token(), server.address());
        Path release = directory.resolve("release");
        TaskId<String> held = engine.tasks().submit(HOLD, release.toString()).join();
        Eventually.equal(
                "holding",
                () -> engine.tasks().status(held).join().orElseThrow().progress());
        long before = engine.view().node("w").orElseThrow().modifyIndex();
        terminate(worker);
        Eventually.holds(
                "its session is closed",
                () -> engine.view().node("w").orElseThrow().modifyIndex() > before);
        TaskId<byte[]> later = engine.tasks().submit(REVERSE, new byte[0]).join();
        Files.createFile(release);

        assertEquals(0, worker.waitFor());
        assertEquals(
                "released", engine.tasks().status(held).join().orElseThrow().result());
        assertEquals(
                TaskStatus.State.WAITING,
                engine.tasks().status(later).join().orElseThrow().state());
    }

    @Test
    void pythonStopsItsTaskWithItsLeaseAndDoesNotCallThatASuccess() throws Exception {
        Process worker = python(token(), server.address());
        BufferedReader output = worker.inputReader();
        Path release = directory.resolve("release");
        TaskId<String> held = engine.tasks().submit(HOLD, release.toString()).join();
        assertEquals("started", output.readLine());
        server.close();
        assertEquals("stopped", output.readLine());

        Files.createFile(release);
        engine.serveWorkers(server.address(), credentials);
        assertEquals("released", engine.tasks().await(held).join());
        terminate(worker);
        assertEquals(0, worker.waitFor());
    }

    @Test
    void pythonEndsWithTheReasonIfItsTokenIsNotForItsNode() throws Exception {
        Process worker = python(engine.acls().createWorkerToken("other").join().secret(), server.address());

        assertEquals(1, worker.waitFor());
        assertTrue(Files.readString(directory.resolve("errors")).contains("does not speak for node w"));
    }
}
