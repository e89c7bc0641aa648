package dev.steppe.fsm;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.base.OperatingFault;
import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.command.CommandOutcome;
import dev.steppe.command.NodeReport;
import dev.steppe.command.ReportItem;
import dev.steppe.keyvalue.Tables;
import dev.steppe.model.job.Job;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.PackedTaskStates;
import dev.steppe.model.placement.TaskStateKeys;
import dev.steppe.model.placement.TaskStatesPacker;
import dev.steppe.model.placement.TaskStatesPacker.Phase;
import dev.steppe.model.placement.TaskStatesRow;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.model.retention.Cutoffs;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.ImageBytes;
import dev.steppe.state.StateImage;
import dev.steppe.state.StateImageReader;
import dev.steppe.state.StateSamples;
import dev.steppe.state.StateStore;
import dev.steppe.state.StateView;
import dev.steppe.state.TableIndexes;
import dev.steppe.state.table.RowHash;
import dev.steppe.state.table.RowSize;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Task states as a column of the allocations, and as the key-value rows of level 3. */
final class TaskStatesTest {
    private static final Job WEB = StateSamples.job("web", 2, 100);
    private static final PackedTaskStates RUNS = states(Phase.RUNNING);
    private static final PackedTaskStates DEAD = states(Phase.DEAD);

    private FsmWorld world = new FsmWorld();
    private AllocationId first = new AllocationId(0, 0);
    private AllocationId second = first;

    private static PackedTaskStates states(Phase phase) {
        return new TaskStatesPacker().task("t", phase, false, 0).times(0, 5, 0).pack();
    }

    private void runAtLevel(int level) {
        world = FsmWorld.atLevel(level);
        world.nodes(StateSamples.node("n1", 1_000), StateSamples.node("n2", 1_000));
        world.runAll(WEB, "n1");
        List<Allocation> rows = world.view().allocationsOfJob(WEB.key());
        first = rows.get(0).id();
        second = rows.get(1).id();
    }

    private static Command.Report report(String nodeId, AllocationId id, ClientStatus status, PackedTaskStates states) {
        return Command.Report.of(ofNode(nodeId, id, status, states));
    }

    private static NodeReport ofNode(String nodeId, AllocationId id, ClientStatus status, PackedTaskStates states) {
        return new NodeReport(nodeId, List.of(new ReportItem(id, status, Health.UNKNOWN).withTaskStates(states)));
    }

    private static Write json(AllocationId id, PackedTaskStates states, long ifIndex) {
        return Write.put(TaskStateKeys.of(id), states.json(), ifIndex);
    }

    private static List<AllocationId> journaled(StateView view) {
        List<AllocationId> ids = new ArrayList<>();
        for (AllocationCursor row = view.journal().taskStatesCursor(); row.next(); ) {
            ids.add(row.id());
        }
        return ids;
    }

    private static List<AllocationId> withStates(StateView view) {
        List<AllocationId> ids = new ArrayList<>();
        view.forEachWithTaskStates(ids::add);
        return ids;
    }

    private static StateView restored(StateView view) throws OperatingFault {
        StateImageReader reader = new StateImageReader(ImageBytes.source(ImageBytes.of(new StateImage(view)), 50));
        StateStore store = new StateStore();
        store.become(reader.read(), reader.index(), reader.logTimeMs());
        return store.view();
    }

    @Test
    void oneEntryStoresStatesMessageAndStatusWithoutAKeyForTheStates() {
        runAtLevel(4);
        ReportItem failed = new ReportItem(first, ClientStatus.FAILED, Health.UNKNOWN);

        world.apply(
                Command.Report.of("n1", List.of(failed.withMessage("oom").withTaskStates(DEAD))),
                CommandOutcome.Done.class);

        StateView view = world.view();
        assertEquals(new TaskStatesRow(DEAD, world.index(), world.index()), view.taskStates(first));
        assertEquals(ClientStatus.FAILED, view.allocation(first).status().client());
        assertEquals("oom", Tables.REPORT_MESSAGES.valueOr(view, first, ""));
        assertNull(view.keyValue(TaskStateKeys.of(first)));
        assertNull(view.taskStates(second));
    }

    @Test
    void statesAloneChangeJournalIndexHashAndSizeAndNoEarlierView() {
        runAtLevel(4);
        world.report(world.state().allocation(first), ClientStatus.RUNNING, Health.UNKNOWN);
        StateView before = world.view();

        world.apply(report("n1", first, ClientStatus.RUNNING, DEAD));
        world.apply(report("n1", first, ClientStatus.RUNNING, RUNS));

        StateView view = world.view();
        assertEquals(new TaskStatesRow(RUNS, world.index() - 1, world.index()), view.taskStates(first));
        assertEquals(List.of(first), journaled(view));
        assertEquals(1, view.journal().rowCount());
        assertEquals(world.index(), view.tableIndexes().of(TableIndexes.Table.ALLOCATIONS));
        assertEquals(before.sizeBytes() + RowSize.of(RUNS), view.sizeBytes());
        assertNotEquals(before.stateHash(), view.stateHash());
        assertNull(before.taskStates(first));

        world.apply(report("n1", first, ClientStatus.RUNNING, PackedTaskStates.NONE));

        StateView emptied = world.view();
        assertEquals(List.of(first), journaled(emptied));
        assertEquals(
                List.of(before.stateHash(), before.sizeBytes()), List.of(emptied.stateHash(), emptied.sizeBytes()));
        assertEquals(RUNS, view.taskStates(first).states());
    }

