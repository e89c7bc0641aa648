package dev.steppe.raft.core;

/**
 * Chooses the shortest election time-out from a leader's measured broadcast times. Increases it at once when broadcasts
 * come too close to it; decreases it slowly, by at least half at a time, and only with enough measurements. Too long a
 * time-out costs one outage of that length; too short a one costs the leadership again and again.
 *
 * <p>Stateless.
 *
 * @param lowestNs lower bound of the result
 * @param highestNs upper bound of the result
 */
public record ElectionTimeoutRule(long lowestNs, long highestNs) {
    /** Smallest ratio of time-out to broadcast time. */
    private static final long BROADCASTS = 10;
    /** With fewer measurements there is no meaningful p99.9, and the time-out is not decreased. */
    private static final long ENOUGH_COUNT = 1_000;

    private static final long MS = 1_000_000;

    /** Refuses invalid bounds. */
    public ElectionTimeoutRule {
        if (lowestNs < 1 || highestNs < lowestNs) {
            throw new IllegalArgumentException(
                    "bounds must satisfy 1 <= lowest <= highest: " + lowestNs + ", " + highestNs);
        }
    }

    /**
     * The new time-out in nanoseconds, within the bounds.
     *
     * @param currentNs the time-out in use
     * @param broadcast append to quorum, measured while this member led
     * @param mayFall whether enough time has passed since the last decrease
     */
    public long chosenNs(long currentNs, Latency broadcast, boolean mayFall) {
        long currentBoundedNs = bounded(currentNs);
        long requestedNs = Math.min(broadcast.p999Ns(), LatencyWindows.LONGEST_NS) * BROADCASTS;
        long neededNs = bounded(requestedNs + (MS - requestedNs % MS) % MS);
        if (neededNs >= currentBoundedNs) {
            return neededNs;
        }
        boolean isEnough = mayFall && broadcast.count() >= ENOUGH_COUNT;
        // A small decrease is not worth an hour in which members use different values.
        boolean isMuchLess = neededNs <= currentBoundedNs / 2 || neededNs == lowestNs;
        return isEnough && isMuchLess ? Math.max(neededNs, currentBoundedNs / 2) : currentBoundedNs;
    }

    private long bounded(long wantedNs) {
        return Math.min(Math.max(wantedNs, lowestNs), highestNs);
    }
}
