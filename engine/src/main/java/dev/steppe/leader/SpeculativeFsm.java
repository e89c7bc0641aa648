package dev.steppe.leader;

import dev.steppe.apply.ApplyTx;
import dev.steppe.base.Invariant;
import dev.steppe.base.OperatingFault;
import dev.steppe.command.CommandOutcome;
import dev.steppe.fsm.CollectedAllocation;
import dev.steppe.fsm.EngineFsm;
import dev.steppe.fsm.HistorySink;
import dev.steppe.fsm.ReplayAudit;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.raft.api.machine.EntryPosition;
import dev.steppe.raft.api.machine.SnapshotImage;
import dev.steppe.raft.api.machine.SnapshotSource;
import dev.steppe.raft.api.machine.SpeculativeStateMachine;
import dev.steppe.state.StateStore;
import dev.steppe.state.StateView;
import java.util.ArrayDeque;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Runs the {@link EngineFsm} of a server ahead of the commit index. Each view is published twice: as an
 * {@link AppendedView} at once, and as a plain view when its entries are committed. Until then, hash, snapshots and
 * history stay those of the last committed view. Owned by the apply agent.
 *
 * <p>Apply runs at most 1,024 entries ahead, and waits for the commit at any entry that is not a command. The log does
 * not wait for a plan, so a job and its plan share a force only under load.
 *
 * <p>A former leader keeps its uncommitted views, as its successor mostly commits them. Only if an entry is replaced
 * does it rebuild its state from the last committed view: tables append in place to arrays that planners may still
 * read. That takes as long as loading a snapshot, and memory for a second state. Meanwhile the server leaves elections
 * to the others. It replicates and votes, unless all its agents share one thread.
 */
final class SpeculativeFsm implements SpeculativeStateMachine<CommandOutcome> {
    private final Consumer<AppendedView> onAppended;
    private final Consumer<StateView> onCommitted;
    private final HistorySink history;
    private final int maxLevel;
    private final ReplayAudit audit;
    /** The views within the running batch of the log, which are published at its end. */
    private final ArrayDeque<Batch> unpublished = new ArrayDeque<>();

    private final ArrayDeque<Batch> uncommitted = new ArrayDeque<>();
    private final ArrayDeque<Collected> uncommittedHistory = new ArrayDeque<>();
    private Runnable onSnapshotRequested = () -> {};
    private BooleanSupplier needsEveryEntry = () -> false;
    private EngineFsm fsm;
    private StateView committed;
    private StateView newest;
    /** The uncommitted entry that is being applied; 0 = none. */
    private long applyingIndex;

    private long reloadCount;
    /** The work of the entries in the running batch. */
    private long batchWorkCount;

    private boolean isSnapshotDue;
    /** Whether the history has rows that the restored snapshot lacks; the next entry then requests a snapshot. */
    private boolean isHistoryUnsaved;

    /** {@code index} is that of the log, without the shift of the view. */
    private record Batch(long index, AppendedView view, boolean isSnapshotRequested) {}

    private record Collected(long index, List<CollectedAllocation> rows, long logTimeMs, int level) {}

    /** The state machine for a log from its first entry. */
    SpeculativeFsm(Consumer<AppendedView> onAppended, Consumer<StateView> onCommitted, HistorySink history) {
        this(onAppended, onCommitted, history, ApplyRule.NEWEST_LEVEL, ReplayAudit.silent());
    }

    /**
     * Creates a state machine that announces {@code maxLevel} as its newest level, so that no leader raises the region
     * beyond it.
     */
    SpeculativeFsm(
            Consumer<AppendedView> onAppended,
            Consumer<StateView> onCommitted,
            HistorySink history,
            int maxLevel,
            ReplayAudit audit) {
        this.maxLevel = maxLevel;
        this.audit = audit;
        this.onAppended = onAppended;
        this.onCommitted = onCommitted;
        this.history = history;
        StateStore store = StateStore.ofEmptyLog();
        committed = store.view();
        newest = committed;
        fsm = fsmOf(store);
    }

    /** Runs {@code action} whenever an entry that requests a snapshot has been committed and published. */
    void onSnapshotRequested(Runnable action) {
        onSnapshotRequested = action;
    }

    /** Creates a view for each command, not only for each batch, while {@code isNeeded} holds. */
    void publishEveryEntryWhile(BooleanSupplier isNeeded) {
        needsEveryEntry = isNeeded;
    }

    private EngineFsm fsmOf(StateStore store) {
        return new EngineFsm(store, view -> newest = view, new DeferredHistory(), audit);
    }

