package dev.steppe.raft.api;

import java.util.List;

/**
 * Progress of this member's state machine and snapshots and, on a leader, of its followers. At most a quarter of a
 * second old; {@link RaftStatus.Indexes#applyLag()} has the number of entries that wait to be applied.
 *
 * @param followers voters and learners except the leader, in membership order; empty on a member that does not lead
 * @param applyLagMs about how long ago the oldest entry that is not applied here was committed; 0 if all are applied
 * @param snapshotFailures snapshots that failed on this member
 * @param leaderSilentMs time since the last message of a leader; 0 on a leader, -1 if none has arrived since this
 *     member started
 */
public record ProgressStatus(
        List<FollowerProgress> followers, long applyLagMs, SnapshotFailures snapshotFailures, long leaderSilentMs) {
    /** No followers, and everything is applied. */
    public static final ProgressStatus NONE = new ProgressStatus(List.of(), 0, SnapshotFailures.NONE);

    public ProgressStatus {
        followers = List.copyOf(followers);
    }

    /** Creates the status of a member that has not heard from any leader. */
    public ProgressStatus(List<FollowerProgress> followers, long applyLagMs, SnapshotFailures snapshotFailures) {
        this(followers, applyLagMs, snapshotFailures, -1);
    }

    /** How a leader replicates to a follower. */
    public enum Feeding {
        /**
         * One message at a time, until the leader knows where the two logs agree; also while the follower does not
         * answer.
         */
        PROBING,
        /** Entries are pipelined without waiting for replies. */
        REPLICATING,
        /** The leader's log no longer has the entries that the follower needs, so it is sent a snapshot. */
        SNAPSHOT
    }

    /**
     * One follower or learner, as its leader sees it.
     *
     * @param isVoter false for a learner
     * @param matchIndex last entry known to be forced on the follower; 0 until it has replied to this leader
     * @param silentMs time since its last message of any kind; -1 if none has arrived since this leader's process
     *     started
     * @param sentBytes bytes sent of the snapshot in transfer; 0 if there is none
     * @param totalBytes length of that snapshot; 0 if there is none
     * @param roundTripUs median of the latest round trips in microseconds; -1 if none was measured
     */
    public record FollowerProgress(
            int memberId,
            boolean isVoter,
            long matchIndex,
            long silentMs,
            Feeding feeding,
            long sentBytes,
            long totalBytes,
            long roundTripUs) {}

    /**
     * Snapshots that failed since this member started, its own and those received from a leader.
     *
     * @param refusedCount failed for lack of disk space; each is retried
     * @param failedCount content differed from what was written or sent
     * @param lastIndex last entry of the latest failed snapshot; 0 if there was none
     * @param lastReason a message about the latest failure; empty if there was none
     */
    public record SnapshotFailures(long refusedCount, long failedCount, long lastIndex, String lastReason) {
        /** No snapshot has failed. */
        public static final SnapshotFailures NONE = new SnapshotFailures(0, 0, 0, "");
    }
}
