package dev.steppe.planner;

import static dev.steppe.planner.PlannerFixture.node;
import static dev.steppe.planner.PlannerFixture.nodesOf;
import static dev.steppe.planner.PlannerFixture.onNode;
import static dev.steppe.planner.PlannerFixture.placesOf;
import static dev.steppe.planner.PlannerFixture.planOf;
import static dev.steppe.planner.PlannerFixture.service;
import static dev.steppe.planner.SteppedFleet.awaited;
import static dev.steppe.planner.SteppedFleet.batch;
import static dev.steppe.planner.SteppedFleet.each;
import static dev.steppe.planner.SteppedFleet.gang;
import static dev.steppe.planner.SteppedFleet.group;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.command.Command;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Blockage;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Evaluation.Trigger;
import dev.steppe.model.placement.GroupFailure;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.placement.Plan.StopReason;
import dev.steppe.model.placement.Waiting;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.planner.EvaluationRun.PlanOutcome;
import dev.steppe.planner.EvaluationRun.Step;
import dev.steppe.reconcile.JobFixture;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How an attempt ends its evaluation: what the job waits for, and whether another plan must follow. */
final class AttemptEndTest {
    private static final Job AGENT = service("agent", 1, 2).withType(JobType.SYSTEM);

    private final PlannerFixture region = new PlannerFixture();

    private static Job rolling(Job job) {
        return each(job, group -> group.withUpdate(JobFixture.rolling(1)));
    }

    private static List<String> missingOf(Shortfall shortfall) {
        return shortfall.groups().stream()
                .map(missing -> missing.count() + " " + missing.group().name())
                .toList();
    }

    private Evaluation blocked(Job job) {
        return Objects.requireNonNull(region.view().blockedEvaluationOf(job.key()));
    }

    @ParameterizedTest
    @CsvSource({
        "SERVICE,  SCHEDULED,     FAILED",
        "SERVICE,  ALLOC_FAILURE, COMPLETE",
        "SYSTEM,   ALLOC_FAILURE, FAILED",
        "SYSTEM,   NODE_UPDATE,   COMPLETE",
        "SYSTEM,   PERIODIC_JOB,  FAILED",
        "SYSBATCH, PERIODIC_JOB,  COMPLETE",
        "SYSBATCH, ALLOC_FAILURE, FAILED",
    })
    void failsWithoutAPlanForATriggerThatTheTypeDoesNotKnow(JobType type, Trigger trigger, Evaluation.Status status) {
        region.nodes(8);
        Evaluation evaluation = region.world.submit(AGENT.withType(type));
        PlanAttempt attempt =
                region.planner.attempt(evaluation.toBuilder().trigger(trigger).build(), region.view());

        assertEquals(status, attempt.conclusion());
        assertEquals(status == Evaluation.Status.FAILED, attempt.plan() == null);
        assertFalse(attempt.hasMore());
    }

    @Test
    void waitsForTheLeastThatWouldHelpAnyGroup() {
        region.nodes(1);
        TaskGroup lean = TaskGroup.of("lean", 2, Task.of("t", "exec", 3_000, 10));
        PlanAttempt attempt = region.attempt(Job.batch("job", group("fits", 1, 1), group("g", 3, 2), lean));

        assertEquals(new Resources(2_000, 10, 300), attempt.waiting().blockage().least());
        assertEquals(Trigger.QUEUED_ALLOCS, attempt.waiting().trigger());
        assertEquals(
                List.of(true),
                List.copyOf(attempt.waiting().blockage().classes().values()));
        assertFalse(attempt.waiting().blockage().escaped());
        assertEquals(List.of("3 g", "2 lean"), missingOf(attempt.shortfall()));
        assertFalse(attempt.shortfall().replaces());
    }

    @Test
    void aJobThatMayPreemptWaitsForAnyRoom() {
        region.allowPreemption();
        region.nodes(1);
        assertEquals(
                Resources.NONE,
                region.attempt(service("web", 1, 2)).waiting().blockage().least());
    }

    @Test
    void aReplacementWaitsForAnyRoom() {
        region.nodes(3);
        region.run(service("web", 3, 1));
        PlanAttempt attempt = region.attempt(service("web", 3, 2));

        assertEquals(Resources.NONE, attempt.waiting().blockage().least());
        assertEquals(3, attempt.failures().get(0).unplacedCount());
        assertEquals(List.of("3 g"), missingOf(attempt.shortfall()));
        assertTrue(attempt.shortfall().replaces());
    }

    @Test
    void aConstraintOnASingleNodeEscapesTheClasses() {
        region.nodes(1);
        Job job = service("web", 1, 1).withConstraints(List.of(new Constraint("${node.unique.id}", "=", "other")));
        assertTrue(region.attempt(job).waiting().blockage().escaped());
    }

