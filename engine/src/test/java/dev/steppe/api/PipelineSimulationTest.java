package dev.steppe.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.base.OperatingFault;
import dev.steppe.effort.Effort;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Reschedule;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Progress;
import dev.steppe.server.SeededEngines;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Pipelines run on workers that crash and are cut off, while calls are late, repeated and lost, and an operator purges,
 * edits, scales, moves and collects. {@link TaskRecords} has the rules. At the end every job must have succeeded.
 */
final class PipelineSimulationTest {
    private static final long STEP_MS = 1_000;
    private static final int STORMY_STEPS = 200;
    /** A node that was lost again and again is held back for long. */
    private static final int CALM_STEPS_MAX = 5_000;

    private static final int FAULT_PERCENT = 12;
    private static final Reschedule SOON = new Reschedule(0, 0, 5_000, Reschedule.Growth.CONSTANT, 0, true);

    private final TaskRecords records = new TaskRecords();
    private final List<SimulatedWorker> workers = new ArrayList<>();
    /** The jobs that have not ended. */
    private final Map<JobKey, Job> open = new TreeMap<>();

    private final Map<JobKey, CompletableFuture<Progress>> ends = new TreeMap<>();
    private SplittableRandom random;
    private Engine engine;
    private long nowMs;
    private int pipelineCount;

    static LongStream seeds() {
        long first = Long.getLong("steppe.firstSeed", 1);
        return LongStream.range(first, first + Effort.times(2));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    @Tag("effort")
    void doesAllWorkInOrderAndWithinItsLimit(long seed) throws OperatingFault {
        random = new SplittableRandom(seed);
        Instant origin = Instant.parse("2030-01-01T00:00:00Z");
        EngineConfig config = EngineConfig.builder()
                .inMemory()
                .clock(() -> origin.plusMillis(nowMs))
                .threads(EngineThreads.INVOKED)
                .heartbeats(Duration.ofSeconds(10))
                .build();
        try (Engine opened = SeededEngines.open(config, seed)) {
            engine = opened;
            play();
        }
    }

    private void play() {
        answer(engine.settled(JobKey.of("none")));
        answer(engine.putLimit(TaskRecords.LIMIT, TaskRecords.LICENCES)).orElseThrow();
        for (int i = 0; i < 3; i++) {
            Node node = Node.of("n" + i, "dc1", new Resources(300, 3_000, 100_000));
            workers.add(new SimulatedWorker(node, engine, records, random.split()));
        }
        submitPipeline();
        for (int i = 0; i < STORMY_STEPS; i++) {
            disturb();
            step(FAULT_PERCENT);
        }
        for (int i = 0; i < CALM_STEPS_MAX && !open.isEmpty(); i++) {
            step(0);
        }
        assertEquals(
                List.of(),
                open.keySet().stream()
                        .map(job -> job + " " + engine.view().progress(job) + " " + engine.state(job))
                        .toList());
    }

    private void step(int faultPercent) {
        nowMs += STEP_MS;
        engine.runUntilIdle();
        workers.forEach(worker -> worker.step(nowMs, faultPercent));
        engine.runUntilIdle();
        List.copyOf(open.keySet()).stream()
                .filter(job -> ends.get(job).isDone())
                .forEach(this::onEnd);
    }

    private void onEnd(JobKey job) {
        assertEquals(Progress.Outcome.SUCCEEDED, ends.get(job).join().outcome(), job::toString);
        assertTrue(records.isDone(job), () -> job + " has succeeded with work undone");
        open.remove(job);
        if (random.nextBoolean()) {
            answer(engine.stop(job, true));
        }
    }

    private void disturb() {
        SimulatedWorker worker = workers.get(random.nextInt(workers.size()));
        Job job = open.isEmpty() ? null : List.copyOf(open.values()).get(random.nextInt(open.size()));
        switch (random.nextInt(job == null ? 1 : 60)) {
            case 0, 1 -> submitPipeline();
            case 2 -> worker.crash(random.nextBoolean() ? 0 : random.nextLong(40_000));
            case 3 -> worker.cut(random.nextLong(40_000));
            case 4, 5 -> engine.collect();
            case 6, 7 -> edit(job.withPriority(random.nextInt(45, 55)));
            case 8 -> grow(job);
            case 9, 10, 11 -> moveOneOf(job);
            default -> {}
        }
    }

    private void submitPipeline() {
        String name = "p" + pipelineCount++;
        Task plain = Task.of("run", "own", 100, 100);
        List<Job> jobs = List.of(
                job(name + "-fetch", 1, plain),
                job(name + "-render", 4, plain.withLimit(TaskRecords.LIMIT, 1)).afterSuccessOf(name + "-fetch"),
                job(name + "-publish", 2, plain).afterSuccessOf(name + "-fetch", name + "-render"));
        jobs.forEach(this::edit);
        jobs.forEach(job -> ends.put(job.key(), engine.finished(job.key())));
    }

    private static Job job(String id, int count, Task task) {
        return Job.batch(id, TaskGroup.of(TaskRecords.GROUP, count, task).withReschedule(SOON));
    }

    private void edit(Job job) {
        answer(engine.submit(job)).orElseThrow();
        open.put(job.key(), job);
        records.expect(job.key(), job.totalCount());
    }

    private void grow(Job job) {
        TaskGroup group = job.groups().get(0).withCount(job.totalCount() + 1);
        answer(engine.scale(job.key(), group.name(), group.count())).orElseThrow();
        open.put(job.key(), job.withGroups(List.of(group)));
        records.expect(job.key(), group.count());
    }

    /** A move is refused if no other node has room. */
    private void moveOneOf(Job job) {
        engine.view().allocations(job.key()).stream()
                .filter(row -> !row.isTerminal())
                .findFirst()
                .ifPresent(row -> answer(engine.move(row.id())));
    }

    private <T> T answer(CompletableFuture<T> future) {
        engine.runUntilIdle();
        for (int i = 0; i < 100 && !future.isDone(); i++) {
            nowMs += 10;
            engine.runUntilIdle();
        }
        assertTrue(future.isDone(), "the engine does not answer");
        return future.join();
    }
}
