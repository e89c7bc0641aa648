package dev.steppe.leader.retention;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import dev.steppe.command.Command;
import dev.steppe.command.Command.ConcludeEvaluations.Conclusion;
import dev.steppe.command.CommandOutcome;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.SpecSettings;
import dev.steppe.model.job.policy.Reschedule;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.retention.Cutoffs;
import dev.steppe.model.retention.Retention;
import dev.steppe.pipeline.RunOutcomes;
import dev.steppe.planner.EngineWorld;
import dev.steppe.planner.Planner;
import dev.steppe.planner.PlannerConfig;
import dev.steppe.state.StateSamples;
import dev.steppe.state.StateView;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The steps of one pass, with a pass every five minutes. */
final class CollectionPassTest {
    private final EngineWorld world = new EngineWorld();
    private final Planner planner = new Planner(PlannerConfig.DEFAULT);
    private final List<Command> proposals = new ArrayList<>();
    private long budgetBytes = StateBudget.UNLIMITED;
    private final GarbageCollector collector = new GarbageCollector(Retention.DEFAULT, () -> budgetBytes);

    @BeforeEach
    void register() {
        world.nodes(EngineWorld.node("n1", 1_000));
    }

    @Test
    void recordsTheTimeEveryFiveMinutesIfThereAreNewEntriesWhoeverLeads() {
        collector.start(world.view(), 0);
        assertEquals(300_000, collector.nextDeadlineMs());
        world.pass(300_000);
        runPass();
        assertEquals(1, proposals.size());
        long markMs = world.view().logTimeMs();

        collector.start(world.view(), world.nowMs() + 7);
        assertEquals(markMs + 300_000, collector.nextDeadlineMs());
        world.pass(300_000);
        runPass();

        assertEquals(1, proposals.size());
        assertEquals(world.nowMs() + 300_000, collector.nextDeadlineMs());
        assertEquals(0, collector.forcedIndex());
    }

    @Test
    void collectsOnlyOnRequestWithoutAnIntervalAndOnlyWhileItLeads() {
        GarbageCollector idle = new GarbageCollector(Retention.forever(), () -> 1);
        idle.force(5);
        assertEquals(Long.MAX_VALUE, idle.nextDeadlineMs());
        idle.start(world.view(), 0);
        idle.onCycle(9_000);
        assertEquals(Long.MAX_VALUE, idle.nextDeadlineMs());

        for (long forcedIndex : List.of(1, 2)) {
            idle.force(forcedIndex * 10_000);
            for (int table = 0; table < 6; table++) {
                idle.onTime(forcedIndex * 10_000, command -> idle.onOutcome(new CommandOutcome.Done(0), 0));
            }
            assertEquals(forcedIndex, idle.forcedIndex());
            assertEquals(Long.MAX_VALUE, idle.nextDeadlineMs());
        }
    }

    @Test
    void scans512RowsACycleAndPausesFiveSecondsAfterALostCommandOf1024() {
        List<String> ids = IntStream.range(0, 1_025).mapToObj(i -> "down-" + i).toList();
        world.nodes(ids.stream().map(id -> EngineWorld.node(id, 1)).toArray(Node[]::new));
        world.status(NodeStatus.DOWN, ids.toArray(String[]::new));
        collector.start(world.view(), 100);
        collector.force(100);

        IntStream.range(0, 5).forEach(cycle -> collector.onTime(100, proposals::add));
        assertEquals(List.of(), proposals, "four empty tables and 512 nodes");
        collector.onTime(100, proposals::add);
        collector.onTime(100, proposals::add);
        collector.onOutcome(null, 100);
        collector.onTime(5_099, proposals::add);
        assertEquals(1, proposals.size());
        collector.onTime(5_100, proposals::add);

        assertEquals(
                List.of(1_024, 1),
                proposals.stream()
                        .map(command -> ((Command.Collect) command).nodes().size())
                        .toList());
    }

    @Test
    void scans64RowsMoreForEachJobThatEndsWithoutWaitingForItsCommands() {
        List<String> ids = IntStream.range(0, 5_000).mapToObj(i -> "down-" + i).toList();
        world.nodes(ids.stream().map(id -> EngineWorld.node(id, 1)).toArray(Node[]::new));
        world.status(NodeStatus.DOWN, ids.toArray(String[]::new));
        collector.start(world.view(), 100);
        collector.force(100);
        IntStream.range(0, 4).forEach(table -> collector.onTime(100, proposals::add));

        for (int i = 0; i < 40; i++) {
            run(batch("job-" + i), ClientStatus.COMPLETE);
            collector.published(world.view());
        }
        collector.onTime(100, proposals::add);
        collector.onTime(100, proposals::add);

        assertEquals(3, proposals.size(), "512 + 40 * 64 nodes, and then it waits");
    }

