package dev.steppe.forecast;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.applier.PlanAnswer;
import dev.steppe.base.OperatingFault;
import dev.steppe.claim.QueueSettings;
import dev.steppe.command.Command;
import dev.steppe.command.ReportItem;
import dev.steppe.leader.Decisions;
import dev.steppe.model.config.QueuePolicy;
import dev.steppe.model.config.SchedulerConfig;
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
import dev.steppe.server.planning.ServerWatch;
import dev.steppe.state.StateView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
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
        reportFirstAs(Allocation.ClientStatus.COMPLETE);
        run(job("running", 1, 60));
        enqueue(2);

        StateView copy =
                new PlayedState(region.view(), open -> open.job().equals(waiting.get(0)), Decisions::of).view();

        assertEquals(2, copy.jobCount());
        assertNull(copy.job(waiting.get(1)));
        assertEquals(region.view().liveAllocationsOn(0), copy.liveAllocationsOn(0));
    }

    /** A needless evaluation gives the job a new blocked evaluation, and so another place among the leases. */
    @Test
    void evaluatesNoJobForTheEndOfAnEvictedAllocation() {
        SchedulerConfig.Preemption all = new SchedulerConfig.Preemption(true, true, true, true);
        region.write(new Command.SetSchedulerConfig(
                new SchedulerConfig(SchedulerConfig.Algorithm.BINPACK, all, false, false, false)));
        nodes(1);
        run(job("victim", 1, 60));
        reportFirstAs(Allocation.ClientStatus.RUNNING);
        run(job("urgent", 1, 60).withPriority(90));
        PlayedState state = new PlayedState(region.view(), _ -> true, Decisions::of);

        state.endUntil(region.nowMs());

        assertTrue(state.commit(region.nowMs()));
        assertEquals(0, state.view().journal().evaluations().length);
    }

    private void reportFirstAs(Allocation.ClientStatus status) {
        Allocation row = region.view().liveAllocationsOn(0).get(0);
        region.write(
                Command.Report.of(row.nodeId(), List.of(new ReportItem(row.id(), status, Allocation.Health.UNKNOWN))));
    }

    @Test
    void answersAPlanAfterAsManyDutyCyclesAsAServer() throws OperatingFault {
        List<String> events = new ArrayList<>();
        ServerWatch watch = new ServerWatch() {
            @Override
            public void reached(Station station, JobKey job) {
                events.add(station.name());
            }

            @Override
            public void answered(JobKey job, PlanAnswer response) {
                events.add("answered");
            }
        };
        try (SteppedRegion watched = SteppedRegion.builder().watch(watch).open()) {
            watched.write(new Command.RegisterNodes(List.of(Node.of("n", "dc1", new Resources(4_000, 4_000, 10_000)))));
            watched.append(new Command.Submit(job("job", 1, 60), Command.ANY_INDEX, 0));
            for (int i = 0; i < 20; i++) {
                watched.step();
                events.add("end of cycle");
            }
        }

        // The applier answers after the planner's turn, so the planner hears of it one cycle later.
        List<String> between = events.subList(events.indexOf("PLANNED"), events.indexOf("answered"));
        assertEquals(PlayedLeader.RESPONSE_CYCLES, Collections.frequency(between, "end of cycle") + 1);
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
        return StartForecast.of(
                new StartForecast.Basis(view, null, planner, Decisions::of, view.logTimeMs()), waiting, wanted);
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
