package dev.steppe.multiregion;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.command.Command;
import dev.steppe.keyvalue.AbortIntent;
import dev.steppe.model.job.Interpolation;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Multiregion;
import dev.steppe.model.job.OnFailure;
import dev.steppe.model.job.RolloutStrategy;
import dev.steppe.model.job.RolloutStrategy.Approval;
import dev.steppe.model.job.RolloutStrategy.Commit;
import dev.steppe.model.job.RolloutStrategy.Waiting;
import dev.steppe.model.job.Topology;
import dev.steppe.model.reason.ReasonCode;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.model.rollout.RolloutMembership;
import dev.steppe.model.rollout.RolloutOptions;
import dev.steppe.model.rollout.RolloutReport.RegionPart;
import dev.steppe.model.rollout.StatusReason;
import dev.steppe.region.AwaitedDecision;
import dev.steppe.region.FederationOutput.Effect;
import dev.steppe.region.RegionMessage;
import dev.steppe.region.RegionMessage.RequestId;
import dev.steppe.region.RegionMessage.ViewResponse;
import dev.steppe.region.spi.RegionView;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Every region keeps a version that serves when an operator corrects, reverts, repeats or aborts during a rollout. */
final class SecondActionTest {
    private static final List<String> REGIONS = List.of("a", "b", "c");
    private static final long HOUR_MS = 3_600_000;
    private static final RolloutOptions REVERT =
            RolloutOptions.builder().revert(true).build();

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

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRegionAbandonsItsVersionAlthoughTheRegionsOfTheCorrectionAreGone(boolean isElected) {
        blockedInAAndB();
        awaitingApproval("v2");
        world.runFor(5_000);
        world.cutOff.add("b");
        electInB(isElected);

        command("b", "abort", Map.of());
        world.runFor(60_000);

        assertEquals("v0", world.region("b").release());
    }

