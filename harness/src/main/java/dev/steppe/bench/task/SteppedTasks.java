package dev.steppe.bench.task;

import dev.steppe.api.Engine;
import dev.steppe.api.EngineConfig;
import dev.steppe.api.EngineThreads;
import dev.steppe.api.TaskId;
import dev.steppe.api.TaskRequest;
import dev.steppe.api.Worker;
import dev.steppe.base.OperatingFault;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;

/**
 * The whole life of tasks on the calling thread: an engine in memory and its {@link Worker}, on a clock that moves only
 * when nothing else can happen. So every run does the same work, which the gate can count.
 */
public final class SteppedTasks implements AutoCloseable {
    private static final long START_MS = Instant.parse("2030-01-01T00:00:00Z").toEpochMilli();
    private static final long STALL_MS = 10_000;

    private final Queue<Runnable> running = new ArrayDeque<>();
    private final Engine engine;
    private final Worker worker;
    private long nowMs = START_MS;
    private long submittedCount;

    /** How the running tasks end. */
    public enum Ending {
        /** All at once, as empty tasks do. */
        TOGETHER,
        /** One at a time, and the engine does all that follows before the next task ends. */
        SINGLY
    }

    /** Opens the engine, and registers a worker with {@link TaskLoad#SLOT_COUNT} slots. */
    public SteppedTasks() throws OperatingFault {
        engine = Engine.open(EngineConfig.builder()
                .inMemory()
                .clock(() -> Instant.ofEpochMilli(nowMs))
                .threads(EngineThreads.INVOKED)
                .build());
        worker = Worker.builder(SteppeTasks.node(TaskLoad.SLOT_COUNT), engine)
                .handle(SteppeTasks.TYPE, (input, task) -> SteppeTasks.NO_BYTES)
                .executor(running::add)
                .start();
        engine.runUntilIdle();
    }

    /** Submits {@code taskCount} tasks, runs them, and awaits each result; returns the number of new log entries. */
    public long play(int taskCount, Ending ending) {
        long startIndex = engine.view().index();
        // A task without a key has a random id, with which hash tables would differ between runs.
        List<TaskRequest<byte[]>> requests = LongStream.range(submittedCount, submittedCount + taskCount)
                .mapToObj(number ->
                        SteppeTasks.TYPE.request(TaskLoad.input(number, 0)).withKey("task-" + number))
                .toList();
        submittedCount += taskCount;
        CompletableFuture<?> results = engine.tasks().submitAll(requests).thenCompose(this::awaitAll);
        long progressMs = nowMs;
        for (engine.runUntilIdle(); !results.isDone(); engine.runUntilIdle()) {
            if (!running.isEmpty()) {
                for (int left = ending == Ending.SINGLY ? 1 : running.size(); left > 0; left--) {
                    running.remove().run();
                }
                progressMs = nowMs;
            } else if (++nowMs - progressMs > STALL_MS) {
                throw new IllegalStateException("tasks are unfinished, and none has run for " + STALL_MS + " ms");
            }
        }
        results.join();
        return engine.view().index() - startIndex;
    }

    private CompletableFuture<Void> awaitAll(List<TaskId<byte[]>> ids) {
        return CompletableFuture.allOf(ids.stream().map(engine.tasks()::await).toArray(CompletableFuture<?>[]::new));
    }

    @Override
    public void close() {
        worker.close();
        engine.close();
    }
}
