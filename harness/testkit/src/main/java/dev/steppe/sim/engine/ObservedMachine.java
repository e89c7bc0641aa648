package dev.steppe.sim.engine;

import dev.steppe.base.OperatingFault;
import dev.steppe.command.CommandOutcome;
import dev.steppe.fsm.CollectedAllocation;
import dev.steppe.fsm.HistorySink;
import dev.steppe.leader.AgentWiring;
import dev.steppe.model.placement.Allocation;
import dev.steppe.raft.api.machine.EntryPosition;
import dev.steppe.raft.api.machine.SnapshotImage;
import dev.steppe.raft.api.machine.SnapshotSource;
import dev.steppe.raft.api.machine.SpeculativeStateMachine;
import dev.steppe.state.StateView;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.BiConsumer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of a server, whose entries and outcomes also go to the {@link ReferenceReplica} once they are
 * committed. Checks that its hash and its history show nothing uncommitted (LD4).
 */
final class ObservedMachine implements SpeculativeStateMachine<CommandOutcome> {
    private final SpeculativeStateMachine<CommandOutcome> fsm;
    private final AgentWiring wiring;
    private final EngineWorld world;
    private final int newestLevel;
    private final BiConsumer<DirectBuffer, CommandOutcome> onAppliedEarly;
    private final ArrayDeque<Uncommitted> uncommitted = new ArrayDeque<>();
    /** What the history has received since the last commit. */
    private final List<Allocation> collected = new ArrayList<>();

    private long committedIndex;

    private record Uncommitted(EntryPosition at, DirectBuffer bytes, CommandOutcome outcome) {}

    ObservedMachine(
            AgentWiring wiring,
            EngineWorld world,
            int newestLevel,
            BiConsumer<DirectBuffer, CommandOutcome> onAppliedEarly) {
        this.wiring = wiring;
        this.world = world;
        this.newestLevel = newestLevel;
        this.onAppliedEarly = onAppliedEarly;
        fsm = wiring.newStateMachine(new History());
    }

    /** The production state machine. */
    SpeculativeStateMachine<CommandOutcome> fsm() {
        return fsm;
    }

    /** The last entry that the log has reported as committed. */
    long committedIndex() {
        return committedIndex;
    }

    @Override
    public CommandOutcome apply(EntryPosition at, DirectBuffer buffer, int offset, int length) {
        CommandOutcome outcome = fsm.apply(at, buffer, offset, length);
        world.reference().applied(at, new UnsafeBuffer(buffer, offset, length), outcome);
        return outcome;
    }

    @Override
    public CommandOutcome applyUncommitted(EntryPosition at, DirectBuffer buffer, int offset, int length) {
        CommandOutcome outcome = fsm.applyUncommitted(at, buffer, offset, length);
        world.findings().check(collected.isEmpty(), "LD4", "archived before the commit", collected);
        UnsafeBuffer bytes = new UnsafeBuffer(new byte[length]);
        bytes.putBytes(0, buffer, offset, length);
        uncommitted.add(new Uncommitted(new EntryPosition().at(at.index(), at.term(), at.logTimeMs()), bytes, outcome));
        onAppliedEarly.accept(bytes, outcome);
        return outcome;
    }

    @Override
    public void appended(long index, long logTimeMs) {
        fsm.appended(index, logTimeMs);
        long committedHash = wiring.published().get().stateHash();
        world.findings().check(fsm.stateHash() == committedHash, "LD4", "hashes uncommitted entries up to", index);
    }

    @Override
    public void applied(long index, long logTimeMs) {
        committedIndex = index;
        while (!uncommitted.isEmpty() && uncommitted.getFirst().at().index() <= index) {
            Uncommitted entry = uncommitted.removeFirst();
            world.reference().applied(entry.at(), entry.bytes(), entry.outcome());
        }
        fsm.applied(index, logTimeMs);
        StateView view = wiring.published().get();
        for (Allocation row : collected) {
            world.findings().check(view.allocation(row.id()) == null, "LD4", "archived before the commit", row);
        }
        collected.clear();
    }

    @Override
    public void rollBack() {
        world.findings().met(EngineMark.STATE_ROLLED_BACK);
        uncommitted.clear();
        fsm.rollBack();
    }

    @Override
    public int newestLevel() {
        return newestLevel;
    }

    @Override
    public long stateHash() {
        return fsm.stateHash();
    }

    @Override
    public int hashVersion() {
        return fsm.hashVersion();
    }

    @Override
    public OptionalLong formerStateHash(int version) {
        return fsm.formerStateHash(version);
    }

    @Override
    public @Nullable SnapshotImage capture() {
        world.findings().metIf(!uncommitted.isEmpty(), EngineMark.CAPTURED_BEHIND_APPENDED);
        return fsm.capture();
    }

    @Override
    public void restore(SnapshotSource source) throws OperatingFault {
        world.findings().met(EngineMark.STATE_RESTORED);
        uncommitted.clear();
        fsm.restore(source);
    }

    private final class History implements HistorySink {
        @Override
        public void collected(List<CollectedAllocation> rows, long logTimeMs, int level) {
            rows.forEach(row -> collected.add(row.row()));
        }

        @Override
        public @Nullable SnapshotImage capture() {
            return null;
        }

        @Override
        public void restore(SnapshotSource section) {}
    }
}
