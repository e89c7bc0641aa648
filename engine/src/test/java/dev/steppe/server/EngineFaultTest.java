package dev.steppe.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.api.Engine;
import dev.steppe.api.EngineAnswer;
import dev.steppe.api.EngineConfig;
import dev.steppe.api.EngineFault;
import dev.steppe.api.Placements;
import dev.steppe.base.Invariant;
import dev.steppe.base.OperatingFault;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.leader.LeaderMessage;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.runtime.ThreadLayout;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A fault ends the engine in which it occurred, and nothing else in the embedder's process. */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("system")
final class EngineFaultTest {
    private static final JobKey KEY = JobKey.of("hello");

    @TempDir
    private Path folder;

    private Path directory;

    private final BlockingQueue<EngineFault> faults = new LinkedBlockingQueue<>();
    private final BlockingQueue<String> logged = new LinkedBlockingQueue<>();
    private final Logger log = Logger.getLogger("dev.steppe");
    private final Handler logHandler = new Handler() {
        @Override
        public void publish(LogRecord line) {
            logged.add(line.getMessage());
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    };
    private RegionServer server;
    private Engine engine;

    private static Stream<Throwable> whatAgentsThrow() {
        return Stream.of(
                new IllegalStateException("no such luck"),
                new OutOfMemoryError("no such luck"),
                new StackOverflowError("no such luck"));
    }

    @BeforeEach
    void listenToTheLog() {
        directory = folder.resolve("data");
        log.addHandler(logHandler);
        log.setUseParentHandlers(false);
    }

    @AfterEach
    void close() {
        engine.close();
        log.removeHandler(logHandler);
        log.setUseParentHandlers(true);
    }

    private void open(ThreadLayout layout, ServerWorld world, Consumer<EngineFault> listener) throws OperatingFault {
        OpenRequests requests = new OpenRequests(
                EngineConfig.builder().directory(directory).onFault(listener).build());
        server = RegionServer.open(ServerFixture.config(directory, layout, 1, 0), ServerTuning.NONE, world, requests);
        engine = new EmbeddedEngine(server, requests, world.wallClock(), new ChangeFeed("local", true));
    }

    /**
     * Calls {@code action} with the response to a request, unguarded: {@link RegionServer#ask} would catch exceptions.
     */
    private void runOnLeaderAgent(Runnable action) {
        GatewayMessage.Ask request = new GatewayMessage.Beat(0, List.of());
        server.post(new LeaderMessage.Request(request, false, response -> action.run()));
    }

    /** Throws on the leader agent. */
    private void fail(Throwable thrown) {
        runOnLeaderAgent(() -> EngineFaultTest.<RuntimeException>sneak(thrown));
    }

    @SuppressWarnings("unchecked")
    private static <T extends Throwable> void sneak(Throwable thrown) throws T {
        throw (T) thrown;
    }

    private <T> T await(CompletableFuture<T> future) {
        return server.status() == null ? null : ServerFixture.drive(engine, future);
    }

    @ParameterizedTest
    @MethodSource("whatAgentsThrow")
    void endsTheEngineWhenAnAgentThrows(Throwable thrown) throws Exception {
        for (ThreadLayout layout : ThreadLayout.values()) {
            boolean isInvoked = layout == ThreadLayout.INVOKED;
            open(layout, ServerWorld.real(), faults::add);
            CompletableFuture<EngineAnswer> registered = engine.register(ServerFixture.node("n1"));
            assertInstanceOf(EngineAnswer.Accepted.class, isInvoked ? await(registered) : registered.join());

            CountDownLatch requested = new CountDownLatch(isInvoked ? 0 : 1);
            runOnLeaderAgent(() -> awaitQuietly(requested));
            fail(thrown);
            CompletableFuture<EngineAnswer> open = engine.submit(ServerFixture.job(KEY, 1));
            CompletableFuture<Placements> settled = engine.settled(KEY);
            requested.countDown();
            if (isInvoked) {
                engine.doWork();
                assertEquals(0, engine.doWork());
            }

            EngineFault fault = faults.take();
            assertSame(thrown, fault.cause());
            assertEquals(directory, fault.directory());
            assertEquals("an agent failed: " + thrown, fault.sentence());
            assertTrue(fault.isDirectoryFree());
            EngineAnswer reason =
                    new EngineAnswer.Unknown("the engine has ended after a fault: an agent failed: " + thrown);
            assertEquals(reason, open.join());
            CancellationException cancelled = assertThrows(CancellationException.class, settled::join);
            assertEquals(((EngineAnswer.Unknown) reason).sentence(), cancelled.getMessage());
            assertEquals(reason, engine.submit(ServerFixture.job(KEY, 1)).getNow(null), "at once");
            assertEquals(reason, engine.heartbeat("n1"));
            assertFalse(engine.collect());
            engine.close();

            open(layout, ServerWorld.real(), faults::add);
            CompletableFuture<Placements> reopened = engine.settled(KEY);
            assertEquals(List.of(), (isInvoked ? await(reopened) : reopened.join()).running());
            assertTrue(engine.view().node("n1").isPresent(), "what was acknowledged is there");
            engine.close();
        }
        assertEquals(List.of(), List.copyOf(faults), "told once");
    }

    private static void awaitQuietly(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void mayBeOpenedAgainByWhoeverIsToldOfTheFault() throws Exception {
        BlockingQueue<Engine> next = new LinkedBlockingQueue<>();
        open(ThreadLayout.SHARED, ServerWorld.real(), fault -> {
            engine.close();
            try {
                next.add(Engine.open(
                        EngineConfig.builder().directory(folder.resolve("next")).build()));
            } catch (OperatingFault e) {
                throw new AssertionError(e);
            }
            throw new IllegalStateException("and a listener that throws harms nobody");
        });
        fail(new IllegalStateException("no such luck"));
        try (Engine opened = next.take()) {
            assertInstanceOf(
                    EngineAnswer.Accepted.class,
                    opened.register(ServerFixture.node("n1")).join());
        }
    }

    /** The leader agent hangs while the apply agent fails. */
    @Test
    void tellsOfTheFaultThoughAThreadHangs() throws Exception {
        CountDownLatch device = new CountDownLatch(1);
        CountDownLatch hanging = new CountDownLatch(1);
        CountDownLatch applying = new CountDownLatch(1);
        boolean[] isBroken = new boolean[1];
        ServerWorld world = ServerWorld.real().with(null, view -> {
            if (isBroken[0]) {
                applying.countDown();
                awaitQuietly(hanging); // Otherwise the request below may be answered where the engine ends.
                throw Invariant.broken("no such luck", view.index());
            }
        });
        open(ThreadLayout.DEDICATED, world, faults::add);
        engine.register(ServerFixture.node("n1")).join();
        isBroken[0] = true;
        CompletableFuture<EngineAnswer> response = engine.register(ServerFixture.node("n2"));
        applying.await(); // The leader agent may still have to propose it.
        runOnLeaderAgent(() -> {
            hanging.countDown();
            awaitQuietly(device);
        });
        assertFalse(faults.take().isDirectoryFree());
        assertInstanceOf(EngineAnswer.Unknown.class, response.join());
        device.countDown();
        engine.close();
        open(ThreadLayout.SHARED, ServerWorld.real(), faults::add);
        engine.settled(KEY).join();
    }

    @Test
    void endsTheEngineWhenItsDirectoryIsDeleted() throws Exception {
        open(ThreadLayout.SHARED, ServerWorld.real(), faults::add);
        engine.register(ServerFixture.node("n1")).join();
        Files.move(directory, folder.resolve("gone"));
        // The fault is noticed when the log needs its next segment.
        TreeMap<String, String> meta = new TreeMap<>(Map.of("notes", "x".repeat(30_000)));
        boolean hasEnded = false;
        for (int i = 0; !hasEnded; i++) {
            List<CompletableFuture<EngineAnswer>> responses = new ArrayList<>();
            for (int k = 0; k < 32; k++) {
                Job job = ServerFixture.job(JobKey.of("j" + i + "-" + k), 1);
                responses.add(engine.submit(job.withPlace(job.datacenters(), meta)));
            }
            hasEnded = responses.stream().anyMatch(response -> response.join() instanceof EngineAnswer.Unknown);
        }
        assertInstanceOf(OperatingFault.class, faults.take().cause());
    }

    @Test
    void goesOnWhenACallbackThrows() throws Exception {
        open(ThreadLayout.SHARED, ServerWorld.real(), faults::add);
        CountDownLatch called = new CountDownLatch(2);
        for (Error thrown : List.of(new AssertionError("mine"), new StackOverflowError("mine"))) {
            while (!server.ask(new GatewayMessage.Beat(1, List.of("n1")), response -> {
                called.countDown();
                throw thrown;
            })) {
                Thread.onSpinWait();
            }
        }
        called.await();
        for (int i = 0; i < 2; i++) {
            String line = logged.take();
            assertTrue(line.startsWith("a callback threw, and Steppe goes on without it: "), line);
            assertTrue(line.contains(EngineFaultTest.class.getName()), line);
        }
        CompletionException wrapped = assertThrows(
                CompletionException.class,
                () -> engine.register(ServerFixture.node("n1"))
                        .thenApply(response -> {
                            throw new IllegalStateException("mine");
                        })
                        .join());
        assertEquals("mine", wrapped.getCause().getMessage());
        assertInstanceOf(
                EngineAnswer.Accepted.class,
                engine.register(ServerFixture.node("n1")).join());
        assertEquals(List.of(), List.copyOf(faults));
    }

    /** Servers composed by an embedder report faults in the same way, through their {@link ServerWorld}. */
    @Test
    void endsOneServerOfAProcessAndAnswersWhoeverAskedIt() throws Exception {
        BlockingQueue<String> told = new LinkedBlockingQueue<>();
        ServerWorld world = ServerWorld.real().with((exitCode, message, cause) -> told.add(exitCode + " " + message));
        open(ThreadLayout.SHARED, world, faults::add);
        try (RegionServer other = ServerFixture.server(folder.resolve("other"), ThreadLayout.SHARED, world)) {
            BlockingQueue<GatewayMessage.Answer> responses = new LinkedBlockingQueue<>();
            CountDownLatch requested = new CountDownLatch(1);
            runOnLeaderAgent(() -> awaitQuietly(requested));
            fail(new IllegalStateException("no such luck"));
            assertTrue(server.ask(new GatewayMessage.Beat(7, List.of("n1")), responses::add));
            requested.countDown();
            String message = "an agent failed: java.lang.IllegalStateException: no such luck";
            assertEquals("70 " + message, told.take());
            assertEquals(new GatewayMessage.Unknown(7, message), responses.take());
            assertEquals(message, server.fault());
            assertFalse(server.isRunning());
            assertTrue(other.isRunning());
            assertTrue(other.ask(new GatewayMessage.Beat(8, List.of("n1")), responses::add));
            assertEquals(8, responses.take().requestId());
            assertEquals(List.of(), List.copyOf(told));
        }
    }

    /** An interrupt during a write would close the file. */
    @Test
    void goesOnWhenTheThreadThatDrivesItIsInterrupted() throws Exception {
        open(ThreadLayout.INVOKED, ServerWorld.real(), faults::add);
        await(engine.register(ServerFixture.node("n1")));
        Thread driver = Thread.currentThread();
        AtomicBoolean isDone = new AtomicBoolean();
        Thread interrupting = new Thread(() -> {
            while (!isDone.get()) {
                driver.interrupt();
                Thread.onSpinWait();
            }
        });
        interrupting.start();
        for (int i = 0; i < 100; i++) {
            CompletableFuture<EngineAnswer> response = engine.submit(ServerFixture.job(JobKey.of("j" + i), 1));
            ServerFixture.driveUntil(engine::doWork, response::isDone);
            assertInstanceOf(EngineAnswer.Accepted.class, response.getNow(null));
        }
        assertTrue(Thread.currentThread().isInterrupted(), "it is its owner's to see");
        engine.close();
        isDone.set(true);
        while (interrupting.isAlive()) {
            Thread.interrupted();
        }
        assertEquals(List.of(), List.copyOf(faults));
        open(ThreadLayout.SHARED, ServerWorld.real(), faults::add);
        engine.settled(KEY).join();
        assertTrue(engine.view().job(JobKey.of("j99")).isPresent());
    }
}
