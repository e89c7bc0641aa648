package dev.steppe.agent.routes.job;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.steppe.agent.http.RequestRefused;
import dev.steppe.model.job.Interpolation;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Multiregion;
import dev.steppe.model.job.Multiregion.RegionSpec;
import dev.steppe.model.job.OnFailure;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** A job that was read from east arrives in west, whose servers cannot see east's state. */
final class RegionalCopyTest {
    private static final RegionSpec EAST =
            new RegionSpec("east", 2, List.of("e"), new TreeMap<>(Map.of("zone", "e")), "big");
    private static final RegionSpec WEST = new RegionSpec("west", 3, List.of(), new TreeMap<>());
    private static final Task TASK = Task.of("t", "exec", 100, 64);
    private static final Job JOB = Job.of("shop", TaskGroup.of("web", 0, TASK), TaskGroup.of("db", 1, TASK))
            .withMultiregion(new Multiregion(1, OnFailure.FAIL_ALL, List.of(EAST, WEST)));
    private static final Job IN_WEST = Interpolation.restorableCopyFor(JOB, WEST, List.of());

    private static Job readFromEast(int webCount, int dbCount) {
        Job copy = Interpolation.copyFor(JOB, EAST);
        return copy.withGroups(List.of(
                copy.groups().get(0).withCount(webCount), copy.groups().get(1).withCount(dbCount)));
    }

    @Test
    void restoresTheSubmission() {
        assertEquals(JOB, RegionalCopy.submissionElsewhere(readFromEast(2, 1), "east", IN_WEST));
    }

    @Test
    void leavesAnotherCountOfTheRegionThere() {
        Job submission = RegionalCopy.submissionElsewhere(readFromEast(5, 1), "east", IN_WEST);
        assertEquals(
                List.of(5, 3),
                submission.multiregion().regions().stream()
                        .map(region -> Interpolation.copyFor(submission, region)
                                .groups()
                                .get(0)
                                .count())
                        .toList());
    }

    @Test
    void refusesACountThatMayBeScaledAndWouldSpread() {
        assertThrows(RequestRefused.class, () -> RegionalCopy.submissionElsewhere(readFromEast(2, 4), "east", IN_WEST));
    }
}
