package dev.steppe.multiregion;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.Multiregion;
import dev.steppe.model.job.Multiregion.RegionSpec;
import dev.steppe.model.job.OnFailure;
import dev.steppe.region.FederationOutput.Effect;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The region that receives a job validates it, and each region's copy, before it sends any message. */
final class LocalAdmissionTest {
    private final RolloutWorld world = new RolloutWorld(43, List.of("east", "west"));

    private static Job job(String otherRegion, int count, SortedMap<String, String> meta) {
        List<RegionSpec> regions = List.of(
                new RegionSpec("east", 1, List.of(), new TreeMap<>()),
                new RegionSpec(otherRegion, count, List.of(), meta));
        return WorldJobs.job(List.of(WorldJobs.web("v0", 0, false)), new Multiregion(1, OnFailure.DEFAULT, regions));
    }

    /** As many entries as the job or a region may have, but too many for both together. */
    private static SortedMap<String, String> largeMeta(String prefix) {
        SortedMap<String, String> meta = new TreeMap<>();
        for (int i = 0; i < 1_000; i++) {
            meta.put(prefix + i, "x");
        }
        return meta;
    }

    private Effect responseTo(Job job) {
        long token = world.submit("east", job);
        world.runUntil("answered", () -> world.responses.containsKey(token));
        world.settle();
        return world.responses.get(token);
    }

    private void assertRefusedHere(String reason, Job job) {
        String message = assertInstanceOf(Effect.Refused.class, responseTo(job)).message();
        assertTrue(message.contains(reason), message);
        assertEquals(0, world.sentCount);
    }

    @Test
    void sendsNoMessageForAWrongJobAWrongCopyOrAnUnknownRegion() {
        assertRefusedHere("Count", job("west", 50_001, new TreeMap<>()));
        assertRefusedHere(
                "the copy for region west",
                job("west", 1, largeMeta("region")).withPlace(List.of("*"), largeMeta("job")));
        assertRefusedHere("region north of the job is not federated", job("north", 1, new TreeMap<>()));

        assertInstanceOf(Effect.Registered.class, responseTo(job("west", 1, new TreeMap<>())));
        assertTrue(world.sentCount > 0);
    }
}
