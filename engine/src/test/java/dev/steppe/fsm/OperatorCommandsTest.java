package dev.steppe.fsm;

import static dev.steppe.state.StateSamples.job;
import static dev.steppe.state.StateSamples.node;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.command.ChildRequest;
import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.command.CommandOutcome.Refused.Code;
import dev.steppe.model.config.NodePool;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.Lineage;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Reschedule;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.node.NodeRow.Eligibility;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Evaluation.Trigger;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.rollout.DeploymentStatus;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Commands of operators for jobs, deployments, nodes and the region. */
final class OperatorCommandsTest {
    private static final Job WEB = job("web", 2, 1000);
    private static final JobKey KEY = WEB.key();

    private final FsmWorld world = new FsmWorld();

    @Test
    void scalesIntoANewVersionUnlessADeploymentIsUnderWay() {
        world.nodes(node("n1", 4000));
        long evalId = world.submit(WEB);
        scale("g", 3);
        assertEquals(1, world.state().job(KEY).version());
        assertEquals(3, FsmWorld.group(world.state().job(KEY).spec()).count());
        assertEquals(Trigger.JOB_SCALING, world.triggers(KEY).get(1));
        world.refuses(scaling("nope", 1), Code.NOT_FOUND);
        world.refuses(scaling("g", -1), Code.INVALID_JOB);
        Job now = world.state().job(KEY).spec();
        world.commitFully(world.plan(evalId, KEY, world.freshPlaces(now, "n1"), List.of(), FsmWorld.creation(now)));
        world.refuses(scaling("g", 1), Code.WRONG_STATE);
    }

    @Test
    void revertsToTheSpecOfAnEarlierVersionAndKeepsTaggedOnes() {
        world.submit(WEB);
        world.apply(new Command.TagVersion(KEY, 0, "gold"), CommandOutcome.Done.class);
        for (int i = 0; i < 9; i++) {
            world.submit(FsmWorld.withEnv(WEB, "v" + i));
        }
        assertEquals("gold", world.state().jobVersion(KEY, 0).tag());
        assertNull(world.state().jobVersion(KEY, 1));
        world.refuses(new Command.TagVersion(KEY, 9, "gold"), Code.WRONG_STATE);
        world.refuses(new Command.RevertJob(KEY, 9, Command.ANY_INDEX, 0), Code.WRONG_STATE);
        world.refuses(new Command.RevertJob(KEY, 1, Command.ANY_INDEX, 0), Code.NOT_FOUND);
        world.apply(new Command.RevertJob(KEY, 0, Command.ANY_INDEX, 0), CommandOutcome.JobRegistered.class);
        assertEquals(10, world.state().job(KEY).version());
        assertEquals("", world.state().job(KEY).tag());
        assertEquals(WEB, world.state().job(KEY).spec());
    }

    @Test
    void revertsAStoppedJobToItsCurrentVersion() {
        world.submit(WEB);
        world.apply(new Command.StopJob(KEY));
        world.apply(new Command.RevertJob(KEY, 0, Command.ANY_INDEX, 0), CommandOutcome.JobRegistered.class);
        assertEquals(1, world.state().job(KEY).version());
        assertFalse(world.state().job(KEY).stopped());
    }

    @Test
    void keepsAVersionStableThatIsScaledToZero() {
        world.submit(WEB);
        world.apply(new Command.MarkVersion(KEY, 0, true));
        scale("g", 0);
        assertEquals(1, world.state().stableVersion(KEY).version());
        scale("g", 3);
        assertEquals(1, world.state().stableVersion(KEY).version());
    }

    @Test
    void scalesAStoppedJobWithoutStartingIt() {
        world.submit(WEB);
        world.apply(new Command.StopJob(KEY));
        for (int i = 0; i < 2; i++) {
            scale("g", 3);
            assertEquals(1, world.state().job(KEY).version());
            assertEquals(3, FsmWorld.group(world.state().job(KEY).spec()).count());
            assertTrue(world.state().job(KEY).stopped());
        }
    }

    @Test
    void marksVersionsAsStableOnceAllServersKnowTheCommand() {
        world.submit(WEB);
        world.submit(FsmWorld.withEnv(WEB, "v1"));
        FsmWorld old = FsmWorld.atLevel0();
        old.submit(WEB);
        old.refuses(new Command.MarkVersion(KEY, 0, true), Code.WRONG_STATE);
        world.apply(new Command.MarkVersion(KEY, 0, true), CommandOutcome.Done.class);
        assertEquals(world.state().jobVersion(KEY, 0), world.state().stableVersion(KEY));
        world.apply(new Command.MarkVersion(KEY, 1, true), CommandOutcome.Done.class);
        assertEquals(1, world.state().stableVersion(KEY).version());
        world.apply(new Command.MarkVersion(KEY, 1, false), CommandOutcome.Done.class);
        assertEquals(0, world.state().stableVersion(KEY).version());
        world.refuses(new Command.MarkVersion(KEY, 7, true), Code.NOT_FOUND);
    }

