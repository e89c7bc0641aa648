package dev.steppe.leader.retention;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.command.CommandOutcome;
import dev.steppe.command.ReportItem;
import dev.steppe.fsm.EngineFsm;
import dev.steppe.keyvalue.AclTables;
import dev.steppe.keyvalue.JobSource;
import dev.steppe.keyvalue.NamespacedName;
import dev.steppe.keyvalue.NodePoolDetails;
import dev.steppe.keyvalue.Receipts;
import dev.steppe.keyvalue.ScalingHistory;
import dev.steppe.keyvalue.Tables;
import dev.steppe.keyvalue.VariableLock;
import dev.steppe.keyvalue.VolumeDetails;
import dev.steppe.leader.Decisions;
import dev.steppe.model.acl.AclToken;
import dev.steppe.model.acl.Secrets;
import dev.steppe.model.config.NodePool;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Reschedule;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.TaskStateKeys;
import dev.steppe.model.retention.Retention;
import dev.steppe.pipeline.DependencyRows;
import dev.steppe.pipeline.RunOutcomes;
import dev.steppe.planner.PlanAttempt;
import dev.steppe.planner.Planner;
import dev.steppe.planner.PlannerConfig;
import dev.steppe.raft.api.machine.EntryPosition;
import dev.steppe.state.StateSamples;
import dev.steppe.state.StateStore;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The collector and the state machine to which it proposes, over hours of log time. */
final class GarbageCollectorTest {
    private static final long TERM = 1;
    private static final long HOUR_MS = 3_600_000;
    private static final int COUNT = 3_000;

    private final GarbageCollector collector = new GarbageCollector(Retention.DEFAULT);
    private final EngineFsm fsm = new EngineFsm(newer -> view = newer);
    private final EntryPosition at = new EntryPosition();
    private final List<Command.Collect> collected = new ArrayList<>();
    private StateView view = new StateStore().view();
    private long index;
    private long nowMs;
    private long planCount;
    private int keysMax;

    @Test
    void emptiesAStateInBoundedCommandsOnceRowsAreOld() {
        Job job = runAndStop();
        collector.start(view, nowMs);
        passUntil(HOUR_MS / 2);
        assertEquals(COUNT, view.allocationsOfJob(job.key()).size());
        passUntil(3 * HOUR_MS / 2);
        assertEquals(List.of(), view.allocationsOfJob(job.key()));
        assertNotNull(view.job(job.key()), "a job is kept for longer than what ran");
        passUntil(6 * HOUR_MS);
        assertNull(view.job(job.key()));
        assertTrue(collected.stream()
                .allMatch(collect -> collect.allocations().size() <= GarbageCollector.BATCH_MAX_COUNT));
        assertEquals(
                COUNT,
                collected.stream()
                        .mapToInt(collect -> collect.allocations().size())
                        .sum());
        passUntil(30 * HOUR_MS);
        assertEquals(1, view.nodeCount(), "a node that is there stays");
        apply(new Command.SetNodeStatus(List.of("a"), NodeStatus.DOWN));
        passUntil(60 * HOUR_MS);
        assertEquals(0, view.nodeCount());
        assertEquals(0, view.content().evaluationCount() + view.content().deploymentCount());
    }

