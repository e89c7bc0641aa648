package dev.steppe.server;

import static dev.steppe.server.ManualEngine.batch;
import static dev.steppe.server.ManualEngine.node;
import static dev.steppe.server.ManualEngine.task;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.api.AllocationReport;
import dev.steppe.api.Engine;
import dev.steppe.api.EngineAnswer;
import dev.steppe.api.EngineConfig;
import dev.steppe.api.Resumption;
import dev.steppe.leader.Warnings;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.Dependency;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.DrainSpec;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.DependencyStatus;
import dev.steppe.model.placement.Progress;
import dev.steppe.model.placement.Progress.Outcome;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.model.retention.Retention;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Stored outcomes, joint submissions and resumed pipelines, as an embedder sees them. */
final class PipelinesTest {
    private static final Job SECOND = job("second").afterSuccessOf("first");
    private static final Job THIRD = job("third").afterSuccessOf("second");

    private final ManualEngine manual = new ManualEngine();
    private final Engine engine = manual.engine;

    @BeforeEach
    void register() {
        manual.register(node("a"));
    }

    @AfterEach
    void close() {
        manual.close();
    }

    @Test
    void keepsOutcomeAndMessageBeyondPurgeAndCollection() {
        manual.submit(job("good"), job("bad"), job("cut"));
        manual.complete("good");
        manual.fail("bad");
        manual.must(engine.stop(JobKey.of("bad"), true));
        manual.must(engine.stop(JobKey.of("cut"), true));
        collect();

        assertEquals(List.of(), engine.view().jobs());
        Progress bad = manual.done(engine.finished(JobKey.of("bad")));
        assertEquals(List.of(Outcome.FAILED, "out of memory"), List.of(bad.outcome(), bad.message()));
        assertEquals(Outcome.STOPPED, outcome("cut"));
        manual.submit(job("next").afterSuccessOf("good"), job("late").afterSuccessOf("bad"));
        assertEquals(List.of("next"), running());
        assertEquals(
                "it was canceled, because job bad did not succeed",
                manual.progress("late").message());
    }

    @Test
    void aFailedJobKeepsItsOutcomeAndAllItsFailuresWhenItIsStopped() {
        manual.submit(batch("first", 2, task()));
        manual.fail("first");

        manual.must(engine.stop(JobKey.of("first")));

        assertEquals(Outcome.FAILED, outcome("first"));
        assertEquals(2, manual.progress("first").failed().size());
    }

    @Test
    void aDrainNeitherCancelsNorReleasesTheDependents() {
        manual.submit(job("first"), SECOND, job("cleanup").afterEndOf("first"));

        manual.must(engine.drain("a", DrainSpec.atOnce()));
        manual.pass(1_000);

        assertEquals(Outcome.DRAINED, outcome("first"));
        for (String id : List.of("second", "cleanup")) {
            assertEquals(1, dependencies(id).awaitedCount());
            assertEquals(Outcome.UNFINISHED, manual.progress(id).outcome());
        }
    }

    @Test
    void reopensARunForARetryAndForAHigherCount() {
        manual.submit(job("first"));
        manual.fail("first");
        manual.must(engine.hold(JobKey.of("first")));
        manual.must(engine.retry(manual.progress("first").failed().get(0)));
        assertEquals(Optional.empty(), engine.view().outcome(JobKey.of("first")));
        manual.must(engine.release(JobKey.of("first")));
        manual.complete("first");
        assertEquals(Outcome.SUCCEEDED, outcome("first"));

        manual.must(engine.scale(JobKey.of("first"), "g", 2));
        manual.submit(SECOND);
        assertEquals(List.of("first"), running());
        runInOrder("first", "second");
    }

    @Test
    void followsTheRunThatSupersedesTheAwaitedOneButKeepsAMetDependency() {
        manual.submit(job("first"), SECOND, changed("first", "2"));
        manual.report(engine.view().stoppingOn("a"), AllocationReport::complete);
        runInOrder("first");

        manual.submit(changed("first", "3"), SECOND.withPriority(60));
        assertEquals(0, dependencies("second").awaitedCount());
        manual.submit(changed("second", "2").afterSuccessOf("first"));
        assertEquals(
                List.of(new DependencyStatus.Awaited("first", Dependency.SUCCESS)),
                dependencies("second").awaited());
    }

