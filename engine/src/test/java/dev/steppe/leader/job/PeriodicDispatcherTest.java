package dev.steppe.leader.job;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.command.Command;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.Lineage;
import dev.steppe.model.job.policy.Update;
import dev.steppe.planner.EngineWorld;
import dev.steppe.reconcile.JobFixture;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class PeriodicDispatcherTest {
    private static final long MINUTE_MS = 60_000;
    private static final long DAY_MS = 1_440 * MINUTE_MS;
    private static final JobKey KEY = JobKey.of("report");

    private final EngineWorld world = new EngineWorld();
    private final PeriodicDispatcher dispatcher = new PeriodicDispatcher();

    @Test
    void startsEachChildOnceAtItsTime() {
        dispatcher.start(world.view());
        submit(true, false, 30_000);
        assertEquals(List.of(), launches(59_999));
        assertEquals(List.of(MINUTE_MS), launches(60_000));
        assertEquals(List.of(), launches(60_001));
        assertEquals(List.of(2 * MINUTE_MS), launches(125_000));
        assertEquals(2, childCount());
    }

    @Test
    void goesOnWhereTheLastLeaderStopped() {
        dispatcher.start(world.view());
        submit(true, false, 0);
        assertEquals(List.of(MINUTE_MS), launches(MINUTE_MS));
        PeriodicDispatcher next = new PeriodicDispatcher();
        next.start(world.view());
        List<Command> proposed = new ArrayList<>();
        next.onTime(MINUTE_MS + 1, due -> proposed.add(due.command()));
        assertEquals(List.of(), proposed, "its child is there");
        next.onTime(10 * MINUTE_MS, due -> proposed.add(due.command()));
        next.onTime(10 * MINUTE_MS + 1, due -> proposed.add(due.command()));
        assertEquals(List.of(new Command.LaunchPeriodic(KEY, 2 * MINUTE_MS)), proposed, "one for all that was missed");
    }

    @Test
    void aNewLeaderMakesUpForNoTimeBeforeTheLastChangeOfTheJob() {
        dispatcher.start(world.view());
        submit(true, false, 0);
        assertEquals(List.of(MINUTE_MS), launches(MINUTE_MS));
        submit(true, true, DAY_MS);

        dispatcher.start(world.view());

        assertEquals(List.of(), launches(DAY_MS + 1));
    }

    @Test
    void namesTheFirstOfTheLaunchesThatItSkips() {
        dispatcher.start(world.view());
        submit(true, false, 0);
        List<Long> missedMs = new ArrayList<>();
        dispatcher.onTime(MINUTE_MS, due -> missedMs.add(due.firstMissedMs()));
        dispatcher.onTime(10 * MINUTE_MS, due -> missedMs.add(due.firstMissedMs()));
        assertEquals(List.of(0L, 3 * MINUTE_MS), missedMs);
    }

    @Test
    void doesNotStartOneBesideAnotherIfThatIsProhibited() {
        dispatcher.start(world.view());
        submit(true, true, 0);
        launches(MINUTE_MS);
        launches(2 * MINUTE_MS);
        assertEquals(1, childCount());
    }

    @Test
    void doesNotMakeUpForATimeThatWasPassedOver() {
        dispatcher.start(world.view());
        submit(true, true, 0);
        assertEquals(List.of(MINUTE_MS), launches(MINUTE_MS));
        assertEquals(List.of(2 * MINUTE_MS), launches(2 * MINUTE_MS));
        assertEquals(1, childCount());
        PeriodicDispatcher next = new PeriodicDispatcher();
        next.start(world.view());
        List<Command> proposed = new ArrayList<>();
        next.onTime(2 * MINUTE_MS + 1, due -> proposed.add(due.command()));
        assertEquals(List.of(), proposed, "its time was not missed");
        next.onTime(3 * MINUTE_MS, due -> proposed.add(due.command()));
        assertEquals(List.of(new Command.LaunchPeriodic(KEY, 3 * MINUTE_MS)), proposed);
    }

    @Test
    void startsNothingWhileTheJobIsDisabledOrStopped() {
        dispatcher.start(world.view());
        submit(false, false, 0);
        assertEquals(List.of(), launches(MINUTE_MS));
        submit(true, false, 2 * MINUTE_MS);
        world.apply(new Command.StopJob(KEY));
        dispatcher.published(world.view());
        assertEquals(List.of(), launches(5 * MINUTE_MS));
    }

    @Test
    void skipsAJobWhoseScheduleCannotBeRead() {
        dispatcher.start(world.view());
        submit(true, false, 0);
        JobKey odd = JobKey.of("odd");
        submit(odd, new Lineage.Periodic(true, List.of("* * * * *"), false, "Mars/Phobos"), 0);
        assertEquals(List.of(MINUTE_MS), launches(MINUTE_MS), "the others are started");
        assertEquals(Set.of(odd), dispatcher.skipped().keySet());
        String reason = String.valueOf(dispatcher.skipped().get(odd));
        assertTrue(reason.contains("Mars/Phobos"), reason);
        PeriodicDispatcher next = new PeriodicDispatcher();
        next.start(world.view());
        assertEquals(Set.of(odd), next.skipped().keySet(), "the next leader leads as well");
        submit(odd, new Lineage.Periodic(true, List.of("* * * * *"), false, "UTC"), MINUTE_MS);
        assertEquals(Map.of(), dispatcher.skipped());
        assertEquals(List.of(2 * MINUTE_MS, 2 * MINUTE_MS), launches(2 * MINUTE_MS));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void launchesOnTimeAgainAfterTheClockWasAhead(boolean hasNewLeader) {
        submit(true, false, 0);
        assertEquals(List.of(MINUTE_MS), launches(DAY_MS));
        assertEquals(List.of(DAY_MS + MINUTE_MS), launches(DAY_MS + MINUTE_MS));
        if (hasNewLeader) {
            dispatcher.start(world.view());
        }
        assertEquals(List.of(), launches(MINUTE_MS + 1));
        assertEquals(List.of(2 * MINUTE_MS), launches(2 * MINUTE_MS));
        dispatcher.start(world.view());
        assertEquals(List.of(3 * MINUTE_MS), launches(3 * MINUTE_MS + 1), "missed during an election");
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 2 * DAY_MS})
    void launchesAJobOnTimeThatWasSubmittedByAWrongClock(long submitTimeMs) {
        launches(DAY_MS);
        submit(true, false, submitTimeMs);
        assertEquals(List.of(), launches(DAY_MS + 1));
        assertEquals(List.of(DAY_MS + MINUTE_MS), launches(DAY_MS + MINUTE_MS));
        dispatcher.start(world.view());
        assertEquals(List.of(DAY_MS + 2 * MINUTE_MS), launches(DAY_MS + 2 * MINUTE_MS + 1));
    }

    @ParameterizedTest
    @ValueSource(longs = {30_000, DAY_MS})
    void repeatsNoLaunchAfterTheClockWasBehind(long stepMs) {
        long launchMs = 2 * DAY_MS;
        submit(true, false, launchMs - 1);
        assertEquals(List.of(launchMs), launches(launchMs));
        assertEquals(List.of(), launches(launchMs - stepMs));
        assertEquals(List.of(), launches(launchMs + 1));
        assertEquals(List.of(launchMs + MINUTE_MS), launches(launchMs + MINUTE_MS));
    }

    @Test
    void dropsTheNextLaunchOfAJobThatIsDisabled() {
        submit(true, false, 0);

        submit(false, false, 0);

        assertEquals(List.of(), launches(MINUTE_MS));
    }

    @Test
    void setsBackOnlyTheJobsThatAreMoreThanAMinuteAhead() {
        submit(true, false, 2 * MINUTE_MS + 1_000);
        submit(JobKey.of("far"), new Lineage.Periodic(true, List.of("* * * * *"), false, "UTC"), DAY_MS);
        launches(MINUTE_MS + 1_000);

        assertEquals(List.of(2 * MINUTE_MS), launches(2 * MINUTE_MS));
    }

    private void submit(boolean enabled, boolean prohibitsOverlap, long submitTimeMs) {
        submit(KEY, new Lineage.Periodic(enabled, List.of("* * * * *"), prohibitsOverlap, "UTC"), submitTimeMs);
    }

    private void submit(JobKey key, Lineage.Periodic times, long submitTimeMs) {
        Lineage lineage = new Lineage(times, null, "", false);
        Job job = JobFixture.job(key.id(), JobFixture.group("web", 1, Update.NONE, "a"))
                .withType(JobType.BATCH)
                .withLineage(lineage);
        world.apply(new Command.Submit(job, Command.ANY_INDEX, submitTimeMs));
        dispatcher.published(world.view());
    }

    private List<Long> launches(long wallMs) {
        List<Command> proposed = new ArrayList<>();
        dispatcher.onTime(wallMs, due -> proposed.add(due.command()));
        List<Long> times = new ArrayList<>();
        for (Command command : proposed) {
            times.add(((Command.LaunchPeriodic) command).launchTimeMs());
            world.apply(command);
            dispatcher.published(world.view());
        }
        return times;
    }

    private int childCount() {
        int[] count = new int[1];
        world.view()
                .forEachJob(row -> count[0] += row.spec().lineage().parentId().isEmpty() ? 0 : 1);
        return count[0];
    }
}