    @Test
    void countsTheDependenciesOfJobsAndOfTheirOutcomesTowardsACommand() {
        Job empty = Job.batch("empty", TaskGroup.of("g", 0, Task.of("t", "exec", 10, 16)));
        String[] steps = IntStream.range(0, 600).mapToObj(i -> "step-" + i).toArray(String[]::new);
        Stream.of(steps).forEach(id -> apply(new Command.Submit(empty.named(JobKey.of(id), id), Command.ANY_INDEX, 0)));
        for (int i = 0; i < 6; i++) {
            apply(new Command.Submit(
                    empty.named(JobKey.of("join-" + i), "join").afterEndOf(steps), Command.ANY_INDEX, 0));
        }
        List<Command.ConcludeEvaluations.Conclusion> all = new ArrayList<>();
        view.forEachOpenEvaluation(row -> all.add(
                new Command.ConcludeEvaluations.Conclusion(row.id(), Evaluation.Status.COMPLETE, index, List.of())));
        apply(new Command.ConcludeEvaluations(TERM, all));
        collector.start(view, nowMs);
        keysMax = 0;

        passUntil(80 * HOUR_MS);

        assertEquals(List.of(), view.keyValues("", "", 1));
        assertTrue(keysMax < 3_000, "rows of one entry: " + keysMax);
        assertTrue(collected.stream()
                .allMatch(collect -> collect.jobs().stream()
                                .filter(job -> job.id().startsWith("join"))
                                .count()
                        <= 2));
    }

    @Test
    void goesOnWhereACommandWasLost() {
        Job job = runAndStop();
        collector.start(view, nowMs);
        nowMs += 2 * HOUR_MS;
        for (int i = 0; i < 100 && collected.isEmpty(); i++) {
            collector.onTime(nowMs, command -> collected.add((Command.Collect) command)); // the command is lost
        }
        assertEquals(1, collected.size());
        collector.onOutcome(null, nowMs);
        collected.clear();
        passUntil(nowMs + 2 * HOUR_MS);
        assertEquals(List.of(), view.allocationsOfJob(job.key()));
    }

    @Test
    void recordsTheTimeInAQuietRegionOnlyWhileAJobWaits() {
        collector.start(view, nowMs);
        apply(new Command.RegisterNodes(List.of(StateSamples.node("a", "dc1", new Resources(100, 100, 100)))));
        passUntil(10 * HOUR_MS);
        long quietIndex = view.index();
        passUntil(12 * HOUR_MS);
        assertEquals(quietIndex, view.index());

        apply(new Command.Submit(StateSamples.job("waiting", 1, 10), Command.ANY_INDEX, 0));
        passUntil(19 * HOUR_MS);

        assertTrue(nowMs - view.logTimeMs() <= GarbageCollector.SILENCE_MAX_MS);
        assertEquals(7 * 6, view.index() - quietIndex, 3);
    }

    @Test
    void takesYoungRowsWhenForcedTo() {
        Job job = runAndStop();
        collector.start(view, nowMs);
        collector.force(nowMs);
        passUntil(nowMs + 1_000);
        assertEquals(List.of(), view.allocationsOfJob(job.key()));
        assertNull(view.job(job.key()));
    }

    @Test
    void deletesTheChunksOfARestoreOnlyOnceItHasStoodStill() {
        collector.start(view, nowMs);
        for (int number = 0; number < 30; number++) {
            apply(new Command.StageSnapshot(1, number, Opaque.of("chunk")));
            collector.published(view);
            passUntil(nowMs + 60_000);
        }
        assertEquals(
                30, view.keyValues(Command.StageSnapshot.KEY_PREFIX, "", 100).size());

        passUntil(nowMs + HOUR_MS / 4);
        assertEquals(List.of(), view.keyValues(Command.StageSnapshot.KEY_PREFIX, "", 100));
    }

    @Test
    void givesNoIdTwiceAfterTheLastRowIsGone() {
        runAndStop();
        collector.start(view, nowMs);
        collector.force(nowMs);
        passUntil(nowMs + 1_000);
        assertEquals(AllocationId.of(TERM, 1, COUNT - 1), view.past().lastAllocation());
    }

