package dev.steppe.fsm;

import static dev.steppe.fsm.FsmSamples.submission;
import static dev.steppe.fsm.FsmSamples.withTask;
import static dev.steppe.fsm.FsmSamples.writes;
import static dev.steppe.state.StateSamples.job;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.steppe.command.ChildRequest;
import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.command.ReportItem;
import dev.steppe.command.Submission;
import dev.steppe.command.WaitingTask;
import dev.steppe.keyvalue.AclTables;
import dev.steppe.keyvalue.KnownAmounts;
import dev.steppe.keyvalue.RegionLimits;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobRules;
import dev.steppe.model.job.Multiregion;
import dev.steppe.model.job.OnFailure;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.Preservation;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.RolloutStrategy;
import dev.steppe.model.job.SpecSettings;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.ValidJobs;
import dev.steppe.model.node.DrainSpec;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation.Trigger;
import dev.steppe.model.placement.History;
import dev.steppe.model.placement.TaskStateKeys;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.model.rollout.RolloutMembership;
import dev.steppe.model.rollout.RolloutVerb;
import dev.steppe.model.rollout.StatusReason;
import dev.steppe.state.StateSamples;
import dev.steppe.state.StateView;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** What the leader refuses before it proposes a command. */
final class CommandRulesTest {
    private static final Job WEB = job("web", 2, 100);
    private static final Job LIMITED = withTask(WEB, task -> task.withLimit("solver", 1));
    private static final String LONG = "n".repeat(129);
    private static final Refusal FORBIDDEN = Refusal.ofMessage("forbidden");
    private static final Refusal FOREIGN = Refusal.ofMessage("of another node");
    private static final Refusal NEEDS_AMOUNTS =
            Refusal.of(RefusalCode.LEVEL_TOO_LOW, "use named amounts, limits or dependencies");

    private FsmWorld world = new FsmWorld();

    /** A request of the client of one node. */
    private record Request(StateView view, String nodeId) implements ValidationContext, NodeScope {
        @Override
        public boolean hasNode(String id) {
            return view.node(id) != null;
        }

        @Override
        public ValidJobs validJobs() {
            return new ValidJobs();
        }

        @Override
        public Refusal checkNode(String id) {
            return id.equals(nodeId) ? null : FOREIGN;
        }

        @Override
        public Refusal checkAllocation(AllocationId id) {
            return view.allocation(id) == null
                    ? null
                    : checkNode(view.allocation(id).nodeId());
        }

        @Override
        public Refusal checkRegistration(Node node) {
            return checkNode(node.id());
        }

        @Override
        public Refusal forbidden() {
            return FORBIDDEN;
        }
    }

    @Test
    void aNameHasAtMost128Characters() {
        assertNull(validate(new Command.StopJob(new JobKey(LONG.substring(1), LONG.substring(1)))));
        assertEquals(tooLong("namespace"), validate(new Command.StopJob(new JobKey(LONG, "web"))));
        assertEquals(tooLong("job id"), validate(new Command.DeregisterJob(JobKey.of(LONG), false, 0, false)));
        assertEquals(tooLong("node id"), validate(Command.Report.of(LONG, List.of())));
        assertEquals(tooLong("node id"), validate(new Command.SetNodeStatus(List.of("n1", LONG), NodeStatus.DOWN)));
        assertEquals(tooLong("node id"), CommandRules.notRegistered(List.of(LONG)));
    }

    @Test
    void aCommandHasAtMostTenThousandRows() {
        AllocationId id = AllocationId.of(1, 1, 0);
        ReportItem report = new ReportItem(id, ClientStatus.RUNNING, Health.UNKNOWN);

        assertNull(CommandRules.nodeIds(Collections.nCopies(10_000, "n1")));
        assertEquals(tooMany("nodes"), CommandRules.nodeIds(Collections.nCopies(10_001, "n1")));
        assertEquals(tooMany("allocations"), validate(marks(Collections.nCopies(10_001, id))));
        assertEquals(tooMany("allocations"), validate(Command.Report.of("n1", Collections.nCopies(10_001, report))));
        assertEquals(tooMany("keys"), validate(new Command.WriteKeyValues(Collections.nCopies(10_001, put("k", 0)))));
    }

    @Test
    void namesTheFirstUnknownRowAndCountsTheOthers() {
        AllocationId known = runWeb();
        AllocationId unknown = AllocationId.of(9, 9, 9);

        assertNull(validate(marks(List.of(known))));
        assertEquals(Refusal.of(RefusalCode.ALLOCATION_UNKNOWN, unknown), validate(marks(List.of(known, unknown))));
        assertEquals(
                Refusal.of(RefusalCode.NODES_UNKNOWN, "x", 2),
                validate(new Command.DrainNodes(List.of("n1", "x", "y", "z"), DrainSpec.atOnce())));
        assertEquals(Refusal.of(RefusalCode.NODE_NOT_REGISTERED, "x"), CommandRules.notRegistered(List.of("x")));
    }