    @Test
    void collectsASmallJobWithItsRowsInOneEntry() {
        run(batch("done"), ClientStatus.COMPLETE);
        collector.start(world.view(), world.nowMs());
        collector.force(world.nowMs());

        collector.onTime(world.nowMs(), world::apply);

        assertNull(world.view().job(JobKey.of("done")));
        assertEquals(List.of(0, 0, 0), rowCounts("done"));
    }

    @Test
    void createsNoRecordOfAJobThatStillWaitsOrOfItsEvaluation() {
        int jobCount = 500;
        for (int i = 0; i < jobCount; i++) {
            world.apply(new Command.Submit(batch("job-" + i), Command.ANY_INDEX, 0));
        }
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long leastBytes = Long.MAX_VALUE;

        for (int round = 0; round < 2; round++) { // The first round loads classes.
            collector.start(world.view(), world.nowMs());
            collector.force(world.nowMs());
            long beforeBytes = threads.getCurrentThreadAllocatedBytes();
            for (int table = 0; table < 3; table++) { // Jobs, allocations and evaluations.
                collector.onTime(world.nowMs(), proposals::add);
            }
            leastBytes = Math.min(leastBytes, threads.getCurrentThreadAllocatedBytes() - beforeBytes);
        }

        long bytesOfJob = leastBytes / jobCount;
        assertTrue(bytesOfJob < 160, () -> "bytes for each job: " + bytesOfJob);
        assertEquals(List.of(), proposals);
    }

    @Test
    void leavesTheRowsOfACollectedJobToTheirOwnRetention() {
        Retention usual = Retention.DEFAULT;
        run(batch("done"), ClientStatus.RUNNING);
        markTime();
        world.pass(2 * usual.evaluationMs()); // Only the evaluation is old.
        markTime();
        world.report(world.live(JobKey.of("done")).get(0), ClientStatus.COMPLETE, Health.UNKNOWN);
        GarbageCollector hasty = new GarbageCollector(new Retention(
                1, usual.evaluationMs(), usual.batchMs(), 1, usual.deploymentMs(), usual.nodeMs(), usual.outcomeMs()));
        hasty.start(world.view(), world.nowMs());

        for (int cycle = 0; cycle < 40; cycle++) {
            world.pass(1_000);
            hasty.published(world.view());
            hasty.onTime(world.nowMs(), command -> hasty.onOutcome(world.apply(command), world.nowMs()));
        }

        assertNull(world.view().job(JobKey.of("done")));
        assertEquals(1, rowCounts("done").get(0));
    }

    @Test
    void scansTheNextTableOnlyOnAViewThatShowsItsCommands() {
        run(batch("done"), ClientStatus.COMPLETE);
        for (int i = 0; i < 16; i++) { // Too many rows to go in the entry of the job.
            conclude(world.apply(new Command.EvaluateJob(JobKey.of("done"), false)));
        }
        collector.start(world.view(), world.nowMs());
        collector.force(world.nowMs());

        for (int cycle = 0; cycle < 20; cycle++) {
            collector.onTime(world.nowMs(), command -> collector.onOutcome(world.apply(command), world.nowMs()));
        }
        runPass();

        assertEquals(List.of(0, 0, 0), rowCounts("done"));
    }

    @Test
    void restsNoLongerThanUntilAnEighthOfTheStateIsOldHistory() {
        collector.start(world.view(), world.nowMs());
        collector.reclaimableSpace().demand();
        collector.onCycle(world.nowMs());
        world.pass(60_000); // So this pass is followed by a rest of four minutes.
        runPass();
        run(batch("done"), ClientStatus.COMPLETE);

        for (int second = 0; second < 20; second++) {
            collector.reclaimableSpace().demand();
            passSecond();
        }

        assertNull(world.view().job(JobKey.of("done")));
        assertEquals(0, collector.reclaimableSpace().possibleBytes());
    }

    @Test
    void expectsTheRoomOfHistoryUntilAPassHasLostNoCommand() {
        collector.start(world.view(), world.nowMs());
        run(batch("done"), ClientStatus.COMPLETE);
        collector.published(world.view());
        long endedBytes = collector.reclaimableSpace().endedBytes();

        for (int cycle = 0; cycle < 200; cycle++) {
            world.pass(5_000);
            collector.reclaimableSpace().demand();
            collector.onCycle(world.nowMs());
            collector.onTime(world.nowMs(), command -> collector.onOutcome(null, world.nowMs()));
        }

        assertNotEquals(0, endedBytes);
        assertEquals(endedBytes, collector.reclaimableSpace().endedBytes());
    }

