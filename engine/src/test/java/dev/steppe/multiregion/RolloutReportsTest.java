package dev.steppe.multiregion;

import static dev.steppe.model.rollout.DeploymentStatus.BLOCKED;
import static dev.steppe.model.rollout.DeploymentStatus.CANCELLED;
import static dev.steppe.model.rollout.DeploymentStatus.FAILED;
import static dev.steppe.model.rollout.DeploymentStatus.PAUSED;
import static dev.steppe.model.rollout.DeploymentStatus.PENDING;
import static dev.steppe.model.rollout.DeploymentStatus.RUNNING;
import static dev.steppe.model.rollout.RolloutReport.NO_TIME;
import static dev.steppe.multiregion.RegionSamples.deployment;
import static dev.steppe.multiregion.RegionSamples.stallingBy;
import static dev.steppe.multiregion.RegionSamples.view;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.model.job.OnFailure;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.Deployment.Canaries;
import dev.steppe.model.rollout.Deployment.GroupState;
import dev.steppe.model.rollout.RolloutMembership;
import dev.steppe.model.rollout.RolloutReport.RegionPart;
import dev.steppe.model.rollout.StatusReason;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** What a report says of each region: its counts, its times, and what it waits for. */
final class RolloutReportsTest {
    private static final long SEEN_MS = 500;
    private static final long AGE_MS = 30;
    private static final String AFTER_FAILURE = "an operator, as b failed: release it, retry or abort";

    private final Map<String, SeenRollouts.Seen> seen = new TreeMap<>();
    private OnFailure policy = OnFailure.DEFAULT;

    @Test
    void aPartSumsItsGroupsAndAddsItsAgeToTheTimesOfItsRegion() {
        Deployment running = deployment(RUNNING)
                .withGroups(
                        List.of(
                                new GroupState("web", false, 0, 14_000, 3, 3, 1, 0),
                                new GroupState("api", false, 0, 12_000, 4, 4, 4, 0)),
                        1);
        see(running.withMembership(running.membership().withStatusSinceMs(9_000), 1), deployment(PENDING, 0));

        assertEquals(
                List.of(
                        new RegionPart(
                                "a", "running", "text", 1, 5, 7, 1_030, 3_970, "its allocations to become healthy", 30),
                        new RegionPart(
                                "b", "pending", "text", 1, 0, 2, NO_TIME, NO_TIME, "c, which cannot be reached", 30),
                        new RegionPart(
                                "c", "", "", -1, 0, 0, NO_TIME, NO_TIME, "region c was not reached yet", NO_TIME)),
                parts());
    }

    @Test
    void aRegionInAnotherRolloutHasNoPart() {
        Deployment other =
                deployment(RUNNING).withMembership(RegionSamples.rollout("other", policy, RegionSamples.REGIONS), 1);
        see(deployment(BLOCKED), other, deployment(BLOCKED));

        assertEquals(new RegionPart("b", "", "", 1, 0, 0, NO_TIME, NO_TIME, "", 30), parts().get(1));
        assertEquals("b to complete", parts().get(0).waitsFor());
    }

    @Test
    void theStallTimeRunsOnlyWhileNoRegionThatWasJustSeenRollsOut() {
        Deployment waiting = stallingBy(15_000, deployment(PENDING, 0));
        see(deployment(BLOCKED), waiting, deployment(RUNNING, 0));
        assertEquals(NO_TIME, parts().get(1).dueMs());

        seen.put("c", new SeenRollouts.Seen(seen.get("c").view(), SEEN_MS - 1));

        assertEquals(4_970, parts().get(1).dueMs());
    }

    @Test
    void aRegionThatNoLongerRespondsIsNamedAsTheObstacleUnlessItHasEnded() {
        see(deployment(BLOCKED), deployment(RUNNING, 0), deployment(PENDING, 0));
        seen.put("b", new SeenRollouts.Seen(seen.get("b").view(), SEEN_MS - 1));
        String obstacle = "b, which cannot be reached";
        assertEquals(List.of(obstacle, "unknown: it cannot be reached", obstacle), waits());
        assertEquals("running", parts().get(1).status());

        see(deployment(BLOCKED), deployment(FAILED), deployment(PENDING, 0));
        seen.put("b", new SeenRollouts.Seen(seen.get("b").view(), SEEN_MS - 1));
        assertEquals(List.of(AFTER_FAILURE, "", AFTER_FAILURE), waits());
    }

    @Test
    void aBakeTimeIsDueAndAnApprovalIsNot() {
        see(
                stallingBy(11_000, deployment(RUNNING)),
                stallingBy(9_000, deployment(RUNNING)),
                stallingBy(RolloutMembership.UNAPPROVED_MS, deployment(RUNNING)));
        String baking = "the time for which it has to stay healthy";

        assertEquals(
                List.of(970L, 0L, NO_TIME),
                parts().stream().map(RegionPart::dueMs).toList());
        assertEquals(List.of(baking, baking, "an approval: release it, or abort"), waits());
    }

