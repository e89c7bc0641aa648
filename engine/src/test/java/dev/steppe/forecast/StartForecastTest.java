package dev.steppe.forecast;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.claim.QueueSettings;
import dev.steppe.command.Command;
import dev.steppe.command.ReportItem;
import dev.steppe.model.config.QueuePolicy;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.ExpectedStart.Reason;
import dev.steppe.planner.Planner;
import dev.steppe.planner.PlannerConfig;
import dev.steppe.queue.NoStartReasons;
import dev.steppe.server.SteppedRegion;
import dev.steppe.state.StateView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** What a forecast costs, and what it leaves alone. {@code ExpectedStartTest} compares it with what happens. */
final class StartForecastTest {
    @AutoClose
    private final SteppedRegion region =
            assertDoesNotThrow(() -> SteppedRegion.builder().open());

    private final List<JobKey> waiting = new ArrayList<>();

    @Test
    void needsOnlyAViewAndTellsTheSameOfOneJobAsOfAll() {
        nodes(1);
        run(job("running", 1, 60));
        enqueue(3);

        StartForecast all = forecast(region.view(), null);

        for (JobKey job : waiting) {
            assertTrue(all.startOf(job).time().isPresent());
            assertEquals(all.startOf(job), forecast(region.view(), job).startOf(job));
        }
        assertEquals(region.view().logTimeMs() + 3_600_000, all.validUntilMs(), 1_000);
        StartForecast first = forecast(region.view(), waiting.get(0));
        assertTrue(first.stepCount() < all.stepCount());
        assertTrue(first.covers(waiting.get(0)));
        assertFalse(first.covers(waiting.get(2)));
    }

    @Test
    void playsNothingForJobsBehindWorkWithoutALimit() {
        nodes(2);
        run(job("endless", 2, 0));
        enqueue(3);

        StartForecast forecast = forecast(region.view(), null);

        assertEquals(0, forecast.stepCount());
        assertEquals(
                Optional.of(Reason.NO_TIME_LIMIT),
                forecast.startOf(waiting.get(2)).reason());
    }

    @Test
    void writesToNothingThatTheLiveStateShares() {
        nodes(1);
        run(job("running", 1, 60));
        enqueue(3);
        StateView old = region.view();
        for (int i = 0; i < 5; i++) {
            region.moveClock(1_000);
            run(job("later" + i, 1, 60));
        }
        StateView live = region.view();
        List<Long> timesMs = writtenMs(live);
        List<Allocation> running = live.liveAllocationsOn(0);

        assertTrue(forecast(old, null).startOf(waiting.get(2)).time().isPresent());

        assertEquals(timesMs, writtenMs(live));
        assertEquals(running, live.liveAllocationsOn(0));
    }

    private static List<Long> writtenMs(StateView view) {
        return LongStream.rangeClosed(1, view.index())
                .mapToObj(view.timeline()::writtenMs)
                .toList();
    }

    @Test
    void copiesNeitherEndedJobsNorThoseThatDoNotPlay() {
        nodes(1);
        run(job("ended", 1, 60));
        Allocation row = region.view().liveAllocationsOn(0).get(0);
        region.write(Command.Report.of(
                row.nodeId(),
                List.of(new ReportItem(row.id(), Allocation.ClientStatus.COMPLETE, Allocation.Health.UNKNOWN))));
        run(job("running", 1, 60));
        enqueue(2);

        StateView copy = new PlayedState(region.view(), open -> open.job().equals(waiting.get(0))).view();

        assertEquals(2, copy.jobCount());
        assertNull(copy.job(waiting.get(1)));
        assertEquals(region.view().liveAllocationsOn(0), copy.liveAllocationsOn(0));
    }

    @Test
    void playsOnlyTheFirstJobsOfALongQueue() {
        nodes(100);
        run(job("running", 100, 60));
        enqueue(StartForecast.JOBS_MAX + 1);

        StartForecast forecast = forecast(region.view(), null);

        assertTrue(
                forecast.startOf(waiting.get(StartForecast.JOBS_MAX - 1)).time().isPresent());
        assertEquals(NoStartReasons.TOO_FAR_BACK, forecast.startOf(waiting.get(StartForecast.JOBS_MAX)));
    }

    @Test
    void stopsAfterFewerStepsOnALargeFleetWhileAHugeArrayRunsThroughIt() {
        region.write(
                new Command.WriteKeyValues(List.of(QueueSettings.POLICY.put("", QueuePolicy.NONE, Command.ANY_INDEX))));
        nodes(StartForecast.SMALL_FLEET_NODES + 1);
        run(job("array", 40_000, 1));
        waiting.add(JobKey.of("array"));
        enqueue(1);

        StartForecast forecast = forecast(region.view(), null);

        assertTrue(forecast.startOf(waiting.get(0)).time().isPresent());
        assertEquals(NoStartReasons.TOO_FAR_BACK, forecast.startOf(waiting.get(1)));
        assertTrue(forecast.stepCount() < 0.4 * StartForecast.STEPS_MAX, () -> forecast.stepCount() + " steps");
    }

    private StartForecast forecast(StateView view, @Nullable JobKey wanted) {
        Planner planner = new Planner(PlannerConfig.DEFAULT);
        return StartForecast.of(new StartForecast.Basis(view, null, planner, view.logTimeMs()), waiting, wanted);
    }

    private void nodes(int count) {
        region.write(new Command.RegisterNodes(IntStream.range(0, count)
                .mapToObj(i -> Node.of("n" + i, "dc1", new Resources(4_000, 4_000, 10_000)))
                .toList()));
    }

    private void run(Job job) {
        region.write(new Command.Submit(job, Command.ANY_INDEX, 0));
        region.settle();
    }

    private void enqueue(int count) {
        for (int i = 0; i < count; i++) {
            run(job("j" + i, 1, 60));
            waiting.add(JobKey.of("j" + i));
        }
    }

    /** Each allocation needs a whole node; 0 minutes = no limit. */
    private static Job job(String id, int count, int minutes) {
        TaskGroup group = TaskGroup.of("g", count, Task.of("t", "exec", 4_000, 100));
        return Job.batch(id, minutes == 0 ? group : group.withMaxRunDuration(Duration.ofMinutes(minutes)));
    }
}
