package dev.steppe.fsm;

import static dev.steppe.fsm.FsmWorld.overRegions;
import static dev.steppe.fsm.FsmWorld.withEnv;
import static dev.steppe.fsm.FsmWorld.withUpdate;
import static dev.steppe.state.StateSamples.job;
import static dev.steppe.state.StateSamples.node;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.command.CommandOutcome.JobStaged;
import dev.steppe.command.CommandOutcome.Refused.Code;
import dev.steppe.model.config.NodePool;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Lineage;
import dev.steppe.model.job.Multiregion;
import dev.steppe.model.job.OnFailure;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Evaluation.Trigger;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.model.rollout.RolloutMembership;
import dev.steppe.model.rollout.RolloutVerb;
import dev.steppe.model.rollout.StatusReason;
import dev.steppe.model.rollout.VerbOutcome;
import java.util.List;
import org.junit.jupiter.api.Test;

final class RolloutCommandsTest {
    private static final Update REVERTING = new Update(1, 10_000, 300_000, 600_000, true);
    private static final Job WEB = withUpdate(overRegions(job("web", 2, 1000)), REVERTING);
    private static final JobKey KEY = WEB.key();

    private final FsmWorld world = new FsmWorld();

    @Test
    void stagesInertly() {
        world.nodes(node("n1", 4000));
        long active = world.runAll(job("web", 2, 1000), "n1");
        Deployment before = world.state().deployment(active);
        JobVersion current = world.state().job(KEY);
        JobStaged staged = assertInstanceOf(JobStaged.class, world.stage(WEB, 5, "r1"));
        Deployment pending = world.state().deployment(staged.deploymentId());
        assertEquals(DeploymentStatus.PENDING, pending.status());
        assertEquals(new Deployment.Version(2, 5), pending.version());
        assertEquals(world.logTimeMs() + 5_000, pending.membership().stallByMs());
        assertEquals(5, world.state().staged(KEY).version());
        assertEquals(world.index(), world.state().staged(KEY).stagedIndex());
        assertEquals(current, world.state().job(KEY));
        assertEquals(before, world.state().deployment(active));
        assertEquals(List.of(Trigger.JOB_REGISTER), world.triggers(KEY));
    }

    @Test
    void stagesAJobThatIsNotHereYet() {
        JobStaged staged = assertInstanceOf(JobStaged.class, world.stage(WEB, 0, "r1"));
        assertEquals(
                new Deployment.Version(0, 0),
                world.state().deployment(staged.deploymentId()).version());
        assertNull(world.state().job(KEY));
    }

    /** A submission that is refused elsewhere must not end the rollout that was under way. */
    @Test
    void uncoversTheVersionBeforeWhenANewerOneIsWithdrawn() {
        long first = staged("r1", 0);
        long second = staged("r2", 1);
        long third = staged("r3", 2);
        world.move(RolloutVerb.UNSTAGE, "r2", KEY, 1);
        assertEquals(DeploymentStatus.CANCELLED, statusOf(second));
        assertEquals("r3", world.state().staged(KEY).rolloutId());
        world.move(RolloutVerb.UNSTAGE, "r3", KEY, 2);
        assertEquals(DeploymentStatus.PENDING, statusOf(first));
        assertEquals("r1", world.state().staged(KEY).rolloutId());
        assertEquals(
                VerbOutcome.APPLIED, world.move(RolloutVerb.RUN, "r1", KEY, 0).outcome());
        assertEquals(DeploymentStatus.CANCELLED, statusOf(third));
    }

    /** Two submissions at the same time may choose the same number. */
    @Test
    void givesTheNumberOfAWithdrawnVersionToNoOther() {
        staged("r1", 0);
        world.move(RolloutVerb.UNSTAGE, "r1", KEY, 0);
        CommandOutcome.Refused refused = assertInstanceOf(CommandOutcome.Refused.class, world.stage(WEB, 0, "r2"));
        assertEquals(Code.VERSION_TOO_LOW, refused.code());
        staged("r2", 1);
    }

