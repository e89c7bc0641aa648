package dev.steppe.raft.api;

import dev.steppe.raft.quorum.Membership;

/**
 * Status of one member at one moment.
 *
 * @param memberId the member
 * @param role its role in {@code term}
 * @param leaderId the known leader of {@code term}, -1 if none
 * @param indexes progress of the log on this member
 * @param stateHash hash of the state, and of the client sessions if there are any, at {@link Indexes#appliedIndex()}
 * @param durability whether an acknowledged command survives power loss
 * @param timing broadcast time, election time-out and time between failures
 * @param group membership, quarantine, snapshots
 * @param disk whether the disk has space for the log and snapshots
 * @param start voters that a new group still waits for
 * @param progress progress of followers, state machine and snapshots
 */
public record RaftStatus(
        int memberId,
        Role role,
        long term,
        int leaderId,
        Indexes indexes,
        long stateHash,
        Durability durability,
        TimingStatus timing,
        GroupStatus group,
        DiskStatus disk,
        StartStatus start,
        ProgressStatus progress) {

    /** Creates the status of a member whose group has started, with {@link ProgressStatus#NONE} as its progress. */
    public RaftStatus(
            int memberId,
            Role role,
            long term,
            int leaderId,
            Indexes indexes,
            long stateHash,
            Durability durability,
            TimingStatus timing,
            GroupStatus group,
            DiskStatus disk) {
        this(
                memberId,
                role,
                term,
                leaderId,
                indexes,
                stateHash,
                durability,
                timing,
                group,
                disk,
                StartStatus.BEGUN,
                ProgressStatus.NONE);
    }

    /** Creates the status of a member with enough disk space. */
    public RaftStatus(
            int memberId,
            Role role,
            long term,
            int leaderId,
            Indexes indexes,
            long stateHash,
            Durability durability,
            TimingStatus timing,
            GroupStatus group) {
        this(memberId, role, term, leaderId, indexes, stateHash, durability, timing, group, DiskStatus.ROOMY);
    }

    /**
     * Disk space for the log and snapshots.
     *
     * @param isFull no space for more log: a leader accepts no commands
     * @param isShort less space is free than the next segment and the next snapshot need; meanwhile this member keeps
     *     only its newest snapshot and the log after it, whatever {@link RaftConfig.Snapshots} says
     * @param refusedSnapshotCount snapshots that failed for lack of space since this member started; each was retried
     * @param missingBytes how much an operator must free on this disk before the member can take the snapshot that lets
     *     it truncate its log; 0 if it can do so by itself
     */
    public record DiskStatus(boolean isFull, boolean isShort, long refusedSnapshotCount, long missingBytes) {
        /** Enough space for everything. */
        public static final DiskStatus ROOMY = new DiskStatus(false, false, 0);

        /** Creates the disk status of a member that can free enough space without an operator. */
        public DiskStatus(boolean isFull, boolean isShort, long refusedSnapshotCount) {
            this(isFull, isShort, refusedSnapshotCount, 0);
        }
    }

    /**
     * The group's membership, as this member knows it, and this member's part in it.
     *
     * @param membershipIndex entry that contains {@code membership}; it may not be committed yet
     * @param isQuarantined this member neither votes nor counts until a leader has restored it
     * @param quarantinedVoterCount voters that replied to this candidate that they are quarantined; if they are a
     *     majority, the group cannot elect a leader without an operator
     * @param snapshotIndex last entry of this member's newest snapshot, 0 if there is none
     * @param firstIndex first entry still in the log
     * @param isRemoved the server was removed from the group: it is passive and harmless until it is stopped or added
     *     again
     * @param quarantineReason why this member is quarantined and what ends it; empty if it is not
     */
    public record GroupStatus(
            long membershipIndex,
            Membership membership,
            boolean isQuarantined,
            int quarantinedVoterCount,
            long snapshotIndex,
            long firstIndex,
            boolean isRemoved,
            String quarantineReason) {
        /** Creates the group status of a member that was not removed, with an empty quarantine reason. */
        public GroupStatus(
                long membershipIndex,
                Membership membership,
                boolean isQuarantined,
                int quarantinedVoterCount,
                long snapshotIndex,
                long firstIndex) {
            this(
                    membershipIndex,
                    membership,
                    isQuarantined,
                    quarantinedVoterCount,
                    snapshotIndex,
                    firstIndex,
                    false,
                    "");
        }
    }

    /** Roles of a voter (Ongaro thesis §3.3; PRE_CANDIDATE §9.6). */
    public enum Role {
        FOLLOWER,
        PRE_CANDIDATE,
        CANDIDATE,
        LEADER,
        /** Stopped by a disk fault or damaged: neither votes nor counts. */
        STOPPED
    }

    /** Whether an acknowledged command has been forced to disk on a majority. */
    public enum Durability {
        FORCED,
        UNFORCED
    }

    /** Last entry written, forced, committed and applied here; 0 = none. */
    public record Indexes(long lastIndex, long forcedIndex, long commitIndex, long appliedIndex) {
        /** Number of entries committed but not yet applied here. */
        public long applyLag() {
            return Math.max(0, commitIndex - appliedIndex);
        }
    }

    /**
     * Broadcast time, election time-out and time between failures; each must be far below the next.
     *
     * @param broadcast latest times from append to quorum, measured while this member led
     * @param electionTimeoutMs shortest election time-out now
     * @param elections elections that this member started
     * @param meanTimeBetweenLossesMs observed time per lost leader, or all observed time if none was lost
     * @param warning true while broadcast p99.9 is above a tenth of the election time-out
     */
    public record TimingStatus(
            Broadcast broadcast,
            long electionTimeoutMs,
            long elections,
            long meanTimeBetweenLossesMs,
            boolean warning) {
        /** Median of append to quorum in microseconds; 0 if nothing was measured. */
        public double broadcastP50Us() {
            return broadcast.p50Us();
        }

        /** 99th percentile of append to quorum in microseconds. */
        public double broadcastP99Us() {
            return broadcast.p99Us();
        }

        /** 99.9th percentile of append to quorum in microseconds. */
        public double broadcastP999Us() {
            return broadcast.p999Us();
        }

        /** Election time-out divided by broadcast p99.9; 0 if nothing was measured. */
        public double electionPerBroadcast() {
            return broadcast.p999Us() == 0 ? 0 : electionTimeoutMs * 1_000.0 / broadcast.p999Us();
        }

        /** Time between failures divided by the election time-out. */
        public double lossesPerElection() {
            return (double) meanTimeBetweenLossesMs / electionTimeoutMs;
        }
    }

    /** Append to quorum, microseconds; 0 if nothing was measured. */
    public record Broadcast(double p50Us, double p99Us, double p999Us) {}
}