    @Test
    void aRegionStillKnowsOfTheCorrectionWhenItCompletesTheOlderVersion() {
        String first = blockedInAAndB();
        awaitingApproval("v2");
        world.runFor(5_000);
        world.region("c").worker.isOnHold = false;

        world.runUntil("c is complete", () -> world.part("c", first).status() == DeploymentStatus.BLOCKED);

        assertEquals(ReasonCode.SUPERSEDED, world.part("c", first).codedReason().code());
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

    @Test
    void operatorsAreShownTheNewestRolloutWhileASupersededOneLasts() {
        blockedInAAndB();
        String correction = awaitingApproval("v2");
        for (int i = 0; i < 20; i++) {
            world.runFor(1_000);
            assertEquals(correction, command("b", "status", Map.of()).report().rolloutId());
        }
    }

    /** Region a has staged a later version meanwhile, so that its numbers have reached that of the other side. */
    @Test
    void aStopFromADeferredRegionEndsTheVersionThatWentOnWithoutIt() {
        register();
        world.cutOff.add("a");
        world.submit("b", app("v1", Approval.NONE, OnFailure.DEFAULT), deferring("a"));
        world.runFor(60_000);
        world.stopEverywhere("a", false, 0);
        submit(app("v2", Approval.NONE, OnFailure.DEFAULT), deferring("b", "c"));
        world.cutOff.clear();
        world.runFor(60_000);
        assertTrue(world.region("b").view().job(WorldJobs.APP).stopped());
    }

    @Test
    void aCatchUpDoesNotCoverANewerVersionThatAwaitsItsTurn() {
        register();
        world.cutOff.add("b");
        submit(app("v1", Approval.NONE, OnFailure.DEFAULT), deferring("b"));
        world.settle();
        world.cutOff.add("c");
        world.cutOff.remove("b");
        String newer = submit(app("v2", Approval.FIRST, OnFailure.DEFAULT), deferring("c"));
        world.cutOff.clear();
        world.runFor(60_000);
        assertEquals(newer, world.region("b").view().staged(WorldJobs.APP).rolloutId());
        assertEquals(DeploymentStatus.PENDING, world.part("b", newer).status());
    }

    @Test
    void aWithdrawnVersionDoesNotHideTheRolloutThatAwaitsItsApproval() {
        register();
        String rollout = awaitingApproval("v1");
        world.submit("a", app("v2", Approval.NONE, OnFailure.DEFAULT));
        world.runUntil("a has staged it", () -> world.region("a").view().staged(WorldJobs.APP) != null);
        world.cutOff.add("c");
        world.runFor(60_000);
        world.cutOff.clear();
        world.runFor(60_000);

        approve("a", rollout);
        world.settle();
        assertSuccessful(rollout, "v1");
    }

    /** The version of a has the lower number, which says nothing about its age. */
    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void aCatchUpSparesAVersionOfTheOtherSideThatAWithdrawnRolloutHides(int laterCount) {
        register();
        world.cutOff.add("a");
        submit(app("own", Approval.NONE, OnFailure.DEFAULT), deferring("b", "c"));
        for (String release : List.of("v1", "v2")) {
            world.submit("b", app(release, Approval.NONE, OnFailure.DEFAULT), deferring("a"));
            world.runFor(60_000);
        }
        withdrawAVersionInA();
        for (int i = 0; i < laterCount; i++) {
            world.cutOff.add("a");
            world.submit("b", app(i == 0 ? "v3" : "v2", Approval.NONE, OnFailure.DEFAULT), deferring("a"));
            world.runFor(60_000);
        }
        world.cutOff.clear();
        world.runFor(60_000);

        assertEquals(List.of("own", "v2", "v2"), releases());
        assertTrue(decisionIn("c").contains("another version serves in a"), decisionIn("c"));
    }

    @Test
    void aRegionCatchesUpAlthoughAWithdrawnRolloutHidesItsOldVersion() {
        register();
        world.cutOff.add("a");
        world.submit("b", app("v1", Approval.NONE, OnFailure.DEFAULT), deferring("a"));
        world.runFor(60_000);
        withdrawAVersionInA();

        assertEquals(List.of("v1", "v1", "v1"), releases());
        assertEquals(List.of("", "", ""), decisions());
    }

    /** Region a reaches b just long enough to stage a version in its own log. Then all regions are connected. */
    private void withdrawAVersionInA() {
        world.cutOff.clear();
        world.cutOff.add("c");
        long token = world.submit("a", app("withdrawn", Approval.NONE, OnFailure.DEFAULT), deferring("c"));
        world.runUntil("a has staged it", () -> world.region("a").view().staged(WorldJobs.APP) != null);
        world.cutOff.add("b");
        world.runFor(120_000);
        assertInstanceOf(Effect.Refused.class, world.responses.get(token));
        world.cutOff.clear();
        world.runFor(120_000);
    }

    @Test
    void eachSideOfAPartitionSteersItsOwnRollout() {
        register();
        world.cutOff.add("c");
        String own = submit(app("v1", Approval.FIRST, OnFailure.DEFAULT), deferring("c"));
        for (String release : List.of("v2", "v3")) {
            world.submit("c", app(release, Approval.NONE, OnFailure.DEFAULT), deferring("a", "b"));
            world.runFor(60_000);
        }
        world.cutOff.clear();
        approve("a", own);
        world.runFor(60_000);
        assertEquals(List.of("v1", "v1", "v3"), releases());
    }

    @Test
    void aRevertStartsEverywhereAtOnceAndLeavesTheStrategyOfTheJob() {
        blockedInAAndB();
        world.region("a").worker.isOnHold = true;
        String revert = submit(stable(), REVERT);
        world.runFor(1_000);
        assertEquals(List.of("v0", "v0", "v0"), releases());

        world.regions().forEach(region -> region.worker.isOnHold = false);
        world.settle();
        assertSuccessful(revert, "v0");
        assertEquals(stable().multiregion().strategy(), multiregionIn("b").strategy());
    }

    @Test
    void aRevertToAVersionThatWasNeverStableFollowsItsStrategy() {
        register();
        String rollout = submit(app("v1", Approval.FIRST, OnFailure.DEFAULT), REVERT);
        world.runFor(HOUR_MS);
        assertEquals(DeploymentStatus.RUNNING, world.part("a", rollout).status());
        assertEquals(List.of("v1", "v0", "v0"), releases());
    }

    /** Under the job's fail_all the others would go back to the version from which the operator has reverted. */
    @Test
    void aRevertThatFailsInOneRegionStaysInTheOthers() {
        stableOn("v1");
        world.region("b").worker.broken.add("v0");
        submit(stable(), REVERT);
        world.runFor(HOUR_MS);
        assertEquals(List.of("v0", "v1", "v0"), releases());
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 5})
    void aRevertGoesOnWithoutARegionThatIsCutOffWhichCatchesUpLater(int levelOfBAndC) {
        world.region("b").holdAt(levelOfBAndC);
        world.region("c").holdAt(levelOfBAndC);
        stableOn("v1");
        world.cutOff.add("c");
        String revert = submit(stable(), REVERT);
        world.runFor(60_000);
        assertEquals(List.of("v0", "v0", "v1"), releases());
        assertEquals(List.of("a successful", "b successful", "c deferred"), statuses());

        world.loseLeader(world.region("a"));
        world.cutOff.clear();
        world.runFor(60_000);
        assertSuccessful(revert, "v0");
        assertEquals(List.of("a successful", "b successful", "c successful"), statuses());
    }

