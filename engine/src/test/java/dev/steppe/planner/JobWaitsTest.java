package dev.steppe.planner;

import static dev.steppe.planner.PlannerFixture.planOf;
import static dev.steppe.planner.PlannerFixture.service;
import static dev.steppe.planner.PlannerFixture.withPolicies;
import static dev.steppe.planner.PlannerFixture.withTask;
import static dev.steppe.planner.SteppedFleet.batch;
import static dev.steppe.planner.SteppedFleet.each;
import static dev.steppe.planner.SteppedFleet.gang;
import static dev.steppe.planner.SteppedFleet.group;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.claim.Claims;
import dev.steppe.claim.QueuePosition;
import dev.steppe.command.Command;
import dev.steppe.keyvalue.RegionLimits;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Lineage;
import dev.steppe.model.job.OnFailure;
import dev.steppe.model.job.policy.Disconnect;
import dev.steppe.model.job.policy.Reschedule;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.DesiredStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Evaluation.Trigger;
import dev.steppe.model.placement.History;
import dev.steppe.model.placement.JobState;
import dev.steppe.model.placement.JobState.Reason;
import dev.steppe.model.placement.JobState.Wait;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.quota.QuotaLimit;
import dev.steppe.model.reason.ReasonCode;
import dev.steppe.model.reason.ReleasedSpelling;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.model.rollout.RolloutMembership;
import dev.steppe.model.rollout.StatusReason;
import dev.steppe.reconcile.JobFixture;
import dev.steppe.reconcile.ReconcileResult;
import dev.steppe.state.StateView;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What an inspection finds of a job: its waits, and what one more evaluation would do. */
final class JobWaitsTest {
    private static final long ORIGIN_MS = 1_800_000_000_000L;
    private static final Job WEB = service("web", 2, 1);
    private static final Job AGENT = service("web", 1, 1).withType(JobType.SYSTEM);

    private PlannerFixture region = new PlannerFixture();

    JobWaitsTest() {
        region.write(new Command.BeginEpoch(ORIGIN_MS, 1));
    }

    private static Wait of(Reason reason, int count) {
        return Wait.of(reason).withGroup("g", count);
    }

    private static Job retrying(Job job, long delayMs) {
        Reschedule once = new Reschedule(1, 86_400_000, delayMs, Reschedule.Growth.CONSTANT, 0, false);
        return each(job, group -> group.withReschedule(delayMs == 0 ? Reschedule.NEVER : once));
    }

    private static Job deployed(Job job, int canaryCount) {
        return each(job, group -> group.withUpdate(JobFixture.rolling(1).withCanary(canaryCount, false)));
    }

    private static long wallMs(long logTimeMs) {
        return ORIGIN_MS + logTimeMs;
    }

    private void assertWaits(Wait... waits) {
        region.settle();
        assertEquals(JobState.waitingFor(List.of(waits)), state(region.view()));
    }

    private @Nullable JobState state(StateView view) {
        return JobInspection.stateOf(WEB.key(), view, region.planner.checks());
    }

    private JobInspection inspection(long nowMs) {
        return new JobInspection(region.view(), region.version(WEB), nowMs);
    }

    private @Nullable String change() {
        return inspection(0).change(region.planner, Claims.NONE, QueuePosition.LAST);
    }

    @Test
    void namesTheFirstKindOfChangeThatIsDue() {
        region.world.submit(WEB);
        assertEquals("put it into the queue", change());
        region.nodes(1);
        assertEquals("place 1 allocation", change());
        region.nodes(8);
        region.run(WEB);
        assertNull(change());
        region.world.submit(WEB.withPriority(60));
        assertEquals("update 2 allocations", change());
        region.world.submit(service("web", 1, 1));
        assertEquals("stop 1 allocation", change());
    }