    @Test
    void aRegionWithCanariesWaitsForTheirPromotion() {
        Canaries canaries = new Canaries(1, List.of(), false, false);
        see(
                deployment(RUNNING).withGroups(List.of(new GroupState("web", false, 0, 0, 2, 1, 1, 0, canaries)), 1),
                deployment(PENDING, 0),
                deployment(BLOCKED));

        assertEquals(List.of("healthy canaries, and their promotion", "a to complete", "a, b to complete"), waits());
    }

    @Test
    void aRegionWithAsManyCanariesAsReplicasWaitsForTheirPromotion() {
        Canaries canaries = new Canaries(1, List.of(), false, false);
        see(
                deployment(RUNNING).withGroups(List.of(new GroupState("web", false, 0, 0, 1, 1, 1, 0, canaries)), 1),
                deployment(PENDING, 0),
                deployment(BLOCKED));

        assertEquals("healthy canaries, and their promotion", waits().get(0));
    }

    @Test
    void aRegionWithoutAnAllocationOnTrialWaitsForAPlacement() {
        Canaries canaries = new Canaries(1, List.of(), false, false);
        see(
                deployment(RUNNING).withGroups(List.of(new GroupState("web", false, 0, 0, 2, 0, 0, 0, canaries)), 1),
                deployment(RUNNING).withGroups(List.of(new GroupState("web", false, 0, 0, 2, 1, 1, 0)), 1),
                deployment(RUNNING).withGroups(List.of(new GroupState("web", false, 0, 0, 2, 1, 0, 0)), 1));

        String placement = "the placement of its allocations; the job's status there says what that lacks";
        assertEquals(List.of(placement, placement, "its allocations to become healthy"), waits());
    }

    @Test
    void aStoppedRegionIsNotWaitedFor() {
        Deployment stopped =
                deployment(CANCELLED).toBuilder().reason(StatusReason.STOPPED).build();
        see(deployment(BLOCKED), stopped, deployment(PENDING, 0));
        assertEquals(List.of("c to complete", "", "its turn"), waits());

        see(deployment(BLOCKED), stopped, deployment(BLOCKED));
        assertEquals("its release, which is under way", waits().get(0));
    }

    @Test
    void onlyFailLocalLetsAPendingRegionGoOnAfterAFailure() {
        see(deployment(BLOCKED), deployment(FAILED), deployment(PENDING, 0));
        assertEquals(List.of(AFTER_FAILURE, "", AFTER_FAILURE), waits());

        policy = OnFailure.FAIL_LOCAL;

        assertEquals(List.of(AFTER_FAILURE, "", "its turn"), waits());
    }

    @Test
    void aPausedOrHeldRegionDelaysTheOthers() {
        String paused = "an operator, who paused it, to resume it";
        see(deployment(PAUSED), stallingBy(RolloutMembership.HELD_MS, deployment(PENDING)), deployment(BLOCKED));

        assertEquals(List.of(paused, paused, "a, b, which an operator paused"), waits());
        assertEquals("paused", parts().get(1).status());
    }

    @Test
    void aRegionThatLostItsHealthDelaysTheOthers() {
        see(deployment(BLOCKED, 1), deployment(BLOCKED), deployment(PENDING, 0));

        assertEquals(Collections.nCopies(3, "a to become healthy again"), waits());
    }

    @Test
    void theNewestRolloutIsTheFirstOfTheHighestVersion() {
        Deployment newer = deployment(RUNNING).toBuilder()
                .version(new Deployment.Version(1, 2))
                .membership(RegionSamples.rollout("newer", OnFailure.DEFAULT, RegionSamples.REGIONS))
                .build();
        see(deployment(BLOCKED), newer, newer.toBuilder().id(2).build());
        assertEquals(newer, RolloutReports.newest(seen));

        see(deployment(BLOCKED), newer.withMembership(null, 1));
        assertEquals(deployment(BLOCKED), RolloutReports.newest(seen));
    }

    /** Sees the deployments in the regions a, b and c. */
    private void see(Deployment... deployments) {
        seen.clear();
        for (int i = 0; i < deployments.length; i++) {
            String region = RegionSamples.REGIONS.get(i);
            seen.put(region, new SeenRollouts.Seen(view(region, 1, deployments[i]), SEEN_MS));
        }
    }

    private List<RegionPart> parts() {
        RolloutMembership rollout = RegionSamples.rollout("r", policy, RegionSamples.REGIONS);
        return RolloutReports.of(
                        WorldJobs.APP, deployment(RUNNING), rollout, seen, WatcherSettings.DEFAULT, SEEN_MS + AGE_MS)
                .regions();
    }

    private List<String> waits() {
        return parts().stream().map(RegionPart::waitsFor).toList();
    }
}
