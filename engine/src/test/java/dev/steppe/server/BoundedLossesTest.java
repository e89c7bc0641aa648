package dev.steppe.server;

import static dev.steppe.server.ManualEngine.node;
import static dev.steppe.server.ManualEngine.task;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.api.AllocationReport;
import dev.steppe.api.DryRun;
import dev.steppe.api.EngineConfig;
import dev.steppe.base.OperatingFault;
import dev.steppe.command.Command;
import dev.steppe.command.ReportItem;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.MemberLoss;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Disconnect;
import dev.steppe.model.job.policy.Reschedule;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.node.DrainSpec;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.JobState.Reason;
import dev.steppe.model.placement.Progress;
import dev.steppe.pipeline.ProgressReader;
import dev.steppe.state.StateView;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Lost work is replaced, but no more often than its group allows. */
final class BoundedLossesTest {
    private static final JobKey KEY = JobKey.of("j");
    private static final Reschedule ALWAYS = new Reschedule(0, 0, 5_000, Reschedule.Growth.CONSTANT, 0, true);

    private ManualEngine region;

    /** How a worker loses an allocation. */
    enum Loss {
        NODE_DOWN,
        WORKER_RESTARTED
    }

    @AfterEach
    void close() {
        if (region != null) {
            region.close();
        }
    }

    private void open(EngineConfig.Builder config, String... nodeIds) {
        region = new ManualEngine(config);
        List.of(nodeIds).forEach(id -> region.register(node(id)));
    }

    private void open(String... nodeIds) {
        open(EngineConfig.builder().inMemory(), nodeIds);
    }

    private static TaskGroup group(int count, int maxLosses) {
        return TaskGroup.of("g", count, task()).withUpdate(Update.NONE).withMaxLosses(maxLosses);
    }

    private static Job job(JobType type, TaskGroup group) {
        return Job.of("j", group).withType(type);
    }

    /** Loses the live allocation of the lowest name, and lets its node return. */
    private void lose(Loss loss) {
        Allocation row = region.live("j").stream()
                .min((left, right) -> left.slot().ordinal() - right.slot().ordinal())
                .orElseThrow();
        if (loss == Loss.NODE_DOWN) {
            region.must(region.engine.down(row.nodeId()));
            region.register(node(row.nodeId()));
        } else {
            region.report(List.of(row), id -> AllocationReport.ended(id, Allocation.Outcome.LOST));
        }
    }

    /** Starts and loses the job's only allocation until it is not replaced; returns how often, at most 5 times. */
    private int livesUnder(Loss loss) {
        int count = 0;
        for (; count < 5 && !region.live("j").isEmpty(); count++) {
            assertEquals(1, region.live("j").size());
            region.start("j");
            lose(loss);
        }
        return count;
    }

    private List<Integer> liveNames() {
        return region.live("j").stream()
                .map(row -> row.slot().ordinal())
                .sorted()
                .toList();
    }

    private void collect() {
        for (int i = 0; i < 12; i++) {
            region.pass(600_000);
        }
    }

    @ParameterizedTest
    @EnumSource
    void withoutABoundEveryTypeReplacesWorkOnAReadyNode(JobType type) {
        open("a");
        region.submit(job(type, group(1, 0)));
        assertEquals(5, livesUnder(Loss.WORKER_RESTARTED));
        assertEquals(0, region.live("j").get(0).history().tracker().lossCount());
    }

    @ParameterizedTest
    @CsvSource({
        "SERVICE, NODE_DOWN",
        "SERVICE, WORKER_RESTARTED",
        "BATCH, NODE_DOWN",
        "BATCH, WORKER_RESTARTED",
        "SYSTEM, NODE_DOWN",
        "SYSTEM, WORKER_RESTARTED",
        "SYSBATCH, WORKER_RESTARTED"
    })
    void nameIsGivenUpUntilARetryOrANewVersion(JobType type, Loss loss) {
        open(type.isOnEveryNode() ? new String[] {"a"} : new String[] {"a", "b"});
        Job job = job(type, group(1, 2));
        region.submit(job);
        assertEquals(2, livesUnder(loss));

        region.submit(job);
        assertEquals(List.of(), region.live("j"));
        assertEquals(List.of(Reason.LOST_TOO_OFTEN), region.reasons("j"));
        DryRun.GroupPlan plan = region.done(region.engine.explain(job)).groups().get(0);
        assertEquals(1, plan.changes().get(DryRun.Change.LOST_TOO_OFTEN));
        Progress progress = region.progress("j");
        assertEquals(type.runsToCompletion(), progress.outcome() == Progress.Outcome.FAILED, progress::toString);

        region.must(region.engine.retry(progress.failed().get(0)));
        assertEquals(2, livesUnder(loss));
        region.must(region.engine.evaluate(KEY, true));
        assertEquals(2, livesUnder(loss));
        region.submit(job(type, group(1, 3)));
        assertEquals(3, livesUnder(loss));
    }

    @ParameterizedTest
    @EnumSource
    void workThatNeverStartedDoesNotCount(Loss loss) {
        open("a", "b");
        region.submit(job(JobType.BATCH, group(1, 1)));
        lose(loss);
        lose(loss);
        assertEquals(1, livesUnder(loss));
    }

