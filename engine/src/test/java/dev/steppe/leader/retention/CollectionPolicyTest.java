package dev.steppe.leader.retention;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.OnFailure;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Reschedule;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.DesiredStatus;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.History;
import dev.steppe.model.retention.Cutoffs;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.model.rollout.RolloutMembership;
import dev.steppe.model.rollout.StatusReason;
import dev.steppe.model.volume.Volume;
import dev.steppe.state.StateSamples;
import dev.steppe.state.StateStore;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The table of {@code engine/docs/operate/garbage-collection.md#what-may-go}, and the rows that are kept beyond it. */
final class CollectionPolicyTest {
    private static final long NOW_MS = 10_000_000;
    private static final Cutoffs ALL = new Cutoffs(100, 100, 100, 100, 100);
    private static final AllocationId FIRST = AllocationId.of(1, 1, 0);
    private static final AllocationId SECOND = AllocationId.of(1, 2, 0);

    private final StateStore store = new StateStore();

    @BeforeEach
    void registerANode() {
        store.tx().putNode(StateSamples.node("a", 1_000), NodeStatus.READY, 1);
    }

    @Test
    void keepsAFailedAllocationThatIsStillToBeReplaced() {
        put(job(true), false);
        assertEquals(false, isCollectable(failed(null, List.of()), true));
    }

    @Test
    void collectsAFailedAllocationThatWasReplaced() {
        put(job(true), false);
        assertEquals(true, isCollectable(failed(SECOND, List.of()), true));
    }

    @Test
    void collectsAFailedSystemAllocationWithoutAttemptsAfterTheInterval() {
        Job job = job(false).withType(JobType.SYSTEM);
        put(job, false);
        long intervalMs = job.groups().get(0).policies().reschedule().intervalMs();
        History.Attempt fresh = new History.Attempt(NOW_MS - intervalMs, null, "a", 0);
        History.Attempt old = new History.Attempt(NOW_MS - intervalMs - 1, null, "a", 0);
        assertEquals(false, isCollectable(failed(null, List.of(old, fresh)), true));
        assertEquals(true, isCollectable(failed(null, List.of(old)), true));
    }

    /** Without the row the group would lack an allocation, and a planner would place one against the policy. */
    @Test
    void keepsAFailedAllocationWithoutAttemptsWhileItCountsForItsGroup() {
        put(job(false), false);
        Allocation row = failed(null, List.of(new History.Attempt(0, null, "a", 0)));
        assertEquals(false, isCollectable(row, true));
        assertEquals(true, isCollectable(StateSamples.stopped(row, 4), true), "stopped ones are not counted");
    }

    @Test
    void keepsTheLastHolderOfANameWhileTheJobIsWanted() {
        put(job(false), false);
        Allocation row = failed(SECOND, List.of());
        assertEquals(false, isCollectable(row, false));
    }

    /** A planner also counts terminal canaries, and would place another one without the row. */
    @Test
    void keepsTheCanariesOfTheCurrentVersionUntilItsDeploymentIsSuccessful() {
        JobVersion job = put(job(true), false);
        Allocation ended = canary(FIRST, ClientStatus.COMPLETE);
        store.tx().putAllocation(ended);
        store.tx().putAllocation(canary(SECOND, ClientStatus.RUNNING));
        putCanaries(DeploymentStatus.RUNNING);
        assertEquals(false, rules().isCollectable(ended));
        assertEquals(true, rules().isCollectable(StateSamples.stopped(ended, 4)), "stopped ones are not counted");
        putCanaries(DeploymentStatus.SUCCESSFUL);
        assertEquals(true, rules().isCollectable(ended));
        putCanaries(DeploymentStatus.CANCELLED);
        store.tx().putJob(StateSamples.version(job.spec(), 1, 5));
        assertEquals(true, rules().isCollectable(ended), "another version is wanted");
    }

    /** Without such a row a planner would assume that the version was never placed, and create a deployment. */
    @Test
    void keepsTheLastOneOfTheCurrentVersionThatWasNotStopped() {
        JobVersion job = put(job(true), false);
        Allocation ended = canary(FIRST, ClientStatus.COMPLETE);
        store.tx().putAllocation(ended);
        Allocation younger = canary(SECOND, ClientStatus.LOST);
        store.tx().putAllocation(StateSamples.stopped(younger, 4));
        assertEquals(false, rules().isCollectable(ended));
        store.tx().putAllocation(younger);
        assertEquals(true, rules().isCollectable(ended));
        store.tx().putAllocation(StateSamples.stopped(younger, 4));
        store.tx().putJob(StateSamples.version(job.spec(), 1, 5));
        assertEquals(true, rules().isCollectable(ended), "another version is wanted");
    }

    private static Allocation canary(AllocationId id, ClientStatus client) {
        Allocation row = StateSamples.allocation(id, StateSamples.job("j", 1, 10), 0, "a", 3);
        Allocation.Status status = new Allocation.Status(DesiredStatus.RUN, client, Allocation.Health.UNKNOWN, "");
        return row.withOrigin(new Allocation.Origin(1, 0, 9, true), status, 3);
    }

    /** Stores deployment 9 of version 0, which placed both allocations as canaries. */
    private void putCanaries(DeploymentStatus status) {
        Deployment.Canaries canaries = new Deployment.Canaries(2, List.of(FIRST, SECOND), false, false);
        Deployment.GroupState group = new Deployment.GroupState("g", false, 0, 0, 2, 2, 0, 0, canaries);
        Deployment.Version version = new Deployment.Version(1, 0);
        store.tx()
                .putDeployment(new Deployment(
                        9, JobKey.of("j"), version, status, StatusReason.NONE, "", List.of(group), null, 3, 3));
    }

    @Test
    void keepsAllocationsWhoseDataTheGroupNeeds() {
        put(job(true), false);
        Allocation row = failed(SECOND, List.of());
        Volume.Claim claim = new Volume.Claim(FIRST, row.slot().job(), "g", true);
        store.tx().putVolume(volume(Volume.Kind.CSI, claim));
        assertEquals(true, isCollectable(row, true));
        store.tx().putVolume(volume(Volume.Kind.HOST, claim));
        assertEquals(false, isCollectable(row, true));
        put(job(true), true);
        assertEquals(true, isCollectable(row, true), "nobody wants them");
    }

    @Test
    void collectsTerminalAllocationsOfStoppedAndPurgedJobs() {
        assertEquals(true, isCollectable(failed(null, List.of()), false));
        put(job(true), true);
        assertEquals(true, isCollectable(failed(null, List.of()), false));
    }

    @Test
    void collectsAFinishedBatchJobButAServiceOnlyIfStopped() {
        Job service = job(true);
        Job batch = service.withType(JobType.BATCH);
        assertEquals(true, rules().isCollectable(put(batch, false)));
        assertEquals(false, rules().isCollectable(put(service, false)));
        assertEquals(true, rules().isCollectable(put(service, true)));
    }

    @Test
    void keepsAnOldJobWhoseAllocationHasEndedAfterTheCutoff() {
        JobVersion job = put(job(false).withType(JobType.BATCH), true);
        Allocation ended = failed(null, List.of());
        store.tx().putAllocation(ended);
        assertEquals(true, rules(ended.modifyIndex()).isCollectable(job));
        assertEquals(false, rules(ended.modifyIndex() - 1).isCollectable(job));
    }

    @Test
    void keepsRowsYoungerThanTheCutoff() {
        JobVersion job = put(job(true), true);
        long last = job.indexes().jobModifyIndex();
        assertEquals(true, rules(last).isCollectable(job));
        assertEquals(false, rules(last - 1).isCollectable(job));
    }

    /**
     * This region does not know when the last region has finished, but a successful rollout proves that all earlier
     * ones have ended.
     */
    @Test
    void keepsTheDeploymentsOfRolloutsUntilALaterOneIsSuccessful() {
        Deployment purged = putDeployment(1, "r1", DeploymentStatus.CANCELLED);
        Deployment alone = putDeployment(2, null, DeploymentStatus.SUCCESSFUL);
        putDeployment(3, "r2", DeploymentStatus.PENDING);
        assertEquals(false, rules().isCollectable(purged));
        assertEquals(true, rules().isCollectable(alone));
        Deployment successful = putDeployment(3, "r2", DeploymentStatus.SUCCESSFUL);
        assertEquals(true, rules().isCollectable(purged));
        assertEquals(false, rules().isCollectable(successful));
    }

    @Test
    void keepsFinishedBatchWorkUnlessAnEarlierIncarnationDidIt() {
        Job batch = job(false).withType(JobType.BATCH);
        put(batch, false);
        Allocation done = StateSamples.allocation(FIRST, batch, 0, "a", 3).toBuilder()
                .status(new Allocation.Status(DesiredStatus.RUN, ClientStatus.COMPLETE, Allocation.Health.UNKNOWN, ""))
                .build();
        assertEquals(false, isCollectable(done, true));

        store.tx().putJob(new JobVersion(batch, 0, 0, 7, false, false, 0, new JobVersion.Indexes(5, 5, 5, 0)));
        assertEquals(true, isCollectable(done, true));
    }

    private Deployment putDeployment(long id, @Nullable String rolloutId, DeploymentStatus status) {
        RolloutMembership membership = rolloutId == null
                ? null
                : new RolloutMembership(rolloutId, "a", List.of("a", "b"), 1, OnFailure.DEFAULT, 1, 600_000, 0);
        Deployment row = new Deployment(
                id,
                JobKey.of("j"),
                new Deployment.Version(1, id),
                status,
                StatusReason.NONE,
                "",
                List.of(),
                membership,
                id,
                id);
        store.tx().putDeployment(row);
        return row;
    }

    /** @param hasYounger whether a younger allocation has the same name */
    private boolean isCollectable(Allocation row, boolean hasYounger) {
        store.tx().putAllocation(row);
        if (hasYounger) {
            store.tx().putAllocation(StateSamples.allocation(SECOND, job(true), 0, "a", 4));
        }
        return rules().isCollectable(row);
    }

    private static Volume volume(Volume.Kind kind, Volume.Claim claim) {
        return new Volume("default", "v", kind, "data", "a", true, true, true, List.of(), List.of(), List.of(claim));
    }

    private CollectionPolicy rules() {
        return new CollectionPolicy(store.tx(), ALL, NOW_MS);
    }

    private CollectionPolicy rules(long index) {
        return new CollectionPolicy(store.tx(), new Cutoffs(index, index, index, index, index), NOW_MS);
    }

    private JobVersion put(Job job, boolean isStopped) {
        JobVersion row = new JobVersion(job, 0, 0, 7, false, isStopped, 0, new JobVersion.Indexes(1, 1, 1, 0));
        store.tx().putJob(row);
        return row;
    }

    /** @param isUnlimited whether failed allocations are rescheduled without limit, or once in a quarter of an hour */
    private static Job job(boolean isUnlimited) {
        Job job = StateSamples.job("j", 1, 10);
        TaskGroup group = job.groups().get(0);
        Reschedule rule = isUnlimited
                ? Reschedule.OF_SERVICE
                : new Reschedule(1, 900_000, 5_000, Reschedule.Growth.CONSTANT, 0, false);
        return job.withGroups(
                List.of(group.with(group.preferences(), group.policies().withReschedule(rule), group.needs())));
    }

    private static Allocation failed(@Nullable AllocationId next, List<History.Attempt> attempts) {
        Allocation row = StateSamples.allocation(FIRST, StateSamples.job("j", 1, 10), 0, "a", 3);
        Allocation.Status status =
                new Allocation.Status(DesiredStatus.RUN, ClientStatus.FAILED, Allocation.Health.UNKNOWN, "");
        History history =
                History.NONE.withSuccessor(next, null).withTracker(new History.Tracker(attempts, History.Last.NEVER));
        return row.with(row.origin(), status, history, 3);
    }
}