    @Test
    void aDeferredRegionIsNotDroppedAndWaitsForTheSuccessOfTheRollout() {
        register();
        world.cutOff.add("b");
        String rollout = submit(app("v1", Approval.FIRST, OnFailure.DEFAULT), deferring("b"));
        awaitApproval("a", rollout);
        world.cutOff.clear();
        world.runFor(HOUR_MS);
        assertEquals(List.of("v1", "v0", "v0"), releases());
        assertEquals(REGIONS, multiregionIn("a").regionNames());

        approve("a", rollout);
        world.runFor(60_000);
        assertSuccessful(rollout, "v1");
        assertFalse(world.region("b").view().job(WorldJobs.APP).stopped());
    }

    @ParameterizedTest
    @CsvSource({"release, v2", "abort, v0"})
    void aDeferredRegionKeepsASupersededVersionUntilTheNewerRolloutHasEnded(String verb, String release) {
        register();
        String first = awaitingApproval("v1");
        world.cutOff.add("a");
        world.submit("b", app("v2", Approval.FIRST, OnFailure.DEFAULT), deferring("a"));
        world.runFor(60_000);
        world.cutOff.clear();
        world.runFor(HOUR_MS);
        assertEquals(List.of("v1", "v2", "v0"), releases());
        assertEquals(List.of("", "Version 2 waits for an approval: release it, or abort.", ""), decisions());

        world.cutOff.add("a");
        world.runFor(60_000);
        assertEquals("v1", world.region("a").release());
        assertTrue(decisionIn("a").contains("b, c, which cannot be reached"), decisionIn("a"));
        world.cutOff.clear();

        command("b", verb, Map.of());
        world.runFor(60_000);

        assertEquals(List.of(release, release, release), releases());
        assertEquals(
                verb.equals("abort") ? DeploymentStatus.FAILED : DeploymentStatus.CANCELLED,
                world.part("a", first).status());
    }

    @ParameterizedTest
    @CsvSource({"release, BLOCKED, v1", "abort, FAILED, v0"})
    void aDeferredRegionThatKnowsOfTheNewerRolloutIsStillSteeredByName(
            String verb, DeploymentStatus status, String release) {
        register();
        String first = awaitingApproval("v1");
        world.submit("b", app("v2", Approval.FIRST, OnFailure.DEFAULT), deferring("a"));
        world.runFor(60_000);

        command(verb, Map.of("region", "a", "rollout", first));
        world.runFor(60_000);

        assertEquals(status, world.part("a", first).status());
        assertEquals(List.of(release, "v2", "v0"), releases());
    }

    @Test
    void aWithdrawnVersionDoesNotMakeADeferredRegionGiveUpItsVersion() {
        register();
        awaitingApproval("v1");
        world.cutOff.add("a");
        world.submit("b", app("v2", Approval.FIRST, OnFailure.DEFAULT), deferring("a"));
        world.runFor(60_000);
        long token = world.submit("b", app("withdrawn", Approval.NONE, OnFailure.DEFAULT), deferring("a"));
        world.runUntil("b has staged it", () -> world.region("b").view().staged(WorldJobs.APP) != null);
        world.cutOff.add("c");
        world.runFor(60_000);
        assertInstanceOf(Effect.Refused.class, world.responses.get(token));

        world.cutOff.remove("a");
        world.runFor(120_000);
        assertEquals(List.of("v1", "v2", "v0"), releases());

        world.cutOff.clear();
        command("b", "release", Map.of());
        world.runFor(60_000);
        assertEquals(List.of("v2", "v2", "v2"), releases());
    }

    @Test
    void aDeferredRegionNeedsAttentionWhileItCannotBeReached() {
        stableOn("v1");
        world.cutOff.add("c");
        submit(stable(), REVERT);
        world.runFor(60_000);
        String wait = "Version 2 waits for c, which was deferred and cannot be reached: restore the connection,"
                + " or remove it from the job.";
        assertEquals(List.of(wait, wait, ""), decisions());

        world.cutOff.clear();
        world.runFor(60_000);
        assertEquals(List.of("", "", ""), decisions());

        world.apply("c", new Command.StopJob(WorldJobs.APP));
        world.loseLeader(world.region("a"));
        world.runFor(60_000);
        world.cutOff.add("c");
        world.runFor(120_000);
        assertEquals(List.of("", "", ""), decisions());
    }