    @Test
    void cancelsAtTheStopButAwaitsTheEndOfTheTasks() {
        manual.submit(job("first"), SECOND, job("cleanup").afterEndOf("first"));
        manual.start("first");
        manual.must(engine.stop(JobKey.of("first")));
        assertEquals("first", dependencies("second").failedDependency());
        assertEquals(List.of(), running());

        manual.report(engine.view().stoppingOn("a"), AllocationReport::complete);
        assertEquals(List.of("cleanup"), running());
    }

    @Test
    void ordersAJointSubmissionAndRepeatsTheStepsBehindANewRun() {
        submitAll(THIRD, SECOND, job("first"), job("aside"));
        manual.complete("aside");
        runInOrder("first", "second", "third");
        submitAll(THIRD, SECOND, job("first"), job("aside"));
        assertEquals(List.of(), running());

        submitAll(THIRD, SECOND, changed("first", "2"), job("aside"));
        submitAll(THIRD, SECOND, changed("first", "2"), job("aside"));
        runInOrder("first", "second", "third");
        assertEquals(1, engine.view().job(THIRD.key()).orElseThrow().version());
    }

    @Test
    void completesASubmissionOfWhichOnlyTheFirstStepHadArrived() {
        submitAll(job("first"), SECOND, THIRD);
        runInOrder("first", "second");
        manual.submit(changed("first", "2"), SECOND);
        manual.complete("first");
        submitAll(SECOND, THIRD);
        assertEquals(List.of("third"), running());

        submitAll(changed("first", "2"), SECOND, THIRD);
        runInOrder("second", "third");
    }

    @Test
    void repeatsNothingWhenAFailedPipelineIsSubmittedUnchanged() {
        Job cleanup = job("cleanup").afterEndOf("second");
        submitAll(job("first"), SECOND, cleanup);
        manual.fail("first");
        manual.complete("cleanup");
        submitAll(job("first"), SECOND, cleanup);
        assertEquals(List.of(), running());

        submitAll(changed("first", "2"), SECOND, cleanup);
        runInOrder("first", "second", "cleanup");
    }

    @Test
    void submitsNoStepBehindARefusedJobOrInACycle() {
        manual.submit(job("first"));
        manual.complete("first");
        List<EngineAnswer> answers = manual.done(engine.submitAll(List.of(
                SECOND,
                job("first").withType(JobType.SERVICE),
                job("z").afterEndOf("x"),
                job("x").afterEndOf("y"),
                job("y").afterEndOf("x"))));

        assertEquals(
                List.of(
                        RefusalCode.DEPENDENCY_REFUSED,
                        RefusalCode.JOB_TYPE_CHANGED,
                        RefusalCode.DEPENDENCY_REFUSED,
                        RefusalCode.DEPENDENCY_CYCLE,
                        RefusalCode.DEPENDENCY_CYCLE),
                answers.stream().map(PipelinesTest::codeOf).toList());
        assertEquals(1, engine.view().jobs().size());
    }

    @Test
    void refusesACycleThroughAJobThatWasPurged() {
        manual.submit(job("first"), SECOND);
        manual.must(engine.stop(JobKey.of("first"), true));
        assertEquals(
                RefusalCode.DEPENDENCY_CYCLE,
                codeOf(manual.done(engine.submit(job("first").afterEndOf("second")))));
    }

    @Test
    void aStoppedJobOutsideAPipelineKeepsItsFinishedWorkWhileItStays() {
        Retention shortForRows = new Retention(1_000, 1_000, 1_000, 3_600_000, 1_000, 3_600_000);
        JobKey key = JobKey.of("array");
        try (ManualEngine own =
                new ManualEngine(EngineConfig.builder().inMemory().retention(shortForRows))) {
            own.register(node("a"));
            own.submit(batch("array", 3, task()));
            own.report(own.live("array").subList(0, 2), AllocationReport::complete);
            own.must(own.engine.stop(key));
            own.report(own.engine.view().stoppingOn("a"), AllocationReport::complete);
            IntStream.range(0, 60).forEach(step -> own.pass(1_000));

            own.done(own.engine.resumePipeline(key));

            assertEquals(
                    List.of(2),
                    own.live("array").stream().map(row -> row.slot().ordinal()).toList());
        }
    }

