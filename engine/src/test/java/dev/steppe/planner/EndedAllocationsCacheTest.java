package dev.steppe.planner;

import static dev.steppe.planner.PlannerFixture.service;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;

import dev.steppe.claim.Claims;
import dev.steppe.claim.QueuePosition;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.History;
import dev.steppe.pipeline.BatchRun;
import dev.steppe.reconcile.AllocationColumns;
import dev.steppe.reconcile.EndedAllocations;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class EndedAllocationsCacheTest {
    private final PlannerFixture region = new PlannerFixture();
    private final EndedAllocationsCache cache = new EndedAllocationsCache();

    private Job place(JobType type, int count) {
        region.nodes(100);
        Job job = service("work", count, 1).withType(type);
        region.commit(region.attempt(job));
        return job;
    }

    private EndedAllocations known(Job job, long firstOfRun) {
        EndedAllocations ended = cache.of(region.version(job), new BatchRun(firstOfRun), region.view());
        new AllocationColumns(region.view().cursorOfJob(job.key()), ended);
        return ended;
    }

    @ParameterizedTest
    @CsvSource({"BATCH, 64, true", "BATCH, 63, false", "SERVICE, 64, false"})
    void remembersOnlyLargeBatchJobs(JobType type, int count, boolean isRemembered) {
        Job job = place(type, count);
        assertEquals(isRemembered, known(job, 0) == known(job, 0));
    }

    @Test
    void forgetsAJobWithItsRunItsVersionOrAChangeOfWhatHasEnded() {
        Job job = place(JobType.BATCH, 64);
        Allocation first = region.live(job).get(0);
        EndedAllocations before = known(job, 0);
        region.report(first, ClientStatus.COMPLETE);
        assertSame(before, known(job, 0));

        History.Transition force = new History.Transition(false, false, true, false);
        Allocation forced = region.view().allocation(first.id()).toBuilder()
                .history(History.NONE.withTransition(force))
                .modifyIndex(region.view().index() + 1)
                .build();
        assertNotSame(
                before,
                cache.of(region.version(job), new BatchRun(0), region.viewWith(tx -> tx.putAllocation(forced))));

        before = known(job, 0);
        assertNotSame(before, known(job, 1));

        before = known(job, 1);
        region.world.submit(job.withPriority(60));
        assertNotSame(before, known(job, 1));
    }

    @Test
    void aDryRunKnowsNothingOfTheOneBefore() {
        Job job = place(JobType.BATCH, 64);
        region.live(job).forEach(row -> region.report(row, ClientStatus.COMPLETE));
        Evaluation evaluation = region.world.requestEvaluation(job.key());
        dryRun(region.planner, evaluation, service("work", 1, 1).withType(JobType.BATCH));

        assertEquals(dryRun(region.planner.renewed(), evaluation, job), dryRun(region.planner, evaluation, job));
    }

    private Explanation dryRun(Planner planner, Evaluation evaluation, Job job) {
        JobVersion.Indexes stored = region.version(job).indexes();
        long index = region.view().index() + 1;
        JobVersion.Indexes indexes = new JobVersion.Indexes(stored.createIndex(), index, index, 0);
        JobVersion next = new JobVersion(job, 1, 1, job.hashCode(), false, false, 0, indexes);
        return planner.explain(evaluation, region.view(), next, Claims.NONE, QueuePosition.LAST);
    }
}