    @Test
    void aRegionCatchesUpWithARevertAlthoughAnotherIsLostByThen() {
        stableOn("v1");
        world.cutOff.add("c");
        String revert = submit(stable(), REVERT);
        world.runFor(60_000);

        world.cutOff.set(0, "b");
        world.runFor(60_000);

        assertSuccessful(revert, "v0");
        assertEquals("", decisionIn("a") + decisionIn("c"));
    }

    @Test
    void aCatchUpEndsAlthoughAllOtherRegionsAreLostDuringIt() {
        register();
        world.region("c").worker.isOnHold = true;
        String rollout = submit(app("v1", Approval.NONE, OnFailure.DEFAULT), deferring("c"));
        world.runUntil("c has started", () -> world.region("c").release().equals("v1"));

        world.cutOff.addAll(List.of("a", "b"));
        world.region("c").worker.isOnHold = false;
        world.runFor(60_000);

        assertSuccessful(rollout, "v1");
    }

    @Test
    void aRevertGoesOnWithoutARegionThatHasLeftTheFederation() {
        stableOn("v1");
        world.cutOff.add("c");
        world.region("a").leader.federation.setOtherRegions(new TreeMap<>(Map.of("b", List.of(1, 2))));

        submit(stable(), REVERT);
        world.runFor(60_000);

        assertEquals(List.of("v0", "v0", "v1"), releases());
        assertTrue(decisionIn("a").contains("c, which was deferred"), decisionIn("a"));
    }

    @Test
    void aDeferredRegionThatIsRemovedFromTheJobNeedsNoAttention() {
        stableOn("v1");
        world.cutOff.add("c");
        submit(stable(), REVERT);
        world.runFor(60_000);

        submit(WorldJobs.app("v0", List.of("a", "b"), 1, OnFailure.DEFAULT, true));
        world.runFor(60_000);

        assertEquals(List.of("", "", ""), decisions());
    }

    @Test
    void aDeferredRegionNeedsAttentionIfItsLevelIsTooLowForTheVersion() {
        world.region("c").holdAt(3);
        register();
        Job job = app("v1", Approval.NONE, OnFailure.DEFAULT);
        submit(job.withTopology(Topology.prefer("${node.datacenter}")), deferring("c"));
        world.runFor(60_000);

        assertEquals(List.of("v1", "v1", "v0"), releases());
        assertTrue(decisionIn("a").contains("another version serves in c"), decisionIn("a"));
    }

    @Test
    void aRegionAbandonsItsVersionWhenTheCorrectionGivesWayToOneWithoutIt() {
        blockedInAAndB();
        awaitingApproval("v2");
        submit(app("v3", Approval.FIRST, OnFailure.DEFAULT), deferring("b"));
        world.runFor(60_000);

        assertEquals("v0", world.region("b").release());
    }

    @ParameterizedTest
    @CsvSource({"false, true", "true, true", "true, false"})
    void aCatchUpThatFailsOrIsAbortedNeedsAttentionUntilTheRegionsAgree(boolean isAborted, boolean autoReverts) {
        register();
        world.region("c").worker.isOnHold = true;
        submit(WorldJobs.app("v1", REGIONS, 1, OnFailure.DEFAULT, autoReverts), deferring("c"));
        world.runUntil("c has started", () -> world.region("c").release().equals("v1"));
        if (isAborted) {
            command("abort", Map.of());
        } else {
            world.runUntil("c has failed", () -> world.region("c").release().equals("v0"));
        }
        world.region("c").worker.isOnHold = false;
        world.runFor(60_000);
        assertEquals(List.of("v1", "v1", autoReverts ? "v0" : "v1"), releases());
        assertTrue(decisionIn("a").contains("its catch-up has failed in c"), decisionIn("a"));

        submit(app("v1", Approval.NONE, OnFailure.DEFAULT));
        world.runFor(60_000);

        assertEquals(List.of("v1", "v1", "v1"), releases());
        assertEquals(List.of("", "", ""), decisions());
    }