    @Test
    void purgesTheRecordAndTakesOnlyStopsForWhatIsLeft() {
        world.nodes(node("n1", 4000));
        world.runAll(WEB, "n1");
        long evalId = world.apply(new Command.PurgeJob(KEY, 70), CommandOutcome.JobRegistered.class)
                .evalId();
        assertNull(world.state().job(KEY));
        assertEquals(70, world.state().evaluation(evalId).priority());
        Allocation row = world.state().allocationsOfJob(KEY).get(0);
        world.commitFully(new Plan(
                evalId,
                KEY,
                new Plan.Basis(0, 0, 0, 0, 0),
                false,
                List.of(),
                List.of(new Plan.Stop(row.id(), false, Plan.StopReason.PURGED)),
                List.of(),
                Plan.DeploymentChange.NONE));
        assertTrue(world.state().allocation(row.id()).isTerminal());
        world.submit(WEB);
        assertEquals(0, world.state().job(KEY).version());
    }

    @Test
    void startsChildrenUnderIdsThatFollowFromParentAndTime() {
        Lineage.Periodic hourly = new Lineage.Periodic(true, List.of("0 * * * *"), true, "UTC");
        assertEquals(0, world.submit(with(WEB, new Lineage(hourly, null, "", false))));
        world.apply(new Command.LaunchPeriodic(KEY, 7_200_000), CommandOutcome.JobRegistered.class);
        JobKey child = JobKey.of("web/periodic-7200");
        assertEquals(List.of(Trigger.PERIODIC_JOB), world.triggers(child));
        assertEquals("web", world.state().job(child).spec().lineage().parentId());
        world.apply(new Command.LaunchPeriodic(KEY, 7_200_000), CommandOutcome.Done.class);
        world.apply(new Command.LaunchPeriodic(KEY, 10_800_000), CommandOutcome.Done.class);
        assertNull(world.state().job(JobKey.of("web/periodic-10800")), "it overlaps");

        Command forced = new Command.LaunchPeriodic(KEY, 10_800_000).forced();
        world.apply(forced, CommandOutcome.JobRegistered.class);
        world.apply(forced, CommandOutcome.JobRegistered.class);
        assertEquals(
                List.of(Trigger.PERIODIC_JOB, Trigger.PERIODIC_JOB), world.triggers(JobKey.of("web/periodic-10800")));
        assertEquals(2, world.state().childrenOf(KEY).size());
    }

    @Test
    void startsChildrenOfBatchJobsWithTheRulesOfBatchJobs() {
        Lineage.Periodic hourly = new Lineage.Periodic(true, List.of("0 * * * *"), true, "UTC");
        Job parent = Job.of("run", TaskGroup.of("g", 1, Task.of("t", "exec", 100, 100)))
                .withType(JobType.BATCH)
                .withLineage(new Lineage(hourly, null, "", false));
        world.submit(parent);
        world.apply(new Command.LaunchPeriodic(parent.key(), 7_200_000), CommandOutcome.JobRegistered.class);
        TaskGroup group = world.state()
                .job(JobKey.of("run/periodic-7200"))
                .spec()
                .groups()
                .get(0);
        assertEquals(Update.NONE, group.update());
        assertEquals(Reschedule.OF_BATCH, group.policies().reschedule());
    }

    @Test
    void dispatchesWhatTheParentAllows() {
        Lineage.Parameterized rule =
                new Lineage.Parameterized(Lineage.PayloadRule.REQUIRED, List.of("who"), List.of("why"));
        world.submit(with(WEB, new Lineage(null, rule, "", false)));
        TreeMap<String, String> meta = new TreeMap<>();
        meta.put("who", "me");
        Opaque payload = Opaque.of("hello");
        world.refuses(new Command.Dispatch(KEY, meta, Opaque.NONE, 5_000), Code.INVALID_JOB);
        world.refuses(new Command.Dispatch(KEY, new TreeMap<>(), payload, 5_000), Code.INVALID_JOB);
        world.apply(new Command.Dispatch(KEY, meta, payload, 5_000), CommandOutcome.JobRegistered.class);
        Job[] child = new Job[1];
        world.state().forEachJob(row -> child[0] = row.spec().lineage().dispatched() ? row.spec() : child[0]);
        assertNotNull(child[0]);
        assertTrue(child[0].key().id().matches("web/dispatch-5-[0-9a-f]{8}"), child[0].key()::id);
        assertEquals("me", child[0].meta().get("who"));
        assertEquals("{\"Payload\":\"aGVsbG8=\"}", child[0].opaque().text());
        assertEquals(List.of(Trigger.JOB_REGISTER), world.triggers(child[0].key()));
    }

