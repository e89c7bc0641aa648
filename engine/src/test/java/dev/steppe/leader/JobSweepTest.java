package dev.steppe.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.base.OperatingFault;
import dev.steppe.claim.Claims;
import dev.steppe.command.Command;
import dev.steppe.command.Command.ConcludeEvaluations.Conclusion;
import dev.steppe.command.ReportItem;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow.Eligibility;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.retention.Retention;
import dev.steppe.server.ServerFixture;
import dev.steppe.server.SteppedRegion;
import dev.steppe.server.planning.ServerWatch;
import dev.steppe.state.TableIndexes.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The sweep of a whole server. Evaluations get lost as by an operator who deletes them. */
final class JobSweepTest {
    private static final JobKey WEB = JobKey.of("web");

    private final List<String> repairs = new ArrayList<>();
    private SteppedRegion region;

    @BeforeEach
    void open() throws OperatingFault {
        ServerWatch watch = new ServerWatch() {
            @Override
            public void repaired(JobKey job, String change) {
                repairs.add(job.id() + ": " + change);
            }
        };
        region = SteppedRegion.builder()
                .watch(watch)
                .retention(Retention.forever())
                .open();
        register("n1");
    }

    @AfterEach
    void close() {
        region.close();
    }

    @Test
    void placesAJobWhoseEvaluationWasLost() {
        withoutEvaluations(submission(job("web", 2, 500)));
        pass(4_000);
        assertEquals(0, liveCount(WEB), "an evaluation might still be on its way");
        pass(6_000);
        assertEquals(2, liveCount(WEB));
        assertEquals(
                Evaluation.Trigger.SWEEP,
                region.view().evaluationsOfJob(WEB).get(1).trigger());
        pass(60_000);
        assertEquals(List.of("web: place 2 allocations"), repairs);
        assertEquals(1, region.server().meter().repairCount());
    }

    @Test
    void stopsAJobWhoseEvaluationWasLost() {
        run(job("web", 2, 500));
        withoutEvaluations(new Command.StopJob(WEB));
        pass(10_000);
        assertEquals(List.of("web: stop 2 allocations"), repairs);
        assertEquals(0, liveCount(WEB));
    }

    @Test
    void takesASystemJobToANodeThatItMissed() {
        run(job("web", 1, 500).withType(JobType.SYSTEM));
        withoutEvaluations(new Command.RegisterNodes(List.of(ServerFixture.node("n2"))));
        pass(10_000);
        assertEquals(2, liveCount(WEB));
    }

    @Test
    void isNotNeededByASystemUpdateWithoutADeployment() {
        for (String id : List.of("n1", "n2")) {
            Node node = ServerFixture.node(id);
            SortedMap<String, String> attributes = new TreeMap<>(node.attributes());
            attributes.put("nomad.version", "1.10.0");
            region.write(new Command.RegisterNodes(
                    List.of(node.toBuilder().attributes(attributes).build())));
        }
        for (int cpuMhz : List.of(500, 600)) {
            Job job = job("web", 1, cpuMhz).withType(JobType.SYSTEM);
            run(job.withGroups(List.of(job.groups().get(0).withUpdate(new Update(1, 500, 5_000, 60_000, false)))));
            assertEquals(cpuMhz == 500 ? 2 : 3, region.view().allocationCountOf(WEB));
            for (Allocation row : region.view().allocationsOfJob(WEB)) {
                ReportItem started = new ReportItem(row.id(), ClientStatus.RUNNING, Health.UNKNOWN);
                region.write(Command.Report.of(row.nodeId(), List.of(started)));
            }
            region.settle();
        }
        assertEquals(4, region.view().allocationCountOf(WEB));
        assertEquals(List.of(), repairs);
    }

    @Test
    void returnsAJobToTheQueue() {
        run(job("web", 1, 9_000));
        withoutEvaluations(new Command.EvaluateJob(WEB, false));
        pass(10_000);
        assertEquals(List.of("web: put it into the queue"), repairs);
        assertTrue(region.server().waiting(WEB).isPresent());
    }

    @Test
    void leavesAJobToAnEvaluationThatComesInTime() {
        withoutEvaluations(submission(job("web", 2, 500)));
        pass(4_000);
        region.write(new Command.EvaluateJob(WEB, false));
        pass(20_000);
        assertEquals(List.of(), repairs);
    }

    @Test
    void writesNothingForJobsThatAreConvergedOrWait() {
        run(job("web", 2, 500));
        run(job("huge", 1, 9_000));
        run(job("once", 1, 100).withType(JobType.SYSBATCH));
        Allocation once = region.view().allocationsOfJob(JobKey.of("once")).get(0);
        ReportItem done = new ReportItem(once.id(), Allocation.ClientStatus.COMPLETE, Allocation.Health.UNKNOWN);
        region.write(Command.Report.of("n1", List.of(done)));
        register("n2");
        long index = region.settle().tableIndexes().of(Table.EVALUATIONS);
        pass(30_000);
        assertTrue(sweptRowCount() > 0);
        assertEquals(index, region.view().tableIndexes().of(Table.EVALUATIONS));
    }

