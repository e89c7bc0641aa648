package dev.steppe.server;

import dev.steppe.state.Journal;
import dev.steppe.state.StateView;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The views that a listener has not seen yet: the newest one, and the journals since the first. The apply agent adds,
 * the listener's thread takes; neither waits for the other. Beyond {@link #ROWS_MAX} changed rows the journals are
 * dropped, so that a listener that never returns costs no more memory.
 */
final class MissedViews {
    /** The most changed rows whose journals are kept: about 10 MB of references and ids. */
    static final int ROWS_MAX = 1 << 18;

    private final AtomicReference<@Nullable Missed> missed = new AtomicReference<>();

    /**
     * What was missed.
     *
     * @param sinceIndex the journals have every change after this index; {@link Long#MAX_VALUE} if they were dropped
     * @param journals newest first; null if they were dropped
     */
    record Missed(
            StateView newest, long sinceIndex, @Nullable Link journals, int rowCount) {}

    /** A journal and the one before it. */
    record Link(Journal journal, @Nullable Link before) {}

    boolean isEmpty() {
        return missed.get() == null;
    }

    /** Everything added since the last call; null if that is nothing. */
    @Nullable
    Missed take() {
        return missed.getAndSet(null);
    }

    /** Adds a view. On the apply agent. */
    void add(StateView view) {
        Missed before;
        do {
            before = missed.get();
        } while (!missed.compareAndSet(before, with(before, view)));
    }

    private static Missed with(@Nullable Missed before, StateView view) {
        Journal journal = view.journal();
        if (before == null || before.newest().index() != journal.sinceIndex()) {
            return new Missed(view, journal.sinceIndex(), new Link(journal, null), 1 + journal.rowCount());
        }
        int rowCount = before.rowCount() + 1 + journal.rowCount();
        return before.journals() == null || rowCount > ROWS_MAX
                ? new Missed(view, Long.MAX_VALUE, null, 0)
                : new Missed(view, before.sinceIndex(), new Link(journal, before.journals()), rowCount);
    }
}
