package dev.steppe.server;

import static dev.steppe.server.ManualEngine.batch;
import static dev.steppe.server.ManualEngine.node;
import static dev.steppe.server.ManualEngine.task;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.api.Engine;
import dev.steppe.api.EngineConfig;
import dev.steppe.api.EngineThreads;
import dev.steppe.api.EngineView;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Progress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** No read of an engine shows the replay of its log. */
final class RecoveryTest {
    private static final JobKey EARLY = JobKey.of("early");

    @TempDir
    private static Path directory;

    private static long lastIndex;

    /** One job is pending for several batches of the replay, and then ends; another is placed last. */
    @BeforeAll
    static void writeLog() {
        try (ManualEngine manual = new ManualEngine(EngineConfig.builder().directory(directory))) {
            manual.register(node("a"));
            manual.submit(batch("early", 1, task()));
            manual.done(CompletableFuture.allOf(IntStream.range(0, 1_000)
                    .mapToObj(amount -> manual.engine.putLimit("filler", amount))
                    .toArray(CompletableFuture<?>[]::new)));
            manual.complete("early");
            manual.submit(batch("late", 1, task()));
            lastIndex = manual.engine.view().index();
        }
    }

    private static Engine open(EngineThreads threads) throws Exception {
        return Engine.open(
                EngineConfig.builder().directory(directory).threads(threads).build());
    }

    private static void assertCurrent(EngineView view) {
        assertTrue(view.isKnown());
        assertTrue(view.index() >= lastIndex, view.index() + " of " + lastIndex);
        assertEquals(
                List.of("late.g[0]"),
                view.allocationsOn("a").stream()
                        .map(Allocation::slot)
                        .map(Allocation.Slot::name)
                        .toList());
    }

    @ParameterizedTest
    @EnumSource(names = {"SHARED", "DEDICATED"})
    void engineWithThreadsHasReplayedItsLogWhenItIsOpen(EngineThreads threads) throws Exception {
        Engine engine = open(threads);
        engine.close(); // Nothing is left to wait for.
        assertCurrent(engine.view());
    }

    @Test
    void invokedEngineIsEmptyUntilItsFirstDutyCycleHasReplayedTheLog() throws Exception {
        try (Engine engine = open(EngineThreads.INVOKED)) {
            List<EngineView> watched = new ArrayList<>();
            engine.watch(change -> watched.add(change.view()), Runnable::run);
            CompletableFuture<EngineView> current = engine.currentView();
            assertEquals(0, engine.view().index());
            assertFalse(engine.view().isKnown());
            assertFalse(current.isDone());
            assertTrue(engine.state(EARLY).isEmpty());

            engine.doWork();

            assertCurrent(engine.view());
            engine.runUntilIdle();
            assertCurrent(watched.get(0));
            assertCurrent(current.getNow(null));
        }
    }

    @Test
    void engineThatIsClosedBeforeItsRecoveryDecidesNoOutcome() throws Exception {
        CompletableFuture<Progress> finished;
        try (Engine engine = open(EngineThreads.INVOKED)) {
            finished = engine.finished(EARLY);
        }
        assertInstanceOf(
                CancellationException.class,
                assertThrows(CompletionException.class, finished::join).getCause());
    }
}