    @Test
    void keepsANodeThatReturnsBetweenItsScanAndTheCommand() {
        List<String> ids = IntStream.range(0, 600).mapToObj(i -> "down-" + i).toList();
        world.nodes(ids.stream().map(id -> EngineWorld.node(id, 1)).toArray(Node[]::new));
        world.status(NodeStatus.DOWN, ids.toArray(String[]::new));
        collector.start(world.view(), world.nowMs());
        collector.force(world.nowMs());
        IntStream.range(0, 5).forEach(cycle -> collector.onTime(world.nowMs(), proposals::add));
        assertEquals(List.of(), proposals, "four empty tables and the last 512 nodes");

        world.status(NodeStatus.READY, "down-599");
        runPass();

        assertEquals(600, ((Command.Collect) proposals.get(0)).nodes().size());
        assertEquals(2, world.view().nodeCount());
        assertEquals(NodeStatus.READY, world.view().node("down-599").status());
    }

    @Test
    void forgetsAnUnfinishedPassWithTheLeadership() {
        collector.start(world.view(), 0);
        collector.force(0);

        collector.start(world.view(), 0);
        world.pass(300_000);
        runPass();

        assertEquals(0, collector.forcedIndex());
    }

    @Test
    void takesEarlyOnlyJobsThatHaveSucceededOnceAndThatNobodyNeeds() {
        budgetBytes = 1;
        run(batch("before-the-budget"), ClientStatus.COMPLETE);
        collector.start(world.view(), world.nowMs());
        collector.onCycle(world.nowMs());
        run(batch("done"), ClientStatus.COMPLETE);
        run(batch("needed"), ClientStatus.COMPLETE);
        run(batch("waiter").afterSuccessOf("needed"), ClientStatus.RUNNING);
        run(batch("first"), ClientStatus.COMPLETE);
        run(batch("second").afterSuccessOf("first"), ClientStatus.COMPLETE);
        run(batch("stopped"), ClientStatus.COMPLETE);
        conclude(world.apply(new Command.StopJob(JobKey.of("stopped"))));

        collectEarly();

        List<String> kept = new ArrayList<>();
        world.view().forEachJob(job -> kept.add(job.key().id()));
        assertEquals(Set.of("before-the-budget", "needed", "waiter", "stopped"), Set.copyOf(kept));
        assertEquals(1, world.view().allocationCountOf(JobKey.of("stopped")));
    }

    @Test
    void sparesTheEvaluationOfAnEarlyCollectedJobIfTheStateWasFoundFullWithIt() {
        budgetBytes = 1;
        run(batch("done"), ClientStatus.RUNNING);
        collector.start(world.view(), world.nowMs());
        collector.onCycle(world.nowMs());
        world.report(world.live(JobKey.of("done")).get(0), ClientStatus.COMPLETE, Health.UNKNOWN);

        collectEarly();

        assertNull(world.view().job(JobKey.of("done")));
        assertEquals(List.of(0, 1, 0), rowCounts("done"));
    }

    @Test
    void takesEarlyATaskHoweverItHasEnded() {
        budgetBytes = 1;
        collector.start(world.view(), world.nowMs());
        collector.onCycle(world.nowMs());
        run(task("failed"), ClientStatus.FAILED);
        world.apply(new Command.Submit(task("canceled"), Command.ANY_INDEX, 0));
        conclude(world.apply(new Command.StopJob(JobKey.of("canceled"))));
        run(task("running"), ClientStatus.RUNNING);

        collectEarly();

        List<String> kept = new ArrayList<>();
        world.view().forEachJob(job -> kept.add(job.key().id()));
        assertEquals(List.of("running"), kept);
    }

    private static Job task(String id) {
        Job job = batch(id);
        return job.withGroups(List.of(job.groups().get(0).withReschedule(Reschedule.NEVER)))
                .withSettings(job.settings().with(SpecSettings.HANDLER, "h"));
    }

    @Test
    void takesEarlyTheEndedRowsOfAServiceUnlessTheStateWasFoundFullWithThem() {
        budgetBytes = 1;
        runAndStop("old");
        collector.start(world.view(), world.nowMs());
        collector.onCycle(world.nowMs());
        runAndStop("new");

        collectEarly();

        assertEquals(List.of(1, 2, 1), rowCounts("old"));
        assertEquals(0, rowCounts("new").get(0));
        assertNotNull(world.view().job(JobKey.of("new")));
    }

    @Test
    void takesAfterAPurgeOnlyTheRowsOfPurgedJobs() {
        runAndStop("kept");
        runAndStop("purged");
        conclude(world.apply(new Command.PurgeJob(JobKey.of("purged"), 0)));
        budgetBytes = 4 * world.view().sizeBytes();
        collector.start(world.view(), world.nowMs());

        collector.onPurge(world.nowMs());
        collectEarly();

        assertEquals(List.of(1, 2, 1), rowCounts("kept"));
        assertEquals(List.of(0, 0, 0), rowCounts("purged"));
    }

