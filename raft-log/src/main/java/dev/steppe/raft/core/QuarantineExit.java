package dev.steppe.raft.core;

/**
 * Decides when a quarantined member may count again. Its directory may have lost entries that it acknowledged, and
 * votes.
 *
 * <p>Why forcing the log up to a floor is sufficient: a leader L of term t first learns the member's present
 * incarnation, then starts a round that a majority of others confirms (L is then settled for this incarnation), and
 * only then sends its commit index, the floor. Anything that a majority forced with a former incarnation of this member
 * in a term after t was also forced by one of the members that confirmed the round, and that member would have replied
 * with the later term; so there is no such entry. L has everything committed in earlier terms by the usual rule,
 * because the votes and acknowledgements of the former incarnation were true when they were given. Anything that L
 * committed itself by counting the former incarnation is below the floor, because L stopped counting it when it learned
 * of the present one. So a member that has forced L's log up to the floor has everything that it may ever have helped
 * to commit, and its vote in term t belongs to L.
 *
 * <p>One danger remains: a vote of the former incarnation for a term after t may still be on its way to its candidate.
 * A candidate counts votes for no longer than the longest election time-out, so a damaged member waits for two of them
 * before it counts again.
 */
final class QuarantineExit {
    private final long earliestNs;
    private long floorTerm;
    private long floorIndex = -1;

    /** Creates the exit rule for a member that may count no earlier than {@code earliestNs}. */
    QuarantineExit(long earliestNs) {
        this.earliestNs = earliestNs;
    }

    /** An independent copy. */
    QuarantineExit copy() {
        QuarantineExit copy = new QuarantineExit(earliestNs);
        copy.floorTerm = floorTerm;
        copy.floorIndex = floorIndex;
        return copy;
    }

    /** Records the {@code commitIndex} of the leader of {@code term}, which is settled for this incarnation. */
    void settled(long term, long commitIndex) {
        if (term != floorTerm) {
            floorTerm = term;
            floorIndex = commitIndex;
        }
    }

    /**
     * Whether the member may count again, having forced the log of the leader of {@code term} up to {@code matchIndex}.
     */
    boolean isComplete(long term, long matchIndex, long nowNs) {
        return term == floorTerm && floorIndex >= 0 && matchIndex >= floorIndex && nowNs >= earliestNs;
    }

    /** Folds all fields into {@code hash}. */
    long fold(long hash) {
        return StateHash.fold(StateHash.fold(StateHash.fold(hash, floorTerm), floorIndex), earliestNs);
    }
}