    @Test
    void commandsInARegionThatIsCutOffConcernThePendingRolloutAndThenTheOlderOne() {
        register();
        world.region("b").worker.isOnHold = true;
        String older = submit(WorldJobs.app("v1", REGIONS, 3, OnFailure.DEFAULT, true));
        world.runUntil("b has started", () -> world.region("b").release().equals("v1"));
        String newer = submit(app("v2", Approval.FIRST, OnFailure.DEFAULT));
        world.cutOff.add("b");

        assertEquals(
                newer, command("b", "abort", Map.of("region", "b")).report().rolloutId());
        world.runFor(1_000);

        assertEquals(older, command("b", "status", Map.of()).report().rolloutId());
    }

    @Test
    void aDeferredRegionGivesUpASupersededVersionWhenTheNewerRolloutFailsAnywhere() {
        register();
        awaitingApproval("v1");
        world.cutOff.add("a");
        world.region("c").worker.broken.add("v2");
        world.submit("b", app("v2", Approval.NONE, OnFailure.DEFAULT), deferring("a"));
        world.runFor(60_000);
        world.cutOff.clear();
        world.runFor(60_000);

        assertEquals(List.of("v0", "v2", "v0"), releases());
    }

    @Test
    void aDeferredRegionLearnsOfAFailureInARegionThatItsOwnRolloutHadDeferred() {
        register();
        world.cutOff.add("c");
        awaitApproval("a", submit(app("v1", Approval.FIRST, OnFailure.DEFAULT), deferring("c")));
        world.cutOff.set(0, "a");
        world.region("c").worker.broken.add("v2");
        world.submit("b", app("v2", Approval.NONE, OnFailure.DEFAULT), deferring("a"));
        world.runFor(60_000);
        world.cutOff.clear();
        world.runFor(60_000);

        assertEquals(List.of("v0", "v2", "v0"), releases());
    }

    @Test
    void aDroppedRegionKeepsASupersededVersionWhileTheNewerRolloutIsUnderWay() {
        register();
        awaitingApproval("v1");
        RolloutStrategy strategy = stable().multiregion().strategy();
        submit(WorldJobs.with(strategy, WorldJobs.app("v2", List.of("b", "c"), 1, OnFailure.FAIL_ALL, true)));
        world.runFor(HOUR_MS);

        assertEquals(List.of("v1", "v2", "v0"), releases());
    }

    /** A new leader has never read the region that is cut off. */
    @ParameterizedTest
    @CsvSource({"false, false", "true, false", "false, true"})
    void anAbortReachesARegionThatWasCutOff(boolean isElectedBefore, boolean isElectedAfter) {
        register();
        String rollout = awaitingApproval("v1");
        world.cutOff.add("a");
        electInB(isElectedBefore);
        assertEquals(
                "region a did not answer, so the abort is repeated until it does",
                command("b", "abort", Map.of()).refusal());
        electInB(isElectedAfter);
        world.runFor(HOUR_MS);

        world.cutOff.clear();
        world.runFor(10_000);

        assertEquals(StatusReason.OPERATOR, world.part("a", rollout).reason());
        assertEquals(List.of("v0", "v0", "v0"), releases());
        assertEquals(List.of(), AbortIntent.TABLE.keys(world.region("b").view()));
    }

    /** Region b has rolled back while the version was staged, and so has the higher number. */
    @Test
    void anAbortReachesARegionInWhichTheVersionHasALowerNumber() {
        register();
        world.region("b").worker.isOnHold = true;
        List<String> two = List.of("a", "b");
        submit(WorldJobs.app("v1", two, 1, OnFailure.DEFAULT, true));
        world.runUntil("b has started", () -> world.region("b").release().equals("v1"));
        RolloutStrategy approved =
                app("v2", Approval.FIRST, OnFailure.DEFAULT).multiregion().strategy();
        String rollout = submit(WorldJobs.with(approved, WorldJobs.app("v2", two, 1, OnFailure.DEFAULT, true)));
        world.runFor(HOUR_MS);
        assertTrue(world.part("a", rollout).version().jobVersion()
                < world.part("b", rollout).version().jobVersion());
        world.cutOff.add("a");
        electInB(true);
        command("b", "abort", Map.of());

        world.cutOff.clear();
        world.runFor(10_000);

        assertEquals(StatusReason.OPERATOR, world.part("a", rollout).reason());
    }

    private void electInB(boolean isElected) {
        if (isElected) {
            world.loseLeader(world.region("b"));
            world.runFor(1_000);
        }
    }

