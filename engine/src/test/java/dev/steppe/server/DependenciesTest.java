package dev.steppe.server;

import static dev.steppe.server.ManualEngine.batch;
import static dev.steppe.server.ManualEngine.node;
import static dev.steppe.server.ManualEngine.service;
import static dev.steppe.server.ManualEngine.task;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.api.AllocationReport;
import dev.steppe.api.Engine;
import dev.steppe.api.EngineAnswer;
import dev.steppe.api.EngineConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Lineage;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Reschedule;
import dev.steppe.model.node.DrainSpec;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.JobState;
import dev.steppe.model.placement.Progress;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Batch jobs that await others. */
final class DependenciesTest {
    private final ManualEngine manual = new ManualEngine();
    private final Engine engine = manual.engine;

    @AfterEach
    void close() {
        manual.close();
    }

    private static Job job(String id) {
        return batch(id, 1, task());
    }

    @BeforeEach
    void register() {
        manual.register(node("a"));
    }

    @Test
    void waitsForAllAndSaysWhatIsLeft() {
        Job last = job("last").afterSuccessOf("one").afterEndOf("two");
        manual.done(engine.submitAll(List.of(job("one"), job("two"), last)));
        assertEquals(List.of("the success of job one", "the end of job two"), manual.waitsFor("last"));
        assertEquals(List.of(JobState.Reason.DEPENDENCIES), manual.reasons("last"));
        assertFalse(manual.done(engine.explain(job("other").afterEndOf("one"))).isComplete());
        manual.complete("one");
        assertTrue(manual.done(engine.explain(job("other").afterEndOf("one"))).isComplete());
        manual.must(engine.stop(JobKey.of("one"), true));
        manual.submit(last.withPriority(60));
        assertEquals(List.of("the end of job two"), manual.waitsFor("last"));
        manual.fail("two");
        assertEquals(1, manual.live("last").size());
        assertEquals(List.of(), engine.queue().jobs());
    }