    @Test
    void namesAFollowUpAndPlansAtTheGivenTime() {
        region.nodes(8);
        region.report(region.run(retrying(WEB, 60_000)).get(0), ClientStatus.FAILED);
        assertEquals("schedule a follow-up", change());
        region.settle();

        assertNull(change());
        assertTrue(inspection(0).isAtRest());
        assertFalse(inspection(99_000).isAtRest());
        assertEquals("place 1 allocation", inspection(99_000).change(region.planner, Claims.NONE, QueuePosition.LAST));
    }

    @Test
    void namesMarksAndAChangeOfTheDeployment() {
        region.nodes(8);
        region.run(deployed(AGENT, 0));
        assertEquals("change its deployment", change());
        region.world.status(NodeStatus.DISCONNECTED, "n0");
        assertEquals("mark 1 allocation", change());
    }

    @Test
    void theNoteThatNoNodeWasFoundIsNoChange() {
        region.nodes(2);
        region.report(region.run(retrying(WEB, 5_000)).get(0), ClientStatus.FAILED);
        region.run(service("filler", 1, 1));
        region.world.pass(60_000);
        region.world.requestEvaluation(WEB.key());

        assertEquals("put it into the queue", change());
    }

    @Test
    void knowsWhatPlanningTheJobCosts() {
        region.nodes(8);
        region.run(WEB);
        assertEquals(3, inspection(0).rowCount());
        assertFalse(inspection(0).isQueued());
        assertFalse(inspection(0).readsEveryNode());

        region.run(service("web", 9, 1));
        assertTrue(inspection(0).isQueued());
        assertTrue(inspection(0).readsEveryNode());
    }

    @Test
    void aSystemJobAlwaysReadsEveryNode() {
        region.run(AGENT);
        assertTrue(inspection(0).readsEveryNode());
    }

    @Test
    void aFailedEvaluationIsRepeatedAtItsTime() {
        region.run(service("web", 0, 1));
        region.write(new Command.CreateEvaluations(
                List.of(new Command.CreateEvaluations.Asked(WEB.key(), Trigger.FAILED_FOLLOW_UP, 70_000, 0))));

        assertWaits(Wait.of(Reason.PLANNING_RETRY).withUntilMs(wallMs(70_000)));
        assertFalse(inspection(0).isAtRest());
    }

    @Test
    void aParentIsNeverPlanned() {
        Lineage.Parameterized rule = new Lineage.Parameterized(Lineage.PayloadRule.OPTIONAL, List.of(), List.of());
        region.write(new Command.Submit(
                WEB.withType(JobType.BATCH).withLineage(new Lineage(null, rule, "", false)), Command.ANY_INDEX, 0));

        assertWaits();
        assertFalse(inspection(0).isAtRest());
    }

    @ParameterizedTest
    @CsvSource({"2, 2, CONVERGED", "2, 1, PLANNING", "1, 1, PLANNING"})
    void aFirstPlanConvergesTheJobOnlyIfAllItsAllocationsLive(int placedCount, int liveCount, JobState.Phase phase) {
        region.nodes(8);
        Plan plan = planOf(region.attempt(WEB));
        region.world.commit(plan.toBuilder()
                .places(plan.places().subList(0, placedCount))
                .build()
                .concludingAt(region.view().index()));
        StateView view = region.viewWith(tx -> region.live(WEB).stream()
                .skip(liveCount)
                .forEach(row -> tx.putAllocation(row.withStatus(
                        new Allocation.Status(DesiredStatus.RUN, ClientStatus.COMPLETE, Health.UNKNOWN, ""),
                        row.modifyIndex()))));

        assertEquals(phase, state(view).phase());
    }

    @Test
    void afterAnUpgradeAJobIsSweptOnceOneOfItsAllocationsFails() {
        region = new PlannerFixture(2);
        region.nodes(8);
        Allocation first = region.run(WEB).get(0);
        region.write(new Command.RaiseLevel(3));
        long nextIndex = region.view().index() + 1;

        for (ClientStatus client : List.of(ClientStatus.RUNNING, ClientStatus.FAILED)) {
            Allocation.Status status = new Allocation.Status(DesiredStatus.RUN, client, Health.UNKNOWN, "");
            StateView later = region.viewWith(tx -> tx.putAllocation(first.withStatus(status, nextIndex)));
            StateView earlier = region.viewWith(tx -> tx.putAllocation(first.withStatus(status, nextIndex - 1)));

            assertEquals(client == ClientStatus.FAILED, new JobInspection(later, region.version(WEB), 0).isAtRest());
            assertFalse(new JobInspection(earlier, region.version(WEB), 0).isAtRest());
        }
    }

