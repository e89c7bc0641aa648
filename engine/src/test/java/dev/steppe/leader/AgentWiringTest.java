package dev.steppe.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.base.OperatingFault;
import dev.steppe.codec.CommandCodec;
import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.fsm.CollectedAllocation;
import dev.steppe.fsm.HistorySink;
import dev.steppe.fsm.ReplayAudit;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Opaque;
import dev.steppe.raft.api.machine.EntryPosition;
import dev.steppe.raft.api.machine.SnapshotImage;
import dev.steppe.raft.api.machine.SnapshotSource;
import dev.steppe.raft.api.machine.SpeculativeStateMachine;
import dev.steppe.server.ServerFixture;
import dev.steppe.state.ImageBytes;
import dev.steppe.state.StateImage;
import java.util.ArrayList;
import java.util.List;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The state machine that a server's wiring creates, and the views that it publishes. */
final class AgentWiringTest implements HistorySink {
    private final ManualLog log = new ManualLog(0);
    private final AgentWiring wiring = new ManualServer(log).wiring;
    private final List<String> historyCalls = new ArrayList<>();

    @ParameterizedTest
    @CsvSource({"true, 1", "false, 0"})
    void publishesAViewForEachCommandOnlyOnRequest(boolean needsEveryEntry, long sinceIndex) {
        SpeculativeStateMachine<CommandOutcome> machine = needsEveryEntry
                ? wiring.newStateMachine(HistorySink.NONE, 2, ReplayAudit.silent(), () -> true)
                : wiring.newStateMachine(HistorySink.NONE);

        apply(machine, 1);
        apply(machine, 2);
        machine.applied(2, 0);

        assertEquals(sinceIndex, wiring.published().get().journal().sinceIndex());
        assertEquals(needsEveryEntry ? 2 : ApplyRule.NEWEST_LEVEL, machine.newestLevel());
    }

    @Test
    void asksTheLogForASnapshotOfHistoryThatARestoredSnapshotLacks() throws OperatingFault {
        SpeculativeStateMachine<CommandOutcome> machine = wiring.newStateMachine(this);
        apply(machine, 1);
        machine.applied(1, 0);
        machine.restore(ImageBytes.source(ImageBytes.of(machine.capture()), 4_096));
        machine.applied(1, 0);
        assertEquals(0, log.snapshotCount);

        apply(machine, 2);
        machine.applied(2, 0);

        assertEquals(1, log.snapshotCount);
        assertEquals(2, wiring.requestedSnapshotIndex());
        assertTrue(historyCalls.contains("capture"));
    }

    @Test
    void ordersViewsByTheirReloadsAndThenByTheirIndexes() {
        AppendedView first = new AppendedView(log.view(), 0);
        log.skip(1);
        AppendedView second = new AppendedView(log.view(), 0);
        AppendedView reloaded = new AppendedView(first.uncommitted(), 1);
        List<AppendedView> views = List.of(first, second, reloaded);

        for (AppendedView view : views) {
            for (AppendedView other : views) {
                assertEquals(views.indexOf(view) > views.indexOf(other), view.isNewerThan(other));
            }
        }
        assertTrue(second.follows(first));
        assertFalse(second.follows(reloaded));
        assertFalse(second.follows(second));
    }

    @Test
    void plansInATermAboveThatOfARestoredSnapshot() throws OperatingFault {
        ManualLog saved = ManualLog.withNode();
        saved.term = 5;
        saved.register("n2");
        ManualLog restored = new ManualLog();
        ManualServer server = new ManualServer(restored);
        restored.write(new Command.StageSnapshot(1, 0, Opaque.of(ImageBytes.of(new StateImage(saved.view())))));
        restored.write(new Command.RestoreSnapshot(1, 1, 0));
        restored.write(new Command.BeginEpoch(ManualServer.ORIGIN_MS, 5));
        server.lead();

        restored.submit(ServerFixture.job(JobKey.of("web"), 1));
        server.settle();

        assertTrue(restored.view().shift().term() > 0);
        assertEquals(1, restored.view().allocationCountOf(JobKey.of("web")));
    }

    private static void apply(SpeculativeStateMachine<CommandOutcome> machine, long index) {
        ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        Command command = new Command.RegisterNodes(List.of(ServerFixture.node("n" + index)));
        machine.apply(new EntryPosition().at(index, 1, 0), buffer, 0, new CommandCodec().encode(command, buffer, 0));
    }

    @Override
    public void collected(List<CollectedAllocation> rows, long logTimeMs, int level) {
        historyCalls.add("collected");
    }

    @Override
    public boolean exceedsSnapshot() {
        return true;
    }

    @Override
    public SnapshotImage capture() {
        historyCalls.add("capture");
        return null;
    }

    @Override
    public void restore(SnapshotSource section) {
        historyCalls.add("restore");
    }
}
