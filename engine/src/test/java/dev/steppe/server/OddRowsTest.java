package dev.steppe.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.base.OperatingFault;
import dev.steppe.codec.AnyRecords;
import dev.steppe.codec.AnyRecords.Change;
import dev.steppe.codec.CommandCodec;
import dev.steppe.codec.ExtremeRecords;
import dev.steppe.codec.MalformedBytes;
import dev.steppe.command.ChildRequest;
import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.command.CommandTypes;
import dev.steppe.command.NodeReport;
import dev.steppe.command.ReportItem;
import dev.steppe.command.Submission;
import dev.steppe.effort.Effort;
import dev.steppe.fsm.JobPolicy;
import dev.steppe.leader.Decisions;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.config.NodePool;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.Lineage;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.Preservation;
import dev.steppe.model.node.DrainSpec;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Held;
import dev.steppe.model.placement.History;
import dev.steppe.model.placement.TaskStatesPacker;
import dev.steppe.model.rollout.StatusReason;
import dev.steppe.planner.EverythingAsked;
import dev.steppe.raft.api.Member;
import dev.steppe.raft.api.ProposalListener;
import dev.steppe.raft.api.ProposeVerdict;
import dev.steppe.raft.api.RaftConfig;
import dev.steppe.runtime.AgentHost;
import dev.steppe.runtime.HaltSwitch;
import dev.steppe.runtime.IdleChoice;
import dev.steppe.runtime.SeededEntropy;
import dev.steppe.runtime.ThreadLayout;
import dev.steppe.state.StateView;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * No job, node, volume, setting or report can stop a server, whatever its values. Every command that does not come from
 * the leader's own tasks is written many times, each time with one extreme value, directly into the log of a whole
 * server without validation. What is applied is then planned, reported on, watched and purged, and a plain job must
 * still be placed.
 */
final class OddRowsTest {
    /** Commands that leaders create from their own state, without values from outside. */
    private static final Set<Class<?>> OF_LEADERS = Set.of(
            Command.CommitPlans.class,
            Command.ConcludeEvaluations.class,
            Command.CreateEvaluations.class,
            Command.Collect.class,
            Command.FinishDrain.class,
            Command.RaiseLevel.class,
            Command.BeginEpoch.class,
            Command.StageJob.class,
            Command.DeclareNamespaces.class,
            Command.MoveRollout.class,
            Command.StopJobs.class,
            Command.RefreshStall.class);

    private static final int BATCH_ROWS = 64;
    private static final int LOOK_ROWS = 32;
    private static final long START_MS = 1_800_000_000_000L;
    private static final String ODD = "odd";
    /** The only node of its pool, so that nothing else uses its capacity. */
    private static final Node PLAIN = AnyRecords.with(ServerFixture.node("plain"), "nodePool", "plain");

    @TempDir
    private Path directory;

    private final HaltSwitch.Recorder halts = new HaltSwitch.Recorder();
    private final CommandCodec codec = new CommandCodec();
    private final ExpandableArrayBuffer scratch = new ExpandableArrayBuffer();
    private long nowNs = 1;
    private ServerParts parts;
    private AgentHost host;
    private int openCount;
    private int plainCount;

    @BeforeEach
    void open() throws OperatingFault {
        SeededEntropy chance = new SeededEntropy(1);
        ServerWorld world = new ServerWorld(
                () -> nowNs, () -> START_MS + nowNs / 1_000_000, chance::split, halts, null, view -> {});
        RaftConfig raft = new RaftConfig(
                1,
                "local",
                1,
                List.of(new Member(1, "localhost", 0)),
                RaftConfig.Timing.DEFAULT,
                RaftConfig.Limits.SMALL);
        ServerConfig.Work work = new ServerConfig.Work(ThreadLayout.INVOKED, IdleChoice.BACK_OFF, 1, 3_600_000);
        parts = ServerWiring.wire(
                new ServerConfig(raft, directory, ServerConfig.Lanes.NONE, work, new TreeMap<>()),
                ServerTuning.NONE,
                world);
        host = AgentHost.start(ODD, ThreadLayout.INVOKED, IdleChoice.BACK_OFF, halts, parts.agents());
    }

