package dev.steppe.multiregion;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.steppe.command.Command;
import dev.steppe.keyvalue.StopIntent;
import dev.steppe.model.job.Interpolation;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.OnFailure;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.model.rollout.RolloutMembership;
import dev.steppe.model.rollout.RolloutVerb;
import dev.steppe.model.rollout.StatusReason;
import dev.steppe.region.FederationOutput.Effect;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A stop in all regions reaches every region that runs the job, whenever that returns, and no later version. */
final class GlobalStopTest {
    private static final List<String> ALL = List.of("a", "b", "c");
    private static final long TEN_MINUTES_MS = 600_000;

    private RolloutWorld world = new RolloutWorld(7, ALL);

    private String start(String region, String release, List<String> regions) {
        long token = world.submit(region, WorldJobs.app(release, regions, 1, OnFailure.DEFAULT, true));
        world.runUntil("answered", () -> world.responses.containsKey(token));
        return world.rolloutOf(token);
    }

    private void rollOut(String region, String release, List<String> regions) {
        String rollout = start(region, release, regions);
        world.runUntil(
                "successful",
                () -> world.statuses(rollout, regions).stream().allMatch(DeploymentStatus.SUCCESSFUL::equals));
    }

    /** Stages a version that was submitted a second ago, without a watcher that would stage it elsewhere. */
    private void stage(String region, String rolloutId, Job job, long version) {
        List<String> regions = job.multiregion().regionNames();
        JobVersion current = world.region(region).view().job(WorldJobs.APP);
        world.apply(
                region,
                new Command.StageJob(
                        Interpolation.copyFor(job, job.multiregion().regions().get(regions.indexOf(region))),
                        version,
                        current == null ? 0 : current.indexes().jobModifyIndex(),
                        new RolloutMembership(rolloutId, region, regions, 1, OnFailure.DEFAULT, 1, TEN_MINUTES_MS, 0),
                        world.nowMs() - 1_000));
    }

    private List<String> pendingIn(String region) {
        return StopIntent.all(world.region(region).view()).stream()
                .map(row -> (row.key().region() + " " + row.value().refusal()).strip())
                .toList();
    }

    private void awaitPending(String region, String... expected) {
        world.runUntil("pending", () -> pendingIn(region).equals(List.of(expected)));
    }