    @Test
    void startsAChildWithAChosenNameOnce() {
        Lineage.Parameterized rule = new Lineage.Parameterized(Lineage.PayloadRule.OPTIONAL, List.of(), List.of());
        Job parent = with(WEB, new Lineage(null, rule, "", false));
        Command.Dispatch once =
                new Command.Dispatch(new ChildRequest(KEY, new TreeMap<>(), Opaque.NONE, 5_000).named("once"));
        world.submit(parent);
        world.apply(once, CommandOutcome.JobRegistered.class);
        world.apply(once, CommandOutcome.Done.class);
        assertEquals(List.of(Trigger.JOB_REGISTER), world.triggers(JobKey.of("web/dispatch-once")));
        world.refuses(new Command.Dispatch(once.items().get(0).named("")), Code.INVALID_JOB);
        FsmWorld old = FsmWorld.atLevel0();
        old.submit(parent);
        old.refuses(once, Code.WRONG_STATE);
    }

    @Test
    void refusesThatAJobBecomesAnotherKind() {
        world.submit(WEB);
        world.refuses(new Command.Submit(WEB.withType(JobType.BATCH), Command.ANY_INDEX, 0), Code.INVALID_JOB);
    }

    @Test
    void promotesHealthyCanariesOnly() {
        world.nodes(node("n1", 9000));
        long before = world.runAll(WEB, "n1");
        int count = world.state().allocationsOfJob(KEY).size();
        Job careful = FsmWorld.withUpdate(WEB, Update.DEFAULT.withCanary(1, false));
        long next = world.submit(careful);
        Plan.DeploymentChange creation =
                new Plan.DeploymentChange(List.of(new Plan.GroupGoal("g", 2, 1)), before, false);
        Plan.Place place =
                new Plan.Place("g", 0, "n1", 1, 1, true, null, 0, dev.steppe.model.placement.Held.NONE, true, false);
        world.commitFully(world.plan(next, KEY, List.of(place), List.of(), creation));
        long id = world.state().activeDeployment(world.state().job(KEY)).id();
        Allocation canary = world.state().allocationsOfJob(KEY).get(count);
        assertEquals(
                List.of(canary.id()),
                world.state().deployment(id).groups().get(0).canaries().placed());
        world.refuses(new Command.PromoteDeployment(id, List.of()), Code.WRONG_STATE);
        world.report(canary, ClientStatus.RUNNING, Health.HEALTHY);
        world.apply(new Command.PromoteDeployment(id, List.of("g")), CommandOutcome.Done.class);
        assertTrue(world.state().deployment(id).groups().get(0).canaries().promoted());
        assertFalse(world.state().allocation(canary.id()).origin().canary());
    }

    @Test
    void pausesADeploymentAndEvaluatesWhenItResumes() {
        world.nodes(node("n1", 4000));
        long id = world.runAll(WEB, "n1");
        world.apply(new Command.PauseDeployment(id, true), CommandOutcome.Done.class);
        assertEquals(DeploymentStatus.PAUSED, world.state().deployment(id).status());
        int requested = world.triggers(KEY).size();
        world.apply(new Command.PauseDeployment(id, false), CommandOutcome.Done.class);
        assertEquals(DeploymentStatus.RUNNING, world.state().deployment(id).status());
        assertEquals(requested + 1, world.triggers(KEY).size());
    }

    @Test
    void evaluatesSystemJobsWhenANodeBecomesEligible() {
        world.nodes(node("n1", 4000));
        Job system = job("sys", 1, 100).withType(JobType.SYSTEM);
        world.submit(system);
        world.apply(new Command.SetEligibility(List.of("n1"), Eligibility.INELIGIBLE), CommandOutcome.Done.class);
        assertFalse(world.state().node("n1").isReady());
        assertEquals(1, world.triggers(system.key()).size());
        world.apply(new Command.SetEligibility(List.of("n1"), Eligibility.ELIGIBLE), CommandOutcome.Done.class);
        Evaluation requested = world.state().evaluationsOfJob(system.key()).get(1);
        assertEquals(JobType.SYSTEM, requested.type());
        assertEquals("n1", requested.nodeId());
    }

    @Test
    void keepsBuiltInPoolsAndRejectsJobsIfConfigured() {
        world.refuses(new Command.PutNodePool(NodePool.of("all")), Code.WRONG_STATE);
        SchedulerConfig closed = new SchedulerConfig(
                SchedulerConfig.Algorithm.BINPACK, SchedulerConfig.DEFAULT.preemption(), false, true, false);
        world.apply(new Command.SetSchedulerConfig(closed), CommandOutcome.Done.class);
        world.refuses(new Command.Submit(WEB, Command.ANY_INDEX, 0), Code.WRONG_STATE);
    }

    private void scale(String group, int count) {
        world.apply(scaling(group, count), CommandOutcome.JobRegistered.class);
    }

    private static Command scaling(String group, int count) {
        return new Command.ScaleGroup(KEY, group, count, Command.ANY_INDEX, 0);
    }

    private static Job with(Job job, Lineage lineage) {
        return job.withMultiregion(null)
                .withType(lineage.periodic() == null ? JobType.SERVICE : JobType.BATCH)
                .withLineage(lineage);
    }
}