    @Test
    void resumesWhatFailedOrWasCanceledFromAnyJobEvenOneThatWasCollected() {
        Job array = batch("second", 3, task()).afterSuccessOf("first");
        submitAll(job("root"), job("first").afterSuccessOf("root"), array, THIRD, job("alone"));
        manual.fail("alone");
        runInOrder("root", "first");
        manual.report(manual.live("second").subList(0, 2), AllocationReport::complete);
        manual.fail("second");
        collect();
        assertEquals(2, engine.view().jobs().size());

        assertEquals(List.of("second", "third"), resume("root"));
        assertEquals(2, manual.live("second").get(0).slot().ordinal());
        assertEquals(1, manual.live("second").size());
        runInOrder("second", "third");
        assertEquals(List.of(), resume("third"));
    }

    @Test
    void resumesAStoppedJobWithoutItsFinishedWork() {
        manual.submit(batch("first", 2, task()), SECOND);
        manual.report(manual.live("first").subList(0, 1), AllocationReport::complete);
        manual.must(engine.stop(JobKey.of("first")));
        manual.report(engine.view().stoppingOn("a"), AllocationReport::complete);
        collect();

        assertEquals(List.of("first", "second"), resume("second"));
        assertEquals(1, manual.live("first").size());
        runInOrder("first", "second");
    }