    @Test
    void findsNothingWhenANodeGoesDownThatNeverBeganAStoppedAllocation() {
        run(job("web", 2, 500));
        region.write(new Command.StopJob(WEB));
        region.settle();
        region.write(new Command.SetNodeStatus(List.of("n1"), NodeStatus.DOWN));
        pass(10_000);
        assertEquals(List.of(), repairs);
    }

    @Test
    void findsNothingWhenTheFullNodeOfASystemJobIsClosed() {
        run(job("filler", 1, 4_000));
        run(job("web", 1, 500).withType(JobType.SYSTEM));
        assertTrue(region.server().waiting(WEB).isPresent());
        region.write(new Command.SetEligibility(List.of("n1"), Eligibility.INELIGIBLE));
        pass(10_000);
        assertEquals(List.of(), repairs);
    }

    @Test
    void readsAnUnchangedStateOnlyEveryFewMinutes() {
        run(job("web", 2, 500));
        pass(5_000);
        long rowsOfPass = sweptRowCount();
        pass(200_000);
        assertEquals(rowsOfPass, sweptRowCount());
        pass(200_000);
        assertEquals(2 * rowsOfPass, sweptRowCount());
    }

    @Test
    void plansNoBatchJobThatHasSucceeded() {
        run(job("web", 1, 500).withType(JobType.BATCH));
        Allocation row = region.view().allocationsOfJob(WEB).get(0);
        region.write(Command.Report.of("n1", List.of(new ReportItem(row.id(), ClientStatus.COMPLETE, Health.UNKNOWN))));
        pass(10_000);
        long rowCount = sweptRowCount();

        pass(300_000);

        assertEquals(1, sweptRowCount() - rowCount);
    }

    @ParameterizedTest
    @ValueSource(strings = {"second name", "new version", "lost node"})
    void repairsABatchJobWhoseOnlyAllocationHasEndedWhileWorkIsLeft(String left) {
        run(job("web", left.equals("second name") ? 2 : 1, 3_000).withType(JobType.BATCH));
        Allocation row = region.view().allocationsOfJob(WEB).get(0);
        Command end = Command.Report.of("n1", List.of(new ReportItem(row.id(), ClientStatus.COMPLETE, Health.UNKNOWN)));
        switch (left) {
            case "second name" -> withoutEvaluations(end);
            case "new version" -> {
                region.write(end);
                withoutEvaluations(submission(Job.batch("web", TaskGroup.of("other", 1, Task.of("t", "exec", 1, 10)))));
            }
            default -> {
                register("n2");
                withoutEvaluations(new Command.SetNodeStatus(List.of("n1"), NodeStatus.DOWN));
            }
        }

        pass(10_000);

        assertEquals(1, repairs.size());
        assertEquals(2, region.view().allocationCountOf(WEB));
    }

    @Test
    void countsSixteenFinishedTasksAsOneRow() {
        for (int i = 0; i < 32; i++) {
            run(job("task-" + i, 1, 10).withType(JobType.BATCH));
            Allocation row =
                    region.view().allocationsOfJob(JobKey.of("task-" + i)).get(0);
            ReportItem end = new ReportItem(row.id(), ClientStatus.COMPLETE, Health.UNKNOWN);
            region.write(Command.Report.of("n1", List.of(end)));
        }
        pass(10_000);
        long rowCount = sweptRowCount();

        pass(300_000);

        assertEquals(2, sweptRowCount() - rowCount);
    }

    @Test
    void paysForALargeJobWithAPause() {
        register(IntStream.range(0, 2_000).mapToObj(i -> "node-" + i).toArray(String[]::new));
        IntStream.range(0, 3).forEach(i -> run(job("system-" + i, 1, 10).withType(JobType.SYSTEM)));
        region.advance(19_000);
        assertEquals(0, sweptRowCount(), "the region is large, and has been busy");
        region.advance(1_000);
        long firstCount = sweptRowCount();
        assertTrue(firstCount >= 4_000, "allocations and nodes: " + firstCount);
        region.advance(JobSweep.BUSY_PAUSE_FACTOR * firstCount / JobSweep.ROWS_PER_MS - 1);
        assertEquals(firstCount, sweptRowCount());
        region.advance(2);
        assertTrue(sweptRowCount() > firstCount);
    }