    @Test
    void runsACoveredVersionAndKeepsTheNewerOneStaged() {
        staged("r1", 0);
        long second = staged("r2", 1);
        assertEquals(
                VerbOutcome.APPLIED, world.move(RolloutVerb.RUN, "r1", KEY, 0).outcome());
        assertEquals(0, world.state().job(KEY).version());
        assertEquals(DeploymentStatus.PENDING, statusOf(second));
        assertEquals("r2", world.state().staged(KEY).rolloutId());
    }

    @Test
    void supersedesCoveredVersionsWhenANewerOneRuns() {
        long first = staged("r1", 0);
        staged("r2", 1);
        world.move(RolloutVerb.RUN, "r2", KEY, 1);
        assertEquals(StatusReason.SUPERSEDED, world.state().deployment(first).reason());
        assertNull(world.state().staged(KEY));
        assertEquals(
                VerbOutcome.SUPERSEDED,
                world.move(RolloutVerb.RUN, "r1", KEY, 0).outcome());
    }

    /** A request may arrive twice, the second time after an operator has failed the region. */
    @Test
    void stagesARolloutOnce() {
        long pending = staged("r1", 0);
        world.move(RolloutVerb.FAIL, "r1", KEY, 0);
        assertInstanceOf(CommandOutcome.Refused.class, world.stage(WEB, 0, "r1"));
        assertEquals(DeploymentStatus.FAILED, statusOf(pending));
        assertNull(world.state().staged(KEY));
    }

    @Test
    void refusesVersionsThatTheRegionCannotRun() {
        world.nodes(node("n1", 4000));
        world.refuses(stageJob(WEB.withNodePool("gpu"), 0, 0), Code.INVALID_JOB);
        world.apply(new Command.PutNodePool(NodePool.of("gpu")), CommandOutcome.Done.class);
        assertInstanceOf(JobStaged.class, world.stage(WEB.withNodePool("gpu"), 0, "r1"));
        SchedulerConfig open = SchedulerConfig.DEFAULT;
        world.apply(
                new Command.SetSchedulerConfig(new SchedulerConfig(
                        open.algorithm(), open.preemption(), open.memoryOversubscription(), true, false)),
                CommandOutcome.Done.class);
        assertInstanceOf(CommandOutcome.Refused.class, world.stage(WEB, 1, "r2"));
    }

    @Test
    void givesAGroupWithoutAProgressDeadlineTheStallTime() {
        world.stage(withUpdate(WEB, new Update(1, 10_000, 300_000, 0, true)), 0, "r1");
        Deployment running = world.move(RolloutVerb.RUN, "r1", KEY, 0).deployment();
        assertEquals(world.logTimeMs() + 5_000, running.groups().get(0).requireProgressByMs());
    }

    @Test
    void startsNoRegionThatAnOperatorHoldsBackButFailsIt() {
        long deploymentId = staged("r1", 0);
        world.apply(new Command.PauseDeployment(deploymentId, true), CommandOutcome.Done.class);
        assertEquals(VerbOutcome.REFUSED, moveAsRegion(RolloutVerb.RUN));
        world.apply(new Command.RefreshStall("r1", KEY), CommandOutcome.Done.class);
        assertTrue(world.state().deployment(deploymentId).isHeld());
        world.apply(new Command.PauseDeployment(deploymentId, false), CommandOutcome.Done.class);
        assertEquals(
                world.logTimeMs() + 5_000,
                world.state().deployment(deploymentId).membership().stallByMs());
        world.apply(new Command.PauseDeployment(deploymentId, true), CommandOutcome.Done.class);
        assertEquals(VerbOutcome.APPLIED, moveAsRegion(RolloutVerb.FAIL));
    }

    private long staged(String rolloutId, long version) {
        return assertInstanceOf(JobStaged.class, world.stage(withEnv(WEB, rolloutId), version, rolloutId))
                .deploymentId();
    }

    private DeploymentStatus statusOf(long deploymentId) {
        return world.state().deployment(deploymentId).status();
    }