    @Test
    void keepsTheFinishedWorkOfAStoppedJobThatIsScaled() {
        manual.submit(batch("first", 2, task()));
        manual.report(manual.live("first").subList(0, 1), AllocationReport::complete);
        manual.must(engine.stop(JobKey.of("first")));
        manual.must(engine.scale(JobKey.of("first"), "g", 3));

        assertEquals(List.of("first"), resume("first"));
        assertEquals(2, manual.live("first").size());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void keepsTheSuccessOfAStoppedJobThatIsScaled(int count) {
        manual.submit(job("first"));
        manual.complete("first");
        manual.must(engine.stop(JobKey.of("first")));
        manual.must(engine.scale(JobKey.of("first"), "g", count));

        assertEquals(Progress.Outcome.SUCCEEDED, manual.progress("first").outcome());
        assertEquals(List.of(), resume("first"));
    }

    /** The resumption has the second job await the first anew, although half of its work is of the older input. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void repeatsAResumedStepWhoseFinishedWorkHadAnOlderInput(boolean hasInputEnded) {
        Job array = batch("second", 2, task()).afterSuccessOf("first");
        submitAll(job("first"), array);
        manual.complete("first");
        manual.report(manual.live("second").subList(0, 1), AllocationReport::complete);
        manual.fail("second");
        manual.submit(changed("first", "2"));
        manual.fail("first");
        assertEquals(List.of("first", "second"), resume("first"));
        if (hasInputEnded) {
            manual.complete("first");
        }

        submitAll(changed("first", "2"), array);
        manual.complete("first");
        List<Allocation> repeated = manual.live("second");
        assertEquals(2, repeated.size());
        submitAll(changed("first", "2"), array);
        assertEquals(repeated, manual.live("second"));
    }

    @Test
    void resumesWithFreshAttemptsAndOrdersAFailedCleanupAgain() {
        manual.submit(
                Job.batch("first", TaskGroup.of("g", 1, task())), job("cleanup").afterEndOf("first"));
        for (int round = 0; round < 2; round++) {
            manual.fail("first");
            manual.pass(6_000);
            assertEquals(List.of("first"), running());
            manual.fail("first");
            manual.fail("cleanup");
            assertEquals(List.of("cleanup", "first"), resume("first"));
        }
        runInOrder("first", "cleanup");
    }

    @Test
    void resumesDrainedWorkAndASysbatchJobWhereItFailed() {
        manual.register(node("b"));
        manual.submit(job("first").withType(JobType.SYSBATCH), SECOND);
        manual.report(manual.live("first").subList(0, 1), AllocationReport::complete);
        List<String> failedOn = manual.nodesOf("first");
        manual.fail("first");
        assertEquals(List.of("first", "second"), resume("first"));
        assertEquals(failedOn, manual.nodesOf("first"));
        manual.complete("first");

        manual.must(engine.drain(manual.nodesOf("second").get(0), DrainSpec.atOnce()));
        assertEquals(Outcome.DRAINED, outcome("second"));
        assertEquals(List.of("second"), resume("first"));
        runInOrder("second");
    }

    @Test
    void namesThePurgedStepThatAPipelineNeeds() {
        manual.submit(job("first"), SECOND);
        manual.must(engine.stop(JobKey.of("first"), true));
        assertEquals(
                "job default/first has not succeeded, and was purged or collected; submit it again, and then resume the"
                        + " pipeline",
                manual.refusal(engine.resumePipeline(SECOND.key()).thenApply(Resumption::answer)));

        manual.submit(job("first"));
        assertEquals(List.of("second"), resume("second"));
        runInOrder("first", "second");
    }

    @Test
    void namesTheStepThatCannotGoOnWithACountOfZero() {
        manual.submit(job("first"), SECOND);
        manual.must(engine.scale(JobKey.of("first"), "g", 0));
        assertEquals(
                "job default/first cannot be resumed: a group was scaled to 0 before its work was done; raise its count,"
                        + " and then resume",
                manual.refusal(engine.resumePipeline(SECOND.key()).thenApply(Resumption::answer)));

        manual.must(engine.scale(JobKey.of("first"), "g", 1));
        assertEquals(List.of("second"), resume("second"));
        runInOrder("first", "second");
    }

    @Test
    void resumesNothingWhileTheRegionRejectsJobs() {
        manual.submit(job("first"), SECOND);
        manual.fail("first");
        SchedulerConfig usual = SchedulerConfig.DEFAULT;

        var rejection =
                engine.configure(new SchedulerConfig(usual.algorithm(), usual.preemption(), false, true, false));
        var resumption = engine.resumePipeline(SECOND.key());

        manual.must(rejection);
        assertEquals(RefusalCode.JOBS_REJECTED, codeOf(manual.done(resumption).answer()));
        manual.must(engine.configure(usual));
        assertEquals(List.of("first", "second"), resume("second"));
    }

    @Test
    void aJobWithTheKeyOfAPurgedStepIsNoPartOfItsPipeline() {
        manual.submit(job("first"), SECOND, job("other").afterSuccessOf("first"));
        manual.complete("first");
        manual.fail("other");
        manual.must(engine.stop(SECOND.key(), true));
        manual.submit(job("second"));
        manual.must(engine.stop(SECOND.key()));

        assertEquals(List.of("other"), resume("first"));
    }

    @Test
    void logsAMisspeltDependencyOnce() {
        var meta = new TreeMap<>(Map.of("steppe_after_sucess", "first"));
        Job left = job("left").withMeta(meta);
        Job right = job("right").withMeta(meta);

        assertEquals(
                List.of("job default/left: meta has steppe_after_sucess, which is no setting and only a label; did you"
                        + " mean steppe_after_success?"),
                Warnings.of(() -> manual.submit(left, right)));
    }

    @Test
    void resumesNeitherAServiceNorAnUnknownJob() {
        manual.submit(ManualEngine.service("web", 1, task()));
        assertEquals(
                RefusalCode.NOT_RESUMABLE,
                codeOf(manual.done(engine.resumePipeline(JobKey.of("web"))).answer()));
        assertEquals(
                RefusalCode.JOB_NOT_FOUND,
                codeOf(manual.done(engine.resumePipeline(JobKey.of("x"))).answer()));
    }

    private static Job job(String id) {
        return batch(id, 1, task());
    }

    private static Job changed(String id, String revision) {
        return batch(id, 1, task().withEnv(new TreeMap<>(Map.of("REVISION", revision))));
    }

    private static RefusalCode codeOf(EngineAnswer answer) {
        return ((EngineAnswer.Refused) answer).code();
    }

    private void submitAll(Job... jobs) {
        manual.done(engine.submitAll(List.of(jobs))).forEach(EngineAnswer::orElseThrow);
    }

    private List<String> resume(String id) {
        Resumption resumption = manual.done(engine.resumePipeline(JobKey.of(id)));
        resumption.answer().orElseThrow();
        return resumption.jobs().stream().map(JobKey::id).toList();
    }

    private List<String> running() {
        return engine.view().allocationsOn("a").stream()
                .map(row -> row.slot().job().id())
                .distinct()
                .toList();
    }

    /** Each job runs alone, and succeeds. */
    private void runInOrder(String... ids) {
        for (String id : ids) {
            assertEquals(
                    List.of(id),
                    engine.view().jobs().stream()
                            .map(job -> job.key().id())
                            .filter(other -> !manual.live(other).isEmpty())
                            .toList());
            manual.complete(id);
            assertEquals(Outcome.SUCCEEDED, outcome(id));
        }
    }

    private Outcome outcome(String id) {
        return engine.view().outcome(JobKey.of(id)).orElseThrow().outcome();
    }

    private DependencyStatus dependencies(String id) {
        return engine.view().dependencies(JobKey.of(id)).orElseThrow();
    }

    private void collect() {
        assertTrue(engine.collect());
        IntStream.range(0, 5).forEach(step -> manual.pass(100));
    }
}
