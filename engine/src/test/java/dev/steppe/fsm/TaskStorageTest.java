package dev.steppe.fsm;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.base.OperatingFault;
import dev.steppe.codec.CommandCodec;
import dev.steppe.codec.MalformedBytes;
import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.command.ReportItem;
import dev.steppe.leader.retention.ReportTrimmer;
import dev.steppe.model.field.Fields;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.SettingRules;
import dev.steppe.model.job.SpecSettings;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.Allocation.Outcome;
import dev.steppe.model.placement.AllocationFields;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.placement.Progress;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.pipeline.JobGate;
import dev.steppe.pipeline.RunOutcomes;
import dev.steppe.pipeline.TaskEnd;
import dev.steppe.raft.api.machine.EntryPosition;
import dev.steppe.state.ImageBytes;
import dev.steppe.state.StateImage;
import dev.steppe.state.StateSamples;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the log and the state hold of a job with a handler. No leader runs. The hexadecimal bytes never change. */
final class TaskStorageTest {
    private static final Job PLAIN = Job.batch("plain", TaskGroup.of("g", 1, Task.of("t", "exec", 10, 16)));
    private static final Job TASK = task("task");
    private static final Opaque RESULT = Opaque.of("42");

    private FsmWorld world = new FsmWorld();

    @BeforeEach
    void register() {
        world.nodes(StateSamples.node("n1", 1_000));
    }

    private static Job task(String id) {
        return PLAIN.named(JobKey.of(id), id).withSettings(PLAIN.settings().with(SpecSettings.HANDLER, "h"));
    }

    private AllocationId place(Job job) {
        long evalId = world.submit(job);
        Plan.Place place = new Plan.Place("g", 0, "n1", world.state().node("n1").specIndex(), 0, false, null, 0);
        world.commitFully(world.plan(evalId, job.key(), List.of(place), List.of(), Plan.DeploymentChange.NONE));
        return world.view().allocationsOfJob(job.key()).get(0).id();
    }

    private static Command report(ReportItem... items) {
        return Command.Report.of("n1", List.of(items));
    }

    private static ReportItem success(AllocationId id, Opaque result) {
        return ReportItem.ended(id, Outcome.SUCCEEDED).with(ReportItem.RESULT, result);
    }

    private static KeyValue outcomeIn(StateView view, Job job) {
        return RunOutcomes.row(view, job.key(), view.job(job.key()));
    }

    private static String hex(Opaque bytes) {
        return HexFormat.of().formatHex(bytes.bytes());
    }

    @Test
    void theEntryOfTheSuccessStoresTheResultWithTheOutcomeAndNowhereElse() {
        AllocationId id = place(TASK);
        world.apply(report(new ReportItem(id, ClientStatus.RUNNING, Health.UNKNOWN).with(ReportItem.PROGRESS, "half")));
        assertEquals("half", world.view().allocationFields(id).get(AllocationFields.PROGRESS));

        world.apply(report(success(id, RESULT)));

        KeyValue row = outcomeIn(world.view(), TASK);
        assertEquals(world.index(), row.modifyIndex());
        assertEquals("0302" + "04043432" + "0100000200000000", hex(row.value()));
        assertEquals(new TaskEnd(1, RESULT), TaskEnd.of(row));
        assertTrue(RunOutcomes.isSuccess(row));
        assertEquals(Fields.NONE, world.view().allocationFields(id));
    }