    @Test
    void replacesALowerStagedVersionInTheFirstRelease() {
        FsmWorld old = FsmWorld.atLevel0();
        JobStaged first = assertInstanceOf(JobStaged.class, old.stage(WEB, 0, "r1"));
        old.stage(WEB, 1, "r2");
        assertEquals("r2", old.state().staged(KEY).rolloutId());
        Deployment cancelled = old.state().deployment(first.deploymentId());
        assertEquals(DeploymentStatus.CANCELLED, cancelled.status());
        assertEquals(StatusReason.SUPERSEDED, cancelled.reason());
        assertEquals(0, cancelled.membership().stallByMs());
    }

    @Test
    void refusesToStageWhatIsTooLowOrWasReadBefore() {
        world.stage(WEB, 3, "r1");
        world.refuses(stageJob(WEB, 3, 1), Code.VERSION_TOO_LOW);
        world.refuses(stageJob(WEB, 4, 0), Code.INDEX_CONFLICT);
        world.refuses(stageJob(WEB, 4, Command.ANY_INDEX), Code.INDEX_CONFLICT);
        world.refuses(stageJob(job("web", 2, 1000), 4, 1), Code.INVALID_JOB);
        world.refuses(stageJob(overRegions(job("web", -1, 1000)), 4, 1), Code.INVALID_JOB);
        world.move(RolloutVerb.RUN, "r1", KEY, 3);
        world.refuses(stageJob(WEB, 3, world.index()), Code.VERSION_TOO_LOW);
        assertInstanceOf(JobStaged.class, world.apply(stageJob(WEB, 4, 6 + 1)));
    }

    @Test
    void runsTheStagedVersionInOneEntry() {
        world.nodes(node("n1", 4000));
        long older = world.runAll(job("web", 2, 1000), "n1");
        world.stage(WEB, 5, "r1");
        CommandOutcome.RolloutMoved moved = world.move(RolloutVerb.RUN, "r1", KEY, 5);
        assertEquals(VerbOutcome.APPLIED, moved.outcome());
        Deployment running = moved.deployment();
        assertEquals(running, world.state().activeDeployment(world.state().job(KEY)));
        assertEquals(DeploymentStatus.RUNNING, running.status());
        assertEquals(0, running.membership().stallByMs());
        assertEquals(world.logTimeMs() + 600_000, running.groups().get(0).requireProgressByMs());
        JobVersion row = world.state().job(KEY);
        assertEquals(5, row.version());
        assertEquals(8, row.submitTimeMs());
        assertFalse(row.stable());
        assertEquals(new JobVersion.Indexes(2, world.index(), world.index(), 3), row.indexes());
        assertNull(world.state().staged(KEY));
        assertEquals(StatusReason.SUPERSEDED, world.state().deployment(older).reason());
        assertEquals(DeploymentStatus.CANCELLED, world.state().deployment(older).status());
        assertEquals(List.of(Trigger.JOB_REGISTER, Trigger.JOB_REGISTER), world.triggers(KEY));
    }

    /** The number of canaries is not known before the first plan, and a promotion must not skip them. */
    @Test
    void promotesNothingBeforeTheFirstPlan() {
        Job careful = withUpdate(WEB, REVERTING.withCanary(1, false));
        JobStaged staged = assertInstanceOf(JobStaged.class, world.stage(careful, 0, "r1"));
        Command promotion = new Command.PromoteDeployment(staged.deploymentId(), List.of());
        world.refuses(promotion, Code.WRONG_STATE);
        world.move(RolloutVerb.RUN, "r1", KEY, 0);
        world.apply(promotion, CommandOutcome.Done.class);
        Deployment running = world.state().deployment(staged.deploymentId());
        assertFalse(running.groups().get(0).canaries().promoted());
    }

