package dev.steppe.fsm;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.apply.ApplyTx;
import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.Multiregion;
import dev.steppe.model.job.OnFailure;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Reschedule;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.placement.Progress;
import dev.steppe.model.rollout.RolloutVerb;
import dev.steppe.pipeline.DependentRelease;
import dev.steppe.pipeline.JobGate;
import dev.steppe.pipeline.OpenResumption;
import dev.steppe.pipeline.RunOutcomes;
import dev.steppe.state.Journal;
import dev.steppe.state.StateSamples;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Ends that reach more jobs than one entry has steps for. The test proposes the further parts, as a leader would. */
final class LargeReleaseTest {
    private static final Job ONE =
            Job.batch("one", TaskGroup.of("g", 1, Task.of("t", "exec", 10, 16)).withReschedule(Reschedule.NEVER));
    private static final JobKey FIRST = JobKey.of("first");
    private static final int COUNT = 2_500;
    /** An entry may finish a page beyond its steps. */
    private static final int JOBS_MAX = ApplyTx.STEPS_MAX / (1 + ApplyTx.JOB_STEPS) + 64;

    private FsmWorld world = new FsmWorld();

    @Test
    void aStopCancelsItsDependentsInParts() {
        fanOut();

        world.apply(new Command.StopJob(FIRST));

        assertEquals(3, finish());
        assertEquals(COUNT, count(this::isCanceled));
    }

    @Test
    void aCascadeGoesOnInPartsThatKeepItsOrigin() {
        world.submit(job("first"));
        submit(i -> job("job-" + i).afterSuccessOf(i == 0 ? "first" : "job-" + (i - 1)));
        world.apply(new Command.StopJob(FIRST));
        long index = world.index();
        world.view();

        world.apply(new Command.SettleDependencies(List.of()));

        assertTrue(DependentRelease.isAnyOpenOf(world.state(), index));
        assertTrue(DependentRelease.isAnyOpenUpTo(world.state(), index));
        assertFalse(DependentRelease.isAnyOpenUpTo(world.state(), index - 1));
        finish();
        assertEquals(COUNT, count(this::isCanceled));
    }

    @Test
    void aSuccessReleasesAllEvenIfItsOutcomeIsForgottenMeanwhile() {
        fanOut();
        succeed();
        assertTrue(count(this::isFree) <= JOBS_MAX);
        world.view();

        world.apply(new Command.PurgeJob(FIRST, 0));
        world.view();
        world.apply(new Command.ForgetOutcomes(List.of(FIRST), world.index()));
        assertNull(RunOutcomes.last(world.state(), FIRST));

        finish();
        assertEquals(COUNT, count(this::isFree));
    }

    @Test
    void theJobsThatACancellationHasNotReachedAwaitANewRun() {
        fanOut();
        world.apply(new Command.StopJob(FIRST));
        long canceledCount = count(this::isCanceled);

        world.submit(job("first"));

        finish();
        assertEquals(canceledCount, count(this::isCanceled));
        succeed();
        finish();
        assertEquals(COUNT - canceledCount, count(this::isFree));
    }

    @Test
    void aWithdrawnRunCancelsAllItsDependentsAlthoughTheRunBeforeHasSucceeded() {
        world.submit(job("first"));
        succeed();
        stage("changed", 1, "r1");
        submit(i -> job("job-" + i).afterSuccessOf("first"));

        world.move(RolloutVerb.UNSTAGE, "r1", FIRST, 1);

        finish();
        assertEquals(COUNT, count(this::isCanceled));
    }

