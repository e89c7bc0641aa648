package dev.steppe.leader.node;

import dev.steppe.model.config.ApplyRule;
import dev.steppe.state.StateView;

/**
 * How long nodes may be silent. The times that are not set are multiples of the interval, so that a region with short
 * heartbeats is quick in everything ({@code engine/docs/operate/nodes.md#heartbeats}).
 *
 * @param intervalMs the shortest time between two heartbeats of a node that a client is asked for
 * @param spacingNs with many nodes the time between heartbeats grows to this much for each node
 * @param graceMs how much later a heartbeat is still accepted
 * @param failoverMinMs how long a new leader waits at least for the first heartbeat of each node
 * @param isFixed whether the interval holds for any number of nodes, as it always does for the sessions of workers
 */
public record HeartbeatConfig(long intervalMs, long spacingNs, long graceMs, long failoverMinMs, boolean isFixed) {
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
        if (intervalMs < 1 || spacingNs < 1 || graceMs < 1 || failoverMinMs < 1) {
            throw new IllegalArgumentException("the times of heartbeats must be positive: " + intervalMs + " ms, "
                    + spacingNs + " ns, " + graceMs + " ms, " + failoverMinMs + " ms");
        }
        intervalMs = Math.min(intervalMs, INTERVAL_MAX_MS);
        graceMs = Math.min(graceMs, INTERVAL_MAX_MS);
    }

    /** Creates settings whose interval grows with the number of nodes. */
    public HeartbeatConfig(long intervalMs, long spacingNs, long graceMs, long failoverMinMs) {
        this(intervalMs, spacingNs, graceMs, failoverMinMs, false);
    }

    /** Creates settings with a grace of one interval, and a wait of 30 intervals after a failover. */
    public HeartbeatConfig(long intervalMs, int beatsPerSecond) {
        this(
                intervalMs,
                1_000_000_000L / beatsPerSecond,
                intervalMs,
                FAILOVER_INTERVALS * Math.min(intervalMs, INTERVAL_MAX_MS));
    }

    /** Creates settings for at most 50 heartbeats a second. */
    public static HeartbeatConfig every(long intervalMs) {
        return new HeartbeatConfig(intervalMs, BEATS_PER_SECOND);
    }

    /** A copy whose interval holds for any number of nodes. */
    public HeartbeatConfig fixed() {
        return new HeartbeatConfig(intervalMs, spacingNs, graceMs, failoverMinMs, true);
    }

    /** The longest time between two heartbeats of a node in that state. */
    public long ttlMs(StateView view) {
        return isFixed ? sessionTtlMs(view) : ttlMs(view.nodes().nodeCount());
    }

    /**
     * The longest time between two heartbeats of a worker's session. Below level 5, a member of an earlier release may
     * have promised the worker more than the interval.
     */
    long sessionTtlMs(StateView view) {
        return view.follows(ApplyRule.SESSIONS_CLOSE)
                ? intervalMs
                : ttlMs(view.nodes().nodeCount());
    }

    /** The longest time between two heartbeats of a node in a region of {@code nodeCount} nodes. */
    public long ttlMs(int nodeCount) {
        return Math.max(intervalMs, nodeCount * spacingNs / 1_000_000);
    }

    /** The lease of a worker: how long no leader declares its node down after a heartbeat, less half of the grace. */
    public long leaseMs() {
        return intervalMs + graceMs / 2;
    }

    /**
     * How long a new leader waits for the first heartbeat of each node: longer than any interval that the leader before
     * it may have told a client.
     */
    long failoverMs(int nodeCount) {
        return Math.max(failoverMinMs, 2 * ttlMs(nodeCount) + graceMs());
    }

    /** The shortest wait for a node that fell silent together with many others. */
    long holdMs() {
        return HOLD_INTERVALS * intervalMs;
    }

    /** The longest wait for a node that fell silent together with many others. */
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

    /** How long the leader waits for a returning node to report on its allocations. */
    long syncMs() {
        return SYNC_INTERVALS * intervalMs;
    }

    /** The longest pause of the leader agent that does not extend the lease of every node. */
    public long pauseMs() {
        return graceMs() / 2;
    }
}