    @Test
    void lastLossFailsTheJobAndCancelsItsDependents() {
        open("a", "b");
        region.submit(
                job(JobType.BATCH, group(2, 1)),
                ManualEngine.batch("next", 1, task()).afterSuccessOf("j"));
        region.start("j");
        lose(Loss.WORKER_RESTARTED);
        assertEquals(List.of(1), liveNames());
        region.complete("j");
        region.pass(1_000);

        assertEquals(
                Progress.Outcome.FAILED,
                region.done(region.engine.finished(KEY)).outcome());
        assertEquals(1, region.progress("j").succeededCount());
        Progress failed = region.progress("j");
        assertEquals("j.g[0] was lost as often as max_losses allows", failed.message());
        assertEquals(Progress.Outcome.CANCELED, region.progress("next").outcome());

        region.done(region.engine.resumePipeline(KEY));
        assertEquals(List.of(0), liveNames());
    }

    @Test
    void countOutlivesAFailureACollectionAndARestart(@TempDir Path directory) {
        open(EngineConfig.builder().directory(directory), "a");
        region.submit(job(JobType.SERVICE, group(1, 3).withReschedule(ALWAYS)));
        region.start("j");
        lose(Loss.NODE_DOWN);
        region.fail("j");
        collect();
        assertEquals(1, region.engine.view().allocations(KEY).size(), "its predecessors are collected");
        region.restart();
        assertEquals(2, livesUnder(Loss.NODE_DOWN));

        collect();
        region.must(region.engine.evaluate(KEY, false));
        assertEquals(List.of(), region.live("j"));
    }

    @Test
    void otherNamesOfAServiceAreStillReplaced() {
        open("a", "b");
        region.submit(job(JobType.SERVICE, group(3, 1)));
        region.report(region.live("j").subList(0, 1), AllocationReport::running);
        lose(Loss.NODE_DOWN);
        assertEquals(List.of(1, 2), liveNames());
        lose(Loss.WORKER_RESTARTED);
        assertEquals(List.of(1, 2), liveNames());
    }

    @Test
    void replacedDisconnectionCountsAndTheLastIsAwaited() throws OperatingFault {
        TaskGroup group = group(1, 2).withReschedule(ALWAYS);
        Disconnect patient = new Disconnect(60_000, 0, true, Disconnect.Keep.BEST_SCORE);
        Job job = job(JobType.SERVICE, group.withPolicies(group.policies().withDisconnect(patient)));
        try (SteppedRegion stepped = SteppedRegion.builder().open()) {
            stepped.write(new Command.RegisterNodes(List.of(node("a"), node("b"), node("c"))));
            stepped.submit(job);
            for (int i = 0; i < 2; i++) {
                Allocation newest = stepped.settle().allocationsOfJob(KEY).get(i);
                stepped.write(Command.Report.of(
                        newest.nodeId(), List.of(new ReportItem(newest.id(), ClientStatus.RUNNING, Health.UNKNOWN))));
                stepped.write(new Command.SetNodeStatus(List.of(newest.nodeId()), NodeStatus.DISCONNECTED));
            }
            assertEquals(2, stepped.settle().allocationCountOf(KEY));
            stepped.advance(70_000);
            StateView view = stepped.settle();
            assertEquals(2, view.allocationCountOf(KEY));
            assertEquals(1, ProgressReader.of(view, view.job(KEY)).failed().size());
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"SERVICE", "BATCH"})
    void anAllocationThatHasReconnectedKeepsItsCount(JobType type) throws OperatingFault {
        try (SteppedRegion stepped = SteppedRegion.builder().open()) {
            stepped.write(new Command.RegisterNodes(List.of(node("a"), node("b"), node("c"), node("d"))));
            stepped.submit(keepingOriginals(type));
            setNode(stepped, startOnly(stepped), NodeStatus.DOWN);
            Allocation original = startOnly(stepped);
            setNode(stepped, original, NodeStatus.DISCONNECTED);
            assertEquals(3, stepped.settle().allocationCountOf(KEY));
            stepped.write(new Command.RegisterNodes(List.of(node(original.nodeId()))));
            report(stepped, original, ClientStatus.RUNNING);
            assertEquals(original.id(), startOnly(stepped).id());

            setNode(stepped, original, NodeStatus.DOWN);
            Allocation last = startOnly(stepped);
            assertEquals(2, last.history().tracker().lossCount());
            setNode(stepped, last, NodeStatus.DOWN);

            StateView view = stepped.settle();
            assertEquals(
                    List.of(last.id()), ProgressReader.of(view, view.job(KEY)).failed());
        }
    }