    @Test
    void aPriorityIncludesItsBounds() {
        assertNull(JobPolicy.checkOptionalPriority(JobRules.PRIORITY_MIN));
        assertNull(JobPolicy.checkOptionalPriority(JobRules.PRIORITY_MAX));
        assertEquals(
                RefusalCode.PRIORITY_INVALID,
                JobPolicy.checkOptionalPriority(-1).code());
        assertEquals(
                RefusalCode.PRIORITY_INVALID,
                JobPolicy.checkOptionalPriority(JobRules.PRIORITY_MAX + 1).code());
    }

    @Test
    void anInvalidJobIsRefusedInEveryCommandThatSubmitsIt() {
        for (Command command : submissionsOf(WEB)) {
            assertNull(validate(command), command::toString);
        }
        for (Command command : submissionsOf(WEB.withPriority(-1))) {
            assertEquals(RefusalCode.JOB_INVALID, validate(command).code(), command::toString);
        }
    }

    @Test
    void aCombinedCommandIsValidIfBothPartsAre() {
        Command.DeregisterJob stop = new Command.DeregisterJob(WEB.key(), false, 0, false);
        Command.DeregisterJob wrong = new Command.DeregisterJob(JobKey.of(LONG), false, 0, false);

        assertNull(validate(new Command.WithKeyValues(stop, writes(put("k", 0)))));
        assertEquals(tooLong("job id"), validate(new Command.WithKeyValues(wrong, writes(put("k", 0)))));
        assertEquals(
                RefusalCode.KEY_INVALID,
                validate(new Command.WithKeyValues(stop, writes(put("k", 0), put("k", 0))))
                        .code());
    }

    @Test
    void onlyApplyWritesTheRowsOfBacklogsAndHandOvers() {
        for (String key : List.of("backlog/a/b/", "backlog-tasks/1-0", "backlog-index/0", "next-names/a/b/")) {
            assertEquals(RefusalCode.KEY_INVALID, validate(writes(put(key, 0))).code());
        }
    }

    @Test
    void aListOfTasksHasStartTimesForAllOrForNone() {
        Job plain = Job.batch(
                "task/a", TaskGroup.of("g", 1, Task.of("run", Resources.cores(1).memoryMib(64))));
        Job shape = plain.withSettings(plain.settings().with(SpecSettings.HANDLER, "run"));
        WaitingTask atOnce = new WaitingTask("a", Opaque.NONE);
        WaitingTask timed = new WaitingTask("b", Opaque.NONE, 5);
        WaitingTask before1970 = new WaitingTask("c", Opaque.NONE, -1);

        assertNull(validateTasks(shape, Collections.nCopies(129, atOnce)));
        assertNull(validateTasks(shape, Collections.nCopies(128, timed)));
        assertEquals(
                RefusalCode.TOO_MANY_ROWS,
                validateTasks(shape, Collections.nCopies(129, timed)).code());
        for (Refusal refusal : List.of(
                validateTasks(shape, List.of(atOnce, timed)),
                validateTasks(shape, List.of(timed, atOnce)),
                validateTasks(shape, List.of(timed, before1970)),
                validateTasks(timed.jobLike(shape), List.of(atOnce)))) {
            assertEquals(RefusalCode.COMMAND_UNREADABLE, refusal.code());
        }
    }

    private Refusal validateTasks(Job shape, List<WaitingTask> tasks) {
        return validate(new Command.Submit(new Submission(shape, 0, 0).with(Submission.TASKS, tasks)));
    }

    @Test
    void aclRowsNeedLevel2() {
        Command command = writes(put(AclTables.POLICIES.storedKey("p"), 0));
        assertNull(validate(command));

        world = FsmWorld.atLevel1();

        assertEquals(Refusal.of(RefusalCode.LEVEL_TOO_LOW, "use ACLs"), validate(command));
        assertNull(validate(writes(put("k", 0))));
    }

    @Test
    void aClientRegistersOnlyItsOwnNode() {
        Node own = StateSamples.node("n1", 100);

        assertNull(checkScope(new Command.RegisterNodes(List.of(own)), "n1"));
        assertEquals(FOREIGN, checkScope(new Command.RegisterNodes(List.of(own, StateSamples.node("n2", 1))), "n1"));
        assertEquals(FORBIDDEN, checkScope(new Command.PurgeNode("n1"), "n1"));
    }