    @Test
    void aNodeStoresNoStatesForAnotherNodeAndAnUnknownOneIsNamed() {
        runAtLevel(4);
        world.refuses(report("gone", first, ClientStatus.RUNNING, RUNS), RefusalCode.NODE_NOT_FOUND);

        CommandOutcome outcome = world.apply(Command.Report.batch(List.of(
                ofNode("n2", first, ClientStatus.RUNNING, RUNS),
                ofNode("gone", first, ClientStatus.RUNNING, RUNS),
                ofNode("n1", AllocationId.of(9, 9, 9), ClientStatus.RUNNING, RUNS),
                ofNode("n1", second, ClientStatus.RUNNING, RUNS))));

        assertEquals(new CommandOutcome.NodesReported(world.index(), Set.of("gone")), outcome);
        assertEquals(List.of(second), withStates(world.view()));
    }

    @Test
    void statesLeaveWithTheirAllocation() throws OperatingFault {
        runAtLevel(4);
        world.apply(new Command.StopJob(WEB.key()));
        world.apply(report("n1", first, ClientStatus.COMPLETE, DEAD));

        Cutoffs all = new Cutoffs(100, 100, 100, 100, 100);
        world.apply(new Command.Collect(all, List.of(), List.of(first), List.of(), List.of(), List.of()));

        StateView view = world.view();
        assertNull(view.allocation(first));
        assertFalse(view.hasTaskStates());
        assertEquals(List.of(), journaled(view));
        assertEquals(view.stateHash(), restored(view).stateHash());
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 4})
    void aWriteOfJsonMeetsItsConditionAndIsReadAlikeAtBothLevels(int level) {
        runAtLevel(level);
        world.write(json(first, RUNS, 0));
        long createIndex = world.index();

        assertEquals(
                new CommandOutcome.ConditionFailed(createIndex + 1, TaskStateKeys.of(first), createIndex),
                world.write(json(first, DEAD, 0)));
        world.write(json(first, RUNS, Command.IF_EXISTS));
        world.write(json(first, DEAD, world.index()));

        StateView view = world.view();
        assertEquals(
                new TaskStatesRow(PackedTaskStates.verbatim(DEAD.json()), createIndex, world.index()),
                view.taskStates(first));
        assertEquals(List.of(first), journaled(view));
        assertEquals(level == 3, view.keyValue(TaskStateKeys.of(first)) != null);

        world.write(Write.check(TaskStateKeys.of(first), world.index()));
        assertTrue(world.view().hasTaskStates());
        world.write(Write.delete(TaskStateKeys.of(first), Command.ANY_INDEX));
        assertFalse(world.view().hasTaskStates());
    }

    @Test
    void theStatesOfRunningTasksOutlastTheRaiseAndMoveWithTheirNextWrite() throws OperatingFault {
        runAtLevel(3);
        world.write(json(first, RUNS, Command.ANY_INDEX), json(second, RUNS, Command.ANY_INDEX));
        TaskStatesRow old = new TaskStatesRow(PackedTaskStates.verbatim(RUNS.json()), world.index(), world.index());
        Command end = report("n1", first, ClientStatus.COMPLETE, DEAD);
        world.refuses(end, RefusalCode.LEVEL_TOO_LOW);

        world.apply(new Command.RaiseLevel(4));
        assertEquals(old, world.view().taskStates(first));
        world.apply(end);

        StateView view = world.view();
        assertEquals(List.of(first), journaled(view));
        for (StateView same :
                List.of(view, restored(view), StateStore.continuing(view).view())) {
            assertEquals(new TaskStatesRow(DEAD, old.createIndex(), world.index()), same.taskStates(first));
            assertEquals(old, same.taskStates(second));
            assertEquals(List.of(first, second), withStates(same));
            assertEquals(view.stateHash(), same.stateHash());
        }
    }

    @Test
    void keepsTheGoldenRecordOfAnImageAndTheHashOfARow() throws OperatingFault {
        runAtLevel(4);
        world.apply(report("n1", second, ClientStatus.RUNNING, RUNS));

        String image = HexFormat.of().formatHex(ImageBytes.of(new StateImage(world.view())));

        assertEquals("06000000", image.substring(10, 18), "the format");
        assertTrue(image.contains("1212000000" + "0682808001" + "14010202740100000b0000" + "0a00"), image);
        assertEquals(-2_747_469_266_982_717_959L, RowHash.of(new AllocationId(1, 2), new TaskStatesRow(RUNS, 3, 4)));
    }
}