    @Test
    void aGateIsTheOnlyWaitOfItsPlacements() {
        region.run(batch("before", 50, 1, 1));
        Job job = WEB.withType(JobType.BATCH).afterSuccessOf("before");
        region.world.submit(job);
        assertWaits(Wait.of(Reason.DEPENDENCIES));

        region.write(new Command.HoldJob(job.key(), true));
        assertWaits(Wait.of(Reason.DEPENDENCIES), Wait.of(Reason.RELEASE));
    }

    @ParameterizedTest
    @CsvSource({"1, false, CAPACITY", "1, true, LIMIT", "2, true, CAPACITY"})
    void aGangNeedsTheLimitOfAllItsMembers(int seatCount, boolean isGang, Reason reason) {
        region.write(RegionLimits.put("seats", seatCount));
        Job job = withTask(WEB, task -> task.withLimit("seats", 1));
        region.world.submit(isGang ? gang(job) : job);

        assertWaits(of(reason, 2));
    }

    @Test
    void onlyTheGroupThatExceedsTheQuotaWaitsForIt() {
        region.quota(QuotaLimit.of(2_000, 0));
        region.world.submit(Job.of("web", group("g", 2, 1), group("large", 1, 3)));

        assertWaits(of(Reason.CAPACITY, 2), Wait.of(Reason.QUOTA).withGroup("large", 1));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void severalDelaysShowTheEarliestEnd(int firstToFail) {
        region.nodes(8);
        List<Allocation> running = region.run(retrying(WEB, 60_000));
        region.report(running.get(firstToFail), ClientStatus.FAILED);
        long dueMs = region.world.nowMs() + 60_000;
        region.world.pass(20_000);
        region.report(running.get(1 - firstToFail), ClientStatus.FAILED);

        assertWaits(of(Reason.RESCHEDULE_DELAY, 2).withUntilMs(wallMs(dueMs)));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aWaitWithoutATimeDoesNotHideOneWithATime(int lostOrdinal) {
        region.nodes(1, 1);
        Disconnect stops = new Disconnect(0, 30_000, true, Disconnect.Keep.BEST_SCORE);
        List<Allocation> running = region.run(withPolicies(WEB, policies -> policies.withDisconnect(stops)));
        region.nodes(1);
        region.migrate(running.get(1 - lostOrdinal));
        region.world.status(NodeStatus.DOWN, running.get(lostOrdinal).nodeId());

        assertWaits(of(Reason.CLIENT_STOP, 2).withUntilMs(wallMs(region.world.nowMs() + 35_000)));
    }

    @ParameterizedTest
    @CsvSource({"SERVICE, 2, true", "BATCH, 2, true", "SERVICE, 1, false", "BATCH, 1, false"})
    void aFailureForGoodIsAWaitWhileItsNameIsWanted(JobType type, int count, boolean waits) {
        region.nodes(8);
        Job job = retrying(WEB.withType(type), 0);
        region.report(region.run(job).get(1), ClientStatus.FAILED);
        region.write(new Command.ScaleGroup(job.key(), "g", count, Command.ANY_INDEX, 0));

        assertWaits(waits ? new Wait[] {of(Reason.ATTEMPTS_USED_UP, 1)} : new Wait[0]);
    }

    @Test
    void aFailureOfARemovedGroupOrAStoppedJobIsNoWait() {
        region.nodes(8);
        Job job = retrying(batch("web", 50, 1, 1), 0);
        region.report(region.run(job).get(0), ClientStatus.FAILED);
        region.write(new Command.StopJob(job.key()));
        assertWaits();

        region.world.submit(Job.batch("web", group("other", 1, 1)));
        assertWaits();
    }

    @Test
    void namesWhoseAllocationsHaveCompletedWaitOnlyForCapacity() {
        region.nodes(3);
        List<Allocation> running = region.run(service("web", 3, 1));
        running.forEach(row -> region.report(row, ClientStatus.COMPLETE));
        region.run(service("filler", 3, 1));

        assertWaits(of(Reason.CAPACITY, 3));
    }

    @Test
    void failedNamesOfAnEarlierRunWaitOnlyForCapacity() {
        region.nodes(3);
        region.run(retrying(batch("web", 50, 3, 1), 0)).forEach(row -> region.report(row, ClientStatus.FAILED));
        region.world.submit(retrying(batch("web", 50, 3, 4), 0));
        assertWaits(of(Reason.CAPACITY, 3));

        region.nodes(12);
        region.world.requestEvaluation(WEB.key());
        assertWaits();
    }

    @Test
    void aReplacementUnderAnotherNameEndsTheWaitOfItsPredecessor() {
        region.nodes(8);
        List<Allocation> running = region.run(retrying(WEB, 0));
        region.report(running.get(1), ClientStatus.FAILED);
        JobVersion version = region.version(WEB);
        ReconcileResult.Placement first =
                new ReconcileResult.Placement("g", 0, version, false, null, null, false, false, "", 1);
        ReconcileResult.Placement successor = new ReconcileResult.Placement(
                "g", 0, version, false, running.get(1).id(), null, false, true, "", 1);

        assertEquals(
                List.of(of(Reason.CAPACITY, 1), of(Reason.ATTEMPTS_USED_UP, 1)),
                new JobWaits(region.view(), version).state(List.of(first), null).waits());
        assertEquals(
                List.of(of(Reason.CAPACITY, 1)),
                new JobWaits(region.view(), version)
                        .state(List.of(successor), null)
                        .waits());
    }

    @Test
    void aCrashOfASystemJobCountsForEachNodeThatWantsIt() {
        region.nodes(8, 8, 8, 8);
        region.run(AGENT).subList(0, 3).forEach(row -> region.report(row, ClientStatus.FAILED));
        region.write(new Command.SetEligibility(List.of("n2"), NodeRow.Eligibility.INELIGIBLE));

        assertWaits(of(Reason.ATTEMPTS_USED_UP, 2));
    }

    @Test
    void aStopOfASystemAllocationIsAWaitWhileItsNodeWantsIt() {
        region.nodes(8);
        Allocation only = region.run(AGENT).get(0);
        region.migrate(only);
        region.settle();
        region.report(only, ClientStatus.COMPLETE);
        assertWaits(of(Reason.STOPPED, 1));

        region.world.status(NodeStatus.DOWN, "n0");
        assertWaits();
    }

    @Test
    void aBatchAllocationThatAnOperatorReschedulesWaitsForItsDelay() {
        region.nodes(8);
        Allocation only = region.run(retrying(batch("web", 50, 1, 1), 60_000)).get(0);
        History.Transition anew = new History.Transition(true, true, false, false);
        region.write(new Command.MarkAllocations(List.of(only.id()), anew, Trigger.ALLOC_STOP));
        region.settle();
        region.report(only, ClientStatus.COMPLETE);
        Evaluation followUp = region.world.evaluation(
                region.view().allocation(only.id()).history().followUpEvalId());

        assertWaits(of(Reason.RESCHEDULE_DELAY, 1).withUntilMs(wallMs(followUp.waitUntilMs())));
    }

    @Test
    void aFailureInAFailedDeploymentIsLeftToThat() {
        region.nodes(8);
        region.answer(region.world.submit(retrying(deployed(WEB, 0), 0)));
        region.report(region.live(WEB).get(0), ClientStatus.FAILED);
        region.write(new Command.FailDeployment(latestDeployment().id(), StatusReason.OPERATOR, ""));

        assertWaits(Wait.of(Reason.DEPLOYMENT_FAILED));
    }

    @Test
    void aFailureAfterTheDeploymentIsNotLeftToThat() {
        region.nodes(8);
        List<Allocation> running = region.run(retrying(deployed(WEB, 0), 0));
        region.answer(region.world.requestEvaluation(WEB.key()));
        region.report(running.get(0), ClientStatus.FAILED);

        assertWaits(of(Reason.ATTEMPTS_USED_UP, 1));
    }

    @Test
    void countsTheCanariesThatAreNotHealthyYet() {
        region.nodes(16);
        region.run(WEB);
        region.answer(region.world.submit(deployed(service("web", 2, 2), 3)));
        List<Allocation> canaries = region.live(WEB).subList(2, 5);
        region.world.report(canaries.get(0), ClientStatus.RUNNING, Health.HEALTHY);
        long deadlineMs = latestDeployment().groups().get(0).requireProgressByMs();
        assertWaits(of(Reason.HEALTH, 2).withUntilMs(wallMs(deadlineMs)));

        region.world.heal(WEB.key());
        assertWaits(of(Reason.PROMOTION, 3));
    }

    /** One of two allocations is healthy. */
    @ParameterizedTest
    @CsvSource({
        "RUNNING, 0,                   HEALTH,        1, 90000",
        "RUNNING, 70000,               HEALTH,        0, 70000",
        "RUNNING, " + RolloutMembership.UNAPPROVED_MS + ", PROMOTION, 0, 0",
        "BLOCKED, 70000,               OTHER_REGIONS, 0, 0",
        "PENDING, " + RolloutMembership.HELD_MS + ", RESUMPTION, 0, 0",
        "PAUSED,  0,                   RESUMPTION,    0, 0",
    })
    void aRolloutWaitsByItsStatus(DeploymentStatus status, long stallByMs, Reason reason, int count, long untilMs) {
        region.nodes(8);
        region.answer(region.world.submit(deployed(WEB, 0)));
        Deployment deployment = latestDeployment().toBuilder()
                .status(status)
                .groups(List.of(new Deployment.GroupState("g", false, 1, 90_000, 2, 2, 1, 0)))
                .membership(new RolloutMembership("r", "a", List.of("a"), 1, OnFailure.DEFAULT, 1, 1, stallByMs))
                .build();
        StateView view = region.viewWith(tx -> tx.putDeployment(deployment));
        ReasonCode code = reason == Reason.PROMOTION ? ReasonCode.AWAITS_APPROVAL : reason.code();
        Wait wait = Wait.ofCoded(code.reason()).withGroup(count == 0 ? "" : "g", count);
        assertEquals(reason, wait.reason());

        assertEquals(
                List.of(wait.withUntilMs(untilMs == 0 ? 0 : wallMs(untilMs))),
                new JobWaits(view, region.version(WEB)).state(List.of(), null).waits());
    }

    @Test
    void aSupersededRolloutWaitsForNoApproval() {
        region.nodes(8);
        region.answer(region.world.submit(deployed(WEB, 0)));
        long unapprovedMs = RolloutMembership.UNAPPROVED_MS;
        String superseded = ReleasedSpelling.DEPLOYMENT.spell(ReasonCode.SUPERSEDED.reason());
        Deployment deployment = latestDeployment().toBuilder()
                .membership(new RolloutMembership("r", "a", List.of("a"), 1, OnFailure.DEFAULT, 1, 1, unapprovedMs))
                .build()
                .withStatus(
                        DeploymentStatus.RUNNING,
                        StatusReason.NONE,
                        superseded,
                        region.view().index());
        StateView view = region.viewWith(tx -> tx.putDeployment(deployment));

        assertEquals(
                List.of(Wait.of(Reason.OTHER_REGIONS)),
                new JobWaits(view, region.version(WEB)).state(List.of(), null).waits());
    }

    private Deployment latestDeployment() {
        List<Deployment> all = region.view().deploymentsOfJob(WEB.key());
        return all.get(all.size() - 1);
    }
}
