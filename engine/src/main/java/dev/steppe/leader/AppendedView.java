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

    /**
     * Views of one lineage continue each other. Another lineage shares no pages, and the same index may have other
     * rows.
     */
    record Lineage(long reloadCount, long indexShift) {}

    /** {@code reloadCount}: how often the state was rolled back or loaded from a snapshot before this view. */
    AppendedView(StateView state, long reloadCount) {
        this.state = state;
        lineage = new Lineage(reloadCount, state.shift().index());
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
        return lineage.reloadCount == other.lineage.reloadCount
                ? state.index() > other.state.index()
                : lineage.reloadCount > other.lineage.reloadCount;
    }

    /** Whether the journal of this view has all changes since {@code other}. */
    boolean follows(AppendedView other) {
        return lineage.equals(other.lineage) && state.journal().sinceIndex() == other.state.index();
    }

    boolean isCommitted() {
        return isCommitted;
    }

    /** Marks the view as committed, and returns its rows, which everybody may now read. On the apply agent. */
    StateView commit() {
        isCommitted = true;
        return state;
    }
}