    @Test
    void theStoppedReplacementDoesNotHideTheDrainOfWorkThatHasReconnected() throws OperatingFault {
        try (SteppedRegion stepped = SteppedRegion.builder().open()) {
            stepped.write(new Command.RegisterNodes(List.of(node("a"), node("b"))));
            stepped.submit(keepingOriginals(JobType.BATCH));
            Allocation original = startOnly(stepped);
            setNode(stepped, original, NodeStatus.DISCONNECTED);
            assertEquals(2, stepped.settle().allocationCountOf(KEY));
            stepped.write(new Command.RegisterNodes(List.of(node(original.nodeId()))));
            report(stepped, original, ClientStatus.RUNNING);
            stepped.settle();

            stepped.write(new Command.DrainNodes(List.of(original.nodeId()), DrainSpec.atOnce()));
            stepped.advance(5_000);

            StateView view = stepped.settle();
            assertEquals(
                    List.of(original.id()),
                    ProgressReader.of(view, view.job(KEY)).drained());
        }
    }

    private static Job keepingOriginals(JobType type) {
        TaskGroup group = group(1, 3).withReschedule(ALWAYS);
        Disconnect policy = new Disconnect(60_000, 0, true, Disconnect.Keep.KEEP_ORIGINAL);
        return job(type, group.withPolicies(group.policies().withDisconnect(policy)));
    }

    private static Allocation startOnly(SteppedRegion stepped) {
        List<Allocation> live = stepped.settle().cursorOfJob(KEY).liveRecords();
        assertEquals(1, live.size(), live::toString);
        report(stepped, live.get(0), ClientStatus.RUNNING);
        return live.get(0);
    }

    private static void report(SteppedRegion stepped, Allocation row, ClientStatus status) {
        stepped.write(Command.Report.of(row.nodeId(), List.of(new ReportItem(row.id(), status, Health.UNKNOWN))));
    }

    private static void setNode(SteppedRegion stepped, Allocation row, NodeStatus status) {
        stepped.write(new Command.SetNodeStatus(List.of(row.nodeId()), status));
    }

    @ParameterizedTest
    @EnumSource
    void gangRestartsAsAWholeAndStaysDownAfterTheLastLoss(Loss loss) {
        open("a", "b", "c");
        TaskGroup members = group(2, 2).withTasks(List.of(task().withMemoryMb(5_000)));
        region.submit(job(JobType.BATCH, members).withAllAtOnce(true).withMemberLoss(MemberLoss.RESTART));
        for (int life = 0; life < 2; life++) {
            assertEquals(List.of(0, 1), liveNames());
            Allocation other = region.live("j").stream()
                    .filter(row -> row.slot().ordinal() == 1)
                    .findFirst()
                    .orElseThrow();
            region.start("j");
            lose(loss);
            assertTrue(region.live("j").stream().noneMatch(row -> row.id().equals(other.id())));
            region.report(List.of(other), AllocationReport::complete);
        }
        assertEquals(List.of(), liveNames());
        assertEquals(Progress.Outcome.FAILED, region.progress("j").outcome());

        region.must(region.engine.retry(region.progress("j").failed().get(0)));
        assertEquals(List.of(0, 1), liveNames());
    }

    @Test
    void boundChangesInPlaceAndSurvivesALabel() {
        open("a");
        region.submit(job(JobType.BATCH, group(2, 0)));
        region.report(region.live("j").subList(1, 2), AllocationReport::complete);
        Allocation running = region.live("j").get(0);
        region.submit(job(JobType.BATCH, group(2, 1)));
        assertEquals(
                List.of(running.id()),
                region.live("j").stream().map(Allocation::id).toList());
        assertEquals(1, livesUnder(Loss.WORKER_RESTARTED));

        TaskGroup labelled = group(1, 4).withMeta(new TreeMap<>(Map.of("team", "film")));
        assertEquals(Map.of("steppe_max_losses", "4", "team", "film"), labelled.meta());
        assertEquals(2, labelled.withMaxLosses(2).maxLosses());
        assertEquals(Map.of("team", "film"), labelled.withMaxLosses(0).meta());
        assertNotEquals(labelled, labelled.withMaxLosses(5));
    }

    @ParameterizedTest
    @CsvSource({"0", "-1", "many", "1000001"})
    void refusesABoundThatIsNoPositiveNumber(String text) {
        open("a");
        TaskGroup group = group(1, 0).withMeta(new TreeMap<>(Map.of("steppe_max_losses", text)));
        String refusal = region.refusal(region.engine.submit(job(JobType.BATCH, group)));
        assertTrue(refusal.contains("steppe_max_losses: write a whole number from 1 to 1000000"), refusal);
    }

    @Test
    void level3RefusesABoundAndTheRaiseLetsRunningWorkHaveIt(@TempDir Path directory) {
        open(EngineConfig.builder().directory(directory).maxLevel(3), "a");
        String refusal = region.refusal(region.engine.submit(job(JobType.BATCH, group(1, 2))));
        assertTrue(refusal.contains("bound losses"), refusal);
        region.submit(job(JobType.BATCH, group(1, 0)));
        assertEquals(5, livesUnder(Loss.NODE_DOWN));
        region.close();

        open(EngineConfig.builder().directory(directory));
        region.pass(10_000);
        region.submit(job(JobType.BATCH, group(1, 2)));
        assertEquals(2, livesUnder(Loss.NODE_DOWN));
    }
}