    @Test
    void letsAPlanAddTheCanariesOfTheVersionAndNothingElse() {
        world.nodes(node("n1", 4000));
        world.runAll(job("web", 2, 1000), "n1");
        world.stage(withUpdate(WEB, REVERTING.withCanary(1, false)), 5, "r1");
        long id = world.move(RolloutVerb.RUN, "r1", KEY, 5).deployment().id();
        assertNotEquals("", world.commit(adjusting(3, 1)).refusal());
        assertNotEquals("", world.commit(adjusting(2, 2)).refusal());
        assertNotEquals("", world.commit(adjusting(2, 0)).refusal());
        world.commitFully(adjusting(2, 1));
        assertTrue(world.state().deployment(id).groups().get(0).canaries().isWaiting());
        assertNotEquals("", world.commit(adjusting(2, 1)).refusal());
        world.refuses(new Command.PromoteDeployment(id, List.of()), Code.WRONG_STATE);
    }

    private Plan adjusting(int desiredTotal, int desiredCanaries) {
        List<Evaluation> requested = world.state().evaluationsOfJob(KEY);
        List<Plan.GroupGoal> goals = List.of(new Plan.GroupGoal("g", desiredTotal, desiredCanaries));
        Plan.DeploymentChange change = new Plan.DeploymentChange(List.of(), 0, false, goals);
        return world.plan(requested.get(requested.size() - 1).id(), KEY, List.of(), List.of(), change);
    }

    @Test
    void givesAFirstVersionItsIncarnationWhenItRuns() {
        world.stage(WEB, 0, "r1");
        world.move(RolloutVerb.RUN, "r1", KEY, 0);
        assertEquals(2, world.state().job(KEY).indexes().createIndex());
        assertEquals(
                new Deployment.Version(2, 0),
                world.state().activeDeployment(world.state().job(KEY)).version());
    }

    @Test
    void answersAlreadyToARepeatedVerb() {
        world.stage(WEB, 0, "r1");
        assertEquals(
                VerbOutcome.REFUSED,
                world.move(RolloutVerb.COMMIT, "r1", KEY, 0).outcome());
        world.move(RolloutVerb.RUN, "r1", KEY, 0);
        long hash = world.state().stateHash();
        assertEquals(
                VerbOutcome.ALREADY, world.move(RolloutVerb.RUN, "r1", KEY, 0).outcome());
        assertEquals(
                VerbOutcome.REFUSED,
                world.move(RolloutVerb.UNSTAGE, "r1", KEY, 0).outcome());
        assertEquals(
                VerbOutcome.REFUSED,
                world.move(RolloutVerb.UNBLOCK, "r1", KEY, 0).outcome());
        assertEquals(hash, world.state().stateHash());
    }

    @Test
    void touchesNothingForAnotherRolloutOrVersion() {
        world.stage(WEB, 3, "r1");
        long hash = world.state().stateHash();
        CommandOutcome.RolloutMoved other = world.move(RolloutVerb.CANCEL, "r0", KEY, 2);
        assertEquals(VerbOutcome.SUPERSEDED, other.outcome());
        assertNull(other.deployment());
        assertEquals(
                VerbOutcome.REFUSED, world.move(RolloutVerb.RUN, "r1", KEY, 4).outcome());
        assertEquals(
                VerbOutcome.REFUSED,
                world.move(RolloutVerb.FAIL, "r9", JobKey.of("x"), 0).outcome());
        assertEquals(hash, world.state().stateHash());
    }

    @Test
    void answersSupersededForARolloutThatANewerOneReplaced() {
        world.stage(WEB, 0, "r1");
        world.stage(WEB, 1, "r2");
        world.move(RolloutVerb.RUN, "r2", KEY, 1);
        assertEquals(
                VerbOutcome.SUPERSEDED,
                world.move(RolloutVerb.RUN, "r1", KEY, 0).outcome());
        assertEquals(
                VerbOutcome.ALREADY,
                world.move(RolloutVerb.CANCEL, "r1", KEY, 0).outcome());
    }