    @AfterEach
    void close() {
        host.close();
        parts.raft().close();
    }

    @Test
    @Tag("campaign")
    void noThirdRowStopsAServer() {
        writeOddRows(new ExtremeRecords(new Random(1), 1), 3);
    }

    @Test
    @Tag("extended")
    @Tag("effort")
    void noRowStopsAServer() {
        writeOddRows(new ExtremeRecords(new Random(1), Effort.times(1)), 1);
    }

    @Test
    void everyStartPassesOverATimeZoneThatThisJdkDoesNotKnow() throws OperatingFault {
        Lineage.Periodic times = new Lineage.Periodic(true, List.of("* * * * *"), false, "Mars/Phobos");
        Job odd = ServerFixture.job(JobKey.of(ODD), 1)
                .withType(JobType.BATCH)
                .withLineage(new Lineage(times, null, "", false));
        write(new Command.Submit(odd, Command.ANY_INDEX, START_MS));
        for (int start = 0; start < 2; start++) {
            goesOn(List.of(ODD));
            assertEquals(Set.of(odd.key()), parts.leader().skippedJobs().keySet());
            close();
            open();
        }
    }

    /** Writes one of every {@code stride} rows. */
    private void writeOddRows(ExtremeRecords extremes, int stride) {
        int rowCount = 0;
        write(new Command.RaiseLevel(ApplyRule.NEWEST_LEVEL));
        Set<Class<?>> written = new HashSet<>(OF_LEADERS);
        for (Command sample : samples()) {
            written.add(sample.getClass());
            List<Change<Command>> rows = new ArrayList<>();
            for (Change<? extends Record> change : extremes.of((Record) sample)) {
                if (rowCount++ % stride == 0) {
                    rows.add(new Change<>(
                            sample.getClass().getSimpleName() + " " + change.member(), (Command) change.value()));
                }
            }
            // Jobs and nodes are added under new names; other rows change existing ones.
            boolean isOfMany = sample instanceof Command.Submit || sample instanceof Command.RegisterNodes;
            play(rows, isOfMany ? LOOK_ROWS : 1);
        }
        assertEquals(CommandTypes.all(), written, "commands");
    }