    @Test
    void deletesTheStatesOfTasksWhoseAllocationIsGone() {
        apply(new Command.RaiseLevel(1));
        Job job = runAndStop();
        List<AllocationId> ids =
                view.allocationsOfJob(job.key()).stream().map(Allocation::id).toList();
        String orphan = TaskStateKeys.of(AllocationId.of(9, 9, 9));
        apply(new Command.WriteKeyValues(List.of(
                Write.put(TaskStateKeys.of(ids.get(0)), Opaque.of("failed"), Command.ANY_INDEX),
                Write.put(orphan, Opaque.of("as a lower level leaves it"), Command.ANY_INDEX),
                Write.put("namespace/web", Opaque.of("stays"), Command.ANY_INDEX))));
        assertNotNull(view.keyValue(orphan));
        collector.start(view, nowMs);
        passUntil(HOUR_MS / 2);
        assertNotNull(view.taskStates(ids.get(0)));
        passUntil(3 * HOUR_MS / 2);
        assertFalse(view.hasTaskStates());
        assertNotNull(view.keyValue("namespace/web"));
    }

    @Test
    void deletesATokenByAClockThatHasJumpedAheadOnlyIfItStaysThere() {
        apply(new Command.BeginEpoch(1_000 * HOUR_MS, 1));
        String id = "2b778dd9-f5f1-6f29-b4b4-9a5fa948757a";
        AclToken token =
                new AclToken(id, Secrets.hash("s"), AclToken.Spec.management(""), 1_000 * HOUR_MS, 1_010 * HOUR_MS);
        apply(new Command.WriteKeyValues(List.of(AclTables.TOKENS.put(id, token, 0))));
        apply(new Command.BeginEpoch(2_000 * HOUR_MS, 2));
        collector.start(view, nowMs);
        collector.force(nowMs);
        passUntil(HOUR_MS / 2);
        assertNotNull(AclTables.TOKENS.stored(view, id));
        passUntil(2 * HOUR_MS);
        assertNull(AclTables.TOKENS.stored(view, id));
    }

    @Test
    void keepsAnExpiredTokenForTheRetentionThatWasSet() {
        apply(new Command.BeginEpoch(1_000 * HOUR_MS, 1));
        String id = "2b778dd9-f5f1-6f29-b4b4-9a5fa948757a";
        AclToken token =
                new AclToken(id, Secrets.hash("s"), AclToken.Spec.management(""), 1_000 * HOUR_MS, 1_001 * HOUR_MS);
        apply(new Command.WriteKeyValues(List.of(AclTables.TOKENS.put(id, token, 0))));
        collector.keepExpiredTokens(4 * HOUR_MS);
        collector.start(view, nowMs);

        passUntil(4 * HOUR_MS);
        assertNotNull(AclTables.TOKENS.stored(view, id));
        passUntil(6 * HOUR_MS);
        assertNull(AclTables.TOKENS.stored(view, id));
    }

    @Test
    void keepsAReceiptWhileItsWriteCanBeRepeatedEvenWhenForced() {
        apply(new Command.RaiseLevel(1));
        apply(new Command.BeginEpoch(1_000 * HOUR_MS, 1));
        String key = view.timeline().wallMs(nowMs) + "/hash";
        apply(new Command.WriteKeyValues(List.of(Receipts.TABLE.put(key, Opaque.of("claim"), 0))));
        collector.start(view, nowMs);
        passUntil(Receipts.VALID_MS);
        collector.force(nowMs);
        passUntil(Receipts.KEPT_MS);
        assertNotNull(Receipts.TABLE.stored(view, key));
        passUntil(HOUR_MS);
        assertNull(Receipts.TABLE.stored(view, key));
    }