    @Test
    void unstagesAndCancelsPendingOnesWithTheirSlot() {
        world.stage(WEB, 0, "r1");
        assertEquals(
                VerbOutcome.APPLIED,
                world.move(RolloutVerb.UNSTAGE, "r1", KEY, 0).outcome());
        assertNull(world.state().staged(KEY));
        world.stage(WEB, 1, "r2");
        CommandOutcome.RolloutMoved moved = world.move(RolloutVerb.CANCEL, "r2", KEY, 1);
        assertEquals(DeploymentStatus.CANCELLED, moved.deployment().status());
        assertEquals("an operator said so; said by west", moved.deployment().description());
        assertNull(world.state().staged(KEY));
        assertNull(world.state().job(KEY));
    }

    @Test
    void passesTheBarrierAndMakesTheVersionStable() {
        long deploymentId = blocked("r1", 0);
        assertEquals(
                VerbOutcome.APPLIED,
                world.move(RolloutVerb.PREPARE, "r1", KEY, 0).outcome());
        assertEquals(0, world.state().deployment(deploymentId).membership().stallByMs());
        assertFalse(world.state().job(KEY).stable());
        assertEquals(
                VerbOutcome.APPLIED,
                world.move(RolloutVerb.COMMIT, "r1", KEY, 0).outcome());
        assertEquals(
                DeploymentStatus.SUCCESSFUL,
                world.state().deployment(deploymentId).status());
        assertTrue(world.state().job(KEY).stable());
        assertEquals(
                VerbOutcome.ALREADY, world.move(RolloutVerb.FAIL, "r1", KEY, 0).outcome());
    }

    @Test
    void unblocksStraightFromBlocked() {
        long deploymentId = blocked("r1", 0);
        world.move(RolloutVerb.UNBLOCK, "r1", KEY, 0);
        assertEquals(
                DeploymentStatus.SUCCESSFUL,
                world.state().deployment(deploymentId).status());
        assertTrue(world.state().job(KEY).stable());
    }

    @Test
    void succeedsOnlyWithHealthyGroupsUnlessAnOperatorSaysSo() {
        long deploymentId = blocked("r1", 0);
        Allocation broken = world.state().allocationsOfJob(KEY).get(0);
        world.report(broken, ClientStatus.RUNNING, Health.UNHEALTHY);
        assertEquals(
                world.logTimeMs() + 600_000,
                world.state().deployment(deploymentId).groups().get(0).requireProgressByMs(),
                "it has its progress deadline to recover");
        for (RolloutVerb verb : List.of(RolloutVerb.PREPARE, RolloutVerb.UNBLOCK)) {
            assertEquals(VerbOutcome.REFUSED, moveAsRegion(verb), verb.toString());
        }
        world.report(broken, ClientStatus.RUNNING, Health.HEALTHY);
        assertEquals(VerbOutcome.APPLIED, moveAsRegion(RolloutVerb.PREPARE));
        world.report(broken, ClientStatus.RUNNING, Health.UNHEALTHY);
        assertEquals(VerbOutcome.REFUSED, moveAsRegion(RolloutVerb.COMMIT));
        assertEquals(
                VerbOutcome.APPLIED,
                world.move(RolloutVerb.UNBLOCK, "r1", KEY, 0).outcome());
    }

    private VerbOutcome moveAsRegion(RolloutVerb verb) {
        return world.apply(
                        new Command.MoveRollout(verb, "r1", KEY, 0, StatusReason.NONE, "west"),
                        CommandOutcome.RolloutMoved.class)
                .outcome();
    }

    @Test
    void isOverAtOnceWhereAJobHasNoDeployments() {
        Job batch = WEB.withType(JobType.BATCH)
                .withMultiregion(
                        new Multiregion(0, OnFailure.DEFAULT, WEB.multiregion().regions()));
        Job nightly = WEB.withLineage(
                new Lineage(new Lineage.Periodic(true, List.of("0 3 * * *"), false, "UTC"), null, "", false));
        for (Job job : List.of(batch, nightly)) {
            FsmWorld fresh = new FsmWorld();
            assertInstanceOf(JobStaged.class, fresh.stage(job, 0, "r1"));
            Deployment done = fresh.move(RolloutVerb.RUN, "r1", KEY, 0).deployment();
            assertEquals(DeploymentStatus.SUCCESSFUL, done.status());
            assertTrue(fresh.state().job(KEY).stable());
        }
    }

