package dev.steppe.leader.retention;

/** The room that early collection is about to free, as admission sees it. Owned by the leader agent. */
public interface ReclaimableSpace {
    /** No room, for a retention that keeps all rows. */
    ReclaimableSpace NONE = new ReclaimableSpace() {
        @Override
        public long endedBytes() {
            return 0;
        }

        @Override
        public long possibleBytes() {
            return 0;
        }

        @Override
        public void demand() {}
    };

    /** An upper estimate of the history that this leader has seen end, and that no early pass has reached yet. */
    long endedBytes();

    /**
     * {@link #endedBytes} plus the rows that this leader has taken over and not examined yet, any of which may be
     * history.
     */
    long possibleBytes();

    /** A request waits for this room, so passes go on even if the state is below their mark. */
    void demand();
}