    @Test
    void anAbortOfOtherRegionsAloneLeavesARegionThatWasCutOff() {
        register();
        awaitingApproval("v1");
        world.cutOff.add("a");
        command("b", "abort", Map.of("region", "b"));
        world.cutOff.clear();
        world.runFor(HOUR_MS);

        assertEquals(List.of("v1", "v0", "v0"), releases());
        assertEquals(
                "an approval, although b, c failed: release it, or abort",
                command("status", Map.of()).report().regions().getFirst().waitsFor());
    }

    @ParameterizedTest
    @ValueSource(strings = {"hold", "release"})
    void anotherCommandNamesARegionThatWasNeverReadAndIsNotRepeated(String verb) {
        register();
        String rollout = awaitingApproval("v1");
        world.cutOff.add("a");
        electInB(true);

        assertEquals("region a did not answer", command("b", verb, Map.of()).refusal());
        world.cutOff.clear();
        world.runFor(60_000);

        assertTrue(world.part("a", rollout).isBaking());
    }

    @Test
    void aDeferredRegionDoesNotCatchUpWithAVersionThatOnlyAnOperatorHasKept() {
        register();
        world.region("c").worker.broken.add("v1");
        submit(app("v1", Approval.NONE, OnFailure.DEFAULT), deferring("b"));
        world.settle();
        command("release", Map.of());
        world.runFor(HOUR_MS);
        assertEquals(List.of("v1", "v0", "v0"), releases());
    }

    @Test
    void aCatchUpUndoesNoStopAndNoSubmissionOnTheOtherSide() {
        register();
        world.cutOff.addAll(List.of("b", "c"));
        submit(app("v1", Approval.NONE, OnFailure.DEFAULT), deferring("b", "c"));
        world.apply("b", new Command.StopJob(WorldJobs.APP));
        world.submit("c", app("v2", Approval.NONE, OnFailure.DEFAULT), deferring("a", "b"));
        world.runFor(60_000);
        world.cutOff.clear();
        world.runFor(HOUR_MS);
        assertEquals(List.of("v1", "v0", "v2"), releases());
    }

    /** Region a has read c just before the stop. */
    @Test
    void aCatchUpThatArrivesAfterAStopDoesNotStartTheJob() {
        register();
        world.cutOff.add("c");
        Job job = app("v1", Approval.NONE, OnFailure.DEFAULT);
        String rollout = submit(job, deferring("c"));
        world.runFor(60_000);
        long checkIndex = world.region("c").view().job(WorldJobs.APP).indexes().jobModifyIndex();
        Job copy = Interpolation.copyFor(job, job.multiregion().regions().get(2));
        RolloutMembership joined = new RolloutMembership(rollout, "c", REGIONS, 1, OnFailure.DEFAULT, 0, 60_000, 0);

        world.apply("c", new Command.StopJob(WorldJobs.APP));
        world.apply("c", new Command.StageJob(copy, 2, checkIndex, joined, 0));
        world.cutOff.clear();
        world.runFor(60_000);

        assertEquals(StatusReason.STOPPED, world.part("c", rollout).reason());
        assertTrue(world.region("c").view().job(WorldJobs.APP).stopped());
    }

    /** The region that was cut off has rolled back meanwhile, and so has the higher number. */
    @Test
    void operatorsSteerTheRolloutThatWentOnWithoutARegion() {
        blockedInAAndB();
        awaitingApproval("v2");
        world.cutOff.add("c");
        world.runFor(HOUR_MS);
        String rollout = submit(app("v3", Approval.FIRST, OnFailure.DEFAULT), deferring("c"));
        awaitApproval("a", rollout);
        world.region("c").worker.isOnHold = false;
        world.cutOff.clear();
        assertEquals(rollout, command("c", "status", Map.of()).report().rolloutId());
        approve("a", rollout);
        world.runFor(60_000);
        assertSuccessful(rollout, "v3");
    }

    @ParameterizedTest
    @CsvSource({"d, region d cannot be deferred", "a b c, all regions of the job are deferred"})
    void refusesToDeferAnUnlistedRegionOrAll(String regions, String refusal) {
        long token = world.submit("a", stable(), deferring(regions.split(" ")));
        world.runUntil("answered", () -> world.responses.containsKey(token));
        String message = assertInstanceOf(Effect.Refused.class, world.responses.get(token))
                .message();
        assertTrue(message.startsWith(refusal), message);
    }

