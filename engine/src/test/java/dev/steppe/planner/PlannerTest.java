package dev.steppe.planner;

import static dev.steppe.reconcile.JobFixture.group;
import static dev.steppe.reconcile.JobFixture.job;
import static dev.steppe.reconcile.JobFixture.rolling;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.codec.AnyRecords;
import dev.steppe.command.Command;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.GroupFailure;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.placement.PlanSize;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.model.rollout.StatusReason;
import dev.steppe.rank.Shard;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/**
 * V01 and the like are cases; see {@code engine/docs/internals/invariants.md}, Test cases. Allocations request 500 MHz,
 * 256 MiB and 150 MiB of disk.
 */
final class PlannerTest {
    private static final Update MP1 = rolling(1);

    private final EngineWorld world = new EngineWorld();
    private final Planner planner = new Planner(PlannerConfig.DEFAULT);

    /** Case V01. */
    @Test
    void placesANewJob() {
        world.nodes(EngineWorld.node("n1", 2_000), EngineWorld.node("n2", 4_000));
        PlanAttempt attempt = planner.attempt(world.submit(web(10, "a")), world.view());
        Plan plan = planOf(attempt);
        assertEquals(Evaluation.Status.COMPLETE, attempt.conclusion());
        assertEquals(10, plan.places().size());
        TreeSet<Integer> ordinals = new TreeSet<>();
        plan.places().forEach(place -> ordinals.add(place.ordinal()));
        assertEquals(10, ordinals.size());
        assertEquals(
                4,
                plan.places().stream()
                        .filter(place -> place.nodeId().equals("n1"))
                        .count(),
                "the fullest first");
        assertEquals("", world.commit(plan).refusal());
        assertEquals(10, world.live(web(10, "a").key()).size());
    }

    /** Case V02. */
    @Test
    void reportsThatThereAreNoNodes() {
        PlanAttempt attempt = planner.attempt(world.submit(web(10, "a")), world.view());
        assertEquals(Evaluation.Status.COMPLETE, attempt.conclusion());
        assertEquals(Evaluation.Trigger.QUEUED_ALLOCS, attempt.waiting().trigger());
        assertEquals(
                List.of(new GroupFailure("web", 10, 0, 0, 0, new TreeMap<>(), new TreeMap<>())), attempt.failures());
        Plan plan = planOf(attempt);
        assertTrue(plan.places().isEmpty());
        assertEquals(1, plan.deployment().create().size(), "the deployment is there before the first allocation");
    }

    /** Case V04. */
    @Test
    void placesWhatFitsAndCountsTheFirstReasonOfEveryNode() {
        world.nodes(
                EngineWorld.node("a", 600),
                EngineWorld.node("b", "dc1", new Resources(400, 4_000, 4_000)),
                EngineWorld.node("c", "dc1", new Resources(4_000, 200, 4_000)),
                EngineWorld.node("d", "dc1", new Resources(4_000, 4_000, 100)),
                EngineWorld.node("e", "dc2", new Resources(4_000, 4_000, 4_000)),
                EngineWorld.node("f", 4_000));
        world.status(NodeStatus.DOWN, "f");
        Job job = job("web", List.of("dc1"), List.of(), group("web", 3, MP1, "a"));
        PlanAttempt attempt = planner.attempt(world.submit(job), world.view());
        assertEquals(1, planOf(attempt).places().size());
        GroupFailure failure = attempt.failures().get(0);
        assertEquals(2, failure.unplacedCount());
        assertEquals(4, failure.nodesEvaluated(), "one is in another datacenter, one is down");
        assertEquals(5, failure.detail().nodesInPool());
        assertEquals(new TreeMap<>(Map.of("cpu", 2, "memory", 1, "disk", 1)), failure.exhaustedBy());
    }

