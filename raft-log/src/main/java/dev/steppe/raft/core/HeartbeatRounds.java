package dev.steppe.raft.core;

/**
 * When a leader's latest rounds were sent, and how long a confirmed round is valid as a lease. Rounds are numbered
 * consecutively; only the last {@value #KEPT_COUNT} are kept.
 */
final class HeartbeatRounds {
    private static final int KEPT_COUNT = 64;
    private static final long MILLION = 1_000_000;

    private final long[] sentNs = new long[KEPT_COUNT];
    private long lastRoundId;
    private long voidRoundId;

    /** An independent copy. */
    HeartbeatRounds copy() {
        HeartbeatRounds copy = new HeartbeatRounds();
        System.arraycopy(sentNs, 0, copy.sentNs, 0, KEPT_COUNT);
        copy.lastRoundId = lastRoundId;
        copy.voidRoundId = voidRoundId;
        return copy;
    }

    /** The next round is being sent. */
    void sent(long roundId, long nowNs) {
        lastRoundId = roundId;
        sentNs[(int) (roundId % KEPT_COUNT)] = nowNs;
    }

    /**
     * Revokes the lease of every round sent so far, because the members that confirmed such a round may differ from the
     * members that elect the next leader.
     */
    void voidLease() {
        voidRoundId = lastRoundId;
    }

    /**
     * Until when reads may be answered without a round, given that a majority has confirmed {@code roundId}; a time in
     * the past if there is no lease.
     *
     * @param toleranceNs how long a follower that heard a leader votes for nobody else
     * @param driftPpm by how many millionths of it two clocks may drift apart
     */
    long leaseEndNs(long roundId, long toleranceNs, int driftPpm) {
        if (roundId <= voidRoundId || roundId <= lastRoundId - KEPT_COUNT) {
            return Long.MIN_VALUE;
        }
        return sentNs[(int) (roundId % KEPT_COUNT)]
                + toleranceNs
                - toleranceNs / MILLION * driftPpm
                - toleranceNs % MILLION * driftPpm / MILLION
                - 1;
    }

    /** Folds all fields into {@code hash}. */
    long fold(long hash) {
        long folded = StateHash.fold(StateHash.fold(hash, lastRoundId), voidRoundId);
        for (long roundId = Math.max(1, lastRoundId - KEPT_COUNT + 1); roundId <= lastRoundId; roundId++) {
            folded = StateHash.fold(folded, sentNs[(int) (roundId % KEPT_COUNT)]);
        }
        return folded;
    }
}