    private static List<Command> samples() {
        List<Command> samples = new ArrayList<>();
        for (JobType type : JobType.values()) {
            samples.add(new Command.Submit(EverythingAsked.job(ODD, type), Command.ANY_INDEX, START_MS));
        }
        Lineage.Periodic everyMinute = new Lineage.Periodic(true, List.of("* * * * *"), true, "Europe/Amsterdam");
        Lineage.Parameterized onDemand =
                new Lineage.Parameterized(Lineage.PayloadRule.OPTIONAL, List.of("a"), List.of("b"));
        Job plain = ServerFixture.job(JobKey.of(ODD), 1).withType(JobType.BATCH);
        JobKey key = JobKey.of("standing");
        AllocationId id = AllocationId.of(1, 1, 0);
        History.Tasks tasks = new History.Tasks(START_MS, false, START_MS);
        samples.addAll(List.of(
                new Command.Submit(
                        plain.withLineage(new Lineage(everyMinute, null, "", false)), Command.ANY_INDEX, START_MS),
                new Command.Submit(
                        plain.withLineage(new Lineage(null, onDemand, "", false)), Command.ANY_INDEX, START_MS),
                new Command.RegisterNodes(List.of(EverythingAsked.node(ODD))),
                new Command.PutVolume(EverythingAsked.volume()),
                new Command.DropVolume("default", "shared"),
                new Command.PurgeNode("n1"),
                new Command.DropNodePool("pool"),
                new Command.WriteKeyValues(List.of(Command.WriteKeyValues.Write.put("a", Opaque.of("b"), 0))),
                new Command.PutNodePool(new NodePool("pool", "", SchedulerConfig.Algorithm.FGD, true)),
                new Command.StageSnapshot(1, 0, Opaque.of("image")),
                new Command.RestoreSnapshot(1, 1, 0),
                new Command.SetSchedulerConfig(SchedulerConfig.DEFAULT),
                new Command.SetNodeStatus(List.of("n1"), NodeStatus.READY),
                new Command.DrainNodes(List.of("n1"), new DrainSpec(60_000, true, new TreeMap<>(Map.of("a", "b")))),
                new Command.SetEligibility(List.of("n1"), NodeRow.Eligibility.ELIGIBLE),
                Command.Report.of("n1", List.of(new ReportItem(id, ClientStatus.FAILED, Health.UNKNOWN, tasks))),
                new Command.MarkAllocations(List.of(id), History.Transition.NONE, Evaluation.Trigger.ALLOC_STOP),
                new Command.StopJob(key),
                new Command.HoldJob(key, false),
                new Command.OpenSession("n1", "first", Integer.MAX_VALUE, List.of(id)),
                new Command.SyncSession("first", 7, new NodeReport("n1", List.of()), List.of(id)),
                new Command.TimeOutAllocations(List.of(id)),
                new Command.SettleDependencies(List.of(key)),
                new Command.QueueMoves(
                        List.of(new Command.ChangeMoves.Change(id, "n2")), List.of(id), JobKey.of("web")),
                new Command.ChangeMoves(
                        Command.ChangeMoves.Step.QUEUE, List.of(new Command.ChangeMoves.Change(id, "n2"))),
                new Command.AdoptWork(
                        List.of(new Command.AdoptWork.Work(
                                plain, List.of(), List.of(new Command.AdoptWork.Succeeded("web", 0, "gone")))),
                        START_MS),
                new Command.AdoptJobs(
                        List.of(new Command.AdoptJobs.Adopted(
                                plain, List.of(new Command.AdoptJobs.Running("web", 0, "n1", Held.NONE)))),
                        START_MS),
                Command.Report.of(
                        "n1",
                        List.of(new ReportItem(id, ClientStatus.FAILED, Health.UNKNOWN, tasks).withMessage("exit 1"))),
                Command.Report.of("n1", List.of(ReportItem.ofTaskStates(id, new TaskStatesPacker().pack()))),
                new Command.PurgeJob(key, 0),
                new Command.DeregisterJob(key, false, 60, true),
                new Command.StopGlobally(new Command.DeregisterJob(key, true, 0, false), 3, START_MS, "tokyo"),
                new Command.Submit(new Submission(plain, Command.ANY_INDEX, START_MS)
                        .with(Submission.PRESERVATION, new Preservation(true, true))
                        .with(Submission.EVAL_PRIORITY, 60)),
                new Command.Submit(new Submission(plain, Command.ANY_INDEX, START_MS)
                        .with(Submission.TOGETHER_IDS, List.of(key.id()))),
                new Command.ResumePipeline(JobKey.of(ODD), START_MS),
                new Command.ForgetOutcomes(List.of(JobKey.of(ODD)), 7),
                new Command.Submit(
                        new Submission(plain, Command.ANY_INDEX, START_MS).with(Submission.EVAL_PRIORITY, 60)),
                new Command.Dispatch(new ChildRequest(key, new TreeMap<>(), Opaque.of("payload"), START_MS)
                        .named("name")
                        .with(ChildRequest.PRIORITY, 60)),
                new Command.CancelDrain(
                        new Command.SetEligibility(List.of("n1"), NodeRow.Eligibility.ELIGIBLE),
                        new TreeMap<>(Map.of("a", "b"))),
                new Command.ScaleGroup(key, "web", 2, Command.ANY_INDEX, START_MS),
                new Command.ScaleGroup(key, "web", 2, Command.ANY_INDEX, START_MS).withEvent(Opaque.of("{}")),
                new Command.Submit(
                        new Submission(plain, Command.ANY_INDEX, START_MS).with(Submission.SOURCE, Opaque.of("{}"))),
                new Command.WithKeyValues(
                        new Command.DropNodePool("pool"),
                        new Command.WriteKeyValues(List.of(Command.WriteKeyValues.Write.delete("node-pool/pool", 0)))),
                new Command.RevertJob(key, 0, Command.ANY_INDEX, START_MS),
                new Command.TagVersion(key, 0, "tag"),
                new Command.MarkVersion(key, 0, true),
                new Command.EvaluateJob(key, true),
                new Command.Dispatch(key, new TreeMap<>(Map.of("a", "b")), Opaque.of("payload"), START_MS),
                new Command.Dispatch(
                        new ChildRequest(key, new TreeMap<>(), Opaque.of("payload"), START_MS).named("name")),
                new Command.LaunchPeriodic(key, START_MS),
                new Command.LaunchPeriodic(key, START_MS).forced(),
                new Command.RecordScalingEvent(key, "web", Opaque.of("{}")),
                new Command.ChangeVariable(
                        "variable/default/odd",
                        Command.ChangeVariable.Operation.ACQUIRE,
                        Opaque.of("x"),
                        Command.ANY_INDEX,
                        "",
                        Opaque.of("no lock")),
                new Command.PromoteDeployment(1, List.of("web")),
                new Command.PauseDeployment(1, true),
                new Command.FailDeployment(1, StatusReason.OPERATOR, "")));
        return samples;
    }

