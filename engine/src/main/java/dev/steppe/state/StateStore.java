package dev.steppe.state;

import dev.steppe.base.Invariant;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.time.Epoch;
import dev.steppe.model.time.LogShift;
import dev.steppe.model.time.Timeline;
import java.util.function.Predicate;

/**
 * The state of one region: the running transaction and the last committed view. Owned by the apply agent; any thread
 * may read the views. Starts empty at index 0.
 */
public final class StateStore {
    /**
     * Ordinals are reassigned without gaps once a table has assigned this many, long before it runs out of its 2^31.
     */
    private static final int ORDINALS_MAX = 1 << 28;

    private StateTx tx = new StateTx();
    private Timeline timeline = Timeline.NONE;
    private StateView view;
    /**
     * Whether the timeline is never pruned. Dropping marks costs O(rows) for each hour of log time, and a simulation
     * may cover thousands of hours.
     */
    private boolean keepsAllMarks;

    /** An empty state at the newest level. */
    public StateStore() {
        this(ApplyRule.NEWEST_LEVEL);
    }

    private StateStore(int level) {
        tx.putLevel(level);
        tx.endEntry(0);
        view = new StateView(0, 0, tx.endBatch(0), tx, timeline);
    }

    /** The state before the first entry of a log: empty, and at level 0 until an entry raises it. */
    public static StateStore ofEmptyLog() {
        return new StateStore(0);
    }

    /**
     * A state that continues from {@code view}, although later views of its own store exist. The next journal has the
     * changes since that view. Costs O(rows).
     */
    public static StateStore continuing(StateView view) {
        StateStore store = ofEmptyLog();
        store.become(StateLoader.of(view), view.index(), view.logTimeMs());
        return store;
    }

    /**
     * A state in which any one thread can simulate what may follow {@code view}, and which writes to nothing that the
     * view shares. It has the settings, nodes and key-values, the open evaluations that {@code isKept} accepts, and the
     * jobs that have such an evaluation or an allocation on a node. Its indexes and times are those of the view,
     * without a shift. The cost depends on these rows, and not on the ended jobs or the key-values.
     */
    public static StateStore ofWorkUnderWay(StateView view, Predicate<Evaluation> isKept) {
        StateStore store = ofEmptyLog();
        store.become(StateLoader.ofWorkUnderWay(view, isKept), view.index(), view.logTimeMs());
        store.keepsAllMarks = true;
        return store;
    }

    /** The running transaction; there is always one. */
    public StateTx tx() {
        return tx;
    }

    /** The last view committed. */
    public StateView view() {
        return view;
    }

    /** The last view with another timeline. The running transaction must have written nothing. */
    public StateView viewWith(Timeline other) {
        return new StateView(view.index(), view.logTimeMs(), view.journal(), tx, other);
    }

    /** Records the time of an entry that was applied. Costs O(rows) once an hour. */
    public void recordTime(long index, long logTimeMs) {
        timeline = TimelineRecorder.withEntry(timeline, keepsAllMarks ? null : tx, index, logTimeMs);
    }

    /** Sets the shift with which later entries are applied. */
    public void putShift(LogShift shift) {
        tx.writableSettings().put(shift);
    }

    /** Begins an epoch with the entry that is being applied. */
    public void begin(Epoch epoch) {
        timeline = TimelineRecorder.withEpoch(timeline, tx, epoch);
    }

    /**
     * Commits the transaction at entry {@code index} and begins the next one. Costs O(changed rows); once in 268
     * million new rows, O(rows).
     *
     * @param index last entry contained; never below that of the previous view
     * @param logTimeMs log time of that entry, milliseconds; never below that of the previous view
     * @return the new view, which any thread may read
     */
    public StateView commit(long index, long logTimeMs) {
        if (index < view.index()) {
            throw Invariant.broken("the index of the state decreased: index, previous index", index, view.index());
        }
        if (logTimeMs < view.logTimeMs()) {
            throw Invariant.broken("the log time decreased: ms, previous ms", logTimeMs, view.logTimeMs());
        }
        tx.endEntry(index);
        Journal journal = tx.endBatch(view.index());
        view = new StateView(index, logTimeMs, journal, tx, timeline);
        if (tx.hasMostlyGaps(ORDINALS_MAX)) {
            tx = StateLoader.of(view).tx();
            tx.forgetBatch(view.tableIndexes());
            // The journal stays valid: it has ids, and the ordinals of nodes, which have no gaps.
            view = new StateView(index, logTimeMs, journal, tx, timeline);
        }
        return view;
    }

    /**
     * Replaces the state with a loaded one. Its journal begins at its own index, so that readers of older views read
     * everything again.
     *
     * @param index last entry contained; never below that of the previous view
     * @param logTimeMs log time of that entry, milliseconds
     */
    public void become(StateLoader loader, long index, long logTimeMs) {
        if (index < view.index() || logTimeMs < view.logTimeMs()) {
            throw Invariant.broken(
                    "an older state would replace a newer one: index, index before", index, view.index());
        }
        tx = loader.tx();
        tx.forgetBatch(loader.tableIndexes(index));
        timeline = loader.timeline();
        view = new StateView(index, logTimeMs, tx.endBatch(index), tx, timeline);
    }
}