    /** Case V05. */
    @Test
    void placesOneGroupThoughAnotherFindsNoNode() {
        world.nodes(EngineWorld.node("n1", 4_000));
        Constraint windows = new Constraint("${attr.kernel.name}", Constraint.Operator.EQUAL, "windows");
        Job job = job("two", group("web", 2, MP1, "a"), group("api", 1, MP1, "a"));
        Job constrained = job.withGroups(List.of(
                job.groups().get(0),
                TaskGroup.of("api", 1)
                        .withConstraints(List.of(windows))
                        .withTasks(job.groups().get(1).tasks())
                        .withUpdate(MP1)
                        .withDiskMb(150)
                        .withOpaque(job.opaque())));
        PlanAttempt attempt = planner.attempt(world.submit(constrained), world.view());
        assertEquals(2, planOf(attempt).places().size());
        assertEquals(1, attempt.failures().size());
        assertEquals("api", attempt.failures().get(0).group());
        assertEquals(
                "[${attr.kernel.name} = windows]",
                attempt.failures().get(0).reasons().keySet().toString());
    }

    /** Case V12. */
    @Test
    void replacesAllocationsOnAFullNode() {
        world.nodes(EngineWorld.node("n1", 500));
        bringUp(web(1, "a"));
        PlanAttempt attempt = planner.attempt(world.submit(web(1, "b")), world.view());
        Plan plan = planOf(attempt);
        assertEquals(Plan.StopReason.UPDATED, plan.stops().get(0).reason());
        assertEquals(plan.stops().get(0).id(), plan.places().get(0).previous());
        assertEquals("", world.commit(plan).refusal());
    }

    @Test
    void movesAnAllocationWhoseNodeANewVersionRulesOut() {
        world.nodes(EngineWorld.node("n1", 500), EngineWorld.node("n2", "dc2", new Resources(4_000, 4_000, 4_000)));
        bringUp(job("web", List.of("dc1"), List.of(), group("web", 1, MP1, "a")));
        Job elsewhere = job("web", List.of("dc2"), List.of(), group("web", 1, MP1, "a"));
        Plan plan = planOf(planner.attempt(world.submit(elsewhere), world.view()));
        assertEquals(List.of(), plan.updates());
        assertEquals("n2", plan.places().get(0).nodeId());
        assertEquals("", world.commit(plan).refusal());
        Constraint notN2 = new Constraint("${node.unique.id}", Constraint.Operator.NOT_EQUAL, "n2");
        Job nowhere = job("web", List.of("dc2"), List.of(notN2), group("web", 1, MP1, "a"));
        world.heal(nowhere.key());
        PlanAttempt attempt = planner.attempt(world.submit(nowhere), world.view());
        assertEquals(Evaluation.Trigger.QUEUED_ALLOCS, attempt.waiting().trigger());
        assertEquals(1, world.live(nowhere.key()).size(), "an allocation runs until its replacement is placed");
    }

    /** Case V13. */
    @Test
    void keepsTheOldAllocationIfItsReplacementFindsNoNode() {
        world.nodes(EngineWorld.node("n1", 500));
        bringUp(web(1, "a"));
        TaskGroup group = web(1, "b").groups().get(0);
        Task log = Task.of("log", "exec", 100, 64);
        Job bigger = job("web", group.withTasks(List.of(group.tasks().get(0), log)));
        PlanAttempt attempt = planner.attempt(world.submit(bigger), world.view());
        assertEquals(1, attempt.failures().size());
        assertTrue(planOf(attempt).stops().isEmpty());
        assertEquals(1, attempt.failures().get(0).reasons().get("cpu"), "what it would free is counted as free");
    }

    @Test
    void placesAllOrNothingOfAnAllAtOnceJob() {
        world.nodes(EngineWorld.node("n1", 1_000));
        Job job = allAtOnce(web(3, "a"));
        Explanation explanation = planner.explain(world.submit(job), world.view());
        PlanAttempt attempt = explanation.attempt();
        assertNull(attempt.plan());
        assertEquals(Map.of("web", 3), explanation.counts().queued(), "also those that found a node");
        assertEquals(Evaluation.Trigger.QUEUED_ALLOCS, attempt.waiting().trigger());
        world.nodes(EngineWorld.node("n2", 1_000));
        Plan plan = planOf(planner.attempt(world.requestEvaluation(job.key()), world.view()));
        assertTrue(plan.allAtOnce());
        assertEquals(3, plan.places().size());
        assertEquals("", world.commit(plan).refusal());
    }