    @Override
    public CommandOutcome apply(EntryPosition at, DirectBuffer buffer, int offset, int length) {
        isSnapshotDue |= isHistoryUnsaved;
        isHistoryUnsaved = false;
        long workCount = fsm.workCount();
        CommandOutcome outcome = fsm.apply(at, buffer, offset, length);
        batchWorkCount += fsm.workCount() - workCount;
        if (needsEveryEntry.getAsBoolean()) {
            createView(at.index(), at.logTimeMs());
        }
        return outcome;
    }

    @Override
    public CommandOutcome applyUncommitted(EntryPosition at, DirectBuffer buffer, int offset, int length) {
        applyingIndex = at.index();
        CommandOutcome outcome = apply(at, buffer, offset, length);
        applyingIndex = 0;
        return outcome;
    }

    @Override
    public boolean isBatchFull() {
        return batchWorkCount >= ApplyTx.STEPS_MAX;
    }

    @Override
    public void appended(long index, long logTimeMs) {
        batchWorkCount = 0;
        if (unpublished.isEmpty() || unpublished.getLast().index() != index) {
            createView(index, logTimeMs);
        }
        for (Batch batch = unpublished.poll(); batch != null; batch = unpublished.poll()) {
            uncommitted.add(batch);
            onAppended.accept(batch.view());
        }
    }

    private void createView(long index, long logTimeMs) {
        fsm.applied(index, logTimeMs);
        unpublished.add(new Batch(index, new AppendedView(newest, reloadCount), fsm.pollSnapshotRequest()));
    }

    @Override
    public void applied(long index, long logTimeMs) {
        if (uncommitted.isEmpty()) {
            appended(index, logTimeMs); // These entries were committed before they were applied.
        }
        while (!uncommittedHistory.isEmpty() && uncommittedHistory.getFirst().index() <= index) {
            Collected collected = uncommittedHistory.removeFirst();
            history.collected(collected.rows(), collected.logTimeMs(), collected.level());
        }
        while (!uncommitted.isEmpty() && uncommitted.getFirst().index() <= index) {
            Batch batch = uncommitted.removeFirst();
            committed = batch.view().commit();
            onCommitted.accept(committed);
            isSnapshotDue |= batch.isSnapshotRequested();
        }
        if (isSnapshotDue && !audit.isInDoubt()) {
            isSnapshotDue = false;
            onSnapshotRequested.run();
        }
    }

    /**
     * Rebuilds the state from the last committed view. It copies every row, since tables append in place to arrays that
     * they share with older views.
     */
    @Override
    public void rollBack() {
        reloadCount++;
        discardUncommitted();
        fsm = fsmOf(StateStore.continuing(committed));
        if (fsm.stateHash() != committed.stateHash()) {
            throw Invariant.broken(
                    "the hash of a rolled-back state differs from that of the committed state: index",
                    committed.index());
        }
    }

    @Override
    public void restore(SnapshotSource source) throws OperatingFault {
        reloadCount++;
        if (!uncommitted.isEmpty()) {
            discardUncommitted();
        }
        fsm.restore(source);
        isHistoryUnsaved = history.exceedsSnapshot();
    }

    private void discardUncommitted() {
        uncommitted.clear();
        uncommittedHistory.clear();
        newest = committed;
        fsm = fsmOf(StateStore.ofEmptyLog());
    }

    @Override
    public long stateHash() {
        return uncommitted.isEmpty() ? fsm.stateHash() : committed.stateHash();
    }

    @Override
    public @Nullable SnapshotImage capture() {
        return audit.isInDoubt() ? null : fsm.imageOf(committed);
    }

    @Override
    public int newestLevel() {
        return maxLevel;
    }

    @Override
    public int hashVersion() {
        return fsm.hashVersion();
    }

    @Override
    public OptionalLong formerStateHash(int version) {
        return fsm.formerStateHash(version);
    }

    /** Holds back the allocations that uncommitted entries collect. */
    private final class DeferredHistory implements HistorySink {
        @Override
        public void collected(List<CollectedAllocation> rows, long logTimeMs, int level) {
            if (applyingIndex == 0) {
                history.collected(rows, logTimeMs, level);
            } else {
                uncommittedHistory.add(new Collected(applyingIndex, rows, logTimeMs, level));
            }
        }

        @Override
        public boolean keepsDetails() {
            return history.keepsDetails();
        }

        @Override
        public @Nullable SnapshotImage capture() {
            return history.capture();
        }

        @Override
        public void restore(SnapshotSource section) throws OperatingFault {
            history.restore(section);
        }
    }
}
