package dev.steppe.fsm;

import static dev.steppe.state.StateSamples.job;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.Multiregion;
import dev.steppe.model.job.OnFailure;
import dev.steppe.model.job.RolloutStrategy;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.Plan.DeploymentChange;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.model.rollout.RolloutMembership;
import dev.steppe.model.rollout.RolloutVerb;
import dev.steppe.model.rollout.StatusReason;
import dev.steppe.model.rollout.VerbOutcome;
import dev.steppe.state.StateSamples;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a region answers to the verbs that hold, drop and complete its part of a rollout. */
final class RolloutVerbsTest {
    private static final Job PLAIN = job("web", 1, 100);
    private static final Job WEB = FsmWorld.overRegions(PLAIN);
    private static final JobKey KEY = WEB.key();

    private final FsmWorld world = new FsmWorld();

    @Test
    void aWaitingOrRunningPartIsHeldAndResumedOnce() {
        world.stage(WEB, 0, "r");
        for (RolloutVerb verb :
                List.of(RolloutVerb.HOLD, RolloutVerb.RESUME, RolloutVerb.RUN, RolloutVerb.HOLD, RolloutVerb.RESUME)) {
            assertEquals(VerbOutcome.APPLIED, move(verb, 0), verb::name);
            assertEquals(VerbOutcome.ALREADY, move(verb, 0), verb::name);
        }

        move(RolloutVerb.FAIL, 0);

        assertEquals(VerbOutcome.REFUSED, move(RolloutVerb.HOLD, 0));
    }

    @Test
    void aDropStopsOnlyAnOlderJobOfSeveralRegions() {
        assertEquals(VerbOutcome.ALREADY, move(RolloutVerb.DROP, 5));
        world.submit(PLAIN);
        assertEquals(VerbOutcome.ALREADY, move(RolloutVerb.DROP, 5));
        world.stage(WEB, 1, "r");
        assertEquals(VerbOutcome.SUPERSEDED, move(RolloutVerb.DROP, 1));
        move(RolloutVerb.RUN, 1);

        assertEquals(VerbOutcome.APPLIED, move(RolloutVerb.DROP, 2));

        assertTrue(world.state().job(KEY).stopped());
        assertEquals(VerbOutcome.ALREADY, move(RolloutVerb.DROP, 5));
    }

    @Test
    void anUnknownRolloutIsSupersededUpToTheHighestVersion() {
        world.submit(PLAIN);

        assertEquals(VerbOutcome.SUPERSEDED, move(RolloutVerb.RUN, 0));
        assertEquals(VerbOutcome.REFUSED, move(RolloutVerb.RUN, 1));
    }

    @Test
    void aStagedVersionHasSoundNumbersAndTheKindOfItsJob() {
        world.refuses(stage(WEB, (1L << 53) + 1, 0, 0), RefusalCode.ROLLOUT_NUMBERS_INVALID);
        world.refuses(stage(WEB, 0, -1, 0), RefusalCode.ROLLOUT_NUMBERS_INVALID);
        world.refuses(stage(WEB, 0, 0, -1), RefusalCode.ROLLOUT_NUMBERS_INVALID);
        world.apply(stage(WEB, 1L << 53, 0, 0), CommandOutcome.JobStaged.class);
        world.refuses(stage(WEB, 1, 0, 0), RefusalCode.ROLLOUT_STAGED_BEFORE);

        world.submit(PLAIN.withType(JobType.BATCH));
        world.refuses(stage(WEB, 1, 0, 0), RefusalCode.JOB_TYPE_CHANGED);
    }

    @Test
    void theBakeTimeStartsAnewAfterALossOfHealth() {
        world.nodes(StateSamples.node("n1", 1_000));
        RolloutStrategy baking = new RolloutStrategy(
                1,
                OnFailure.DEFAULT,
                RolloutStrategy.Waiting.DEFAULT,
                RolloutStrategy.Waiting.DEFAULT,
                20,
                RolloutStrategy.Approval.NONE,
                RolloutStrategy.Commit.FAST);
        world.stage(
                WEB.withMultiregion(new Multiregion(baking, WEB.multiregion().regions())), 0, "r");
        move(RolloutVerb.RUN, 0);
        long evalId = world.state().evaluationsOfJob(KEY).get(0).id();
        world.commitFully(world.plan(evalId, KEY, world.freshPlaces(WEB, "n1"), List.of(), DeploymentChange.NONE));
        world.completeDeployment(evalId, KEY);
        assertEquals(world.logTimeMs() + 20, part().membership().stallByMs());

        world.report(world.state().allocationsOfJob(KEY).get(0), ClientStatus.RUNNING, Health.UNHEALTHY);
        assertFalse(part().isBaking());
        assertEquals(
                world.logTimeMs() + Update.DEFAULT.progressDeadlineMs(),
                part().group("g").requireProgressByMs());

        world.completeDeployment(evalId, KEY);
        Command complete = new Command.MoveRollout(RolloutVerb.COMPLETE, "r", KEY, 0, StatusReason.NONE, "east");
        assertEquals(
                VerbOutcome.REFUSED,
                world.apply(complete, CommandOutcome.RolloutMoved.class).outcome());
        assertEquals(
                VerbOutcome.APPLIED,
                world.apply(complete, CommandOutcome.RolloutMoved.class).outcome());
        assertEquals(DeploymentStatus.BLOCKED, part().status());
        assertEquals(world.logTimeMs(), part().membership().statusSinceMs());
    }

    @Test
    void aGlobalStopDropsTheStagedVersionAndLeavesALocalJobRunning() {
        world.submit(PLAIN);
        world.stage(WEB, 1, "r");
        Command stop = new Command.StopGlobally(new Command.DeregisterJob(KEY, false, 0, false), 1, 9, "west");

        assertEquals(
                VerbOutcome.APPLIED,
                world.apply(stop, CommandOutcome.RolloutMoved.class).outcome());

        assertNull(world.state().staged(KEY));
        assertFalse(world.state().job(KEY).stopped());
    }

    private Deployment part() {
        return world.state().deploymentsOfJob(KEY).get(0);
    }

    private VerbOutcome move(RolloutVerb verb, long version) {
        return world.move(verb, "r", KEY, version).outcome();
    }

    private static Command stage(Job job, long version, int maxParallel, long stallAfterMs) {
        RolloutMembership membership = new RolloutMembership(
                "r", "east", List.of("east", "west"), maxParallel, OnFailure.DEFAULT, 1, stallAfterMs, 0);
        return new Command.StageJob(job, version, 0, membership, 0);
    }
}
