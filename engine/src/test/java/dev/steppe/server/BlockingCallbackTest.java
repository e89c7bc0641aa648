package dev.steppe.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.api.Engine;
import dev.steppe.api.EngineAnswer;
import dev.steppe.api.EngineConfig;
import dev.steppe.api.EngineThreads;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.Progress;
import dev.steppe.runtime.ThreadLayout;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A callback that waits for the engine gets its result or an exception, and the engine goes on. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("system")
final class BlockingCallbackTest {
    /** A job without nodes, whose end is the callback of a test. */
    private static final JobKey TRIGGER = JobKey.of("trigger");

    /** A job that ends only if a test stops it. */
    private static final JobKey ENDLESS = JobKey.of("endless");

    private static final Job OTHER = ServerFixture.job(JobKey.of("other"), 1);

    private Engine engine;
    private boolean isInvoked;

    private Engine open(EngineConfig.Builder builder) throws Exception {
        EngineConfig config = builder.inMemory().build();
        isInvoked = config.threads() == EngineThreads.INVOKED;
        engine = Engine.open(config);
        await(engine.submit(ServerFixture.job(TRIGGER, 1)));
        await(engine.submit(ServerFixture.job(ENDLESS, 1)));
        return engine;
    }

    private <T> T await(CompletableFuture<T> future) {
        return isInvoked ? ServerFixture.drive(engine, future) : future.join();
    }

    private static Object outcomeOf(Callable<?> action) {
        try {
            return action.call();
        } catch (Exception e) {
            return e;
        }
    }

    /** The result or exception of the action, run as the callback of a response. */
    private Object inCallback(Callable<?> action) {
        Thread own = Thread.currentThread();
        while (true) {
            // If the response is there first, the callback runs here.
            Object outcome = await(engine.submit(OTHER)
                    .thenApply(answer -> !isInvoked && Thread.currentThread() == own ? null : outcomeOf(action)));
            if (outcome != null) {
                return outcome;
            }
        }
    }

    /** The same for many actions, as callbacks of the end of a job. */
    private List<Object> inCallbacksOfEnd(List<Callable<?>> actions) {
        List<CompletableFuture<Object>> outcomes = actions.stream()
                .map(action -> engine.finished(TRIGGER).thenApply(end -> outcomeOf(action)))
                .toList();
        CompletableFuture<EngineAnswer> unused = engine.stop(TRIGGER);
        return outcomes.stream().map(this::await).toList();
    }

    private List<Callable<?>> waits() {
        return List.of(
                () -> engine.submit(OTHER).join(),
                () -> engine.submit(OTHER).get(),
                () -> engine.submit(OTHER).get(1, TimeUnit.HOURS),
                () -> engine.settled(ENDLESS)
                        .thenCompose(placed -> engine.submit(OTHER))
                        .join(),
                () -> engine.explain(OTHER)
                        .thenCompose(plan -> engine.submit(OTHER))
                        .join(),
                () -> engine.submitAll(List.of(OTHER, OTHER)).join().get(0),
                () -> engine.putLimit("licences", 1)
                        .handleAsync((answer, fault) -> answer)
                        .join(),
                () -> engine.setWeight("default", 2).join(),
                () -> Engine.retrying(() -> engine.submit(OTHER)).join());
    }

    private static void assertRefused(String owner, Object outcome) {
        String message = assertInstanceOf(IllegalStateException.class, outcome).getMessage();
        assertTrue(message.startsWith("a callback of this " + owner + " waits for one of its futures"), message);
    }

    @ParameterizedTest
    @EnumSource(EngineThreads.class)
    void refusesEveryWaitInTheCallbackOfAResponse(EngineThreads threads) throws Exception {
        try (Engine opened = open(EngineConfig.builder().threads(threads))) {
            for (Callable<?> wait : waits()) {
                assertRefused("engine", inCallback(wait));
            }
            assertRefused("engine", inCallback(() -> opened.finished(ENDLESS).join()));
            assertInstanceOf(EngineAnswer.Accepted.class, await(opened.submit(OTHER)));
        }
    }

    @Test
    void refusesAWaitWhereTheExecutorRunsCallbacksOnAnAgent() throws Exception {
        try (Engine opened = open(EngineConfig.builder().callbacks(Runnable::run))) {
            assertRefused("engine", inCallback(() -> opened.finished(ENDLESS).join()));
        }
    }

    @Test
    void letsTheCallbackOfAJobsEndWait() throws Exception {
        try (Engine opened = open(EngineConfig.builder())) {
            List<Callable<?>> waits = new ArrayList<>(waits());
            waits.add(() -> {
                CompletableFuture<Progress> end = opened.finished(ENDLESS);
                CompletableFuture<EngineAnswer> answer = opened.stop(ENDLESS);
                end.join();
                return answer.join();
            });
            for (Object outcome : inCallbacksOfEnd(waits)) {
                assertInstanceOf(EngineAnswer.Accepted.class, outcome);
            }
        }
    }

