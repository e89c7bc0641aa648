package dev.steppe.leader;

import dev.steppe.state.StateView;

/**
 * The state after an entry that is appended, but may never be committed. Only the {@link EvaluationDispatcher} and the
 * planners read it: all that they derive from it becomes an entry of the same term, which is committed only together
 * with the entries before it. Any thread.
 */
final class AppendedView {
    private final StateView state;
    private final Lineage lineage;
    private volatile boolean isCommitted;

    /** Views of one lineage continue each other. In another lineage, the same index may have other rows. */
    record Lineage(long rollbackCount, long indexShift) {}

    /** {@code rollbackCount}: how often the state machine has discarded appended views before this one. */
    AppendedView(StateView state, long rollbackCount) {
        this.state = state;
        lineage = new Lineage(rollbackCount, state.shift().index());
    }

    /** The view of a log that applies only committed entries. */
    static AppendedView ofCommitted(StateView state) {
        AppendedView view = new AppendedView(state, 0);
        view.commit();
        return view;
    }

    /** The rows, which must not leave the server unless the view {@link #isCommitted}. */
    StateView uncommitted() {
        return state;
    }

    Lineage lineage() {
        return lineage;
    }

    /** Whether this view was created after {@code other}. */
    boolean isNewerThan(AppendedView other) {
        return lineage.rollbackCount == other.lineage.rollbackCount
                ? state.index() > other.state.index()
                : lineage.rollbackCount > other.lineage.rollbackCount;
    }

    /** Whether the journal of this view has all changes since {@code other}. */
    boolean follows(AppendedView other) {
        return lineage.equals(other.lineage) && state.journal().sinceIndex() == other.state.index();
    }

    boolean isCommitted() {
        return isCommitted;
    }

    /** Its entries are committed; returns the rows, which everybody may now read. On the apply agent. */
    StateView commit() {
        isCommitted = true;
        return state;
    }
}
