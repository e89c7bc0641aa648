package dev.steppe.multiregion;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.OnFailure;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.region.FederationOutput.Effect;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Submissions that their coordinator refuses. */
final class SubmissionTest {
    private static final List<String> ALL = List.of("a", "b", "c");

    /** The region here would accept the job, like one of an older release. */
    @Test
    void stagesNothingIfARegionWouldIgnoreALimit() {
        RolloutWorld world = new RolloutWorld(1, ALL);
        world.region("c").log.holdAt(2);
        Job plain = WorldJobs.app("v0", ALL, 0, OnFailure.DEFAULT, false);
        TaskGroup web = plain.groups().get(0);
        long token = world.submit(
                "a",
                plain.withGroups(
                        List.of(web.withTasks(List.of(web.tasks().get(0).withLimit("solver", 1))))));
        world.runUntil("answered", () -> world.responses.containsKey(token));

        String message = assertInstanceOf(Effect.Refused.class, world.responses.get(token))
                .message();
        assertTrue(message.startsWith("region c is at apply level 2"), message);
        assertEquals(List.of(), world.region("a").view().deploymentsOfJob(WorldJobs.APP));
    }

    /** All regions have staged the job, while the coordinator lacks the response of one. */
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
