package dev.steppe.sim;

import dev.steppe.base.OperatingFault;
import dev.steppe.check.ClientChecker;
import dev.steppe.check.InvariantViolated;
import dev.steppe.fault.Coverage;
import dev.steppe.fault.CoverageMark;
import dev.steppe.raft.api.machine.EntryPosition;
import dev.steppe.raft.api.machine.SnapshotSource;
import dev.steppe.raft.api.machine.SpeculativeStateMachine;
import java.util.ArrayDeque;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A list that applies the commands of its own leadership before their commit. They join the list, and so meet the
 * checks of every other command, when the log reports them as committed. Checks the order of the calls (H7).
 */
final class SpeculativeListMachine extends AppendListMachine implements SpeculativeStateMachine<Long> {
    private final int memberId;
    private final Coverage coverage;
    private final ArrayDeque<Appended> uncommitted = new ArrayDeque<>();
    private final ArrayDeque<Long> batchEnds = new ArrayDeque<>();
    /** The newest command of the last rollback. */
    private @Nullable Appended discarded;

    private long ledTerm;

    SpeculativeListMachine(int memberId, ClientChecker checker, int imageBytes, Coverage coverage) {
        super(memberId, checker, imageBytes);
        this.memberId = memberId;
        this.coverage = coverage;
    }

    @Override
    public Long apply(EntryPosition at, DirectBuffer buffer, int offset, int length) {
        check(uncommitted.isEmpty(), "applies a committed command behind uncommitted ones", at.index());
        Long hash = super.apply(at, buffer, offset, length);
        boolean isBack = discarded != null && discarded.index() == at.index() && discarded.hash() == hash;
        check(!isBack, "has rolled back commands that were not replaced", at.index());
        return hash;
    }

    @Override
    public Long applyUncommitted(EntryPosition at, DirectBuffer buffer, int offset, int length) {
        check(at.term() == ledTerm, "applies an uncommitted command of another leader", at.index());
        long hashBefore =
                uncommitted.isEmpty() ? stateHash() : uncommitted.getLast().hash();
        uncommitted.add(Appended.of(hashBefore, at, buffer, offset, length));
        return uncommitted.getLast().hash();
    }

    @Override
    public void appended(long index, long logTimeMs) {
        check(!uncommitted.isEmpty() && uncommitted.getLast().index() == index, "ends a batch elsewhere", index);
        batchEnds.add(index);
    }

    @Override
    public void applied(long index, long logTimeMs) {
        check(batchEnds.isEmpty() || batchEnds.contains(index), "publishes a part of a batch", index);
        batchEnds.removeIf(end -> end <= index);
        while (!uncommitted.isEmpty() && uncommitted.getFirst().index() <= index) {
            coverage.met(ledTerm == 0 ? CoverageMark.SPECULATION_OUTLIVED_TERM : CoverageMark.SPECULATION_COMMITTED);
            add(uncommitted.removeFirst());
        }
        super.applied(index, logTimeMs);
    }

    @Override
    public void rollBack() {
        check(!uncommitted.isEmpty(), "rolls back nothing", appliedIndex());
        coverage.met(CoverageMark.SPECULATION_ROLLED_BACK);
        discarded = uncommitted.getLast();
        uncommitted.clear();
        batchEnds.clear();
    }

    @Override
    public void restore(SnapshotSource source) throws OperatingFault {
        uncommitted.clear();
        batchEnds.clear();
        super.restore(source);
    }

    @Override
    public void onLeader(long term) {
        ledTerm = term;
    }

    @Override
    public void onFollower(long term, int leaderId) {
        ledTerm = 0;
    }

    private void check(boolean holds, String what, long index) {
        if (!holds) {
            throw new InvariantViolated("H7", "member " + memberId + " " + what + ", at entry " + index);
        }
    }
}
