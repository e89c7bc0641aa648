package dev.steppe.fsm;

import dev.steppe.base.OperatingFault;
import dev.steppe.raft.api.machine.SnapshotImage;
import dev.steppe.raft.api.machine.SnapshotSource;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Receives allocations that are collected from the state. Called only by the apply agent; apply never reads from it, so
 * the state does not depend on it.
 */
public interface HistorySink {
    /** A sink that discards the allocations. */
    HistorySink NONE = new HistorySink() {
        @Override
        public void collected(List<CollectedAllocation> rows, long logTimeMs, int level) {
            // No archive is configured.
        }

        @Override
        public @Nullable SnapshotImage capture() {
            return null;
        }

        @Override
        public void restore(SnapshotSource section) {
            // The section is the archive of another server; this one keeps none.
        }
    };

    /**
     * Receives the allocations {@code rows}, possibly none, that were collected at {@code logTimeMs}. Every server gets
     * the same calls in the same order; calls after the last snapshot are repeated after a restart. The view without
     * the rows is published afterwards. May block until there is space.
     *
     * @param level the level of the state; builds of that level must be able to read the archive
     */
    void collected(List<CollectedAllocation> rows, long logTimeMs, int level);

    /** Whether the details of collected allocations are kept; otherwise apply does not look them up. */
    default boolean keepsDetails() {
        return false;
    }

    /** Whether the last {@link #restore} has left rows here that its snapshot may lack. */
    default boolean exceedsSnapshot() {
        return false;
    }

    /** Everything archived so far, as the second section of a snapshot; null = no archive. O(1). */
    @Nullable
    SnapshotImage capture();

    /**
     * Restores the archive from what {@link #capture} wrote, reading the section to its end; the section is empty if
     * the writer of the snapshot had no archive.
     */
    void restore(SnapshotSource section) throws OperatingFault;
}
