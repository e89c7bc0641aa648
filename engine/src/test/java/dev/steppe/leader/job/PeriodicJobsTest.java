package dev.steppe.leader.job;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.keyvalue.SkippedLaunch;
import dev.steppe.leader.Warnings;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.Lineage;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.planner.EngineWorld;
import dev.steppe.state.StateSamples;
import dev.steppe.state.StateView;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What is stored about the launches of a job that is due every minute and was submitted at time 0. */
final class PeriodicJobsTest implements PeriodicJobs.Proposer {
    private static final JobKey KEY = JobKey.of("report");

    private final EngineWorld world = new EngineWorld();
    private final List<Command> proposed = new ArrayList<>();
    private final ArrayDeque<Runnable> outcomes = new ArrayDeque<>();
    private long wallMs;
    private final PeriodicJobs jobs = new PeriodicJobs(() -> wallMs);
    private Refusal refusal;
    private boolean isLost;

    @BeforeEach
    void lead() {
        jobs.start(world.view());
    }

    @Test
    void storesNothingForALaunchOnTime() {
        submit(KEY, "UTC");

        assertEquals(List.of(), runAt(60_000));
        assertEquals(List.of(new Command.LaunchPeriodic(KEY, 60_000)), proposed);
    }

    @Test
    void storesAnOverlapWithoutAWarning() {
        submit(KEY, "UTC");
        runAt(60_000);

        assertEquals(List.of(), runAt(120_000));
        assertEquals(
                skip(
                        SkippedLaunch.Cause.OVERLAP,
                        120_000,
                        120_000,
                        "an earlier launch was unfinished, and it prohibits overlap"),
                stored());
    }

    @Test
    void storesWhichLaunchesWereMissed() {
        submit(KEY, "UTC");

        List<String> warnings = runAt(120_000);

        String reason = "the region had no working leader, or its clock jumped ahead; of the launches up to"
                + " 1970-01-01T00:02:00Z, only that of 1970-01-01T00:01:00Z was made up";
        assertEquals(skip(SkippedLaunch.Cause.MISSED, 120_000, 60_000, reason), stored());
        assertEquals(List.of("periodic job default/report: " + stored().message()), warnings);
    }

    @Test
    void storesARefusalAndDoesNotRepeatItsLaunchUnderTheNextLeader() {
        submit(KEY, "UTC");
        refusal = Refusal.ofMessage("full");
        runAt(60_000);
        assertEquals(skip(SkippedLaunch.Cause.REFUSED, 60_000, world.view().lastLaunchMs(KEY), "full"), stored());
        refusal = null;
        proposed.clear();

        jobs.start(world.view());
        runAt(60_001);

        assertEquals(List.of(), proposed);
    }

    @Test
    void storesThatTheLogLostALaunchAndRepeatsThatRowAlone() {
        submit(KEY, "UTC");
        isLost = true;
        runAt(120_000);
        assertNull(stored());

        isLost = false;
        runAt(120_000);

        String reason = "the log did not take it; check the disks and the health of the servers; the later launches up"
                + " to 1970-01-01T00:02:00Z were missed";
        assertEquals(skip(SkippedLaunch.Cause.MISSED, 60_000, world.view().lastLaunchMs(KEY), reason), stored());
    }

    @Test
    void storesNothingForAJobThatWasStoppedBeforeItsLaunchApplied() {
        submit(KEY, "UTC");
        wallMs = 60_000;
        jobs.doWork(this);
        apply(new Command.StopJob(KEY));

        assertEquals(List.of(), runAt(60_000));
        assertNull(stored());
    }

    @Test
    void storesUnreadableSchedulesOnceSixteenAtATime() {
        Warnings.of(() -> IntStream.range(0, 17).forEach(i -> submit(JobKey.of("odd-" + i), "Mars/Phobos")));
        jobs.doWork(this);
        jobs.doWork(this);
        assertEquals(1, proposed.size());

        runAt(0);
        jobs.start(world.view());
        runAt(0);

        assertEquals(
                List.of(16, 1),
                proposed.stream()
                        .map(command ->
                                ((Command.WriteKeyValues) command).writes().size())
                        .toList());
    }

