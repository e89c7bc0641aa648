package dev.steppe.api;

import static dev.steppe.api.PayloadCodec.TEXT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.base.OperatingFault;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.Node;
import dev.steppe.waiting.Eventually;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Phaser;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The threads of a worker without an executor; {@code TaskThreadsTest} has those of a host. */
@Tag("portable")
final class HandlerThreadsTest {
    private static final TaskType<String, String> ECHO = TaskType.of("echo", TEXT, TEXT);
    private static final Node NODE = Node.of("n1", "dc1", Resources.cores(4).memoryGib(4));
    private static final int TASK_COUNT = 300;

    private final Set<Thread> threads = ConcurrentHashMap.newKeySet();

    private static Engine open(EngineThreads layout) throws OperatingFault {
        return Engine.open(EngineConfig.builder().inMemory().threads(layout).build());
    }

    private static List<TaskId<String>> submit(Engine engine, String word) {
        return engine.tasks()
                .submitAll(IntStream.range(0, TASK_COUNT)
                        .mapToObj(i -> ECHO.request(word))
                        .toList())
                .join();
    }

    @Test
    void aWorkerReusesItsThreadsAndLeavesNoneWhenItIsClosed() throws OperatingFault {
        try (Engine engine = open(EngineThreads.SHARED)) {
            Worker worker = Worker.builder(NODE, engine)
                    .handle(ECHO, (word, task) -> {
                        threads.add(Thread.currentThread());
                        return word;
                    })
                    .start();
            submit(engine, "").forEach(id -> engine.tasks().await(id).join());
            CompletableFuture<Boolean> isAnyAlive =
                    worker.ended().thenApply(ended -> threads.stream().anyMatch(Thread::isAlive));

            worker.close();

            assertTrue(threads.size() < TASK_COUNT / 3, () -> "threads: " + threads.size());
            assertFalse(isAnyAlive.join());
        }
    }

    @Test
    @SuppressWarnings("ThreadPriorityCheck")
    void aTaskFindsItsThreadAsNewWhateverItsPredecessorDid() throws OperatingFault {
        ClassLoader loader = Thread.currentThread().getContextClassLoader();
        TaskHandler<String, String> untidy = (word, task) -> {
            Thread thread = Thread.currentThread();
            List<Boolean> isFresh = List.of(
                    !thread.isInterrupted(),
                    thread.getName().startsWith("steppe-task-"),
                    loader.equals(thread.getContextClassLoader()),
                    thread.getPriority() != Thread.MIN_PRIORITY);
            thread.setName("mine");
            thread.setContextClassLoader(null);
            thread.setPriority(Thread.MIN_PRIORITY);
            thread.interrupt();
            return isFresh.toString();
        };
        try (Engine engine = open(EngineThreads.SHARED)) {
            Worker worker = Worker.builder(NODE, engine).handle(ECHO, untidy).start();

            for (TaskId<String> id : submit(engine, "")) {
                assertEquals(
                        "[true, true, true, true]", engine.tasks().await(id).join());
            }
            worker.close();
        }
    }

    /** Each canceled handler returns at another moment around the arrival of its interrupt. */
    @Test
    void aCancellationThatRacesWithTheEndOfAHandlerSparesTheNextTask() throws OperatingFault {
        AtomicInteger canceledCount = new AtomicInteger();
        try (Engine engine = open(EngineThreads.SHARED)) {
            TaskQueue tasks = engine.tasks();
            Worker worker = Worker.builder(NODE, engine)
                    .handle(ECHO, (word, task) -> {
                        if (word.equals("canceled")) {
                            tasks.cancel(task.id()).join();
                            IntStream.range(0, canceledCount.getAndIncrement() % 20)
                                    .forEach(i -> Thread.yield());
                            return word;
                        }
                        tasks.status(task.id()).join();
                        return "attempt " + task.attempt() + ", interrupted: " + Thread.interrupted();
                    })
                    .start();
            List<TaskId<String>> spared = new ArrayList<>();

            for (int i = 0; i < TASK_COUNT; i++) {
                spared.add(tasks.submitAll(List.of(ECHO.request("canceled"), ECHO.request("spared")))
                        .join()
                        .get(1));
            }

            spared.forEach(id -> assertEquals(
                    "attempt 1, interrupted: false", tasks.await(id).join()));
            worker.close();
        }
    }

    @Test
    void aHandlerOfAnInvokedEngineSeesNoInterruptOfItsPredecessor() throws OperatingFault {
        List<Boolean> interrupts = new CopyOnWriteArrayList<>();
        try (Engine engine = open(EngineThreads.INVOKED)) {
            Worker.builder(NODE, engine)
                    .handle(ECHO, (word, task) -> {
                        interrupts.add(Thread.currentThread().isInterrupted());
                        if (interrupts.size() == 1) {
                            Thread.currentThread().interrupt();
                        }
                        return word;
                    })
                    .start();
            var unused = engine.tasks().submitAll(List.of(ECHO.request("a"), ECHO.request("b")));

            engine.runUntilIdle();

            assertTrue(Thread.interrupted(), "the interrupt may have been meant for the caller");
            assertEquals(List.of(false, false), interrupts);
        }
    }

    @Test
    void anIdleThreadEnds() {
        try (HandlerThreads pool = new HandlerThreads("n1", 1)) {
            CompletableFuture<Thread> used = new CompletableFuture<>();

            pool.start("a", () -> used.complete(Thread.currentThread()));

            Eventually.equal(false, used.join()::isAlive);
        }
    }

    @Test
    void noRunWaitsForTheEndOfAnother() {
        try (HandlerThreads pool = new HandlerThreads("n1", 1)) {
            for (int round = 0; round < 200; round++) {
                Phaser all = new Phaser(2 + round % 8);
                for (int i = 1; i < all.getRegisteredParties(); i++) {
                    pool.start("short", () -> {});
                    pool.start("waits", all::arriveAndAwaitAdvance);
                }
                assertEquals(1, all.arriveAndAwaitAdvance());
            }
        }
    }
}