    @Test
    void aBlockedEvaluationStaysBlockedUntilAllIsPlaced() {
        region.nodes(1);
        Job job = service("web", 3, 1);
        region.run(job);
        region.nodes(1);
        PlanAttempt some = region.planner.attempt(blocked(job), region.view());
        region.nodes(1);
        PlanAttempt all = region.planner.attempt(blocked(job), region.view());

        assertEquals(Evaluation.Status.BLOCKED, some.conclusion());
        assertNull(some.waiting().trigger());
        assertEquals(List.of("1 g"), missingOf(some.shortfall()));
        assertEquals(
                new Step.Conclude(Evaluation.Status.COMPLETE, region.view().index(), List.of(), Waiting.NONE),
                all.end());
    }

    @Test
    void aSystemJobWaitsForItsOnlyFullNodeOrElseForAny() {
        region.nodes(8, 1);
        PlanAttempt single = region.attempt(AGENT);
        region.nodes(1);
        PlanAttempt two = region.attemptAgain(AGENT);

        assertEquals("n1", single.end().waiting().nodeId());
        assertEquals("", two.end().waiting().nodeId());
        assertEquals(2, two.failures().get(0).unplacedCount());
        assertEquals(Map.of("cpu", 2), two.failures().get(0).exhaustedBy());
        assertEquals(List.of("2 g"), missingOf(two.shortfall()));
        assertTrue(two.shortfall().replaces());
    }

    @Test
    void aSystemJobCountsTheNodesThatItsOwnGroupsFill() {
        region.nodes(3, 3, 8);
        PlanAttempt attempt = region.attempt(
                Job.of("agent", group("a", 1, 2), group("b", 1, 2)).withType(JobType.SYSTEM));

        assertEquals(List.of("a0 n0", "a0 n1", "a0 n2", "b0 n2"), placesOf(attempt));
        assertEquals(Map.of("cpu", 2), attempt.failures().get(0).exhaustedBy());
        assertEquals("n0", attempt.waiting().nodeId());
    }

    @Test
    void aSystemJobThatNoNodeSuitsReportsThatAndDoesNotWait() {
        region.nodes(8);
        PlanAttempt attempt = region.attempt(AGENT.withConstraints(onNode("=", "other")));

        assertEquals(Map.of("${meta.id} = other", 1), attempt.failures().get(0).filteredBy());
        assertEquals(1, attempt.failures().get(0).unplacedCount());
        assertEquals(Waiting.NONE, attempt.waiting());
        assertEquals(Shortfall.NONE, attempt.shortfall());
    }

    @Test
    void aSystemJobUsesTheRoomOfWhatItStopsOrReplaces() {
        region.nodes(3);
        region.run(AGENT);
        PlanAttempt renamed = region.attempt(Job.of("agent", group("new", 1, 3)).withType(JobType.SYSTEM));
        PlanAttempt grown = region.attempt(service("agent", 1, 3).withType(JobType.SYSTEM));
        PlanAttempt both = region.attempt(
                Job.of("agent", group("g", 1, 4), group("new", 1, 2)).withType(JobType.SYSTEM));

        assertEquals(List.of(List.of(), List.of()), List.of(renamed.failures(), grown.failures()));
        assertEquals(List.of("new0 n0"), placesOf(renamed));
        assertEquals(List.of("g0 n0"), placesOf(grown));
        assertNull(both.plan());
    }

    @ParameterizedTest
    @CsvSource({"1.10.5, 0", "1.11.0, 1"})
    void aSystemJobGetsADeploymentOnlyIfEveryClientReportsHealth(String version, int goalCount) {
        region.world.nodes(node("n0", 8).toBuilder()
                .attributes(new TreeMap<>(Map.of("nomad.version", version)))
                .build());
        assertEquals(
                goalCount,
                planOf(region.attempt(rolling(AGENT))).deployment().create().size());
    }

    @Test
    void aGangWithoutRoomKeepsOnlyTheStopsThatNeedNoPlacement() {
        region.nodes(4);
        List<Allocation> running =
                region.run(gang(Job.of("gang", group("gone", 1, 1), group("same", 1, 1), group("grows", 2, 1))));
        Explanation explanation = region.explain(
                rolling(gang(Job.of("gang", group("same", 1, 1), group("grows", 2, 1), group("new", 2, 1)))));
        Plan plan = planOf(explanation.attempt());

        assertEquals(List.of(new Plan.Stop(running.get(0).id(), false, StopReason.NOT_NEEDED)), plan.stops());
        assertEquals(List.of(List.of(), List.of()), List.of(plan.places(), plan.updates()));
        assertEquals(Plan.DeploymentChange.NONE, plan.deployment());
        assertEquals(
                Map.of("same", 0, "grows", 0, "new", 2), explanation.counts().queued());
    }