    @Test
    void theStatusStillNamesADeferredRegionAfterTheOthersHaveRolledBack() {
        register();
        world.cutOff.add("b");
        world.region("c").worker.broken.add("v1");
        submit(app("v1", Approval.NONE, OnFailure.FAIL_ALL), deferring("b"));
        world.runFor(HOUR_MS);
        assertEquals(List.of("v0", "v0", "v0"), releases());

        assertEquals(
                List.of("a failed", "c failed", "b deferred"),
                command("status", Map.of()).report().regions().stream()
                        .map(part -> part.region() + " " + part.status())
                        .toList());
    }

    @Test
    void theStatusNamesADroppedRegion() {
        register();
        world.region("a").worker.isOnHold = true;
        submit(WorldJobs.app("v1", List.of("a", "c"), 1, OnFailure.DEFAULT, true));
        world.runFor(6_000);
        RegionPart dropped = command("status", Map.of()).report().regions().get(2);
        assertEquals("b dropped", dropped.region() + " " + dropped.status());
        assertEquals("the rollout to succeed; the job is then stopped there", dropped.waitsFor());
    }

    @Test
    void aDroppedRegionThatIsCutOffWaitsForItsConnection() {
        register();
        world.cutOff.add("b");
        submit(WorldJobs.app("v1", List.of("a", "c"), 1, OnFailure.DEFAULT, true));
        world.runFor(60_000);

        assertEquals(
                "its connection; the job is then stopped there",
                command("status", Map.of()).report().regions().get(2).waitsFor());
    }

    @Test
    void aRepeatedApprovalLeavesTheRegionToFailWithTheOthers() {
        register();
        world.region("c").worker.isOnHold = true;
        String rollout = submit(app("v1", Approval.FIRST, OnFailure.FAIL_ALL));
        awaitApproval("a", rollout);
        approve("a", rollout);
        world.runUntil("c has started", () -> world.region("c").release().equals("v1"));
        assertEquals("", approve("a", rollout).refusal());
        command("release", Map.of());
        world.runFor(HOUR_MS);
        assertEquals(List.of("v0", "v0", "v0"), releases());
    }

    @Test
    void aLateApprovalDoesNotDecideAboutAFailure() {
        register();
        world.region("b").worker.broken.add("v1");
        String rollout = awaitingApproval("v1");
        approve("a", rollout);
        world.runFor(60_000);
        approve("a", rollout);
        command("release", Map.of("wait", "approval"));
        assertEquals(DeploymentStatus.BLOCKED, world.part("a", rollout).status());
        assertEquals(
                ReasonCode.PEER_FAILED, world.part("a", rollout).codedReason().code());

        command("release", Map.of("region", "a", "rollout", rollout, "wait", "regions"));
        assertEquals(DeploymentStatus.SUCCESSFUL, world.part("a", rollout).status());
    }

    @Test
    void aReleaseOfTheWaitForOtherRegionsApprovesNothing() {
        register();
        String rollout = awaitingApproval("v1");
        for (String wait : List.of("regions", "aproval")) {
            world.command("a", "release", new TreeMap<>(Map.of("wait", wait)));
            world.runFor(60_000);
            assertEquals(DeploymentStatus.RUNNING, world.part("a", rollout).status(), wait);
        }
    }

    @Test
    void aRolloutNeedsAttentionWhileAnUnreachableRegionBlocksIt() {
        register();
        RolloutStrategy patient =
                new RolloutStrategy(1, OnFailure.DEFAULT, Waiting.HOLD, Waiting.HOLD, 0, Approval.FIRST, Commit.FAST);
        String rollout = submit(WorldJobs.with(patient, WorldJobs.app("v1", REGIONS, 1, OnFailure.DEFAULT, true)));
        awaitApproval("a", rollout);
        world.cutOff.add("b");
        approve("a", rollout);
        world.runFor(20_000);

        String wait =
                "Version 1 waits for b, which cannot be reached: restore the connection, retry with --defer b, or abort.";
        assertEquals(List.of(wait, wait), List.of(decisionIn("a"), decisionIn("c")));

        world.region("b").worker.isOnHold = true;
        world.cutOff.clear();
        world.runFor(12_000);

        assertEquals(DeploymentStatus.BLOCKED, world.part("a", rollout).status());
        assertEquals(List.of("", ""), List.of(decisionIn("a"), decisionIn("c")));
    }

