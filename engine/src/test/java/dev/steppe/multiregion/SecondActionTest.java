package dev.steppe.multiregion;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.OnFailure;
import dev.steppe.model.job.RolloutStrategy;
import dev.steppe.model.job.RolloutStrategy.Approval;
import dev.steppe.model.job.RolloutStrategy.Commit;
import dev.steppe.model.job.RolloutStrategy.Waiting;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.model.rollout.StatusReason;
import dev.steppe.region.FederationOutput.Effect;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Every region keeps a version that serves when an operator corrects, reverts, repeats or aborts during a rollout. */
final class SecondActionTest {
    private static final List<String> REGIONS = List.of("a", "b", "c");
    private static final long HOUR_MS = 3_600_000;

    private final RolloutWorld world = new RolloutWorld(5, REGIONS);

    @Test
    void aWaitingRegionKeepsItsDeploymentUntilTheCorrectionStartsThere() {
        String first = blockedInAAndB();
        String correction = awaitingApproval("v2");
        world.runFor(HOUR_MS);
        assertEquals(DeploymentStatus.BLOCKED, world.part("b", first).status());

        approve("a", correction);
        world.runUntil("b has started", () -> world.region("b").release().equals("v2"));
        assertEquals(StatusReason.SUPERSEDED, world.part("b", first).reason());
    }

    @Test
    void aWaitingRegionRollsBackAtItsDeadlineAndThenTakesTheCorrection() {
        String first = blockedInAAndB();
        String correction = awaitingApproval("v2");
        world.runFor(HOUR_MS);
        assertEquals(StatusReason.PROGRESS_DEADLINE, world.part("c", first).reason());
        assertEquals(List.of("v2", "v1", "v0"), releases());

        world.region("c").worker.isOnHold = false;
        approve("a", correction);
        world.settle();
        assertSuccessful(correction, "v2");
    }

    @Test
    void noRegionStaysOnASupersededVersionOnceTheCorrectionIsAborted() {
        blockedInAAndB();
        awaitingApproval("v2");
        command("abort", Map.of());
        world.runFor(4_000);
        assertEquals(List.of("v0", "v0", "v0"), releases());
    }

    /** The correction cancels nothing where it starts, since the older rollout has failed there. */
    @Test
    void noRegionStaysOnAFailedVersionOnceTheCorrectionFails() {
        register();
        world.region("b").worker.broken.addAll(List.of("v1", "v2"));
        submit(app("v1", Approval.NONE, OnFailure.DEFAULT));
        world.settle();
        assertEquals(List.of("v1", "v0", "v0"), releases());

        submit(WorldJobs.app("v2", List.of("b", "a", "c"), 1, OnFailure.DEFAULT, true));
        world.runFor(60_000);
        assertEquals(List.of("v0", "v0", "v0"), releases());
    }

    /** The aborted version equals the stable one, but has not replaced the allocations of the version between them. */
    @Test
    void anAbortedReturnToTheStableVersionLeavesNoAllocationOfTheVersionBefore() {
        blockedInAAndB();
        world.region("a").worker.isOnHold = true;
        submit(stable());
        world.runUntil("a has started", () -> world.region("a").release().equals("v0"));
        command("abort", Map.of());
        world.region("a").worker.isOnHold = false;
        world.runFor(60_000);
        assertEquals(
                List.of(3L, 3L, 3L),
                world.region("a").view().allocationsOfJob(WorldJobs.APP).stream()
                        .filter(allocation -> !allocation.isTerminal())
                        .map(allocation -> allocation.origin().jobVersion())
                        .toList());
    }

    private static Job app(String release, Approval approval, OnFailure policy) {
        return WorldJobs.with(
                new RolloutStrategy(1, policy, Waiting.DEFAULT, Waiting.DEFAULT, 0, approval, Commit.FAST),
                WorldJobs.app(release, REGIONS, 1, policy, true));
    }

    private static Job stable() {
        return app("v0", Approval.FIRST, OnFailure.FAIL_ALL);
    }

    private void register() {
        String rollout = submit(stable());
        awaitApproval("a", rollout);
        approve("a", rollout);
        world.settle();
    }

    /** Version v1 is complete in a and b, and makes no progress in c. */
    private String blockedInAAndB() {
        register();
        world.region("c").worker.isOnHold = true;
        String rollout = submit(app("v1", Approval.NONE, OnFailure.DEFAULT));
        world.runUntil("c has started", () -> world.region("c").release().equals("v1"));
        return rollout;
    }

    private String awaitingApproval(String release) {
        String rollout = submit(app(release, Approval.FIRST, OnFailure.DEFAULT));
        awaitApproval("a", rollout);
        return rollout;
    }

    private void awaitApproval(String region, String rollout) {
        world.runUntil("complete", () -> world.part(region, rollout).isBaking());
    }

    private String submit(Job job) {
        long token = world.submit("a", job);
        world.runUntil("answered", () -> world.responses.containsKey(token));
        return world.rolloutOf(token);
    }

    private Effect.Reported approve(String region, String rollout) {
        return command("release", Map.of("region", region, "rollout", rollout));
    }

    private Effect.Reported command(String verb, Map<String, String> arguments) {
        long token = world.command("a", verb, new TreeMap<>(arguments));
        world.runUntil("answered", () -> world.responses.containsKey(token));
        return assertInstanceOf(Effect.Reported.class, world.responses.get(token));
    }

    private List<String> releases() {
        return REGIONS.stream().map(name -> world.region(name).release()).toList();
    }

    private void assertSuccessful(String rollout, String release) {
        assertEquals(List.of(release, release, release), releases());
        for (String region : REGIONS) {
            assertEquals(
                    DeploymentStatus.SUCCESSFUL, world.part(region, rollout).status(), region);
        }
    }
}
