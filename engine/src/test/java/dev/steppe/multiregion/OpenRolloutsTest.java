package dev.steppe.multiregion;

import static dev.steppe.multiregion.RegionSamples.deployment;
import static dev.steppe.multiregion.RegionSamples.view;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.region.spi.RegionView;
import dev.steppe.region.spi.RolloutEvent;
import dev.steppe.region.spi.RolloutEvent.Commanded;
import dev.steppe.region.spi.RolloutIntent;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** When the watcher of region a reads a rollout, and when it forgets the rollout. */
final class OpenRolloutsTest {
    private static final Deployment RUNNING = deployment(DeploymentStatus.RUNNING, 0);

    private final MultiregionWatcher watcher = new MultiregionWatcher(WatcherSettings.DEFAULT);
    private final List<RolloutIntent> sent = new ArrayList<>();

    @BeforeEach
    void watchARunningRollout() {
        watcher.onStart("a", 3, 0, sent::add);
        change(RUNNING, 100);
    }

    @Test
    void onlyAnotherStatusOrCountIsReadAtOnce() {
        answerLook(RUNNING);
        change(RUNNING.toBuilder().modifyIndex(9).build(), 200);
        assertEquals(List.of(), sent);
        assertEquals(5_100, watcher.nextDeadlineMs());

        change(deployment(DeploymentStatus.RUNNING, 1), 300);
        assertEquals(5_300, watcher.nextDeadlineMs());
        answerLook(RUNNING);
        change(deployment(DeploymentStatus.PAUSED, 1), 400);
        answerLook(RUNNING);
    }

    @Test
    void aTickDuringALookIsPostponed() {
        watcher.onTime(5_100, sent::add);
        assertEquals(10_100, watcher.nextDeadlineMs());

        answerLook(RUNNING);
        answerLook(RUNNING);

        assertEquals(List.of(), sent);
    }

    @Test
    void anEndedRolloutIsForgotten() {
        answerLook(deployment(DeploymentStatus.SUCCESSFUL));

        assertForgotten();
    }

    @Test
    void aClosedWatcherForgetsItsRollouts() {
        answerLook(RUNNING);

        watcher.close();

        assertForgotten();
        change(RUNNING, 300);
        answerLook(RUNNING);
    }

    @Test
    void aStatusIsReadAgainAfterAHintOrAChange() {
        answerLook(deployment(DeploymentStatus.SUCCESSFUL));
        assertInstanceOf(RolloutIntent.Report.class, status());

        watcher.onEvent(new RolloutEvent.PeerChanged("b", WorldJobs.APP), 100, sent::add);
        assertInstanceOf(RolloutIntent.Look.class, status());
        answerLook(RUNNING);
        assertInstanceOf(RolloutIntent.Report.class, status());

        change(null, 100);
        assertInstanceOf(RolloutIntent.Look.class, status());
        answerLook(RUNNING);
        watcher.onStop();
        assertInstanceOf(RolloutIntent.Look.class, status());
    }

    /** The first intent after a command that requests the status. */
    private RolloutIntent status() {
        sent.clear();
        watcher.onEvent(new Commanded(1, WorldJobs.APP, "", "status", new TreeMap<>()), 100, sent::add);
        return sent.get(0);
    }

    private void assertForgotten() {
        watcher.onEvent(new RolloutEvent.PeerChanged("b", WorldJobs.APP), 200, sent::add);
        assertEquals(List.of(), sent);
        assertEquals(Long.MAX_VALUE, watcher.nextDeadlineMs());
    }

    private void change(Deployment own, long nowMs) {
        watcher.onEvent(new RolloutEvent.Changed(view("a", 1, own)), nowMs, sent::add);
    }

    /** Answers the only request, which is a look: every region has this deployment. */
    private void answerLook(Deployment deployment) {
        assertEquals(1, sent.size());
        long requestId =
                assertInstanceOf(RolloutIntent.Look.class, sent.remove(0)).requestId();
        RegionView[] views = RegionSamples.REGIONS.stream()
                .map(region -> view(region, 1, deployment))
                .toArray(RegionView[]::new);
        watcher.onEvent(RegionSamples.looked(requestId, views), 100, sent::add);
    }
}