    @Test
    void launchesChildrenOfOneRegion() {
        Job nightly = WEB.withLineage(
                new Lineage(new Lineage.Periodic(true, List.of("0 3 * * *"), false, "UTC"), null, "", false));
        world.stage(nightly, 0, "r1");
        world.move(RolloutVerb.RUN, "r1", KEY, 0);
        world.apply(new Command.LaunchPeriodic(KEY, 60_000));
        JobVersion child = world.state().job(JobKey.of("web/periodic-60"));
        assertNull(child.spec().multiregion());
    }

    @Test
    void namesTheRequestingRegionButNotItself() {
        world.stage(WEB, 0, "r1");
        assertEquals("another region failed: said by west", failedPeer("r1", 0, "west"));
        world.stage(WEB, 1, "r2");
        assertEquals("another region failed", failedPeer("r2", 1, "east"));
    }

    private String failedPeer(String rolloutId, long version, String fromRegion) {
        CommandOutcome outcome = world.apply(
                new Command.MoveRollout(RolloutVerb.FAIL, rolloutId, KEY, version, StatusReason.PEER, fromRegion));
        return ((CommandOutcome.RolloutMoved) outcome).deployment().description();
    }

    @Test
    void revertsAFailedVersionToTheStableOneUnderANewNumber() {
        blocked("r1", 0);
        world.move(RolloutVerb.UNBLOCK, "r1", KEY, 0);
        Job next = withEnv(WEB, "2");
        world.stage(next, 4, "r2");
        world.move(RolloutVerb.RUN, "r2", KEY, 4);
        Deployment failed = world.move(RolloutVerb.FAIL, "r2", KEY, 4).deployment();
        assertEquals(DeploymentStatus.FAILED, failed.status());
        assertEquals("an operator said so: said by west; rolling back to version 0", failed.description());
        JobVersion reverted = world.state().job(KEY);
        assertEquals(5, reverted.version());
        assertEquals(0, reverted.specVersion());
        assertEquals(WEB, reverted.spec());
        assertFalse(reverted.stable());
        assertEquals(world.index(), reverted.indexes().jobModifyIndex());
        assertNull(world.state().activeDeployment(reverted));
        List<Evaluation> requested = world.state().evaluationsOfJob(KEY);
        assertEquals(
                Trigger.DEPLOYMENT_WATCHER, requested.get(requested.size() - 1).trigger());
        assertEquals(failed.id(), requested.get(requested.size() - 1).deploymentId());
    }

    @Test
    void rollsBackBelowTheStagedVersionsWhichStillRunUnderTheirOldNumbers() {
        blocked("r1", 0);
        world.move(RolloutVerb.UNBLOCK, "r1", KEY, 0);
        world.stage(withEnv(WEB, "2"), 1, "r2");
        world.move(RolloutVerb.RUN, "r2", KEY, 1);
        world.stage(withEnv(WEB, "3"), 2, "r3");
        world.stage(withEnv(WEB, "4"), 3, "r4");
        Deployment failed = world.move(RolloutVerb.FAIL, "r2", KEY, 1).deployment();
        assertEquals("an operator said so: said by west; rolling back to version 0", failed.description());
        assertEquals(4, world.state().job(KEY).version());
        assertEquals(WEB, world.state().job(KEY).spec());

        Deployment covered = world.move(RolloutVerb.RUN, "r3", KEY, 2).deployment();
        assertEquals(5, world.state().job(KEY).version());
        assertEquals(covered, world.state().activeDeployment(world.state().job(KEY)));
        world.move(RolloutVerb.RUN, "r4", KEY, 3);
        assertEquals(6, world.state().job(KEY).version());
        assertEquals(withEnv(WEB, "4"), world.state().job(KEY).spec());
    }

