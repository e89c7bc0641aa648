package dev.steppe.multiregion;

import static dev.steppe.multiregion.RegionSamples.deployment;
import static dev.steppe.multiregion.RegionSamples.view;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.model.job.OnFailure;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.model.rollout.RolloutMembership;
import dev.steppe.region.spi.RolloutEvent.Looked;
import java.util.List;
import org.junit.jupiter.api.Test;

/** When a rollout counts as stalled, with ticks of five seconds. */
final class StallDetectorTest {
    private static final RolloutMembership ROLLOUT = RegionSamples.rollout("r", OnFailure.DEFAULT, List.of("a", "b"));
    private static final Deployment PENDING = deployment(DeploymentStatus.PENDING, 0);

    private final StallDetector detector = new StallDetector(WatcherSettings.DEFAULT, ROLLOUT);

    @Test
    void aStallNeedsItsDeadlineAndTwoQuietTicks() {
        assertFalse(detector.isStalled(1, 50_000));
        observe(deployment(DeploymentStatus.BLOCKED), 1_000);
        observe(deployment(DeploymentStatus.BLOCKED), 6_000);

        assertFalse(detector.isStalled(1, 10_999));
        assertTrue(detector.isStalled(11_000, 11_000));
        assertFalse(detector.isStalled(11_001, 11_000));
        assertFalse(detector.isStalled(0, 11_000));
    }

    @Test
    void progressIsWrittenAtMostOnceATickAndRestartsTheQuietTime() {
        observe(deployment(DeploymentStatus.BLOCKED, 0), 1_000);
        assertFalse(detector.pollRefresh(1_000));
        observe(deployment(DeploymentStatus.BLOCKED, 1), 2_000);
        assertTrue(detector.pollRefresh(2_000));
        observe(deployment(DeploymentStatus.BLOCKED, 2), 3_000);
        observe(deployment(DeploymentStatus.BLOCKED, 2), 4_000);
        assertFalse(detector.isStalled(1, 50_000));

        assertFalse(detector.pollRefresh(6_999));
        assertTrue(detector.pollRefresh(7_000));
        assertFalse(detector.isStalled(1, 13_999));
        assertTrue(detector.isStalled(1, 14_000));
    }

    private void observe(Deployment ofPeer, long nowMs) {
        Looked looked = RegionSamples.looked(1, view("a", 0, PENDING), view("b", 1, ofPeer));
        detector.observe(RolloutStatus.of(PENDING, ROLLOUT, looked), nowMs);
    }
}