    @Test
    void deletesTheRowsOfEveryTableWhoseOwnerIsGone() {
        Job job = StateSamples.job("shop", 0, 100);
        apply(new Command.Submit(job, Command.ANY_INDEX, 0));
        apply(new Command.PutNodePool(NodePool.of("gpu")));
        JobSource source = new JobSource("job {}", "hcl2", new TreeMap<>(), "");
        NamespacedName held = new NamespacedName("default", "held");
        NamespacedName ended = new NamespacedName("default", "ended");
        List<Write> owned = List.of(
                JobSource.TABLE.put(new JobSource.Key(job.key(), 0), source, 0),
                ScalingHistory.TABLE.put(job.key(), ScalingHistory.EMPTY, 0),
                NodePoolDetails.TABLE.put("gpu", NodePoolDetails.NONE, 0),
                Tables.VARIABLES.put(held, Opaque.of("x"), 0),
                Tables.VARIABLES.put(ended, Opaque.of("x"), 0),
                VariableLock.TABLE.put(held, new VariableLock("id", HOUR_MS, 0, 0), 0),
                Write.put("of/an/embedder", Opaque.of("x"), 0));
        apply(new Command.WriteKeyValues(owned));
        apply(new Command.WriteKeyValues(List.of(
                JobSource.TABLE.put(new JobSource.Key(job.key(), 1), source, 0),
                JobSource.TABLE.put(new JobSource.Key(JobKey.of("purged"), 0), source, 0),
                ScalingHistory.TABLE.put(JobKey.of("purged"), ScalingHistory.EMPTY, 0),
                NodePoolDetails.TABLE.put("dropped", NodePoolDetails.NONE, 0),
                VolumeDetails.TABLE.put(new NamespacedName("default", "dropped"), VolumeDetails.NONE, 0),
                VariableLock.TABLE.put(ended, new VariableLock("id", 10_000, 15_000, 0), 0))));
        collector.start(view, nowMs);
        passUntil(HOUR_MS / 2);
        assertEquals(
                owned.stream().map(Write::key).sorted().toList(),
                view.keyValues("", "", 100).stream().map(KeyValue::key).toList());
    }

    /** The end of an allocation is waited for a day. */
    @Test
    void endsWhatASilentClientWasToStop() {
        Job job = runAndStop(ClientStatus.RUNNING);
        collector.start(view, nowMs);
        passUntil(24 * HOUR_MS);
        assertEquals(COUNT, view.shuttingDownOn(0).size());
        passUntil(24 * HOUR_MS + HOUR_MS / 2);
        assertEquals(0, view.shuttingDownOn(0).size());
        assertEquals(
                COUNT,
                view.allocationsOfJob(job.key()).stream()
                        .filter(row -> row.status().client() == ClientStatus.COMPLETE)
                        .count());
        passUntil(27 * HOUR_MS);
        assertEquals(List.of(), view.allocationsOfJob(job.key()));
    }

    /** Apply would collect the row at this level, and a planner would then replace it against the policy. */
    @Test
    void namesNoFailedAllocationThatCountsForItsGroupBelowLevelTwo() {
        Job plain = StateSamples.job("j", 1, 10);
        Job job = plain.withGroups(List.of(plain.groups().get(0).withReschedule(Reschedule.NEVER)));
        Allocation.Status status =
                new Allocation.Status(Allocation.DesiredStatus.RUN, ClientStatus.FAILED, Health.UNKNOWN, "");
        Allocation counted = StateSamples.allocation(AllocationId.of(1, 1, 0), job, 0, "a", 1)
                .withStatus(status, 1);
        Allocation stopped = StateSamples.stopped(
                StateSamples.allocation(AllocationId.of(1, 2, 0), job, 0, "a", 1)
                        .withStatus(status, 1),
                1);
        StateStore store = new StateStore();
        store.tx().putLevel(1);
        store.tx().putNode(StateSamples.node("a", 1_000), NodeStatus.READY, 1);
        store.tx().putJob(StateSamples.version(job, 0, 1));
        store.tx().putAllocation(counted);
        store.tx().putAllocation(stopped);
        store.tx().putAllocation(StateSamples.allocation(AllocationId.of(1, 3, 0), job, 0, "a", 1));
        collector.start(store.commit(1, nowMs), nowMs);

        collector.force(nowMs);
        for (int i = 0; i < 200 && collected.isEmpty(); i++) {
            collector.onTime(nowMs, command -> collected.add((Command.Collect) command));
        }

        assertEquals(List.of(stopped.id()), collected.get(0).allocations());
    }

