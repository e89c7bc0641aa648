package dev.steppe.state;

import dev.steppe.state.page.OrdinalRun;
import org.jspecify.annotations.Nullable;

/**
 * Walks the allocations in the journal of a view, each together with its state in the previous view. Creates no
 * records; the cursors that it returns must not be moved. Used by one thread.
 */
public final class AllocationChanges {

    private final StoredCursor now;
    private final StoredCursor before;
    private final long beforeIndex;

    /** Creates a walk over the journal of {@code after}, which must directly follow {@code before}. */
    public AllocationChanges(StateView before, StateView after) {
        now = after.journal().storedAllocations();
        this.before = new StoredCursor(before.allocations(), OrdinalRun.EMPTY);
        beforeIndex = before.index();
    }

    /** Moves to the next allocation; false if there is none. */
    public boolean next() {
        return now.next();
    }

    /** The allocation in the later view. */
    public AllocationCursor now() {
        return now;
    }

    /**
     * The allocation in the earlier view; null if that view does not have it. Costs a search, unless the allocation is
     * new.
     */
    public @Nullable AllocationCursor before() {
        return now.createIndex() <= beforeIndex && before.seekIdOf(now) ? before : null;
    }
}