    @Test
    void versionsOfBothSidesOfAPartitionNeedAttentionUntilOneIsChosen() {
        register();
        world.cutOff.add("c");
        submit(app("v1", Approval.NONE, OnFailure.DEFAULT), deferring("c"));
        world.submit("c", app("v2", Approval.NONE, OnFailure.DEFAULT), deferring("a", "b"));
        world.runFor(60_000);
        world.cutOff.clear();
        world.runFor(60_000);

        String wait =
                "Version 1 waits for an operator, as another version serves in %s: submit the version that all regions are to run.";
        assertEquals(List.of(wait.formatted("c"), wait.formatted("c"), wait.formatted("a, b")), decisions());
        String advice = command("status", Map.of()).report().regions().getLast().waitsFor();
        assertTrue(advice.endsWith("submit the one that all regions are to run"), advice);

        submit(app("v2", Approval.NONE, OnFailure.DEFAULT));
        world.runFor(60_000);

        assertEquals(List.of("v2", "v2", "v2"), releases());
        assertEquals(List.of("", "", ""), decisions());
    }

    /** The new leader of a compares the regions again, and finds a later rollout in c. */
    @Test
    void aRegionThatHasCaughtUpAndThenRolledBackHasNoVersionOfItsOwn() {
        register();
        submit(app("v1", Approval.NONE, OnFailure.DEFAULT), deferring("c"));
        world.runFor(60_000);
        world.region("c").worker.broken.add("v2");
        world.submit("c", app("v2", Approval.NONE, OnFailure.DEFAULT), deferring("a", "b"));
        world.runFor(60_000);

        world.loseLeader(world.region("a"));
        world.runFor(60_000);

        assertEquals(List.of("v1", "v1", "v1"), releases());
        assertEquals(List.of("", "", ""), decisions());
    }

    @Test
    void aFailedRegionWithoutAutoRevertStaysAndNeedsAttention() {
        register();
        world.region("a").worker.broken.add("v1");
        submit(WorldJobs.app("v1", REGIONS, 1, OnFailure.DEFAULT, false));
        world.runFor(60_000);

        assertEquals(List.of("v1", "v0", "v0"), releases());
        assertEquals(
                List.of(
                        "Version 1 waits for an operator, as it was given up and nothing rolls it back: revert, retry or submit a correction.",
                        "",
                        ""),
                decisions());
    }

    /** Release 1.1.0 shows the regions that the deployment of the first region lists. */
    @ParameterizedTest
    @CsvSource({"4, a b c", "5, a b"})
    void aServerOfAnOlderReleaseReadsDeferredRegionsInASuccessfulDeployment(int peerLevel, String listed) {
        register();
        String rollout = submit(app("v1", Approval.NONE, OnFailure.DEFAULT), deferring("c"));
        world.runFor(60_000);
        RegionView view =
                new RegionView("a", 1, 0, WorldJobs.APP, 1, -1, 0, 0, 0, false, REGIONS, world.part("a", rollout), 5);

        RegionMessage sent = new ViewResponse(new RequestId(1, 1), view).readableAt(peerLevel);

        assertEquals(
                List.of(listed.split(" ")),
                ((ViewResponse) sent).view().deployment().membership().regions());
    }

    private String decisionIn(String region) {
        return AwaitedDecision.of(world.region(region).view(), WorldJobs.APP);
    }

    private List<String> decisions() {
        return REGIONS.stream().map(this::decisionIn).toList();
    }

    private static RolloutOptions deferring(String... regions) {
        return RolloutOptions.builder().deferredRegions(List.of(regions)).build();
    }

    private void stableOn(String release) {
        register();
        submit(app(release, Approval.NONE, OnFailure.DEFAULT));
        world.settle();
    }

    private Multiregion multiregionIn(String region) {
        return world.region(region).view().job(WorldJobs.APP).spec().multiregion();
    }

    private List<String> statuses() {
        return command("status", Map.of()).report().regions().stream()
                .map(part -> part.region() + " " + part.status())
                .toList();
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
        return submit(job, RolloutOptions.NONE);
    }

    private String submit(Job job, RolloutOptions options) {
        long token = world.submit("a", job, options);
        world.runUntil("answered", () -> world.responses.containsKey(token));
        return world.rolloutOf(token);
    }

    private Effect.Reported approve(String region, String rollout) {
        return command("release", Map.of("region", region, "rollout", rollout));
    }

    private Effect.Reported command(String verb, Map<String, String> arguments) {
        return command("a", verb, arguments);
    }

    private Effect.Reported command(String region, String verb, Map<String, String> arguments) {
        long token = world.command(region, verb, new TreeMap<>(arguments));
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