    /** {@code lookRows}: after this many rows, a job that uses every feature is checked. */
    private void play(List<Change<Command>> rows, int lookRows) {
        for (int from = 0; from < rows.size(); from += BATCH_ROWS) {
            List<Change<Command>> batch = rows.subList(from, Math.min(rows.size(), from + BATCH_ROWS));
            List<String> names = batch.stream().map(Change::member).toList();
            JobKey standing = JobKey.of("standing");
            write(new Command.RegisterNodes(List.of(EverythingAsked.node("n1"), EverythingAsked.node("n2"), PLAIN)));
            write(new Command.PutVolume(EverythingAsked.volume()));
            write(new Command.Submit(EverythingAsked.job(standing.id(), JobType.SERVICE), Command.ANY_INDEX, 0));
            for (int i = 0; i < batch.size(); i++) {
                propose(named(batch.get(i).value(), ODD + i));
                if (i % lookRows == lookRows - 1) {
                    propose(new Command.EvaluateJob(standing, true));
                    settle(names);
                }
            }
            settle(names);
            assertEquals(List.of(), faults(), () -> "planners threw over some of " + names);
            report(ClientStatus.RUNNING);
            settle(names);
            report(ClientStatus.FAILED);
            pass(names);
            write(new Command.SetSchedulerConfig(SchedulerConfig.DEFAULT));
            goesOn(names);
            view().forEachJob(job -> propose(new Command.PurgeJob(job.key(), 0)));
            settle(names);
        }
    }

    /** Exceptions of planners, recorded as the reason why a job found no node. */
    private List<String> faults() {
        List<String> faults = new ArrayList<>();
        StateView view = view();
        view.forEachJob(job -> view.evaluationsOfJob(job.key())
                .forEach(evaluation -> evaluation
                        .failures()
                        .forEach(failure -> failure.reasons().keySet().stream()
                                .filter(reason -> reason.contains(" threw "))
                                .forEach(reason -> faults.add(job.key() + ": " + reason)))));
        return faults;
    }

    /** The same command under another name, if it has the name of the sample. */
    private static Command named(Command command, String name) {
        if (command instanceof Command.Submit submit
                && submit.items().size() == 1
                && submit.items().get(0).job().key().id().equals(ODD)) {
            Submission item = submit.items().get(0);
            JobKey key = new JobKey(item.job().key().namespace(), name);
            return new Command.Submit(AnyRecords.with(item, "job", AnyRecords.with(item.job(), "key", key)));
        }
        if (command instanceof Command.RegisterNodes register
                && register.nodes().size() == 1
                && register.nodes().get(0).id().equals(ODD)) {
            return new Command.RegisterNodes(
                    List.of(AnyRecords.with(register.nodes().get(0), "id", name)));
        }
        return command;
    }

