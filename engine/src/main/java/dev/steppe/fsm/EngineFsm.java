package dev.steppe.fsm;

import dev.steppe.base.Invariant;
import dev.steppe.base.OperatingFault;
import dev.steppe.codec.CommandCodec;
import dev.steppe.codec.MalformedBytes;
import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.model.time.LogShift;
import dev.steppe.move.MoveProgress;
import dev.steppe.pipeline.RunEnds;
import dev.steppe.raft.api.machine.EntryPosition;
import dev.steppe.raft.api.machine.SnapshotImage;
import dev.steppe.raft.api.machine.SnapshotSource;
import dev.steppe.raft.api.machine.StateMachine;
import dev.steppe.state.SectionedImage;
import dev.steppe.state.StateImage;
import dev.steppe.state.StateImageReader;
import dev.steppe.state.StateLoader;
import dev.steppe.state.StateStore;
import dev.steppe.state.StateView;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;

/**
 * The replicated state machine. Owned by the apply agent. Every command that can be decoded has an outcome, which
 * depends only on the state and the entry; a committed entry that cannot be decoded is damaged or was written by a
 * newer build, and stops the server.
 */
public final class EngineFsm implements StateMachine<CommandOutcome> {
    private final CommandCodec codec = new CommandCodec();
    private final EntryPosition shifted = new EntryPosition();
    private final StateStore store;
    private final CommandHandlers handlers;
    private final HistorySink history;
    private final ReplayAudit audit;
    private final Consumer<StateView> published;
    private boolean isSnapshotRequested;
    private long workCount;

    /** An empty state at the newest level. {@code published} receives the view after each batch. */
    public EngineFsm(Consumer<StateView> published) {
        this(new StateStore(), published);
    }

    /** An empty state at the newest level. {@code history} receives the allocations that are collected. */
    public EngineFsm(Consumer<StateView> published, HistorySink history) {
        this(new StateStore(), published, history);
    }

    /** The state machine for a log from its first entry: starts at level 0, whatever this build supports. */
    public static EngineFsm ofLog(Consumer<StateView> published, HistorySink history) {
        return new EngineFsm(StateStore.ofEmptyLog(), published, history);
    }

    /** The state machine that continues from {@code store}, and from then on owns it. */
    public EngineFsm(StateStore store, Consumer<StateView> published) {
        this(store, published, HistorySink.NONE);
    }

    /** Continues from {@code store}. {@code history} receives the allocations that are collected. */
    public EngineFsm(StateStore store, Consumer<StateView> published, HistorySink history) {
        this(store, published, history, ReplayAudit.silent());
    }

    /** Continues from {@code store} on a server that replays its log; {@code audit} observes the replay. */
    public EngineFsm(StateStore store, Consumer<StateView> published, HistorySink history, ReplayAudit audit) {
        this(store, published, history, audit, true);
    }

    /**
     * A state machine that continues from {@code store} without the shortcuts for new jobs. Tests and simulations
     * compare it with the others: outcomes and states must be equal.
     */
    public static EngineFsm withoutShortcuts(StateStore store, Consumer<StateView> published) {
        return new EngineFsm(store, published, HistorySink.NONE, ReplayAudit.silent(), false);
    }

    private EngineFsm(
            StateStore store,
            Consumer<StateView> published,
            HistorySink history,
            ReplayAudit audit,
            boolean takesShortcuts) {
        this.audit = audit;
        this.store = store;
        this.published = published;
        this.history = history;
        handlers = new CommandHandlers(codec::specHash, history, store, audit.checks(), takesShortcuts);
    }

    @Override
    public CommandOutcome apply(EntryPosition at, DirectBuffer buffer, int offset, int length) {
        try {
            return apply(at, codec.decode(buffer, offset, length));
        } catch (MalformedBytes e) {
            throw Invariant.broken(
                    "entry " + at.index() + " of term " + at.term() + " cannot be decoded", e.toString());
        }
    }

    /**
     * Applies one command and returns its outcome. The handler and the outcome use the entry's position plus the
     * {@link LogShift} of the state.
     */
    public CommandOutcome apply(EntryPosition at, Command command) {
        LogShift shift = store.tx().shift();
        shifted.at(at.index() + shift.index(), at.term() + shift.term(), at.logTimeMs() + shift.logTimeMs());
        EntryTx entry = new EntryTx(store.tx(), shifted, codec::specHash);
        if (shift.fenceEndMs() != 0 && !(command instanceof Command.RaiseLevel)) {
            // The epoch is the first command that the leader derives from the restored state.
            if (!(command instanceof Command.BeginEpoch) && entry.nowMs() < shift.fenceEndMs()) {
                return entry.refused(RefusalCode.STATE_JUST_RESTORED);
            }
            store.putShift(shift.unfenced());
        }
        CommandOutcome outcome = CommandTable.of(command).apply(handlers, entry, command);
        MoveProgress.settle(entry);
        VolumeClaims.releaseNoted(entry);
        RunEnds.settle(entry);
        store.tx().endEntry(at.index() + store.tx().shift().index()); // A restore has changed the shift.
        audit.onEntry(at.index(), command, outcome, store.tx());
        isSnapshotRequested |= entry.isSnapshotRequested();
        workCount += entry.workCount();
        if (store.tx().shift().fenceEndMs() == 0) { // A restored timeline has no epoch of this log yet.
            store.recordTime(entry.index(), entry.nowMs());
        }
        return outcome;
    }

    /** Whether an entry has requested a snapshot since the last call. */
    public boolean pollSnapshotRequest() {
        boolean wasRequested = isSnapshotRequested;
        isSnapshotRequested = false;
        return wasRequested;
    }

    /**
     * The number of steps along dependencies plus the number of new evaluations, over all entries that this instance
     * has applied.
     */
    public long workCount() {
        return workCount;
    }

    /** How many plans were committed by the shortcut for single placements. */
    public long shortcutCount() {
        return handlers.plans.shortcutCount();
    }

    @Override
    public int newestLevel() {
        return ApplyRule.NEWEST_LEVEL;
    }

    @Override
    public void applied(long index, long logTimeMs) {
        audit.onApplied(index);
        LogShift shift = store.tx().shift();
        published.accept(store.commit(index + shift.index(), logTimeMs + shift.logTimeMs()));
    }

    @Override
    public long stateHash() {
        return store.tx().stateHash();
    }

    @Override
    public SnapshotImage capture() {
        StateView view = store.view();
        if (view.stateHash() != stateHash()) {
            throw Invariant.broken(
                    "a snapshot was captured before the applied state was published: index", view.index());
        }
        return imageOf(view);
    }

    /** An image of {@code view}, with everything that the history has received so far. O(1). */
    public SnapshotImage imageOf(StateView view) {
        StateImage state = new StateImage(view);
        SnapshotImage past = history.capture();
        return past == null ? state : new SectionedImage(state, past);
    }

    @Override
    public void restore(SnapshotSource source) throws OperatingFault {
        audit.forget();
        StateImageReader reader = new StateImageReader(source);
        StateLoader loader = reader.read();
        store.become(loader, reader.index(), reader.logTimeMs());
        history.restore(reader.history());
    }
}
