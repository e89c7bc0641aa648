package dev.steppe.raft.core;

/**
 * The three times that determine whether a quorum is stable: broadcast time, election time-out and time between
 * failures; each must be far below the next (Raft paper §5.6).
 *
 * @param broadcast latest times from append to quorum, measured while this member led
 * @param electionTimeoutNs shortest election time-out
 * @param leaderLossCount how often this member lost a leader that it had followed
 * @param meanTimeBetweenLossesNs observed time per loss, or all observed time if there was none
 */
public record TimingReport(
        Latency broadcast, long electionTimeoutNs, long leaderLossCount, long meanTimeBetweenLossesNs) {

    /** Result of comparing broadcast time and election time-out. */
    public enum Verdict {
        OK,
        /**
         * Broadcast p99.9 is above a tenth of the election time-out: a slow disk or network may cost the leadership.
         */
        BROADCAST_SLOW
    }

    /** Compares broadcast time and election time-out. */
    public Verdict verdict() {
        return broadcast.p999Ns() > electionTimeoutNs / 10 ? Verdict.BROADCAST_SLOW : Verdict.OK;
    }
}
