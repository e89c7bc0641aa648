package dev.steppe.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.claim.Claims;
import dev.steppe.claim.QueuePosition;
import dev.steppe.command.Command;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.planner.JobInspection;
import dev.steppe.planner.Planner;
import dev.steppe.planner.PlannerConfig;
import dev.steppe.server.ServerFixture;
import dev.steppe.state.StateContent;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** When the sweep examines jobs, and which findings it repairs. Its leadership begins at time 0. */
final class SweepPaceTest {
    private static final JobKey WEB = JobKey.of("web");
    private static final List<JobExaminer.Finding> FOUND = List.of(new JobExaminer.Finding(WEB, "place"));

    private final ManualLog log = ManualLog.withNode();
    private final JobSweep sweep = new JobSweep();
    private boolean isPlanning;

    @BeforeEach
    void lead() {
        log.place(ServerFixture.job(WEB, 1));
        sweep.reset(0);
    }

    @Test
    void beginsAPassTwoSecondsAfterTheLastOrFiveMinutesIfNothingHasChanged() {
        assertNull(next(1_999));
        pass(2_000, List.of());
        assertNull(next(301_999));
        pass(302_000, List.of());
        log.skip(1);
        assertNull(next(303_999));
        assertNotNull(next(304_000));
    }

    @Test
    void hasOneSliceOpenAndForgetsItWithTheLeadership() {
        var report = new JobExaminer.Report(next(2_000), List.of(), 0, 0);
        assertNull(next(500_000));
        assertTrue(sweep.awaits(report));

        sweep.reset(2_000);

        assertFalse(sweep.awaits(report));
    }

    @ParameterizedTest
    @CsvSource({"0, 1", "40, 2", "41, 3"})
    void pausesAMillisecondForTwentyRows(long rowCount, long pauseMs) {
        judge(2_000, List.of(), 1, rowCount);

        assertNull(next(2_000 + pauseMs - 1));
        assertEquals(1, next(2_000 + pauseMs).fromOrdinal());
    }

    @ParameterizedTest
    @CsvSource({"40000, 999, 1", "40001, 999, 500", "40001, 1000, 1"})
    void givesWayForASecondAfterALeaseOnceAPassIsLong(long earlierRowCount, long sinceLeaseMs, long pauseMs) {
        judge(2_000, List.of(), 1, earlierRowCount);
        sweep.onLease(WEB);
        judge(10_000, List.of(), 1, 0);

        judge(10_000 + sinceLeaseMs, List.of(), 1, 0);

        assertNull(next(10_000 + sinceLeaseMs + pauseMs - 1));
        assertNotNull(next(10_000 + sinceLeaseMs + pauseMs));
    }

    @ParameterizedTest
    @CsvSource({"1000, 2000", "1001, 20000"})
    void beginsLaterInALargeRegionThatIsBusy(int nodeCount, long firstMs) {
        log.register(IntStream.rangeClosed(log.view().nodeCount() + 1, nodeCount)
                .mapToObj(i -> "n" + i)
                .toArray(String[]::new));
        sweep.onLease(WEB);

        assertNull(next(firstMs - 1));
        assertNotNull(next(firstMs));
    }

    @Test
    void repairsAfterAGraceThatDoublesEachTime() {
        assertEquals(List.of(), pass(2_000, FOUND));
        assertNull(next(6_999));
        assertEquals(FOUND, pass(7_000, FOUND));

        assertEquals(List.of(), pass(9_000, FOUND));
        log.skip(1);
        assertEquals(List.of(), pass(17_000, FOUND));
        assertEquals(FOUND, pass(19_000, FOUND));
    }

    @ParameterizedTest
    @ValueSource(strings = {"lease", "planning", "unfound"})
    void countsTheGraceAnewWhenAnEvaluationMayHaveHelped(String occasion) {
        pass(2_000, FOUND);
        log.skip(1);
        if (occasion.equals("lease")) {
            sweep.onLease(WEB);
        } else {
            isPlanning = occasion.equals("planning");
            pass(4_000, isPlanning ? FOUND : List.of());
            isPlanning = false;
            log.skip(1);
        }

        assertEquals(List.of(), pass(7_000, FOUND));
        assertEquals(FOUND, pass(12_000, FOUND));
    }

    @Test
    void endsASliceWithTheJobThatReachesAThousandRows() {
        // A job that awaits its evaluation costs 16 rows, and one for each evaluation.
        ManualLog pending = ManualLog.withoutPast();
        IntStream.range(0, 60).forEach(i -> pending.submit(ServerFixture.job(JobKey.of("job-" + i), 1)));
        IntStream.range(0, 14).forEach(i -> pending.write(new Command.EvaluateJob(JobKey.of("job-0"), false)));

        JobExaminer.Report report = examine(pending);

        assertEquals(1_000, report.rowCount());
        assertEquals(58, report.nextOrdinal());
    }

    @Test
    void chargesAJobThatWaitsForItsFailureAndForEveryNodeOfEachGroup() {
        ManualLog full = ManualLog.withoutPast();
        full.register("n1", "n2", "n3");
        TaskGroup huge = TaskGroup.of("a", 1, Task.of("t", "docker", 9_000, 10));
        full.submit(Job.batch("web", huge, huge.withName("b")));
        new ManualServer(full).lead();
        Planner planner = new Planner(PlannerConfig.DEFAULT);
        new JobInspection(full.view(), full.view().job(WEB), 0).change(planner, Claims.NONE, QueuePosition.LAST);

        assertEquals(
                16 + 2 + 3 * 2 + 256 + planner.visitedNodeCount() + planner.copiedNodeCount(),
                examine(full).rowCount());
    }

    private static JobExaminer.Report examine(ManualLog region) {
        var slice = new JobExaminer.Slice(AppendedView.ofCommitted(region.view()), Claims.NONE, 0, 0);
        return new JobExaminer().examine(slice, new Planner(PlannerConfig.DEFAULT), () -> true);
    }

    private JobExaminer.Slice next(long nowMs) {
        return sweep.next(AppendedView.ofCommitted(log.view()), Claims.NONE, nowMs);
    }

    private List<JobExaminer.Finding> pass(long nowMs, List<JobExaminer.Finding> findings) {
        return judge(nowMs, findings, StateContent.NONE, 0);
    }

    private List<JobExaminer.Finding> judge(
            long nowMs, List<JobExaminer.Finding> findings, int nextOrdinal, long rowCount) {
        JobExaminer.Slice slice = next(nowMs);
        assertNotNull(slice);
        return sweep.judge(new JobExaminer.Report(slice, findings, nextOrdinal, rowCount), job -> isPlanning, nowMs);
    }
}