    @Test
    void aClientWritesOnlyTheTaskStatesOfItsAllocations() {
        String own = TaskStateKeys.of(runWeb());
        String collected = TaskStateKeys.of(AllocationId.of(9, 9, 9));

        assertNull(checkScope(writes(put(own, TaskStateKeys.VALUE_MAX_BYTES)), "n1"));
        assertNull(checkScope(writes(Write.delete(collected, 0)), "n1"));
        assertEquals(FORBIDDEN, checkScope(writes(put(own, TaskStateKeys.VALUE_MAX_BYTES + 1)), "n1"));
        assertEquals(FORBIDDEN, checkScope(writes(put(collected, 1)), "n1"));
        assertEquals(FORBIDDEN, checkScope(writes(put("k", 1)), "n1"));
        assertEquals(FOREIGN, checkScope(writes(put(own, 1)), "n2"));
    }

    @Test
    void aJobWithALimitNeedsLevel3InEveryCommandThatSubmitsIt() {
        for (Command command : submissionsOf(LIMITED).subList(0, 3)) {
            assertEquals(NEEDS_AMOUNTS, levelOf(command, 2), command::toString);
            assertNull(levelOf(command, 3), command::toString);
        }
        assertNull(levelOf(submission(WEB), 2));
    }

    @Test
    void anAmountIsDeclaredFromLevel4On() {
        assertEquals(
                Refusal.of(RefusalCode.LEVEL_TOO_LOW, "declare or delete amounts"),
                levelOf(KnownAmounts.declare("vram"), 3));
        assertNull(levelOf(KnownAmounts.declare("vram"), 4));
    }

    @Test
    void aLimitIsWrittenFromLevel3On() {
        Command.WriteKeyValues limit = writes(put(RegionLimits.TABLE.storedKey("solver"), 1));
        Command.DropNodePool drop = new Command.DropNodePool("gpu");

        assertEquals(NEEDS_AMOUNTS, levelOf(limit, 2));
        assertEquals(NEEDS_AMOUNTS, levelOf(new Command.WithKeyValues(drop, limit), 2));
        assertNull(levelOf(new Command.WithKeyValues(drop, writes(put("k", 1))), 2));
    }

    @Test
    void aStoredJobWithALimitMayOnlyShrinkBelowLevel3() {
        world = FsmWorld.atLevel(2);
        world.submit(LIMITED);
        TaskGroup group = FsmWorld.group(LIMITED);
        Job wider = LIMITED.withGroups(List.of(group, group.withName("h")));

        assertNull(levelOf(scaling(2), 2));
        assertNull(levelOf(scaling(1), 2));
        assertEquals(NEEDS_AMOUNTS, levelOf(scaling(3), 2));
        assertEquals(NEEDS_AMOUNTS, levelOf(scaling(3).withEvent(Opaque.NONE), 2));
        assertEquals(NEEDS_AMOUNTS, levelOf(submission(wider), 2));
        assertEquals(NEEDS_AMOUNTS, levelOf(submission(LIMITED.withPriority(60)), 2));

        world.apply(new Command.StopJob(WEB.key()));
        assertEquals(NEEDS_AMOUNTS, levelOf(submission(LIMITED), 2));
    }

    @Test
    void aParentWithALimitStartsNoChildBelowLevel3() {
        world = FsmWorld.atLevel(2);
        Command.Dispatch dispatch = new Command.Dispatch(JobKey.of("p"), new TreeMap<>(), Opaque.NONE, 0);
        List<Command> commands = List.of(
                dispatch,
                new Command.Dispatch(dispatch.items().get(0).named("a")),
                new Command.Dispatch(dispatch.items().get(0).named("a").with(ChildRequest.PRIORITY, 50)),
                new Command.LaunchPeriodic(JobKey.of("p"), 0));
        commands.forEach(command -> assertNull(levelOf(command, 2)));

        world.submit(withTask(FsmSamples.periodic("p", false), task -> task.withLimit("solver", 1)));

        commands.forEach(command -> assertEquals(NEEDS_AMOUNTS, levelOf(command, 2), command::toString));
    }

    /** An earlier release has stored the bound as a label, and has started the job without it. */
    @Test
    void aStoppedJobThatBoundsItsLossesStartsAgainBelowLevel4ButDoesNotChange() {
        world = FsmWorld.atLevel(3);
        Job bounded = FsmSamples.withGroup(WEB, group -> group.withMaxLosses(2));
        world.submit(bounded);
        world.apply(new Command.StopJob(WEB.key()));

        assertNull(levelOf(submission(bounded), 3));
        assertEquals(
                Refusal.of(RefusalCode.LEVEL_TOO_LOW, "bound losses"),
                levelOf(submission(bounded.withPriority(60)), 3));
    }