    @Test
    void leavesUnstoredReasonsToTheNextLeaderWhichFindsThemItself() {
        Warnings.of(() -> submit(KEY, "Mars/Phobos"));
        jobs.stop();
        assertEquals(Map.of(), jobs.skipped());
        jobs.start(new EngineWorld().view());
        runAt(0);
        assertEquals(List.of(), proposed);

        Warnings.of(() -> jobs.start(world.view()));
        runAt(0);

        assertEquals(SkippedLaunch.Cause.UNREADABLE, stored().cause());
    }

    @Test
    void deletesTheReasonOfAnEarlierLeaderThatCouldNotReadTheSchedule() {
        submit(KEY, "UTC");
        apply(new Command.WriteKeyValues(
                List.of(SkippedLaunch.TABLE.put(KEY, skip(SkippedLaunch.Cause.UNREADABLE, 0, 0, "no such zone"), 0))));

        jobs.start(world.view());
        runAt(0);

        assertNull(stored());
    }

    @Test
    void namesAJobNoLongerThatWasPurged() {
        Warnings.of(() -> submit(KEY, "Mars/Phobos"));

        apply(new Command.PurgeJob(KEY, 0));

        assertEquals(Map.of(), jobs.skipped());
    }

    @ParameterizedTest
    @CsvSource({"60000, 0", "59999, 1"})
    void followsAClockThatIsSetBackOnlyByMoreThanAMinute(long setBackToMs, int launchCount) {
        submit(KEY, "UTC");
        runAt(120_000);
        proposed.clear();

        runAt(setBackToMs);
        runAt(119_999);

        assertEquals(
                launchCount,
                proposed.stream()
                        .filter(Command.LaunchPeriodic.class::isInstance)
                        .count());
    }

    @ParameterizedTest
    @CsvSource({"60000, 1", "60001, 0"})
    void trustsASubmitTimeThatIsAtMostAMinuteBehind(long nowMs, int launchCount) {
        runAt(nowMs);
        submit(KEY, "UTC");

        runAt(nowMs);

        assertEquals(launchCount, proposed.size());
    }

    @Override
    public Refusal refusal(Command.LaunchPeriodic launch, StateView view) {
        return refusal;
    }

    @Override
    public void propose(Command command, Consumer<CommandOutcome> onEnd) {
        proposed.add(command);
        outcomes.add(() -> onEnd.accept(isLost ? null : apply(command)));
    }

    /** Returns the warnings. */
    private List<String> runAt(long newWallMs) {
        wallMs = newWallMs;
        return Warnings.of(() -> {
            for (int cycle = 0; cycle < 3; cycle++) {
                jobs.doWork(this);
                while (!outcomes.isEmpty()) {
                    outcomes.remove().run();
                }
            }
        });
    }

    private CommandOutcome apply(Command command) {
        CommandOutcome outcome = world.apply(command);
        jobs.published(world.view());
        return outcome;
    }

    private void submit(JobKey key, String timeZone) {
        var times = new Lineage.Periodic(true, List.of("* * * * *"), true, timeZone);
        Job job = StateSamples.job(key.id(), 1, 10)
                .withType(JobType.BATCH)
                .withLineage(new Lineage(times, null, "", false));
        apply(new Command.Submit(job, Command.ANY_INDEX, 0));
    }

    private static SkippedLaunch skip(SkippedLaunch.Cause cause, long launchMs, long lastLaunchMs, String reason) {
        return new SkippedLaunch(cause, 1, launchMs, lastLaunchMs, reason);
    }

    private SkippedLaunch stored() {
        return SkippedLaunch.TABLE.valueOr(world.view(), KEY, null);
    }
}
