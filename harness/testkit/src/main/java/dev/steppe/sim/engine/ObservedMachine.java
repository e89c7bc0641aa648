package dev.steppe.sim.engine;

import dev.steppe.base.OperatingFault;
import dev.steppe.command.CommandOutcome;
import dev.steppe.fsm.EngineFsm;
import dev.steppe.raft.api.machine.EntryPosition;
import dev.steppe.raft.api.machine.SnapshotImage;
import dev.steppe.raft.api.machine.SnapshotSource;
import dev.steppe.raft.api.machine.StateMachine;
import java.util.OptionalLong;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** The state machine of a server, whose entries and outcomes also go to the {@link ReferenceReplica}. */
record ObservedMachine(EngineFsm fsm, EngineWorld world, int newestLevel) implements StateMachine<CommandOutcome> {
    @Override
    public CommandOutcome apply(EntryPosition at, DirectBuffer buffer, int offset, int length) {
        CommandOutcome outcome = fsm.apply(at, buffer, offset, length);
        world.reference().applied(at, new UnsafeBuffer(buffer, offset, length), outcome);
        return outcome;
    }

    @Override
    public void applied(long index, long logTimeMs) {
        fsm.applied(index, logTimeMs);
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
    public SnapshotImage capture() {
        return fsm.capture();
    }

    @Override
    public void restore(SnapshotSource source) throws OperatingFault {
        world.findings().met(EngineMark.STATE_RESTORED);
        fsm.restore(source);
    }
}