    /** Advances the time in steps of a minute, with as many calls as the collector requests. */
    @Test
    void aPassSkipsOutcomesThatAreTooYoungAndFindsTheRowsBehindThem() {
        StateStore store = new StateStore();
        for (int i = 0; i < 20 * GarbageCollector.LOOKS_MAX_COUNT; i++) {
            var link = new DependencyRows.Key(JobKey.of("job-" + i), DependencyRows.Role.FOLLOWS, "first");
            store.tx().putKeyValue(DependencyRows.TABLE.storedKey(link), Opaque.NONE, 1);
            store.tx().putKeyValue(RunOutcomes.TABLE.storedKey(link.job()), Opaque.NONE, 1);
        }
        String orphan = Tables.REPORT_MESSAGES.storedKey(AllocationId.of(1, 1, 0));
        store.tx().putKeyValue(orphan, Opaque.NONE, 1);
        store.commit(1, 1);
        collector.start(store.view(), 0);
        collector.force(0);

        List<Command> proposals = new ArrayList<>();
        for (int cycle = 0; cycle < 10; cycle++) {
            collector.onTime(0, proposals::add);
        }

        assertTrue(proposals.contains(
                new Command.WriteKeyValues(List.of(Command.WriteKeyValues.Write.delete(orphan, 1)))));
    }

    private void passUntil(long untilMs) {
        while (nowMs < untilMs) {
            nowMs = Math.min(untilMs, nowMs + 60_000);
            collector.published(view);
            for (int i = 0; i < 200 && collector.nextDeadlineMs() <= nowMs; i++) {
                collector.onTime(nowMs, command -> {
                    if (command instanceof Command.Collect collect) {
                        collected.add(collect);
                    }
                    apply(command);
                    collector.onOutcome(new CommandOutcome.Done(view.index()), nowMs);
                });
                collector.published(view);
            }
        }
    }

    /** Runs a job and stops it again. */
    private Job runAndStop() {
        return runAndStop(ClientStatus.PENDING);
    }

    /** The same after the client has reported this status of all allocations. */
    private Job runAndStop(ClientStatus client) {
        apply(new Command.RegisterNodes(
                List.of(StateSamples.node("a", "dc1", new Resources(20 * COUNT, 20 * COUNT, 400 * COUNT)))));
        Job job = StateSamples.job("j", COUNT, 10);
        apply(new Command.Submit(job, Command.ANY_INDEX, 0));
        respond();
        assertEquals(COUNT, view.liveAllocationsOn(0).size());
        apply(Command.Report.of(
                "a",
                view.liveAllocationsOn(0).stream()
                        .map(row -> new ReportItem(row.id(), client, Health.UNKNOWN))
                        .toList()));
        apply(new Command.StopJob(job.key()));
        respond();
        assertEquals(0, view.liveAllocationsOn(0).size());
        return job;
    }

    private void respond() {
        List<Evaluation> open = new ArrayList<>();
        view.forEachOpenEvaluation(open::add);
        Evaluation evaluation = open.get(0);
        PlanAttempt attempt = new Planner(PlannerConfig.DEFAULT).attempt(evaluation, view);
        planCount++;
        apply(new Command.CommitPlans(TERM, List.of(new Command.CommitPlans.Numbered(planCount, attempt.plan()))));
        apply(new Command.ConcludeEvaluations(
                TERM,
                List.of(new Command.ConcludeEvaluations.Conclusion(
                        evaluation.id(), attempt.conclusion(), attempt.snapshotIndex(), attempt.failures()))));
    }

    private void apply(Command command) {
        index++;
        Command decided =
                command instanceof Command.Report ? Decisions.of(command, view, view.index(), nowMs) : command;
        CommandOutcome outcome = fsm.apply(at.at(index, TERM, nowMs), decided);
        assertFalse(outcome instanceof CommandOutcome.Refused, outcome::toString);
        fsm.applied(index, nowMs);
        keysMax = Math.max(keysMax, view.journal().keys().size());
    }
}