    @Test
    void neverReusesTheNumberOfAStagedVersion() {
        blocked("r1", 0);
        world.move(RolloutVerb.UNBLOCK, "r1", KEY, 0);
        world.stage(withEnv(WEB, "2"), 1, "r2");
        world.move(RolloutVerb.UNSTAGE, "r2", KEY, 1);
        world.submit(withEnv(WEB, "3").withMultiregion(null));
        assertEquals(2, world.state().job(KEY).version(), "version 1 has a cancelled deployment, and would be halted");
    }

    @Test
    void refusesToStageNumbersThatCannotBe() {
        world.refuses(stageJob(WEB, Long.MAX_VALUE, 0), Code.INVALID_JOB);
        RolloutMembership less =
                new RolloutMembership("r5", "east", List.of("east", "west"), -1, OnFailure.DEFAULT, 99, 5_000, 0);
        world.refuses(new Command.StageJob(WEB, 0, 0, less, 8), Code.INVALID_JOB);
        RolloutMembership back =
                new RolloutMembership("r5", "east", List.of("east", "west"), 1, OnFailure.DEFAULT, 99, -1, 0);
        world.refuses(new Command.StageJob(WEB, 0, 0, back, 8), Code.INVALID_JOB);
        world.stage(WEB, 1L << 53, "r1");
        world.submit(WEB.withMultiregion(null));
        assertEquals((1L << 53) + 1, world.state().job(KEY).version());
    }

    @Test
    void explainsWhyItDoesNotRollBack() {
        world.stage(WEB, 0, "r1");
        world.move(RolloutVerb.RUN, "r1", KEY, 0);
        assertEquals(
                "an operator said so: said by west; not rolling back: no version is stable",
                world.move(RolloutVerb.FAIL, "r1", KEY, 0).deployment().description());
        FsmWorld other = new FsmWorld();
        other.nodes(node("n1", 9000));
        Job web = withUpdate(job("web", 1, 1000), REVERTING);
        other.runAll(web, "n1");
        other.completeDeployment(Evaluation.idAt(2, 0), KEY);
        other.apply(new Command.StopJob(KEY));
        long evalId = other.submit(web);
        Plan.DeploymentChange create = new Plan.DeploymentChange(Plan.GroupGoal.allOf(web), 0, false);
        other.commitFully(other.plan(evalId, KEY, List.of(), List.of(), create));
        long deploymentId = other.basis(KEY).deploymentId();
        other.apply(new Command.FailDeployment(deploymentId, StatusReason.PROGRESS_DEADLINE, "group g"));
        assertEquals(
                "no progress within the progress deadline: group g; not rolling back: version 0 has the same spec",
                other.state().deployment(deploymentId).description());
        assertEquals(1, other.state().job(KEY).version());
    }

    /** A region that was scaled after a rollback would otherwise roll back again and again. */
    @Test
    void doesNotRollBackToWhatItRuns() {
        blocked("r1", 0);
        world.move(RolloutVerb.UNBLOCK, "r1", KEY, 0);
        world.stage(withEnv(WEB, "2"), 1, "r2");
        world.move(RolloutVerb.RUN, "r2", KEY, 1);
        world.move(RolloutVerb.FAIL, "r2", KEY, 1);
        String group = WEB.groups().get(0).name();
        world.apply(new Command.ScaleGroup(KEY, group, 3, Command.ANY_INDEX, 0));
        JobVersion scaled = world.state().job(KEY);
        assertEquals(2, scaled.version());
        List<Evaluation> requested = world.state().evaluationsOfJob(KEY);
        Plan.DeploymentChange create = new Plan.DeploymentChange(Plan.GroupGoal.allOf(scaled.spec()), 0, false);
        world.commitFully(world.plan(requested.get(requested.size() - 1).id(), KEY, List.of(), List.of(), create));
        long deploymentId = world.basis(KEY).deploymentId();
        world.apply(new Command.FailDeployment(deploymentId, StatusReason.UNHEALTHY, ""));
        assertEquals(
                "an allocation is unhealthy; not rolling back: version 0 has the same spec",
                world.state().deployment(deploymentId).description());
        assertEquals(scaled, world.state().job(KEY));
    }

