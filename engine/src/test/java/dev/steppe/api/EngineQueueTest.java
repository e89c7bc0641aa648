package dev.steppe.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.steppe.base.OperatingFault;
import dev.steppe.model.config.ReservationConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Reschedule;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.JobState;
import dev.steppe.model.placement.QueueStatus;
import dev.steppe.model.placement.QuotaShortage;
import dev.steppe.model.placement.Usage;
import dev.steppe.model.quota.QuotaLimit;
import dev.steppe.model.quota.QuotaStatus;
import dev.steppe.waiting.Eventually;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The queue through the embedding API. */
final class EngineQueueTest {
    private static final int CYCLES_PER_POLL = 1_000;

    @TempDir
    private Path directory;

    private Engine engine;

    @BeforeEach
    void open() throws OperatingFault {
        engine = Engine.open(EngineConfig.builder()
                .directory(directory)
                .threads(EngineThreads.INVOKED)
                .build());
        accept(engine.register(
                Node.of("n", "dc1", Resources.cores(4).memoryGib(64).diskGib(100))));
    }

    @AfterEach
    void close() {
        engine.close();
    }

    @Test
    void takesASettingAsTheFirstRequestOfANewRegionWheneverItComes() throws OperatingFault {
        for (int cycleCount = 0; cycleCount < 12; cycleCount++) {
            engine.close();
            engine = Engine.open(EngineConfig.builder()
                    .directory(directory.resolve("new-" + cycleCount))
                    .threads(EngineThreads.INVOKED)
                    .build());
            for (int i = 0; i < cycleCount; i++) {
                engine.doWork();
            }
            accept(engine.setWeight("other", 2));
        }
    }

    @Test
    void keepsANodeForAnImportantJobInANewRegion() {
        run(job("first", 1), job("large", 4).withPriority(90), job("small", 1));
        QueueStatus queue = engine.queue();
        assertEquals(
                List.of(
                        "number 1 of 2 in the queue of node pool default, waiting for cpu",
                        "number 2 of 2 in the queue of node pool default, waiting for its turn"),
                queue.jobs().stream().map(QueueStatus.WaitingJob::summary).toList());
        assertEquals(List.of("n"), queue.jobs().get(0).reserved().nodeIds());
        assertEquals(queue.jobs().get(1), queue.of(job("small", 1).key()).orElseThrow());
        DryRun later = await(engine.explain(job("later", 1).withPriority(60)));
        assertEquals(new QueueStatus.Place("default", 2, 3), later.queuePlace());
        assertEquals(List.of(), later.remedies(), "it asks for nothing that the node lacks");

        accept(engine.setReservation(ReservationConfig.OFF));
        workUntil(() -> !engine.view().allocations(JobKey.of("small")).isEmpty());
    }

    @Test
    void listsTheNamespaceWithTheSmallerShareFirst() {
        run(job("first", 4), job("old", 1), job("young", 1).named(new JobKey("other", "young"), "young"));
        accept(engine.setWeight("other", 2));
        assertEquals(
                List.of("young", "old"),
                engine.queue().jobs().stream()
                        .map(waiting -> waiting.job().id())
                        .toList());
    }

    @Test
    void settlesWhileARetryIsDelayedAndTellsWhatTheJobWaitsFor() {
        Reschedule later = new Reschedule(3, 86_400_000, 600_000, Reschedule.Growth.CONSTANT, 0, false);
        Job job = Job.batch("shot", job("shot", 1).groups().get(0).withReschedule(later));
        run(job);
        AllocationId failed = engine.view().allocations(job.key()).get(0).id();
        accept(engine.report("n", List.of(new AllocationReport(failed, ClientStatus.FAILED, Health.UNKNOWN))));
        workUntil(() -> engine.view().allocation(failed).orElseThrow().history().followUpEvalId() != 0);
        JobState state = await(engine.settled(job.key())).state();
        assertEquals(
                List.of(JobState.Reason.RESCHEDULE_DELAY),
                state.waits().stream().map(JobState.Wait::reason).toList());
        assertEquals(Optional.of(state), engine.state(job.key()));
        assertEquals(Optional.empty(), engine.state(JobKey.of("unknown")));
    }