    @Test
    void splitsChangesThatExceedOnePlan() {
        world.nodes(EngineWorld.node("n1", 20_000));
        Planner small = new Planner(new PlannerConfig(Shard.WHOLE, 4, 10));
        Evaluation evaluation = world.submit(web(10, "a"));
        for (int expected : new int[] {4, 4, 2}) {
            PlanAttempt attempt = small.attempt(evaluation, world.view());
            assertEquals(expected, planOf(attempt).places().size());
            assertEquals(expected == 4, attempt.hasMore());
            assertEquals("", world.commit(attempt.plan()).refusal());
        }
        assertNull(small.attempt(evaluation, world.view()).plan());
    }

    @Test
    void splitsChangesThatExceedOneEntry() {
        world.nodes(EngineWorld.node("n1", 20_000));
        Planner small = new Planner(PlannerConfig.DEFAULT.withEntryBytes(400));
        Evaluation evaluation = world.submit(web(10, "a"));
        int placedCount = 0;
        for (boolean hasMore = true; hasMore; ) {
            PlanAttempt attempt = small.attempt(evaluation, world.view());
            Plan plan = planOf(attempt);
            assertTrue(PlanSize.of(plan) + PlanSize.ENTRY_BYTES <= 400, () -> "too long: " + plan);
            placedCount += plan.places().size();
            hasMore = attempt.hasMore();
            assertEquals("", world.commit(plan).refusal());
        }
        assertEquals(10, placedCount);
        world.apply(new Command.StopJob(web(10, "a").key()));
        Plan stops = planOf(small.attempt(world.requestEvaluation(web(10, "a").key()), world.view()));
        assertTrue(PlanSize.of(stops) + PlanSize.ENTRY_BYTES <= 400, () -> "too long: " + stops);
    }

    @Test
    void saysThatAllAtOnceIsTooLongForAnEntry() {
        world.nodes(EngineWorld.node("n1", 20_000));
        Planner small = new Planner(PlannerConfig.DEFAULT.withEntryBytes(400));
        Job job = web(10, "a").withAllAtOnce(true);
        PlanAttempt attempt = small.attempt(world.submit(job), world.view());
        assertNull(attempt.plan());
        assertEquals(10, attempt.failures().get(0).unplacedCount());
        String reason = attempt.failures().get(0).reasons().firstKey();
        assertTrue(reason.endsWith("ask for fewer allocations, or leave out AllAtOnce"), reason);
    }

    @Test
    void stopsBeforePlacingIfThePlanIsTooSmall() {
        world.nodes(EngineWorld.node("n1", 20_000), EngineWorld.node("n2", 20_000));
        world.status(NodeStatus.DOWN, "n2");
        bringUp(web(6, "a"));
        world.status(NodeStatus.READY, "n2");
        world.status(NodeStatus.DOWN, "n1");
        Planner small = new Planner(new PlannerConfig(Shard.WHOLE, 4, 10));
        Evaluation evaluation = world.requestEvaluation(web(6, "a").key());
        Plan first = planOf(small.attempt(evaluation, world.view()));
        assertEquals(4, first.stops().size());
        assertEquals(0, first.places().size());
        assertEquals("", world.commit(first).refusal());
        Plan second = planOf(small.attempt(evaluation, world.view()));
        assertEquals(2, second.stops().size());
        assertEquals(2, second.places().size());
        assertEquals("", world.commit(second).refusal());
    }

    /** Case V17. */
    @Test
    void stopsAllOfAStoppedJob() {
        world.nodes(EngineWorld.node("n1", 20_000));
        Job job = web(3, "a");
        bringUp(job);
        world.apply(new Command.StopJob(job.key()));
        Plan plan = planOf(planner.attempt(world.requestEvaluation(job.key()), world.view()));
        assertEquals(3, plan.stops().size());
        assertEquals("", world.commit(plan).refusal());
        assertTrue(world.live(job.key()).isEmpty());
        assertNull(planner.attempt(world.requestEvaluation(job.key()), world.view())
                .plan());
    }

