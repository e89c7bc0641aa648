package dev.steppe.leader;

/**
 * How long nodes may be silent. All times are multiples of the interval, so that a region with short heartbeats is
 * quick in everything ({@code engine/docs/operate/nodes.md#heartbeats}).
 *
 * @param intervalMs the shortest time between two heartbeats of a node that a client is asked for
 * @param beatsPerSecond with many nodes the time between heartbeats grows, so that the leader gets no more than this
 */
public record HeartbeatConfig(long intervalMs, int beatsPerSecond) {
    private static final int BEATS_PER_SECOND = 50;
    /** A hundred years: longer intervals mean the same, and would overflow. */
    private static final long INTERVAL_MAX_MS = 100L * 365 * 24 * 3_600_000;

    private static final int FAILOVER_INTERVALS = 30;
    private static final int HOLD_INTERVALS = 12;
    private static final int HOLD_MAX_INTERVALS = 60;
    private static final int STEADY_INTERVALS = 6;
    private static final int STEADY_MAX_INTERVALS = 360;
    private static final int SYNC_INTERVALS = 6;

    /** Refuses numbers below 1. */
    public HeartbeatConfig {
        if (intervalMs < 1 || beatsPerSecond < 1) {
            throw new IllegalArgumentException(
                    "intervalMs and beatsPerSecond must be positive: " + intervalMs + ", " + beatsPerSecond);
        }
        intervalMs = Math.min(intervalMs, INTERVAL_MAX_MS);
    }

    /** With at most 50 heartbeats a second. */
    public static HeartbeatConfig every(long intervalMs) {
        return new HeartbeatConfig(intervalMs, BEATS_PER_SECOND);
    }

    /** The longest time between two heartbeats of a node in a region of {@code nodeCount} nodes. */
    public long ttlMs(int nodeCount) {
        return Math.max(intervalMs, nodeCount * 1_000L / beatsPerSecond);
    }

    /** How much later a heartbeat is still accepted. */
    long graceMs() {
        return intervalMs;
    }

    /**
     * How long a new leader waits for the first heartbeat of each node: longer than any interval that the leader before
     * it may have told a client.
     */
    long failoverMs(int nodeCount) {
        return Math.max(FAILOVER_INTERVALS * intervalMs, 2 * ttlMs(nodeCount) + graceMs());
    }

    /** How long a node that fell silent with many others is waited for at least. */
    long holdMs() {
        return HOLD_INTERVALS * intervalMs;
    }

    /** How long it is waited for at most. */
    long holdMaxMs() {
        return HOLD_MAX_INTERVALS * intervalMs;
    }

    /**
     * How long a node that comes back must be heard before it is ready again, if it was lost {@code lossCount} times.
     */
    long steadyMs(int lossCount) {
        int doublings = Math.min(lossCount - 2, 30);
        return doublings < 0 ? 0 : Math.min((long) STEADY_INTERVALS << doublings, STEADY_MAX_INTERVALS) * intervalMs;
    }

    /** After this long without a loss, a node counts as lost half as often. */
    long forgivingMs() {
        return STEADY_MAX_INTERVALS * intervalMs;
    }

    /** How long a node that comes back with allocations is waited for to report on them. */
    long syncMs() {
        return SYNC_INTERVALS * intervalMs;
    }

    /** What a pause of the leader agent may last without being added to the time of every node. */
    long pauseMs() {
        return graceMs() / 2;
    }
}