    @Test
    void aParentThatBoundsItsLossesStartsAChildBelowLevel4UnlessTheDispatchAddsATopology() {
        world = FsmWorld.atLevel(3);
        world.submit(FsmSamples.withGroup(FsmSamples.periodic("p", false), group -> group.withMaxLosses(2)));
        var meta = new TreeMap<>(Map.of(SpecSettings.TOPOLOGY_REQUIRE.key(), "${meta.rack}"));
        Command withTopology = new Command.Dispatch(JobKey.of("p"), meta, Opaque.NONE, 0);

        assertNull(levelOf(new Command.Dispatch(JobKey.of("p"), new TreeMap<>(), Opaque.NONE, 0), 3));
        assertEquals(
                Refusal.of(RefusalCode.LEVEL_TOO_LOW, "keep a gang on one value of an attribute"),
                levelOf(withTopology, 3));
        assertNull(levelOf(withTopology, 4));
    }

    @Test
    void onlyTheBasicRolloutsAreKnownAtLevel0() {
        Refusal tooLow = Refusal.of(RefusalCode.LEVEL_TOO_LOW, "use this rollout strategy");
        Job basic = FsmWorld.overRegions(WEB);
        RolloutStrategy baking = new RolloutStrategy(
                1,
                OnFailure.DEFAULT,
                RolloutStrategy.Waiting.DEFAULT,
                RolloutStrategy.Waiting.DEFAULT,
                1_000,
                RolloutStrategy.Approval.NONE,
                RolloutStrategy.Commit.FAST);
        Job advanced = basic.withMultiregion(
                new Multiregion(baking, basic.multiregion().regions()));

        assertNull(levelOf(stage(basic), 0));
        assertNull(levelOf(stage(advanced), 1));
        assertEquals(tooLow, levelOf(stage(advanced), 0));
        assertNull(levelOf(move(RolloutVerb.RUN), 0));
        assertEquals(
                Refusal.of(RefusalCode.LEVEL_TOO_LOW, "complete, pause, resume or drop its part of a rollout"),
                levelOf(move(RolloutVerb.HOLD), 0));
    }

    private static List<Command> submissionsOf(Job job) {
        Command.Submit sourced = new Command.Submit(submission(job).items().get(0));
        return List.of(
                submission(job),
                sourced,
                new Command.Submit(sourced.items().get(0).with(Submission.EVAL_PRIORITY, 50)),
                new Command.Submit(sourced.items().get(0).with(Submission.PRESERVATION, Preservation.NONE)),
                new Command.AdoptJobs(List.of(new Command.AdoptJobs.Adopted(job, List.of())), 0));
    }

    private AllocationId runWeb() {
        world.nodes(StateSamples.node("n1", 1_000));
        world.runAll(WEB, "n1");
        return world.state().allocationsOfJob(WEB.key()).get(0).id();
    }

    private Refusal validate(Command command) {
        return CommandTable.of(command).validate(command, new Request(world.view(), ""));
    }

    private Refusal checkScope(Command command, String nodeId) {
        return CommandTable.of(command).checkNodeScope(command, new Request(world.view(), nodeId));
    }

    private Refusal levelOf(Command command, int level) {
        return CommandRules.levelOf(command, world.state(), level);
    }

    private static Command stage(Job job) {
        return new Command.StageJob(
                job, 0, 0, new RolloutMembership("r", "east", List.of("east"), 1, OnFailure.DEFAULT, 1, 1, 0), 0);
    }

    private static Command move(RolloutVerb verb) {
        return new Command.MoveRollout(verb, "r", WEB.key(), 0, StatusReason.NONE, "west");
    }

    private static Command.ScaleGroup scaling(int count) {
        return new Command.ScaleGroup(WEB.key(), "g", count, Command.ANY_INDEX, 0);
    }

    private static Command marks(List<AllocationId> ids) {
        return new Command.MarkAllocations(ids, History.Transition.NONE, Trigger.ALLOC_STOP);
    }

    private static Write put(String key, int valueBytes) {
        return Write.put(key, Opaque.of(new byte[valueBytes]), Command.ANY_INDEX);
    }

    private static Refusal tooLong(String kind) {
        return Refusal.of(RefusalCode.NAME_TOO_LONG, kind, 129, 128);
    }

    private static Refusal tooMany(String rows) {
        return Refusal.of(RefusalCode.TOO_MANY_ROWS, 10_001, rows, 10_000);
    }
}