    /** Case V19. */
    @Test
    void plansNothingIfNothingChanged() {
        world.nodes(EngineWorld.node("n1", 20_000));
        Job job = web(3, "a");
        bringUp(job);
        PlanAttempt attempt = planner.attempt(world.requestEvaluation(job.key()), world.view());
        assertNull(attempt.plan());
        assertEquals(Evaluation.Status.COMPLETE, attempt.conclusion());
        assertEquals(world.view().index(), attempt.snapshotIndex());
    }

    @Test
    void completesADeploymentAndMarksTheVersionStable() {
        world.nodes(EngineWorld.node("n1", 20_000));
        Job job = web(2, "a");
        bringUp(job);
        Deployment deployment = world.view().deploymentsOfJob(job.key()).get(0);
        assertEquals(DeploymentStatus.SUCCESSFUL, deployment.status());
        assertTrue(world.view().job(job.key()).stable());
    }

    @Test
    void completesADeploymentThatLackedOnlyAnUpdateInPlace() {
        world.nodes(EngineWorld.node("n1", 20_000));
        TaskGroup api = group("api", 1, Update.NONE, "a");
        bringUp(job("web", group("web", 1, MP1, "a"), api));
        Constraint inDc2 = new Constraint("${node.datacenter}", Constraint.Operator.EQUAL, "dc2");
        Job job = job("web", group("web", 1, MP1, "a"), api.withConstraints(List.of(inDc2)));
        Evaluation evaluation = world.submit(job);
        world.commit(planOf(planner.attempt(evaluation, world.view())));

        world.nodes(EngineWorld.node("n1", "dc2", new Resources(20_000, 20_000, 1_000_000)));
        PlanAttempt update = planner.attempt(evaluation, world.view());
        assertEquals(1, planOf(update).updates().size());
        assertTrue(update.hasMore(), "no change of health will cause an evaluation");
        assertEquals("", world.commit(planOf(update)).refusal());
        assertTrue(
                planOf(planner.attempt(evaluation, world.view())).deployment().complete());
    }

    /**
     * Case G64: lost allocations are replaced with the stable version only after a version was given up in a rollout.
     */
    @Test
    void replacesLostAllocationsOfAFailedVersion() {
        world.nodes(EngineWorld.node("n1", 20_000), EngineWorld.node("n2", 20_000));
        Job job = web(3, "a");
        bringUp(job);
        assertEquals(
                "",
                world.commit(planOf(planner.attempt(world.submit(web(3, "b")), world.view())))
                        .refusal());
        Deployment active = world.view().activeDeployment(world.view().job(job.key()));
        world.apply(new Command.FailDeployment(active.id(), StatusReason.UNHEALTHY, ""));
        int lostCount = (int) world.live(job.key()).stream()
                .filter(allocation -> allocation.nodeId().equals("n1"))
                .count();
        world.status(NodeStatus.DOWN, "n1");
        Plan plan = planOf(planner.attempt(world.requestEvaluation(job.key()), world.view()));
        assertEquals(lostCount, plan.places().size());
        plan.places().forEach(place -> assertEquals(1, place.jobVersion()));
        assertEquals("", world.commit(plan).refusal());
    }

    @Test
    void isDeterministic() {
        world.nodes(EngineWorld.node("n1", 2_000), EngineWorld.node("n2", 4_000));
        Evaluation evaluation = world.submit(web(20, "a"));
        PlanAttempt first = planner.attempt(evaluation, world.view());
        assertEquals(first, planner.attempt(evaluation, world.view()), "the state of the first attempt is discarded");
        assertEquals(first, new Planner(PlannerConfig.DEFAULT).attempt(evaluation, world.view()));
    }

    @Test
    void plansNothingForAMissingJob() {
        Evaluation evaluation = world.submit(web(1, "a"));
        PlanAttempt attempt = planner.attempt(evaluation, new EngineWorld().view());
        assertNull(attempt.plan());
        assertFalse(attempt.hasMore());
    }

