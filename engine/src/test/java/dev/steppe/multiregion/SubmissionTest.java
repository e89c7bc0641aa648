package dev.steppe.multiregion;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.steppe.model.job.OnFailure;
import dev.steppe.region.FederationOutput.Effect;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A submission that all regions have staged, while its coordinator lacks the response of one. */
final class SubmissionTest {
    private static final List<String> ALL = List.of("a", "b", "c");

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void theNextLeaderDoesNotStartWhatWasRefused(long seed) {
        RolloutWorld world = new RolloutWorld(seed, ALL);
        long token = world.submit("b", WorldJobs.app("v0", ALL, 0, OnFailure.DEFAULT, false));
        world.runUntil("c staged", () -> world.region("c").view().staged(WorldJobs.APP) != null);
        world.cutOff.add("c");
        world.runUntil("b staged", () -> world.region("b").view().staged(WorldJobs.APP) != null);
        world.cutOff.add("a");
        world.runUntil("answered", () -> world.responses.containsKey(token));
        assertInstanceOf(Effect.Refused.class, world.responses.get(token));

        world.loseLeaderAndMessages(world.region("b"));
        world.cutOff.clear();
        world.settle();
        assertEquals(
                List.of(),
                ALL.stream()
                        .filter(name -> world.region(name).view().allocationCountOf(WorldJobs.APP) > 0)
                        .toList());
    }
}
