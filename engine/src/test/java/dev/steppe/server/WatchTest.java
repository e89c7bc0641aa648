package dev.steppe.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.api.Engine;
import dev.steppe.api.EngineConfig;
import dev.steppe.api.EngineThreads;
import dev.steppe.api.StateChange;
import dev.steppe.api.Subscription;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.Allocation;
import dev.steppe.state.StateStore;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("system")
final class WatchTest {
    private static final JobKey KEY = JobKey.of("hello");

    @TempDir
    private Path directory;

    private final List<StateChange> seen = new ArrayList<>();
    private Engine engine;

    @BeforeEach
    void open() throws Exception {
        engine = Engine.open(EngineConfig.builder()
                .directory(directory)
                .threads(EngineThreads.INVOKED)
                .build());
    }

    @AfterEach
    void close() {
        engine.close();
    }

    private void place(int count) {
        ServerFixture.drive(engine, engine.submit(ServerFixture.job(KEY, count)));
        ServerFixture.drive(engine, engine.settled(KEY));
        engine.doWork();
    }

    @Test
    void reportsTheWholeStateFirstAndThenWhatChanges() {
        ServerFixture.drive(engine, engine.register(ServerFixture.node("n1")));
        place(3);
        engine.watch(seen::add, Runnable::run);
        engine.doWork();
        assertEquals(1, seen.size());
        assertEquals(0, seen.get(0).sinceIndex());
        assertEquals(3, seen.get(0).allocations().size());
        assertEquals(
                List.of("n1"),
                seen.get(0).nodes().stream().map(row -> row.node().id()).toList());
        assertEquals(
                List.of(KEY), seen.get(0).jobs().stream().map(row -> row.key()).toList());
        long seenIndex = seen.get(0).view().index();
        seen.clear();

        place(5);
        List<Allocation> placed = seen.stream()
                .flatMap(change -> change.allocations().stream())
                .filter(row -> row.createIndex() > seenIndex)
                .toList();
        assertEquals(2, placed.size());
        assertEquals(seenIndex, seen.get(0).sinceIndex());
        assertTrue(seen.stream().allMatch(change -> change.nodes().isEmpty()), "no node was written");
        for (int i = 1; i < seen.size(); i++) {
            assertEquals(seen.get(i - 1).view().index(), seen.get(i).sinceIndex(), "without a gap");
        }
    }

    /** The journals and the index of the last write in each row lead to the same rows. */
    @Test
    void slowListenerGetsEverythingAtOnce() {
        ArrayDeque<Runnable> tasks = new ArrayDeque<>();
        engine.watch(seen::add, tasks::add);
        ServerFixture.drive(engine, engine.register(ServerFixture.node("n1")));
        assertEquals(1, tasks.size());
        tasks.remove().run();
        ServerFixture.drive(engine, engine.register(ServerFixture.node("n2")));
        place(2);
        place(4);
        assertEquals(1, tasks.size(), "one task at a time");
        tasks.remove().run();

        StateChange all = seen.get(seen.size() - 1);
        assertEquals(4, all.allocations().size());
        assertEquals(
                List.of("n2"), all.nodes().stream().map(row -> row.node().id()).toList());
        assertEquals(1, all.jobs().get(0).version());
        StateChange scanned = new StateChangeOf(all.sinceIndex(), ((EngineViewOf) all.view()).state(), null);
        assertEquals(scanned.jobs(), all.jobs());
        assertEquals(scanned.nodes(), all.nodes());
        assertEquals(scanned.allocations(), all.allocations());
        assertEquals(scanned.evaluations(), all.evaluations());
        assertEquals(scanned.deployments(), all.deployments());
        assertTrue(all.evaluations().size() >= 2 && all.deployments().size() == 2);
    }

    @Test
    void resumesAtAnIndexAfterARestart() throws Exception {
        ServerFixture.drive(engine, engine.register(ServerFixture.node("n1")));
        place(1);
        long handled = engine.view().index();
        ServerFixture.drive(engine, engine.register(ServerFixture.node("n2")));
        engine.close();
        open();
        engine.watch(handled, seen::add, Runnable::run);
        ServerFixture.drive(engine, engine.settled(KEY));
        engine.doWork();
        assertEquals(handled, seen.get(0).sinceIndex());
        assertEquals(
                List.of("n2"),
                seen.get(0).nodes().stream().map(row -> row.node().id()).toList());
        assertEquals(List.of(), seen.get(0).allocations());
    }

    @Test
    void reportsEverythingAfterAnIndexOfAnotherState() {
        ServerFixture.drive(engine, engine.register(ServerFixture.node("n1")));
        engine.watch(1_000_000, seen::add, Runnable::run);
        engine.doWork();
        assertEquals(1, seen.get(0).nodes().size());
    }