    @Test
    void cancelsAllBehindAFailureUntilTheyAreSubmittedAgain() {
        Job second = job("second").afterSuccessOf("first");
        manual.submit(
                job("first"),
                second,
                job("third").afterSuccessOf("second"),
                job("cleanup").afterEndOf("third"));
        CompletableFuture<Progress> end = engine.finished(JobKey.of("third"));
        manual.fail("first");
        assertEquals(Progress.Outcome.CANCELED, manual.done(end).outcome());
        assertEquals("second", end.join().failedDependency());
        assertEquals(1, manual.live("cleanup").size());
        manual.submit(job("late").afterSuccessOf("first"));
        assertEquals(Progress.Outcome.CANCELED, manual.progress("late").outcome());

        manual.must(engine.retry(manual.progress("first").failed().get(0)));
        manual.submit(second);
        assertEquals(List.of(), manual.live("second"));
        manual.complete("first");
        assertEquals(1, manual.live("second").size());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void cancelsAJobWhoseDependencyIsStopped(boolean purges) {
        manual.submit(job("first"), job("second").afterSuccessOf("first"));
        manual.must(engine.stop(JobKey.of("first"), purges));
        assertEquals(Progress.Outcome.CANCELED, manual.progress("second").outcome());
    }

    @Test
    void nothingWaitsInAJobThatHasEnded() {
        manual.submit(job("first"), job("second").afterSuccessOf("first"));
        assertEquals(
                "unfinished: 0 succeeded, 0 running, 1 waiting, 0 failed, 0 drained",
                manual.progress("second").toString());
        manual.fail("first");
        assertEquals(
                "canceled after first: 0 succeeded, 0 running, 1 left undone, 0 failed, 0 drained",
                manual.progress("second").toString());

        manual.submit(job("slow"), job("third").afterSuccessOf("slow"));
        manual.must(engine.stop(JobKey.of("third"), false));
        assertEquals(
                "stopped: 0 succeeded, 0 running, 1 left undone, 0 failed, 0 drained",
                manual.progress("third").toString());
    }

    @Test
    void refusesCyclesUnknownJobsAndServices() {
        manual.submit(job("a"), job("b").afterEndOf("a"), job("c").afterSuccessOf("b"), service("web", 1, task()));
        assertEquals(
                "these jobs would await each other in a cycle: a -> c -> b -> a; remove a dependency",
                manual.refusal(engine.submit(job("a").afterSuccessOf("c"))));
        assertTrue(manual.refusal(engine.submit(job("d").afterEndOf("d"))).contains("await itself"));
        assertEquals(
                "job default/d awaits job default/x, which does not exist; submit that job first",
                manual.refusal(engine.submit(job("d").afterEndOf("x"))));
        assertTrue(manual.refusal(engine.submit(job("d").afterEndOf("web"))).contains("does not run to an end"));
        assertTrue(manual.refusal(engine.submit(service("d", 1, task()).afterEndOf("a")))
                .contains("for batch jobs"));
    }

    @Test
    void collectsNoJobThatWaitsOrIsAwaited() {
        manual.submit(job("first"), job("second").afterSuccessOf("first"), job("other"));
        manual.complete("other");
        manual.must(engine.drain("a", DrainSpec.atOnce()));
        engine.collect();
        IntStream.range(0, 10).forEach(second -> manual.pass(1_000));
        assertEquals(
                List.of("first", "second"),
                engine.view().jobs().stream().map(job -> job.key().id()).toList());
    }

    @Test
    void goesOnAfterARestart(@TempDir Path directory) {
        try (ManualEngine durable = new ManualEngine(EngineConfig.builder().directory(directory))) {
            durable.register(node("a"));
            durable.submit(job("first"), job("second").afterSuccessOf("first"));
            durable.restart();
            assertEquals(List.of("the success of job first"), durable.waitsFor("second"));
            durable.complete("first");
            assertEquals(1, durable.live("second").size());
        }
    }

    @Test
    void awaitsDrainedWorkUntilItIsRetried() {
        manual.submit(
                job("first"),
                job("second").afterSuccessOf("first"),
                job("cleanup").afterEndOf("first"));
        manual.register(node("b"));
        manual.must(engine.drain("a", DrainSpec.atOnce()));
        assertEquals(List.of("the success of job first"), manual.waitsFor("second"));
        assertEquals(List.of("the end of job first"), manual.waitsFor("cleanup"));

        manual.must(engine.retry(manual.progress("first").drained().get(0)));
        manual.complete("first");

        assertEquals(List.of("b"), manual.nodesOf("second"));
        assertEquals(List.of("b"), manual.nodesOf("cleanup"));
    }

    @Test
    void aFailedJobEndsOnlyWhenItsDrainedWorkHasShutDown() {
        TaskGroup once = TaskGroup.of("g", 2, task()).withReschedule(Reschedule.NEVER);
        manual.submit(Job.batch("first", once), job("cleanup").afterEndOf("first"));
        manual.start("first");
        List<Allocation> rows = manual.live("first");
        manual.report(rows.subList(0, 1), id -> AllocationReport.failed(id, "broken"));
        manual.must(engine.drain("a", DrainSpec.atOnce()));
        manual.register(node("b"));
        assertEquals(List.of("the end of job first"), manual.waitsFor("cleanup"));

        manual.report(rows.subList(1, 2), AllocationReport::complete);

        assertEquals(List.of("b"), manual.nodesOf("cleanup"));
    }

    @Test
    void stopsTheWaitingJobOnlyWhenItsDependencyHasUsedUpItsAttempts() {
        manual.submit(
                Job.batch("first", TaskGroup.of("g", 1, task())), job("second").afterSuccessOf("first"));
        manual.fail("first");
        assertEquals(List.of("the success of job first"), manual.waitsFor("second"));
        manual.pass(6_000);

        manual.fail("first");

        assertTrue(engine.view().job(JobKey.of("second")).orElseThrow().stopped());
        assertEquals(List.of(), engine.view().allocations(JobKey.of("second")));
    }

    @Test
    void takesNoNewJobForThePurgedJobThatItAwaits() {
        manual.submit(job("first"), job("second").afterSuccessOf("first"));

        CompletableFuture<EngineAnswer> purge = engine.stop(JobKey.of("first"), true);
        manual.submit(job("first"));
        manual.must(purge);

        assertEquals(Progress.Outcome.CANCELED, manual.progress("second").outcome());
    }

    @Test
    void awaitsTheJobOfItsOwnNamespace() {
        manual.submit(job("first"));
        Job stranger = job("second").afterEndOf("first").named(new JobKey("other", "second"), "second");
        assertTrue(manual.refusal(engine.submit(stranger)).contains("awaits job other/first, which does not exist"));

        manual.submit(job("first").named(new JobKey("other", "first"), "first"), stranger);
        manual.complete("first");

        assertEquals(List.of(), engine.view().allocations(stranger.key()));
    }

    @Test
    void refusesToAwaitAPeriodicJob() {
        Lineage.Periodic hourly = new Lineage.Periodic(true, List.of("0 * * * *"), false, "UTC");
        manual.submit(job("hourly").withLineage(new Lineage(hourly, null, "", false)));
        assertTrue(manual.refusal(engine.submit(job("second").afterEndOf("hourly")))
                .contains("does not run to an end"));
    }
}
