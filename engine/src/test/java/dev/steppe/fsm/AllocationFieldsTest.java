package dev.steppe.fsm;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.base.OperatingFault;
import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.command.ReportItem;
import dev.steppe.keyvalue.Tables;
import dev.steppe.model.field.Fields;
import dev.steppe.model.job.Job;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.AllocationFields;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.ReportMessages;
import dev.steppe.model.retention.Cutoffs;
import dev.steppe.state.ImageBytes;
import dev.steppe.state.StateImage;
import dev.steppe.state.StateImageReader;
import dev.steppe.state.StateSamples;
import dev.steppe.state.StateStore;
import dev.steppe.state.StateView;
import dev.steppe.state.table.RowHash;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The message of a report as a field of its allocation, and as the key-value row of level 4. */
final class AllocationFieldsTest {
    private static final Job WEB = StateSamples.job("web", 2, 100);
    private static final Fields OOM = Fields.NONE.with(AllocationFields.MESSAGE, "oom");

    private FsmWorld world = new FsmWorld();
    private AllocationId first = new AllocationId(0, 0);
    private AllocationId second = first;

    @Test
    void aMessageChangesHashAndSizeButNoKeyAndNoEarlierView() throws OperatingFault {
        runAtLevel(5);
        report(first, ClientStatus.RUNNING, "a");
        StateView before = world.view();

        report(first, ClientStatus.RUNNING, "x".repeat(1_001));

        StateView view = world.view();
        assertEquals("a", before.reportMessage(first));
        assertNotEquals(before.stateHash(), view.stateHash());
        assertEquals(1_000, view.sizeBytes() - before.sizeBytes());
        assertEquals(before.keyValuesIndex(), view.keyValuesIndex());
        for (StateView same :
                List.of(view, restored(view), StateStore.continuing(view).view())) {
            assertEquals("x".repeat(1_001), same.reportMessage(first));
            assertEquals(Fields.NONE, same.allocationFields(second));
            assertEquals(view.stateHash(), same.stateHash());
        }
    }

    @Test
    void theNoteOfADroppedMessageIsSharedAlsoAfterARestore() throws OperatingFault {
        runAtLevel(5);
        report(first, ClientStatus.RUNNING, "");
        report(second, ClientStatus.RUNNING, "");
        long sizeBytes = world.view().sizeBytes();

        report(first, ClientStatus.RUNNING, ReportMessages.DROPPED);
        report(second, ClientStatus.RUNNING, ReportMessages.DROPPED);

        assertEquals(16, world.view().sizeBytes() - sizeBytes);
        StateView restored = restored(world.view());
        assertSame(restored.allocationFields(first), restored.allocationFields(second));
    }

    @Test
    void aMessageOfLevel4IsReadUntilAnotherReplacesIt() {
        runAtLevel(4);
        report(first, ClientStatus.RUNNING, "old");
        report(second, ClientStatus.RUNNING, "kept");
        assertEquals(Fields.NONE, world.view().allocationFields(first));
        world.apply(new Command.RaiseLevel(5));

        report(first, ClientStatus.FAILED, "oom");

        StateView view = world.view();
        assertEquals(OOM, view.allocationFields(first));
        assertNull(Tables.REPORT_MESSAGES.stored(view, first));
        assertEquals(List.of("oom", "kept"), List.of(view.reportMessage(first), view.reportMessage(second)));
    }

    @Test
    void fieldsLeaveWithTheirAllocation() throws OperatingFault {
        runAtLevel(5);
        world.apply(new Command.StopJob(WEB.key()));
        report(first, ClientStatus.COMPLETE, "x".repeat(4_000));
        long sizeBytes = world.view().sizeBytes();

        Cutoffs all = new Cutoffs(100, 100, 100, 100, 100);
        world.apply(new Command.Collect(all, List.of(), List.of(first), List.of(), List.of(), List.of()));

        StateView view = world.view();
        assertNull(view.allocation(first));
        assertTrue(view.sizeBytes() < sizeBytes - 4_000);
        assertEquals(view.stateHash(), restored(view).stateHash());
    }

    @Test
    void keepsTheGoldenRecordOfAnImageAndTheHashOfARow() throws OperatingFault {
        runAtLevel(5);
        report(second, ClientStatus.RUNNING, "oom");

        String image = HexFormat.of().formatHex(ImageBytes.of(new StateImage(world.view())));

        assertEquals("07000000", image.substring(10, 18), "the format");
        assertTrue(image.contains("130c000000" + "0682808001" + "020208066f6f6d"), image);
        assertEquals(-5_815_723_120_901_929_692L, RowHash.of(new AllocationId(1, 2), OOM));
    }

    private void runAtLevel(int level) {
        world = FsmWorld.atLevel(level);
        world.nodes(StateSamples.node("n1", 1_000));
        world.runAll(WEB, "n1");
        List<Allocation> rows = world.view().allocationsOfJob(WEB.key());
        first = rows.get(0).id();
        second = rows.get(1).id();
    }

    private void report(AllocationId id, ClientStatus status, String message) {
        world.apply(
                Command.Report.of("n1", List.of(new ReportItem(id, status, Health.UNKNOWN).withMessage(message))),
                CommandOutcome.Done.class);
    }

    private static StateView restored(StateView view) throws OperatingFault {
        StateImageReader reader = new StateImageReader(ImageBytes.source(ImageBytes.of(new StateImage(view)), 50));
        StateStore store = new StateStore();
        store.become(reader.read(), reader.index(), reader.logTimeMs());
        return store.view();
    }
}