    @Test
    void refusesASettingForABuiltInPool() {
        accept(engine.setReservation("gpu", ReservationConfig.after(Duration.ofMinutes(10))));
        assertInstanceOf(EngineAnswer.Refused.class, await(engine.setReservation("default", ReservationConfig.OFF)));
    }

    @Test
    void keepsAQuotaAndItsUsageOverARestart() throws OperatingFault {
        assertInstanceOf(EngineAnswer.Refused.class, await(engine.assignQuota("default", "team")));
        QuotaLimit limit = QuotaLimit.of(QuotaLimit.UNLIMITED, 1_024);
        accept(engine.putQuota("team", limit));
        accept(engine.assignQuota("default", "team"));
        run(job("first", 1));
        engine.close();
        open();

        run(job("second", 1));
        assertEquals(
                List.of(new QuotaStatus(
                        "team",
                        limit,
                        List.of("default"),
                        Usage.of(job("first", 1).groups().get(0)))),
                engine.quotas());
        assertEquals(
                new QuotaShortage("team", "memory exhausted (2048 needed > 1024 limit)"),
                await(engine.explain(job("third", 1))).groups().get(0).failure().quotaShortage());
        assertInstanceOf(EngineAnswer.Refused.class, await(engine.deleteQuota("team")));
        accept(engine.assignQuota("default", null));
        workUntil(() -> !engine.view().allocations(JobKey.of("second")).isEmpty());
        accept(engine.deleteQuota("team"));
    }

    @Test
    void forecastsThePlaceOfAPlannedJobByItsShare() {
        run(job("first", 4), job("old", 1), job("older", 1));
        accept(engine.setWeight("other", 2));
        DryRun planned = await(engine.explain(job("new", 1).named(new JobKey("other", "new"), "new")));
        assertEquals(new QueueStatus.Place("default", 1, 3), planned.queuePlace());
    }

    /** The fleet stays full, so neither job is planned again when the limit changes. */
    @Test
    void countsAsDemandWhatTheQuotaHasRoomForNow() {
        accept(engine.putQuota("team", QuotaLimit.of(QuotaLimit.UNLIMITED, 1_024)));
        accept(engine.assignQuota("default", "team"));
        run(job("first", 4), job("second", 1), job("third", 1));
        assertEquals(0, demandedCount());

        accept(engine.putQuota("team", QuotaLimit.of(QuotaLimit.UNLIMITED, 2_048)));
        assertEquals(1, demandedCount());
        assertEquals(List.of("a node with room"), engine.queue().jobs().get(0).waitsFor());
        accept(engine.assignQuota("default", null));
        assertEquals(2, demandedCount());

        run(job("fourth", 1));
        accept(engine.putQuota("team", QuotaLimit.of(QuotaLimit.UNLIMITED, 1_024)));
        accept(engine.assignQuota("default", "team"));
        assertEquals(0, demandedCount());
        assertEquals(
                List.of("cpu", "quota team: memory exhausted (2048 needed > 1024 limit)"),
                engine.queue().jobs().get(2).waitsFor());
    }

    private long demandedCount() {
        return engine.queue().demand().stream()
                .mapToLong(QueueStatus.Demand::allocationCount)
                .sum();
    }

    private static Job job(String id, int cores) {
        return Job.batch(
                id,
                TaskGroup.of("g", 1, Task.of("t", "exec", Resources.cores(cores).memoryGib(1))));
    }

    private void run(Job... jobs) {
        for (Job job : jobs) {
            accept(engine.submit(job));
            await(engine.settled(job.key()));
        }
    }

    private void accept(CompletableFuture<EngineAnswer> response) {
        assertInstanceOf(EngineAnswer.Accepted.class, await(response));
    }

    private <T> T await(CompletableFuture<T> response) {
        workUntil(response::isDone);
        return response.join();
    }

    private void workUntil(BooleanSupplier isDone) {
        Eventually.holds("the engine gets there", () -> {
            for (int cycle = 0; cycle < CYCLES_PER_POLL && !isDone.getAsBoolean(); cycle++) {
                engine.doWork();
            }
            return isDone.getAsBoolean();
        });
    }
}