    @Test
    void aFailureCancelsAllEvenIfItsOutcomeIsForgottenMeanwhile() {
        fanOut();
        world.apply(new Command.PurgeJob(FIRST, 0));
        world.view();
        world.apply(new Command.ForgetOutcomes(List.of(FIRST), world.index()));
        assertNull(RunOutcomes.last(world.state(), FIRST));
        assertTrue(count(this::isCanceled) < COUNT);

        finish();

        assertEquals(COUNT, count(this::isCanceled));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSuccessReleasesNoMoreJobsOnceANewRunWasStopped(boolean isPurged) {
        fanOut();
        succeed();
        long freeCount = count(this::isFree);
        world.view();
        world.submit(FsmWorld.withEnv(job("first"), "changed"));
        world.apply(isPurged ? new Command.PurgeJob(FIRST, 0) : new Command.StopJob(FIRST));
        assertTrue(freeCount + count(this::isCanceled) < COUNT);

        finish();

        assertEquals(COUNT - freeCount, count(this::isCanceled));
    }

    /** A service has no runs, so it tells nothing about the success. A batch job has begun a new run. */
    @ParameterizedTest
    @CsvSource({"SERVICE, true", "BATCH, false"})
    void aForgottenSuccessCountsUnlessAStoppedJobOfTheSameIdHasRuns(JobType type, boolean isReleased) {
        fanOut();
        submit(i -> job("more-" + i).afterSuccessOf("first"));
        world.submit(job("very-last").afterSuccessOf("first"));
        succeed();
        world.view();
        world.apply(new Command.PurgeJob(FIRST, 0));
        world.view();
        world.apply(new Command.ForgetOutcomes(List.of(FIRST), world.index()));
        world.submit(job("first").withType(type));
        place();
        world.apply(new Command.StopJob(FIRST));
        assertWaits("very-last");

        finish();

        assertEquals(isReleased, isFree(JobKey.of("very-last")));
    }

    @Test
    void aReleaseEndsAtOnceWhenANewRunHasBegun() {
        fanOut();
        submit(i -> job("more-" + i).afterSuccessOf("first"));
        submit(i -> job("yet-more-" + i).afterSuccessOf("first"));
        world.apply(new Command.StopJob(FIRST));
        world.submit(job("first"));

        world.apply(new Command.SettleDependencies(List.of()));

        assertNull(DependentRelease.first(world.state()));
    }

    @Test
    void aWithdrawalCancelsOnlyTheJobsThatAwaitedTheSuccessOfTheStagedRun() {
        world.submit(job("first"));
        world.submit(job("waits-before").afterSuccessOf("first"));
        stage("changed", 1, "r1");
        world.submit(job("waits-for-end").afterEndOf("first"));
        submit(i -> job("job-" + i).afterSuccessOf("first"));
        world.move(RolloutVerb.UNSTAGE, "r1", FIRST, 1);
        assertTrue(count(this::isCanceled) < COUNT);
        world.submit(job("waits-after").afterSuccessOf("first"));

        finish();

        assertEquals(COUNT, count(this::isCanceled));
        List.of("waits-before", "waits-for-end", "waits-after").forEach(this::assertWaits);
    }

    @Test
    void aWithdrawalCancelsNothingWhileAnEarlierRunIsStillStaged() {
        world.submit(job("first"));
        stage("changed", 1, "r1");
        stage("changed again", 2, "r2");
        world.submit(job("next").afterSuccessOf("first"));

        world.move(RolloutVerb.UNSTAGE, "r2", FIRST, 2);
        assertWaits("next");

        world.move(RolloutVerb.UNSTAGE, "r1", FIRST, 1);
        assertTrue(isCanceled(JobKey.of("next")));
    }

    @Test
    void aDependentThatWasStoppedIsNotCanceled() {
        world.submit(job("first"));
        world.submit(job("next").afterSuccessOf("first"));
        world.apply(new Command.StopJob(JobKey.of("next")));

        world.apply(new Command.StopJob(FIRST));

        assertFalse(isCanceled(JobKey.of("next")));
        assertEquals("", JobGate.of(world.state(), JobKey.of("next")).failed());
    }

    @Test
    void oneEntryCancelsAllAtLevel4() {
        world = FsmWorld.atLevel(4);
        fanOut();

        world.apply(new Command.StopJob(FIRST));

        assertEquals(COUNT, count(this::isCanceled));
    }

    @Test
    void anEditLeavesTheRowsOfOpenDependenciesAsTheyAre() {
        submit(i -> job("job-" + i));
        Job last = job("last")
                .afterSuccessOf(
                        IntStream.range(0, COUNT).mapToObj(i -> "job-" + i).toArray(String[]::new));
        world.submit(last);
        world.view();

        world.submit(last.withPriority(60));

        assertTrue(world.view().journal().keys().size() < 5);
        assertEquals(COUNT, JobGate.of(world.state(), last.key()).openCount());
    }

    @Test
    void dropsRowsOfUnfinishedWorkThatCannotBeRead() {
        world.write(
                Write.put(DependentRelease.TABLE.storedKey("x"), Opaque.of("?"), 0),
                Write.put(OpenResumption.TABLE.storedKey(""), Opaque.of("?"), 0));

        world.apply(new Command.SettleDependencies(List.of()));

        assertEquals(List.of(), world.state().keyValues("", "", 9));
    }

    /** Applies parts until none is left. Checks the size of the last entry and of each part; returns their number. */
    private int finish() {
        for (int entryCount = 1; ; entryCount++) {
            Journal journal = world.view().journal();
            assertTrue(
                    journal.jobs().size() <= JOBS_MAX + 1,
                    "jobs: " + journal.jobs().size());
            assertTrue(
                    journal.keys().size() <= 5 * (ApplyTx.STEPS_MAX + 64),
                    "keys: " + journal.keys().size());
            if (DependentRelease.first(world.state()) == null) {
                return entryCount;
            }
            assertTrue(entryCount < 20, "the release does not end");
            world.apply(new Command.SettleDependencies(List.of()));
        }
    }

    /** Stages a version of the first job that would begin a run. */
    private void stage(String env, long version, String rolloutId) {
        Job changed = FsmWorld.withEnv(job("first"), env);
        var regions = FsmWorld.overRegions(changed).multiregion().regions();
        world.stage(changed.withMultiregion(new Multiregion(0, OnFailure.DEFAULT, regions)), version, rolloutId);
    }

    private void assertWaits(String id) {
        assertFalse(world.state().job(JobKey.of(id)).stopped(), id);
        assertEquals(1, JobGate.of(world.state(), JobKey.of(id)).openCount(), id);
    }

    private void fanOut() {
        world.submit(job("first"));
        submit(i -> job("job-" + i).afterSuccessOf("first"));
    }

    private void submit(IntFunction<Job> jobs) {
        IntStream.range(0, COUNT).mapToObj(jobs).forEach(world::submit);
        world.view();
    }

    private void succeed() {
        place();
        world.report(world.state().allocationsOfJob(FIRST).get(0), ClientStatus.COMPLETE, Health.UNKNOWN);
    }

    private void place() {
        world.nodes(StateSamples.node("n1", 1_000));
        long version = world.state().job(FIRST).version();
        Plan.Place place = new Plan.Place("g", 0, "n1", world.state().node("n1").specIndex(), version, false, null, 0);
        long evalId = world.state().lastEvaluationOf(FIRST).id();
        world.commitFully(world.plan(evalId, FIRST, List.of(place), List.of(), Plan.DeploymentChange.NONE));
    }

    private long count(Predicate<JobKey> condition) {
        return IntStream.range(0, COUNT)
                .mapToObj(i -> JobKey.of("job-" + i))
                .filter(condition)
                .count();
    }

    private boolean isCanceled(JobKey job) {
        Progress end = RunOutcomes.last(world.state(), job);
        return end != null && end.outcome() == Progress.Outcome.CANCELED;
    }

    private boolean isFree(JobKey job) {
        return !world.state().job(job).stopped()
                && !JobGate.of(world.state(), job).isClosed();
    }

    private static Job job(String id) {
        return ONE.named(JobKey.of(id), id);
    }
}