    @Test
    void restsAfterAnEarlyPassUntilMoreRowsAreOldEnough() {
        budgetBytes = 1;
        long startMs = world.nowMs();
        collector.start(world.view(), startMs);
        collector.onCycle(startMs);
        runPass();

        collector.onCycle(startMs + 1_999);
        assertEquals(300_000, collector.nextDeadlineMs());
        collector.onCycle(startMs + 2_000);
        assertEquals(startMs + 2_000, collector.nextDeadlineMs());
    }

    @Test
    void keepsOutcomesAndTheUndoneStepsOfAPipelineForThreeDays() {
        run(batch("done"), ClientStatus.COMPLETE);
        run(batch("cut").afterSuccessOf("done"), ClientStatus.RUNNING);
        conclude(world.apply(new Command.Submit(batch("canceled").afterSuccessOf("cut"), Command.ANY_INDEX, 0)));
        conclude(world.apply(new Command.PurgeJob(JobKey.of("cut"), 0)));
        collector.start(world.view(), world.nowMs());

        passHours(71);
        assertEquals(List.of("canceled", "cut", "done"), outcomes());
        assertNotNull(world.view().job(JobKey.of("canceled")));
        assertNull(world.view().job(JobKey.of("done")));

        passHours(8);
        assertEquals(List.of(), world.view().keyValues("", "", 9));
        assertNull(world.view().job(JobKey.of("canceled")));
    }

    @Test
    void takesTheOldestOutcomesFirstUnderPressure() {
        for (int i = 10; i < 40; i++) {
            run(batch("job-" + i), ClientStatus.COMPLETE);
        }
        collector.start(world.view(), world.nowMs());
        passHours(26);
        assertEquals(30, outcomes().size());

        budgetBytes = world.view().sizeBytes() * 3 / 2 - 30;
        collectEarly();

        List<String> left = outcomes();
        assertEquals(List.of(false, true), List.of(left.contains("job-10"), left.contains("job-39")));
    }

    private List<String> outcomes() {
        return RunOutcomes.TABLE.keys(world.view()).stream().map(JobKey::id).toList();
    }

    private void passHours(int count) {
        for (int hour = 0; hour < count; hour++) {
            world.pass(3_600_000);
            runPass();
        }
    }

    /** Rows age by the times that collections record. */
    private void markTime() {
        world.apply(
                new Command.Collect(new Cutoffs(0, 0, 0, 0, 0), List.of(), List.of(), List.of(), List.of(), List.of()));
    }

    /** Allocations, evaluations and deployments. */
    private List<Integer> rowCounts(String id) {
        JobKey job = JobKey.of(id);
        StateView view = world.view();
        return List.of(
                view.allocationCountOf(job),
                view.evaluationsOfJob(job).size(),
                view.deploymentsOfJob(job).size());
    }

    private void collectEarly() {
        for (int second = 0; second < 20; second++) {
            passSecond();
        }
    }

    private void passSecond() {
        world.pass(1_000);
        collector.published(world.view());
        collector.onCycle(world.nowMs());
        runPass();
    }

    private void runPass() {
        for (int cycle = 0; cycle < 20; cycle++) {
            collector.published(world.view());
            collector.onTime(world.nowMs(), command -> {
                proposals.add(command);
                collector.onOutcome(world.apply(command), world.nowMs());
            });
        }
    }

    private void runAndStop(String id) {
        Job job = StateSamples.job(id, 1, 10);
        run(job, ClientStatus.RUNNING);
        conclude(world.apply(new Command.StopJob(job.key())));
        world.report(world.view().allocationsOfJob(job.key()).get(0), ClientStatus.COMPLETE, Health.UNKNOWN);
    }

    private void run(Job job, ClientStatus client) {
        conclude(world.apply(new Command.Submit(job, Command.ANY_INDEX, 0)));
        world.report(world.live(job.key()).get(0), client, Health.UNKNOWN);
    }

    /** Plans and concludes the evaluations of an entry. */
    private void conclude(CommandOutcome outcome) {
        assertFalse(outcome instanceof CommandOutcome.Refused, outcome::toString);
        List<Evaluation> open = new ArrayList<>();
        world.view().forEachOpenEvaluation(open::add);
        for (Evaluation evaluation : open) {
            Plan plan = planner.attempt(evaluation, world.view()).plan();
            if (plan != null) {
                world.commit(plan);
            }
            Conclusion done = new Conclusion(
                    evaluation.id(), Evaluation.Status.COMPLETE, world.view().index(), List.of());
            world.apply(new Command.ConcludeEvaluations(EngineWorld.TERM, List.of(done)));
        }
    }

    private static Job batch(String id) {
        return StateSamples.job(id, 1, 10).withType(JobType.BATCH);
    }
}