    @Test
    void slowsOnlyALongPassDownWhileEvaluationsArePlanned() {
        run(job("web", 1, 500));
        AppendedView view = AppendedView.ofCommitted(region.view());
        JobSweep sweep = new JobSweep();
        sweep.reset(0);
        long nowMs = 2_000;
        List<Long> pausesMs = new ArrayList<>();
        JobExaminer.Slice slice = sweep.next(view, Claims.NONE, nowMs);
        for (boolean isBusy : List.of(true, true, true, false)) {
            if (isBusy) {
                sweep.onLease(JobKey.of("web"));
            }
            sweep.judge(new JobExaminer.Report(slice, List.of(), 0, 30_000), job -> false, nowMs);
            long judgedMs = nowMs;
            do {
                slice = sweep.next(view, Claims.NONE, ++nowMs);
            } while (slice == null);
            pausesMs.add(nowMs - judgedMs);
        }
        assertEquals(List.of(1_500L, 1_500L, 15_000L, 1_500L), pausesMs);
    }

    @Test
    void keepsGivingWayAfterSlicesThatWereCutShort() {
        register(IntStream.range(0, 2_000).mapToObj(i -> "node-" + i).toArray(String[]::new));
        run(job("web", 1, 500));
        AppendedView view = AppendedView.ofCommitted(region.view());
        JobSweep sweep = new JobSweep();
        sweep.reset(0);
        int sliceCount = 0;
        for (long nowMs = 20_000; nowMs < 30_000; nowMs++) {
            if (nowMs % 800 == 0) {
                sweep.onLease(WEB);
            }
            JobExaminer.Slice slice = sweep.next(view, Claims.NONE, nowMs);
            if (slice != null) {
                sweep.judge(new JobExaminer.Report(slice, List.of(), 0, 16), job -> false, nowMs);
                sliceCount++;
            }
        }
        assertEquals(20, sliceCount);
    }

    @Test
    void reachesTheLastOfManyJobsInSlices() {
        IntStream.range(0, 200).forEach(i -> run(job("small-" + i, 1, 1)));
        withoutEvaluations(submission(job("web", 1, 500)));
        region.advance(2_000);
        assertTrue(sweptRowCount() < 2 * JobExaminer.SLICE_ROWS, "one slice: " + sweptRowCount());
        pass(12_000);
        assertEquals(List.of("web: place 1 allocation"), repairs);
    }

    @Test
    void restsWhilePlanningIsPaused() {
        withoutEvaluations(submission(job("web", 2, 500)));
        pause(true);
        pass(20_000);
        assertEquals(0, sweptRowCount());
    }

    private static Job job(String id, int count, int cpuMhz) {
        return Job.of(
                id, TaskGroup.of("g", count, Task.of("t", "docker", cpuMhz, 10)).withUpdate(Update.NONE));
    }

    private static Command submission(Job job) {
        return new Command.Submit(job, Command.ANY_INDEX, 0);
    }

    private void run(Job job) {
        region.write(submission(job));
        region.settle();
    }

    private void register(String... nodeIds) {
        region.write(new Command.RegisterNodes(
                List.of(nodeIds).stream().map(ServerFixture::node).toList()));
    }

    private void withoutEvaluations(Command command) {
        pause(true);
        region.write(command);
        List<Conclusion> cancelled = new ArrayList<>();
        region.view()
                .forEachOpenEvaluation(
                        row -> cancelled.add(new Conclusion(row.id(), Evaluation.Status.CANCELED, 0, List.of())));
        region.write(new Command.ConcludeEvaluations(region.term(), cancelled));
        region.settle();
        pause(false);
    }

    private void pause(boolean isPaused) {
        SchedulerConfig config = SchedulerConfig.DEFAULT;
        region.write(new Command.SetSchedulerConfig(
                new SchedulerConfig(config.algorithm(), config.preemption(), false, false, isPaused)));
        region.settle();
    }

    private void pass(long durationMs) {
        for (long passedMs = 0; passedMs < durationMs; passedMs += 250) {
            region.advance(250);
        }
    }

    private int liveCount(JobKey job) {
        return region.view().countOfJob(job, row -> !row.isTerminal());
    }

    private long sweptRowCount() {
        return region.server().meter().sweptRowCount();
    }

    @Test
    void isNotNeededByAnAllocationThatIsFirstReportedAfterItsNodeWasRemoved() {
        region.write(submission(job("web", 1, 500)));
        Allocation row = region.settle().allocationsOfJob(WEB).get(0);
        region.write(new Command.StopJob(WEB));
        region.settle();
        region.write(new Command.SetNodeStatus(List.of("n1"), NodeStatus.DOWN));
        region.write(new Command.PurgeNode("n1"));
        register("n1");
        region.settle();

        ReportItem started = new ReportItem(row.id(), ClientStatus.RUNNING, Health.UNKNOWN);
        region.write(Command.Report.of("n1", List.of(started)));
        region.write(new Command.SetNodeStatus(List.of("n1"), NodeStatus.DOWN));
        pass(10_000);

        assertEquals(List.of(), repairs);
        ReportItem ended = new ReportItem(row.id(), ClientStatus.COMPLETE, Health.UNKNOWN);
        region.write(Command.Report.of("n1", List.of(ended)));
        assertEquals(
                ClientStatus.COMPLETE,
                region.view().allocation(row.id()).status().client());
    }
}