    @Test
    void goesOnAfterAListenerThrewOrAnExecutorRejected() {
        int[] taskCount = new int[1];
        engine.watch(
                change -> {
                    seen.add(change);
                    throw new IllegalStateException("a listener's mistake, which the log shows");
                },
                task -> {
                    if (taskCount[0]++ == 0) {
                        throw new RejectedExecutionException("full, which the log shows");
                    }
                    task.run();
                });
        ServerFixture.drive(engine, engine.register(ServerFixture.node("n1")));
        ServerFixture.drive(engine, engine.register(ServerFixture.node("n2")));
        engine.doWork();
        assertTrue(seen.size() >= 2, "called " + seen.size() + " times");
        assertEquals(2, seen.get(seen.size() - 1).view().nodes().size());
    }

    @Test
    void closedSubscriptionIsNotCalled() {
        Subscription subscription = engine.watch(seen::add, Runnable::run);
        ServerFixture.drive(engine, engine.register(ServerFixture.node("n1")));
        engine.doWork();
        int before = seen.size();
        assertTrue(before > 0);
        subscription.close();
        ServerFixture.drive(engine, engine.register(ServerFixture.node("n2")));
        engine.doWork();
        assertEquals(before, seen.size());
    }

    @Test
    void listenerThatNeverReturnsCostsNoMoreThanTheLimit() {
        MissedViews missed = new MissedViews();
        StateStore store = new StateStore();
        for (int i = 1; i <= MissedViews.ROWS_MAX; i++) {
            missed.add(store.commit(i, i));
        }
        MissedViews.Missed full = missed.take();
        assertNotNull(full);
        assertEquals(0, full.sinceIndex());
        missed.add(store.commit(MissedViews.ROWS_MAX + 1, MissedViews.ROWS_MAX + 1));
        for (int i = 2; i <= MissedViews.ROWS_MAX + 2; i++) {
            missed.add(store.commit(MissedViews.ROWS_MAX + i, MissedViews.ROWS_MAX + i));
        }
        MissedViews.Missed tooMany = missed.take();
        assertNotNull(tooMany);
        assertNull(tooMany.journals());
        assertEquals(2 * MissedViews.ROWS_MAX + 2, tooMany.newest().index());
    }

    /** On threads: the listener hangs, and the engine answers all the same. */
    @Test
    void hangingListenerDelaysNobodyAndItsEngineCloses() throws Exception {
        CountDownLatch hanging = new CountDownLatch(1);
        CountDownLatch released = new CountDownLatch(1);
        BlockingQueue<Long> indexes = new LinkedBlockingQueue<>();
        try (Engine threaded = Engine.open(
                EngineConfig.builder().directory(directory.resolve("threaded")).build())) {
            threaded.watch(
                    change -> {
                        hanging.countDown();
                        try {
                            released.await();
                        } catch (InterruptedException e) {
                            Thread.currentThread().interrupt();
                        }
                    },
                    task -> new Thread(task, "listener").start());
            threaded.watch(change -> indexes.add(change.view().index()), Runnable::run);
            hanging.await();
            assertEquals(3, ServerFixture.placeThree(threaded, KEY).running().size());
            long index = threaded.view().index();
            while (indexes.take() < index) {
                // The other listener gets there.
            }
        }
        released.countDown();
    }

    @Test
    void listenerMayCloseTheEngine() throws Exception {
        Engine threaded = Engine.open(
                EngineConfig.builder().directory(directory.resolve("closing")).build());
        CountDownLatch closed = new CountDownLatch(1);
        threaded.watch(
                change -> {
                    threaded.close();
                    closed.countDown();
                },
                Runnable::run);
        closed.await();
        Engine.open(EngineConfig.builder()
                        .directory(directory.resolve("closing"))
                        .build())
                .close();
    }

    @Test
    void reportsRemovalsUnlessTheyAreUnknown() {
        place(0);
        long placedIndex = engine.view().index();
        ArrayDeque<Runnable> tasks = new ArrayDeque<>();
        engine.watch(placedIndex, seen::add, tasks::add);
        JobKey back = JobKey.of("back");
        ServerFixture.drive(engine, engine.stop(KEY, true));
        ServerFixture.drive(engine, engine.submit(ServerFixture.job(back, 0)));
        ServerFixture.drive(engine, engine.stop(back, true));
        ServerFixture.drive(engine, engine.submit(ServerFixture.job(back, 0)));
        tasks.remove().run();
        assertEquals(List.of(KEY), seen.get(0).removals().orElseThrow().jobs());

        engine.watch(placedIndex, seen::add, Runnable::run);
        engine.doWork();
        assertEquals(Optional.empty(), seen.get(1).removals());
    }
}