    @Test
    void aTaskThatSucceedsAfterItsStopIsStopped() {
        assertEquals(Progress.Outcome.STOPPED, outcomeOfSuccessAfterStop(TASK));
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 5})
    void aJobThatSucceedsAfterItsStopHasSucceeded(int level) {
        useLevel(level);

        assertEquals(Progress.Outcome.SUCCEEDED, outcomeOfSuccessAfterStop(PLAIN));
    }

    /** No plan has stopped the allocation when its end arrives. */
    private Progress.Outcome outcomeOfSuccessAfterStop(Job job) {
        AllocationId id = place(job);
        world.apply(new Command.StopJob(job.key()), CommandOutcome.JobRegistered.class);
        world.apply(report(ReportItem.ended(id, Outcome.SUCCEEDED)));
        return RunOutcomes.valueOf(outcomeIn(world.view(), job)).outcome();
    }

    @ParameterizedTest
    @EnumSource(names = {"SUCCEEDED", "FAILED"})
    void theStopOfAFinishedTaskIsRefused(Outcome end) {
        world.apply(report(ReportItem.ended(place(TASK), end).with(ReportItem.PERMANENT, end == Outcome.FAILED)));

        world.refuses(new Command.StopJob(TASK.key()), RefusalCode.TASK_FINISHED);
    }

    @Test
    void theRepeatedStopOfACanceledTaskHasItsVersion() {
        outcomeOfSuccessAfterStop(TASK);

        assertInstanceOf(CommandOutcome.JobRegistered.class, world.apply(new Command.StopJob(TASK.key())));
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 5})
    void theStopOfAFinishedJobHasItsVersion(int level) {
        useLevel(level);
        world.apply(report(ReportItem.ended(place(PLAIN), Outcome.SUCCEEDED)));

        assertInstanceOf(CommandOutcome.JobRegistered.class, world.apply(new Command.StopJob(PLAIN.key())));
    }

    private void useLevel(int level) {
        world = FsmWorld.atLevel(level);
        register();
    }

    @Test
    void aTaskThatNeverRanHasAttemptZero() {
        world.submit(TASK);
        world.apply(new Command.PurgeJob(TASK.key(), 0));

        KeyValue row = outcomeIn(world.view(), TASK);
        assertEquals("0302" + "020200" + "0203", hex(row.value()).substring(0, 14));
        assertEquals(Progress.Outcome.STOPPED, RunOutcomes.valueOf(row).outcome());
    }

    @Test
    void onlyAHandlerHasAResultAndOnlyItsFirstEndCounts() {
        AllocationId plain = place(PLAIN);
        AllocationId task = place(TASK);

        world.apply(report(success(plain, RESULT), success(task, RESULT)));
        world.apply(report(success(task, Opaque.of("late"))));

        assertEquals("0100000200000000", hex(outcomeIn(world.view(), PLAIN).value()));
        assertEquals(RESULT, TaskEnd.of(outcomeIn(world.view(), TASK)).result());
        assertEquals(0, world.view().allocationFieldBytes());
    }

    @Test
    void aResultOutlivesAnEditThatRepeatsNoWork() {
        world.apply(report(success(place(TASK), RESULT)));

        world.submit(TASK.withPriority(60));

        assertEquals(RESULT, TaskEnd.of(outcomeIn(world.view(), TASK)).result());
    }

    @Test
    void aResultIsNotForgottenIfItHasGotAReaderSinceTheLeaderChoseIt() {
        world.apply(report(success(place(TASK), RESULT)));
        world.apply(new Command.PurgeJob(TASK.key(), 0));
        Command forget = new Command.ForgetOutcomes(List.of(TASK.key()), world.index());
        world.submit(task("reader").afterSuccessOf("task"));

        world.apply(forget);
        assertNotNull(outcomeIn(world.view(), TASK));

        world.apply(new Command.PurgeJob(JobKey.of("reader"), 0));
        world.apply(forget);
        assertNull(outcomeIn(world.view(), TASK));
    }

    @Test
    void aGateOpensOnlyOnceTheLeadersClockHasReachedItsTime() {
        world.submit(TASK.withSettings(TASK.settings().with(SpecSettings.START_MS, 5_000L)));
        Command.SettleDependencies settle = new Command.SettleDependencies(List.of(TASK.key()));

        world.apply(settle.reaching(4_999));
        assertEquals(
                "{\"Held\":false,\"SinceIndex\":0,\"Failed\":\"\",\"StartMs\":5000}",
                JobGate.TABLE.stored(world.view(), TASK.key()).value().text());

        world.apply(settle.reaching(5_000));
        assertEquals(JobGate.OPEN, JobGate.of(world.view(), TASK.key()));
    }

    @Test
    void aRestoreIntoAnotherLogKeepsResultInputAndStartTime() throws OperatingFault {
        world.apply(report(success(place(TASK), RESULT)));
        Job timed = task("timed");
        timed = timed.withSettings(
                timed.settings().with(SpecSettings.INPUT, RESULT).with(SpecSettings.START_MS, 9L));
        world.submit(timed);
        List<StateView> views = new ArrayList<>();
        EngineFsm other = new EngineFsm(views::add);

        Opaque image = Opaque.of(ImageBytes.of(new StateImage(world.view())));
        other.apply(new EntryPosition().at(1, 1, 1), new Command.StageSnapshot(1, 0, image));
        other.apply(new EntryPosition().at(2, 1, 2), new Command.RestoreSnapshot(1, 1, 0));
        other.applied(2, 2);

        StateView restored = views.get(views.size() - 1);
        assertEquals(new TaskEnd(1, RESULT), TaskEnd.of(outcomeIn(restored, TASK)));
        assertEquals(timed, restored.job(timed.key()).spec());
        assertEquals(9, JobGate.of(restored, timed.key()).startMs());
    }

    @Test
    void aResultBeyondFiveQuartersOfTheBudgetBecomesAFailedAttempt() {
        AllocationId id = place(TASK);
        Command command = report(success(id, Opaque.of(new byte[40_000])));
        long budgetBytes = 80 << 20;
        long roomBytes = (100 << 20) - world.view().sizeBytes();

        Command fitting = new ReportTrimmer().fit(command, world.view(), roomBytes - 40_000, 0, budgetBytes);
        world.apply(new ReportTrimmer().fit(command, world.view(), roomBytes - 39_999, 0, budgetBytes));

        assertEquals(command, fitting);
        assertSame(Outcome.FAILED, world.view().allocation(id).outcome().orElseThrow());
        assertEquals(
                "the state has no room for its result of 40000 bytes: give the servers a larger heap",
                world.view().reportMessage(id));
    }

    @Test
    void theSettingsOfATaskAreRefusedOnAnyOtherJob() {
        Job array = TASK.withGroups(List.of(TASK.groups().get(0).withCount(2)));
        Job unhandled = PLAIN.withSettings(PLAIN.settings().with(SpecSettings.INPUT, RESULT));

        assertNull(SettingRules.check(TASK));
        assertTrue(SettingRules.check(array).sentence().contains("a plain batch job with one allocation"));
        assertTrue(SettingRules.check(unhandled).sentence().contains("but no steppe_task_handler"));
    }

    @Test
    void commandsKeepTheirBytes() throws MalformedBytes {
        AllocationId id = new AllocationId(1, 2);
        Command ends = report(
                new ReportItem(id, ClientStatus.RUNNING, Health.UNKNOWN).with(ReportItem.PROGRESS, "p"),
                success(id, RESULT),
                ReportItem.ended(id, Outcome.FAILED).with(ReportItem.PERMANENT, true));

        Command settle = new Command.SettleDependencies(List.of(TASK.key())).reaching(7);

        assertEquals(
                "000016000200000023000000dc0100046e3106" + "0204080002" + "0a040270" + "0204100002" + "0c06043432"
                        + "0204180002" + "0e020200",
                bytesOf(ends));
        assertEquals(
                "000016000200000022000000ca013600001600020000000f0000007c020e64656661756c74087461736b" + "0202020e",
                bytesOf(settle));
    }

    private static String bytesOf(Command command) throws MalformedBytes {
        ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        byte[] bytes = new byte[new CommandCodec().encode(command, 5, buffer, 0)];
        buffer.getBytes(0, bytes);
        assertEquals(command, new CommandCodec().decode(buffer, 0, bytes.length));
        return HexFormat.of().formatHex(bytes);
    }
}
