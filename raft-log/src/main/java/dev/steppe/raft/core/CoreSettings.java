package dev.steppe.raft.core;

import dev.steppe.raft.quorum.Membership;

/**
 * Fixed settings of one core.
 *
 * @param memberId id of this member; it need not belong to the group (yet, or any more)
 * @param directoryId id of this member's data directory
 * @param incarnation increases with each start from one directory; at least 1
 * @param times time-outs
 * @param inFlightMaxBytes most bytes of entries in flight to one follower; one message may always be in flight. A chunk
 *     of a snapshot is at most a quarter of it and at most {@value #CHUNK_MAX_BYTES} bytes
 * @param maxClockDriftPpm {@link #NO_LEASE}, or by how many millionths two clocks of the group may drift apart within
 *     one election time-out. With a drift, a leader holds a lease and answers reads without a heartbeat round. The
 *     lease starts when a round that a majority confirms was sent, and lasts for the shortest time-out minus the drift.
 *     This is linearizable only if no clock of the group drifts further and all members have a drift configured. A
 *     process that was paused is safe if its next step gets the current time; a clock that was stopped is safe if the
 *     core is informed first ({@link RaftInput.Signal#SUSPENDED}). Members may have different time-outs: the shortest
 *     one reported to the leader counts ({@link RaftInput.ElectionTimeoutReported}). A member that restarts with a
 *     shorter one and is cut off from the leader from the start cannot report it
 */
public record CoreSettings(
        int memberId, long directoryId, long incarnation, Times times, int inFlightMaxBytes, int maxClockDriftPpm) {
    /** No member. */
    public static final int NOBODY = -1;

    /** Every read is confirmed by a round. */
    public static final int NO_LEASE = -1;

    /** Longest chunk of a snapshot in one message. */
    public static final int CHUNK_MAX_BYTES = 256 * 1024;

    private static final int MILLION = 1_000_000;

    /** Refuses an invalid member, an empty window, and a drift that leaves no lease. */
    public CoreSettings {
        if (memberId < 1 || memberId > Membership.MEMBER_ID_MAX || incarnation < 1) {
            throw new IllegalArgumentException(
                    "the member id or incarnation is out of range: id " + memberId + ", incarnation " + incarnation);
        }
        if (inFlightMaxBytes < 1) {
            throw new IllegalArgumentException("bytes in flight must be positive: " + inFlightMaxBytes);
        }
        if (maxClockDriftPpm < NO_LEASE || maxClockDriftPpm >= MILLION) {
            throw new IllegalArgumentException("a drift must be below one million ppm: " + maxClockDriftPpm);
        }
    }

    /** Longest chunk of a snapshot in one message of this core. */
    public int chunkMaxBytes() {
        return Math.max(1, Math.min(CHUNK_MAX_BYTES, inFlightMaxBytes / 4));
    }

    boolean hasLease() {
        return maxClockDriftPpm != NO_LEASE;
    }

    /**
     * Time-outs in nanoseconds. Each election attempt draws a time-out between the current shortest and the longest.
     * The shortest is also how long a leader stays leader without hearing a quorum or without progress of its own log,
     * how long a follower that heard a leader refuses to vote for others, and how long an attempt to transfer
     * leadership may last.
     *
     * <p>If the shortest is chosen while the group runs ({@link RaftInput.ElectionTimeoutChosen}), members may use
     * different values for a while. Promises between members therefore never depend on the chosen value: a lease ends
     * after {@code electionMinNs}, below which no member ever goes, and votes expire after {@link #longestNs}, which
     * none exceeds. The heartbeat interval is fixed, because any member may still use {@code electionMinNs}.
     *
     * @param heartbeatNs interval of heartbeats from an idle leader
     * @param electionMinNs the shortest election time-out, or the lower bound of the chosen one
     * @param electionMaxNs the longest election time-out, exclusive; or, if the shortest is chosen, its upper bound and
     *     initial value
     * @param isChosen whether the shortest is chosen at run time; the longest is then twice the chosen one
     */
    public record Times(long heartbeatNs, long electionMinNs, long electionMaxNs, boolean isChosen) {
        /** Fixed time-outs. */
        public Times(long heartbeatNs, long electionMinNs, long electionMaxNs) {
            this(heartbeatNs, electionMinNs, electionMaxNs, false);
        }

        /** Refuses times that cannot keep a leader. */
        public Times {
            if (heartbeatNs < 1 || electionMinNs < 2 * heartbeatNs || electionMaxNs <= electionMinNs) {
                throw new IllegalArgumentException("times must satisfy 1 <= heartbeat, 2 x heartbeat <= election min"
                        + " < election max: " + heartbeatNs + ", " + electionMinNs + ", " + electionMaxNs);
            }
        }

        /** The initial shortest election time-out: the upper bound if it is chosen at run time. */
        long initialMinNs() {
            return isChosen ? electionMaxNs : electionMinNs;
        }

        /** The longest election time-out, exclusive, if the shortest is {@code minNs}. */
        long longestWith(long minNs) {
            return isChosen ? 2 * minNs : electionMaxNs;
        }

        /** The longest election time-out that any member ever uses; also how long a candidate counts votes. */
        public long longestNs() {
            return longestWith(electionMaxNs);
        }

        /** {@code wantedNs}, limited to the range of the chosen shortest election time-out. */
        public long bounded(long wantedNs) {
            return isChosen ? Math.max(electionMinNs, Math.min(electionMaxNs, wantedNs)) : electionMinNs;
        }

        /**
         * Two longest election time-outs: by then every vote of an earlier incarnation has expired, and a group whose
         * members all lost power at once would have elected a leader if possible.
         */
        long quarantineNs() {
            return 2 * longestNs();
        }
    }
}
