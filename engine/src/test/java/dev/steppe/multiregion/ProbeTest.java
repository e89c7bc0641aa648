package dev.steppe.multiregion;

import static dev.steppe.multiregion.RegionSamples.REGIONS;
import static dev.steppe.multiregion.RegionSamples.SOURCE_HASH;
import static dev.steppe.multiregion.RegionSamples.deployment;
import static dev.steppe.multiregion.RegionSamples.view;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.model.job.OnFailure;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.region.spi.RegionView;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a submission concludes from the regions that it has read. */
final class ProbeTest {
    @ParameterizedTest
    @CsvSource({"RUNNING, true", "BLOCKED, true", "PENDING, false", "CANCELLED, false"})
    void anOpenRolloutOfTheSameJobCountsOnceItHasBegun(DeploymentStatus first, boolean isUnchanged) {
        Deployment pending = deployment(DeploymentStatus.PENDING);
        Probe probe = probe(view("a", 1, deployment(first)), view("b", 0, pending), view("c", 0, pending));

        assertEquals(isUnchanged, probe.isUnchanged(SOURCE_HASH, REGIONS, REGIONS));
        assertFalse(probe.isUnchanged(SOURCE_HASH + 1, REGIONS, REGIONS));
        assertFalse(probe.isUnchanged(SOURCE_HASH, List.of("b", "a", "c"), List.of("b", "a", "c")));
    }

    @Test
    void anotherRolloutDoesNotBeginTheOpenRollout() {
        Deployment done = deployment(DeploymentStatus.SUCCESSFUL);
        Deployment other = done.withMembership(RegionSamples.rollout("other", OnFailure.DEFAULT, REGIONS), 1);
        RegionView pending = view("a", 0, deployment(DeploymentStatus.PENDING));

        assertFalse(probe(pending, view("b", 0, other), view("c", 0, null)).isUnchanged(SOURCE_HASH, REGIONS, REGIONS));
        assertTrue(probe(pending, view("b", 1, done), view("c", 0, null)).isUnchanged(SOURCE_HASH, REGIONS, REGIONS));
    }

    @Test
    void aRunningJobIsUnchangedWithTheSameSourceAndRegions() {
        Probe probe = probe(view("a", 1, null), view("b", 1, null), view("c", 1, null));
        assertTrue(probe.isUnchanged(SOURCE_HASH, REGIONS, REGIONS));
        assertFalse(probe.isUnchanged(SOURCE_HASH + 1, REGIONS, REGIONS));
        assertFalse(probe.isUnchanged(SOURCE_HASH, List.of("a", "b"), List.of("a", "b")));

        probe.replace(changed("c", 1, -1, 5, true));

        assertFalse(probe.isUnchanged(SOURCE_HASH, REGIONS, REGIONS));
        assertEquals(List.of("b"), probe.formerRegions(List.of("a")));
    }

    @Test
    void namesTheFirstReadRegionWithAnotherCheckIndex() {
        Probe probe = probe(view("b", 1, null), view("c", 1, null));

        assertEquals("", probe.changedSince(new TreeMap<>(Map.of("a", 1L, "b", 5L))));
        assertEquals("c", probe.changedSince(new TreeMap<>(Map.of("b", 5L, "c", 4L))));
    }

    @Test
    void onlyAnOpenRolloutWithoutAListedRegionIsElsewhere() {
        Probe open = probe(view("a", 1, deployment(DeploymentStatus.RUNNING)));

        assertEquals(REGIONS, open.elsewhere(List.of("d")));
        assertEquals(List.of(), open.elsewhere(List.of("c", "d")));
        assertEquals(
                List.of(),
                probe(view("a", 1, deployment(DeploymentStatus.FAILED))).elsewhere(List.of("d")));
    }

    @ParameterizedTest
    @CsvSource({
        "RUNNING, 1, -1, 6, false, true",
        "RUNNING, 0, 1, 6, false, true",
        "FAILED, 1, -1, 6, false, false",
        "RUNNING, 2, -1, 6, false, false",
        "RUNNING, 1, 2, 6, false, false",
        "RUNNING, 1, -1, 5, false, false",
        "RUNNING, 1, -1, 6, true, false"
    })
    void aRegionMayHaveMovedOnToTheVersionOfAnOpenRollout(
            DeploymentStatus status, long version, long staged, long checkIndex, boolean isStopped, boolean isKnown) {
        Probe probe = probe(view("a", 1, deployment(status)), view("b", 0, null));

        assertEquals(isKnown, probe.isKnownProgress(changed("b", version, staged, checkIndex, isStopped)));
    }

    private static RegionView changed(String region, long version, long staged, long checkIndex, boolean isStopped) {
        return new RegionView(
                region, 2, 0, WorldJobs.APP, version, staged, checkIndex, 0, SOURCE_HASH, isStopped, REGIONS, null);
    }

    private static Probe probe(RegionView... views) {
        Probe probe = new Probe();
        probe.add(RegionSamples.looked(1, views));
        return probe;
    }
}