    /** Submits the job, places it, and reports it as healthy until its deployment is complete. */
    private void bringUp(Job job) {
        Evaluation evaluation = world.submit(job);
        for (int round = 0; round < 10; round++) {
            Plan plan = planner.attempt(evaluation, world.view()).plan();
            if (plan != null) {
                assertEquals("", world.commit(plan).refusal());
            }
            world.heal(job.key());
        }
        for (Allocation allocation : world.live(job.key())) {
            assertEquals(
                    world.view().job(job.key()).version(), allocation.origin().jobVersion());
        }
    }

    @Test
    void createsNoDeploymentsForBatchJobs() {
        world.nodes(EngineWorld.node("n1", 4_000));
        Job run = web(2, "a").withType(JobType.BATCH);
        Plan plan = planOf(planner.attempt(world.submit(run), world.view()));
        assertEquals(Plan.DeploymentChange.NONE, plan.deployment());
        assertEquals("", world.commit(plan).refusal());
        assertEquals(2, world.live(run.key()).size());
    }

    /** Release 0.1.0 created deployments for batch jobs. */
    @Test
    void continuesABatchJobAfterAFailedDeployment() {
        world.nodes(EngineWorld.node("n1", 4_000));
        Job run = web(2, "a").withType(JobType.BATCH);
        Plan plan = planOf(planner.attempt(world.submit(run), world.view()));
        List<Plan.Place> counted = plan.places().stream()
                .map(place -> AnyRecords.with(place, "inDeployment", true))
                .toList();
        Plan.DeploymentChange creation = new Plan.DeploymentChange(Plan.GroupGoal.allOf(run), 0, false);
        world.commit(new Plan(plan.evalId(), run.key(), plan.basis(), false, counted, List.of(), List.of(), creation));
        long deploymentId = world.view().deploymentsOfJob(run.key()).get(0).id();
        world.apply(new Command.FailDeployment(deploymentId, StatusReason.OPERATOR, ""));
        world.report(world.live(run.key()).get(0), Allocation.ClientStatus.FAILED, Allocation.Health.UNKNOWN);
        world.pass(60_000);
        Plan next = planOf(planner.attempt(world.requestEvaluation(run.key()), world.view()));
        assertEquals(1, next.places().size(), "the failed allocation is rescheduled");
        assertEquals("", world.commit(next).refusal());
        assertEquals(2, world.live(run.key()).size());
    }

    @Test
    void completesAnUpdateToALowerCountWhileFailedAllocationsAreDue() {
        world.nodes(EngineWorld.node("n1", 4_000));
        JobKey key = JobKey.of("web");
        world.commit(planOf(planner.attempt(world.submit(web(4, "a")), world.view())));
        world.heal(key);
        world.commit(planOf(planner.attempt(world.requestEvaluation(key), world.view())));
        world.live(key)
                .subList(0, 3)
                .forEach(failed -> world.report(failed, Allocation.ClientStatus.FAILED, Allocation.Health.UNHEALTHY));
        world.pass(60_000);
        world.submit(web(1, "b"));
        for (int round = 0; round < 8; round++) {
            Plan plan =
                    planner.attempt(world.requestEvaluation(key), world.view()).plan();
            if (plan != null) {
                assertTrue(world.commit(plan).isFull());
            }
            world.heal(key);
        }
        assertEquals(1, world.live(key).size());
        assertEquals(
                List.of(DeploymentStatus.SUCCESSFUL, DeploymentStatus.SUCCESSFUL),
                world.view().deploymentsOfJob(key).stream()
                        .map(Deployment::status)
                        .toList());
    }

    private static Plan planOf(PlanAttempt attempt) {
        Plan plan = attempt.plan();
        assertNotNull(plan);
        return plan;
    }

    private static Job web(int count, String release) {
        return job("web", group("web", count, MP1, release));
    }

    private static Job allAtOnce(Job job) {
        return Job.of(job.name())
                .withKey(job.key())
                .withPriority(job.priority())
                .withAllAtOnce(true)
                .withDatacenters(job.datacenters())
                .withConstraints(job.constraints())
                .withMeta(job.meta())
                .withGroups(job.groups())
                .withOpaque(job.opaque());
    }
}