    private List<String> states() {
        return world.regions().stream()
                .map(region -> {
                    JobVersion job = region.view().job(WorldJobs.APP);
                    return job == null ? "absent" : job.stopped() ? "stopped" : region.release();
                })
                .toList();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void reachesARegionThatWasAwayThroughElectionsAndLostMessages(long seed) {
        world = new RolloutWorld(seed, ALL);
        boolean purge = seed % 2 == 0;
        String gone = purge ? "absent" : "stopped";
        rollOut("a", "v0", ALL);
        world.cutOff.add("c");
        world.stopEverywhere("a", purge, 0);
        world.loseLeader(world.region("a"));
        world.weather(new RolloutWorld.Weather(20, 20, 5));
        awaitPending("a", "c");
        world.runFor(60_000);
        assertEquals(List.of(gone, gone, "v0"), states());

        world.cutOff.clear();
        awaitPending("a");
        assertEquals(List.of(gone, gone, gone), states());
    }

    @Test
    void reachesARegionThatTheNewestVersionDropped() {
        rollOut("a", "v0", ALL);
        world.region("b").worker.broken.add("v1");
        start("a", "v1", List.of("a", "b"));
        world.settle();
        assertEquals(List.of("v1", "v0", "v0"), states());

        world.stopEverywhere("a", false, 0);
        awaitPending("a");
        assertEquals(List.of("stopped", "stopped", "stopped"), states());
    }

    @Test
    void worksFromARegionThatWasDroppedOrNeverHadTheJob() {
        rollOut("a", "v0", List.of("a", "b"));
        rollOut("b", "v1", List.of("b"));
        world.runUntil("dropped", () -> states().get(0).equals("stopped"));
        world.stopEverywhere("a", false, 0);
        awaitPending("a");
        assertEquals(List.of("stopped", "stopped", "absent"), states());

        world.stopEverywhere("c", true, 0);
        awaitPending("c");
        assertEquals(List.of("absent", "absent", "absent"), states());
    }

    @Test
    void stopsEveryKnownVersionAlthoughItsClockIsBehind() {
        rollOut("a", "v0", ALL);
        world.stopEverywhere("b", false, -TEN_MINUTES_MS);
        awaitPending("b");
        assertEquals(List.of("stopped", "stopped", "stopped"), states());
    }

    @Test
    void stopsAVersionThatFailedElsewhereBeforeItsTurnHere() {
        rollOut("a", "v0", ALL);
        world.region("a").worker.broken.add("v1");
        world.submit("a", WorldJobs.app("v1", ALL, 1, OnFailure.DEFAULT, false));
        world.settle();
        assertEquals(List.of("v1", "v0", "v0"), states());

        world.stopEverywhere("b", false, 0);
        awaitPending("b");
        assertEquals(List.of("stopped", "stopped", "stopped"), states());
    }

    @Test
    void aRepeatedStopStillCoversTheVersionThatTheFirstCancelled() {
        rollOut("a", "v0", ALL);
        world.region("a").worker.isOnHold = true;
        start("a", "v1", ALL);
        world.runUntil("running", () -> states().get(0).equals("v1"));
        world.cutOff.add("a");
        world.stopEverywhere("b", false, 0);
        world.stopEverywhere("b", false, 0);

        world.cutOff.clear();
        awaitPending("b");
        assertEquals("stopped", states().get(0));
    }

    @Test
    void stopsAVersionThatItsRegionHasLostInARestore() {
        List<String> regions = List.of("b", "a");
        rollOut("a", "v0", regions);
        stage("b", "lost", WorldJobs.app("lost", regions, 1, OnFailure.DEFAULT, false), 1);
        world.apply("b", new Command.MoveRollout(RolloutVerb.RUN, "lost", WorldJobs.APP, 1, StatusReason.NONE, "b"));
        assertEquals(List.of("v0", "lost", "absent"), states());

        world.stopEverywhere("a", false, 0);
        awaitPending("a");
        assertEquals(List.of("stopped", "stopped", "absent"), states());
    }

    @Test
    void sparesALaterVersionThatItsRegionHasNotSeen() {
        rollOut("a", "v0", ALL);
        rollOut("a", "v1", ALL);
        world.cutOff.add("a");
        world.stopEverywhere("a", true, 0);
        world.stopEverywhere("b", true, 0);
        awaitPending("b", "a");
        rollOut("b", "again", List.of("b", "c"));

        world.cutOff.clear();
        awaitPending("a");
        assertEquals(List.of("absent", "again", "again"), states());
    }

    @Test
    void waitsWhileALaterVersionIsStagedAndSparesItAlthoughItsClockIsAhead() {
        rollOut("a", "v0", ALL);
        world.cutOff.add("c");
        world.stopEverywhere("a", false, TEN_MINUTES_MS);
        awaitPending("a", "c");
        Command redelivery =
                new Command.WriteKeyValues(StopIntent.all(world.region("a").view()).stream()
                        .map(row -> StopIntent.TABLE.put(row.key(), row.value(), Command.ANY_INDEX))
                        .toList());
        world.cutOff.clear();
        awaitPending("a");
        world.region("a").worker.isOnHold = true;
        start("b", "v1", ALL);

        // As if the confirmation had been lost.
        world.apply("a", redelivery);
        world.loseLeader(world.region("a"));
        awaitPending("a", "c a later version waits for its turn");
        world.region("a").worker.isOnHold = false;
        awaitPending("a");
        world.settle();
        assertEquals(List.of("v1", "v1", "v1"), states());
    }

    @Test
    void aLaterStopLeavesAPendingPurgeInPlace() {
        rollOut("a", "v0", ALL);
        world.cutOff.add("c");
        world.stopEverywhere("a", true, 0);
        world.stopEverywhere("a", false, 0);
        awaitPending("a", "c", "c");

        world.cutOff.clear();
        awaitPending("a");
        assertEquals(List.of("absent", "absent", "absent"), states());
    }

    @Test
    void aPendingPurgeSparesTheVersionThatALaterStopStops() {
        rollOut("a", "v0", ALL);
        world.cutOff.add("a");
        world.stopEverywhere("a", true, 0);
        rollOut("b", "v1", List.of("b", "c"));
        world.stopEverywhere("a", false, 0);

        world.cutOff.clear();
        awaitPending("a");
        assertEquals(List.of("absent", "stopped", "stopped"), states());
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void withdrawsASubmissionThatIsUnderWayInItsRegion(long seed) {
        world = new RolloutWorld(seed, ALL);
        long token = world.submit("b", WorldJobs.app("v0", ALL, 0, OnFailure.DEFAULT, false));
        world.stopEverywhere("b", seed % 2 == 0, 0);
        world.runFor(60_000);
        assertEquals(
                new Effect.Refused(token, "region a did not register the job: it was stopped in all regions meanwhile"),
                world.responses.get(token));
        assertEquals(List.of("absent", "absent", "absent"), states());
        assertEquals(List.of(), pendingIn("b"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void waitsForAVersionThatItHasOvertakenOnTheWayToAnotherRegion(boolean purge) {
        Job job = WorldJobs.app("v0", List.of("c", "a"), 1, OnFailure.DEFAULT, false);
        stage("a", "slow", job, 0);
        world.stopEverywhere("a", purge, 0);
        awaitPending("a", "c an earlier submission may still arrive there");

        stage("c", "slow", job, 0);
        world.apply("c", new Command.MoveRollout(RolloutVerb.RUN, "slow", WorldJobs.APP, 0, StatusReason.NONE, "c"));
        awaitPending("a");
        assertEquals(List.of("absent", "absent", purge ? "absent" : "stopped"), states());
    }

    @Test
    void endsItsWaitForAVersionThatNeverArrives() {
        stage("a", "lost", WorldJobs.app("v0", List.of("c", "a"), 1, OnFailure.DEFAULT, false), 0);
        world.stopEverywhere("a", false, 0);
        awaitPending("a", "c an earlier submission may still arrive there");
        awaitPending("a");
    }

    @Test
    void leavesAJobOfOneRegionWithTheSameNameAlone() {
        Job local = WorldJobs.job(List.of(WorldJobs.web("own", 1, false)), null);
        rollOut("a", "v0", List.of("a", "b"));
        world.apply("c", new Command.Submit(local, Command.ANY_INDEX, 0));
        world.stopEverywhere("a", true, 0);
        awaitPending("a");
        assertEquals(List.of("absent", "absent", "own"), states());
    }

    @Test
    void cancelsAVersionThatWaitsForItsTurn() {
        world.region("a").worker.isOnHold = true;
        start("a", "v0", ALL);
        world.stopEverywhere("b", false, 0);
        awaitPending("b");
        world.regions().forEach(region -> assertNull(region.view().staged(WorldJobs.APP)));
    }
}