    /** Every client reports this status for all of its allocations. */
    private void report(ClientStatus client) {
        StateView view = view();
        for (int ordinal = 0; ordinal < view.nodes().nodeCount(); ordinal++) {
            List<ReportItem> reports = new ArrayList<>();
            for (Allocation row : view.liveAllocationsOn(ordinal)) {
                reports.add(new ReportItem(row.id(), client, Health.HEALTHY));
            }
            if (!reports.isEmpty()) {
                propose(Command.Report.of(view.nodeAt(ordinal).node().id(), reports));
            }
        }
    }

    private void goesOn(List<String> names) {
        JobKey key = JobKey.of("plain" + plainCount++);
        write(new Command.RegisterNodes(List.of(PLAIN)));
        write(new Command.Submit(ServerFixture.job(key, 1).withNodePool(PLAIN.nodePool()), Command.ANY_INDEX, 0));
        for (int round = 0; round < 20_000 && view().allocationsOfJob(key).isEmpty(); round++) {
            round(names);
        }
        assertTrue(
                !view().allocationsOfJob(key).isEmpty(),
                () -> "a plain job found no place beside " + names + ": " + view().evaluationsOfJob(key));
    }

    /**
     * Advances past the deadlines of the samples and one minute of cron schedules; in steps, as after a long jump the
     * log would assume that the machine was suspended.
     */
    private void pass(List<String> names) {
        for (int passedMs = 0; passedMs < 61_000; passedMs += 50) {
            nowNs += 49_000_000;
            round(names);
        }
        settle(names);
    }

    /** Runs until nothing changes any more, or for a limited number of rounds. */
    private void settle(List<String> names) {
        for (int quietCount = 0, round = 0; quietCount < 20 && round < 20_000; round++) {
            quietCount = round(names) == 0 && openCount == 0 ? quietCount + 1 : 0;
        }
    }

    private int round(List<String> names) {
        nowNs += 1_000_000;
        int workCount = host.doWork();
        if (!halts.halts().isEmpty()) {
            HaltSwitch.Halt halt = halts.halts().get(0);
            throw new AssertionError("a server stopped: " + halt.sentence() + "; one of " + names, halt.cause());
        }
        return workCount;
    }

    private void write(Command command) {
        propose(command);
        while (openCount > 0) {
            round(List.of(command.toString()));
        }
    }

    private void propose(Command command) {
        if (Decisions.refusal(command, view(), new JobPolicy()) != null) {
            return; // No leader has ever admitted it.
        }
        int lengthBytes = codec.encode(command, scratch, 0);
        try {
            codec.decode(scratch, 0, lengthBytes);
        } catch (MalformedBytes e) {
            return; // It cannot be encoded.
        }
        openCount++;
        ProposeVerdict verdict = parts.raft().propose(scratch, 0, lengthBytes, new Closing());
        while (verdict == ProposeVerdict.BACK_PRESSURED || verdict == ProposeVerdict.NOT_LEADER) {
            round(List.of(command.toString()));
            verdict = parts.raft().propose(scratch, 0, lengthBytes, new Closing());
        }
        openCount -= verdict == ProposeVerdict.ACCEPTED ? 0 : 1;
    }

    /** Counts proposals in flight. */
    private final class Closing implements ProposalListener<CommandOutcome> {
        @Override
        public void onApplied(long index, long term, CommandOutcome outcome) {
            openCount--;
        }

        @Override
        public void onLost(String reason) {
            openCount--;
        }

        @Override
        public void onUnknown(String reason) {
            openCount--;
        }
    }

    private StateView view() {
        return parts.published().get();
    }
}