    @Test
    void doesNotRevertWhenANewerVersionIsWanted() {
        world.nodes(node("n1", 9000));
        Job web = withUpdate(job("web", 1, 1000), REVERTING);
        world.runAll(web, "n1");
        world.completeDeployment(Evaluation.idAt(2, 0), KEY);
        long evalId = world.submit(withEnv(web, "2"));
        Plan.DeploymentChange create = new Plan.DeploymentChange(Plan.GroupGoal.allOf(web), 0, false);
        world.commitFully(world.plan(evalId, KEY, List.of(), List.of(), create));
        long deploymentId = world.basis(KEY).deploymentId();
        world.submit(withEnv(web, "3"));
        world.apply(new Command.FailDeployment(deploymentId, StatusReason.UNHEALTHY, "x"));
        assertEquals(
                DeploymentStatus.FAILED, world.state().deployment(deploymentId).status());
        assertEquals(
                "an allocation is unhealthy: x",
                world.state().deployment(deploymentId).description());
        assertEquals(2, world.state().job(KEY).version());
        assertEquals(
                Trigger.DEPLOYMENT_WATCHER,
                world.triggers(KEY).get(world.triggers(KEY).size() - 1));
    }

    @Test
    void failsAPendingOneWithoutAnyOtherEffect() {
        long deploymentId =
                assertInstanceOf(JobStaged.class, world.stage(WEB, 0, "r1")).deploymentId();
        world.apply(new Command.FailDeployment(deploymentId, StatusReason.STALL, ""));
        assertEquals(
                DeploymentStatus.FAILED, world.state().deployment(deploymentId).status());
        assertNull(world.state().staged(KEY));
        assertEquals(List.of(), world.triggers(KEY));
        world.refuses(new Command.FailDeployment(deploymentId, StatusReason.STALL, ""), Code.WRONG_STATE);
        world.refuses(new Command.FailDeployment(7, StatusReason.STALL, ""), Code.NOT_FOUND);
    }

    @Test
    void refreshesTheStallTimeOfWhatWaits() {
        long deploymentId =
                assertInstanceOf(JobStaged.class, world.stage(WEB, 0, "r1")).deploymentId();
        world.apply(new Command.RefreshStall("r1", KEY), CommandOutcome.Done.class);
        assertEquals(
                world.logTimeMs() + 5_000,
                world.state().deployment(deploymentId).membership().stallByMs());
        world.refuses(new Command.RefreshStall("r2", KEY), Code.NOT_FOUND);
        world.move(RolloutVerb.RUN, "r1", KEY, 0);
        world.apply(new Command.RefreshStall("r1", KEY), CommandOutcome.Done.class);
        assertEquals(0, world.state().deployment(deploymentId).membership().stallByMs());
    }

    /** Stages, runs, places and completes a version in this region; returns its deployment, which is blocked. */
    private long blocked(String rolloutId, long version) {
        world.nodes(node("n1", 9000));
        world.stage(WEB, version, rolloutId);
        world.move(RolloutVerb.RUN, rolloutId, KEY, version);
        long evalId = world.state().evaluationsOfJob(KEY).get(0).id();
        world.commitFully(world.plan(evalId, KEY, world.freshPlaces(WEB, "n1"), List.of(), Plan.DeploymentChange.NONE));
        world.completeDeployment(evalId, KEY);
        return world.basis(KEY).deploymentId();
    }

    private static Command.StageJob stageJob(Job spec, long version, long checkIndex) {
        RolloutMembership membership =
                new RolloutMembership("r5", "east", List.of("east", "west"), 1, OnFailure.DEFAULT, 99, 5_000, 0);
        return new Command.StageJob(spec, version, checkIndex, membership, 8);
    }
}