    @Test
    void letsCallbacksWaitOnAnExecutorOfOneThread() throws Exception {
        ExecutorService executor = Executors.newSingleThreadExecutor();
        try (Engine opened = open(EngineConfig.builder().callbacks(executor))) {
            for (Object outcome : inCallbacksOfEnd(waits())) {
                assertInstanceOf(EngineAnswer.Accepted.class, outcome);
            }
            CompletableFuture<EngineAnswer> inListener = new CompletableFuture<>();
            opened.watch(0, change -> inListener.complete(opened.stop(ENDLESS).join()));
            assertInstanceOf(EngineAnswer.Accepted.class, inListener.join());
        } finally {
            executor.shutdown();
        }
    }

    @Test
    void endsEveryWaitOfMoreCallbacksThanAStackHolds() throws Exception {
        ExecutorService executor = Executors.newSingleThreadExecutor();
        try (Engine opened = open(EngineConfig.builder().callbacks(executor))) {
            List<Callable<?>> waits = new ArrayList<>();
            for (int i = 0; i < 40; i++) {
                waits.add(() -> opened.submit(OTHER).join());
            }
            List<Object> outcomes = inCallbacksOfEnd(waits);
            assertInstanceOf(EngineAnswer.Accepted.class, outcomes.get(0));
            outcomes.stream()
                    .filter(outcome -> !(outcome instanceof EngineAnswer.Accepted))
                    .forEach(outcome -> assertRefused("engine", outcome));
        } finally {
            executor.shutdown();
        }
    }

    @Test
    void goesOnWhileACallbackWaitsInAWayThatNoFutureSees() throws Exception {
        try (Engine opened = open(EngineConfig.builder())) {
            Callable<EngineAnswer> throughAllOf = () -> {
                CompletableFuture<EngineAnswer> answer = opened.submit(OTHER);
                CompletableFuture.allOf(answer).join();
                return answer.join();
            };
            assertInstanceOf(EngineAnswer.Accepted.class, inCallback(throughAllOf));
        }
    }

    @Test
    void refusesToBeClosedByACallback() throws Exception {
        try (Engine opened = open(EngineConfig.builder())) {
            Callable<?> closing = Executors.callable(opened::close, "closed");
            assertInstanceOf(IllegalStateException.class, inCallback(closing));
            assertInstanceOf(EngineAnswer.Accepted.class, opened.submit(OTHER).join());
        }
    }

    @ParameterizedTest
    @EnumSource(EngineThreads.class)
    void closesWhileTheCallbacksOfOpenRequestsWaitForEachOther(EngineThreads threads) throws Exception {
        open(EngineConfig.builder().threads(threads));
        CompletableFuture<Progress> first = engine.finished(TRIGGER);
        CompletableFuture<Progress> second = engine.finished(ENDLESS);
        List<CompletableFuture<Object>> outcomes = List.of(
                first.handle((end, fault) -> outcomeOf(second::join)),
                second.handle((end, fault) -> outcomeOf(first::join)));
        engine.close();
        for (CompletableFuture<Object> outcome : outcomes) {
            assertInstanceOf(RuntimeException.class, outcome.join());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aListenerOnTheThreadOfTheFeedWaitsForAJobUnlessItDrivesTheEngine(boolean isDriving) throws Exception {
        EngineThreads threads = isDriving ? EngineThreads.INVOKED : EngineThreads.SHARED;
        try (Engine opened = open(EngineConfig.builder().threads(threads))) {
            CompletableFuture<Object> outcome = new CompletableFuture<>();
            AtomicBoolean isFirst = new AtomicBoolean(true);
            opened.watch(
                    change -> {
                        if (isFirst.getAndSet(false)) {
                            CompletableFuture<Progress> end = opened.finished(TRIGGER);
                            CompletableFuture<EngineAnswer> unused = opened.stop(TRIGGER);
                            outcome.complete(outcomeOf(() -> end.join().outcome()));
                        }
                    },
                    Runnable::run);
            if (isDriving) {
                assertRefused("engine", await(outcome));
            } else {
                assertEquals(Progress.Outcome.STOPPED, await(outcome));
            }
        }
    }

    @ParameterizedTest
    @EnumSource(ThreadLayout.class)
    void aServerRefusesAWaitOnItsAgent(ThreadLayout layout, @TempDir Path directory) throws Exception {
        CompletableFuture<Object> outcome = new CompletableFuture<>();
        try (RegionServer server = ServerFixture.server(directory, layout, ServerWorld.real())) {
            Callable<?> wait = () -> server.request(GatewayMessage.Read::new).join();
            assertTrue(server.ask(new GatewayMessage.Beat(1, List.of()), answer -> outcome.complete(outcomeOf(wait))));
            if (layout == ThreadLayout.INVOKED) {
                ServerFixture.driveUntil(server::doWork, outcome::isDone);
            }
            assertRefused("server", outcome.join());
        }
    }

    @Test
    @Tag("portable")
    void aCancellationHasItsReasonOnEveryJdk() throws Exception {
        open(EngineConfig.builder()).close();
        CompletableFuture<?> cancelled = engine.settled(ENDLESS);
        assertEquals(
                LeaderClient.CLOSED,
                assertThrows(CancellationException.class, cancelled::join).getMessage());
    }
}