    @Test
    void aHeldJobStopsItsSurplusAndWaitsForItsRelease() {
        region.nodes(8);
        Job job = Job.batch("job", group("gone", 1, 1));
        region.run(job);
        region.write(new Command.HoldJob(job.key(), true));
        assertEquals(PlanAttempt.nothing(region.view().index() + 1), region.attemptAgain(job));
        PlanAttempt attempt = region.attempt(batch("job", 50, 3, 1));

        assertEquals(1, planOf(attempt).stops().size());
        assertEquals(List.of(), nodesOf(attempt));
        SortedMap<String, Integer> reasons = new TreeMap<>(Map.of("waits for its release", 0));
        assertEquals(List.of(new GroupFailure("g", 3, 0, 0, 0, new TreeMap<>(), reasons)), attempt.failures());
        assertEquals(Evaluation.Status.COMPLETE, attempt.conclusion());

        region.answer(region.world.requestEvaluation(job.key()));
        assertTrue(GatedJob.isWaitOf(blocked(job)));
        assertFalse(GatedJob.isWaitOf(blocked(job).withBlockage(Blockage.NONE, "")));
        assertEquals(
                Evaluation.Status.BLOCKED,
                region.planner.attempt(blocked(job), region.view()).conclusion());
    }

    @Test
    void onlyAStepOfAnUpdateIsPlannedAgain() {
        region.nodes(8);
        Job job = rolling(service("web", 2, 1));
        PlanAttempt first = region.attempt(job);
        assertFalse(first.hasMore(), "a new job");
        region.commit(first);
        region.migrate(region.live(job).get(0));

        PlanAttempt migration = region.attemptAgain(job);
        assertTrue(migration.hasMore(), "a stop during a deployment");
        region.commit(migration);
        region.world.heal(job.key());

        PlanAttempt completion = region.attemptAgain(job);
        assertFalse(completion.hasMore(), "the end of the deployment");
        region.commit(completion);
        region.migrate(region.live(job).get(0));

        assertFalse(region.attemptAgain(job).hasMore(), "a stop after the deployment");
        assertTrue(region.attempt(service("web", 2, 2)).hasMore(), "outdated allocations");
    }

    @Test
    void aMarkDuringADeploymentIsPlannedAgain() {
        region.nodes(8);
        Job job = awaited(rolling(service("web", 1, 1)), false);
        region.commit(region.attempt(job));
        region.report(region.live(job).get(0), ClientStatus.RUNNING);
        region.world.status(NodeStatus.DISCONNECTED, "n0");

        assertTrue(region.attemptAgain(job).hasMore());
    }

    @Test
    void aPlanOfAStoppedJobNamesTheDeploymentThatItCancels() {
        region.nodes(8);
        Job job = rolling(service("web", 1, 1));
        region.commit(region.attempt(job));
        Deployment deployment = region.view().deploymentsOfJob(job.key()).get(0);
        JobVersion stopped = region.version(job).toBuilder().stopped(true).build();
        JobVersion.Indexes indexes = stopped.indexes();

        assertEquals(
                new Plan.Basis(
                        indexes.createIndex(), 0, indexes.placementIndex(), deployment.id(), deployment.modifyIndex()),
                PlanAttempt.basisOf(stopped, null, region.view()));
        assertEquals(new Plan.Basis(0, 0, 0, 0, 0), PlanAttempt.basisOf(null, deployment, region.view()));
    }

    @ParameterizedTest
    @CsvSource({"2, true, true", "3, true, false", "2, false, false"})
    void aPipelinedPlanConcludesItsEvaluationIfNothingIsLeft(int count, boolean isPipelined, boolean concludes) {
        region.nodes(2);
        Evaluation evaluation = region.world.submit(service("web", count, 1));
        EvaluationRun run = isPipelined
                ? EvaluationRun.pipelined(region.planner, evaluation, 0)
                : new EvaluationRun(region.planner, evaluation, 0);
        Plan plan = assertInstanceOf(Step.Submit.class, run.plan(region.view())).plan();

        assertEquals(concludes ? region.view().index() : 0, plan.concludesAt());
        assertEquals(isPipelined ? 2 : 0, region.planner.rowsInFlight(region.view()));
        assertEquals(evaluation, run.evaluation());
    }

    @Test
    void aPlanStaysInFlightUntilAViewHasItsEntry() {
        region.nodes(8);
        EvaluationRun first = EvaluationRun.pipelined(region.planner, region.world.submit(service("a", 2, 1)), 0);
        EvaluationRun second = EvaluationRun.pipelined(region.planner, region.world.submit(service("b", 3, 1)), 0);
        first.plan(region.view());
        second.plan(region.view());
        first.answered(PlanOutcome.PARTIAL, region.view().index() + 1);
        assertEquals(5, region.planner.rowsInFlight(region.view()));

        region.nodes(8);
        assertEquals(3, region.planner.rowsInFlight(region.view()));

        region.write(new Command.PurgeJob(JobKey.of("b"), 0));
        assertEquals(0, region.planner.rowsInFlight(region.view()));
    }

    @Test
    void aNewLeaderRecoversWhatAJobWaitsFor() {
        region.nodes(2);
        Job placed = service("placed", 3, 1);
        Job unplaced = service("unplaced", 4, 1);
        Stream.of(placed, unplaced, AGENT).forEach(region::run);

        assertEquals(List.of("1 g"), recovered(placed));
        assertEquals(List.of("4 g"), recovered(unplaced));
        assertEquals(List.of("1 g"), recovered(AGENT));
    }

    private List<String> recovered(Job job) {
        return missingOf(Shortfall.recover(blocked(job), region.version(job), region.view(), region.planner.checks()));
    }
}
