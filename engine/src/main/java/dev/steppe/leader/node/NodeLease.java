package dev.steppe.leader.node;

import dev.steppe.model.node.NodeStatus;

/** What a leader knows about the heartbeats of one node. Times are log time. Owned by {@link HeartbeatMonitor}. */
final class NodeLease {
    static final long NEVER = Long.MAX_VALUE;

    final String nodeId;
    ZoneSilence.Zone zone;
    int ordinal;
    NodeStatus status;
    /** The last heartbeat, the registration, or the beginning of this leadership. */
    long heardMs;
    /** The next heartbeat is expected within this time. */
    long ttlMs;
    /** Whether a worker serves the node. Such a worker stops its tasks when its own lease ends. */
    boolean hasSession;
    /** Silence has no consequence before this time; 0 = none but the grace. */
    long heldUntilMs;
    /** Since when a node that is not ready is heard of again; {@link #NEVER} = it is silent, or ready. */
    long backMs = NEVER;
    /** When to look at its next status; {@link #NEVER} = it is silent, or ready. */
    long returnMs = NEVER;
    /** When this leader declared it down or disconnected; {@link #NEVER} if no view can show that any more. */
    long declaredMs = NEVER;
    /** Whether the client has reported on its allocations since the node was last lost. */
    boolean hasReported;
    /** How often it was lost of late, and when last. */
    int lossCount;

    long lostMs;

    NodeLease(String nodeId, ZoneSilence.Zone zone, NodeStatus status, long nowMs, long ttlMs) {
        this.nodeId = nodeId;
        this.zone = zone;
        this.status = status;
        this.heardMs = nowMs;
        this.ttlMs = ttlMs;
    }

    /** Whether it is to go down when it falls silent. */
    boolean isCounted() {
        return status == NodeStatus.READY || status == NodeStatus.INITIALIZING;
    }

    /** It is not on its way back. */
    void silent() {
        backMs = NEVER;
        returnMs = NEVER;
    }

    /** Adds a loss; of the earlier ones half are forgotten after each {@code forgivingMs}. */
    void lost(long nowMs, long forgivingMs) {
        long halvings = Math.min((nowMs - lostMs) / forgivingMs, Integer.SIZE - 1);
        lossCount = (lossCount >> halvings) + 1;
        lostMs = nowMs;
    }

    /** The leader did not work for a while: that time is not held against the node. */
    void postpone(long ms) {
        heardMs += ms;
        heldUntilMs = heldUntilMs == 0 ? 0 : heldUntilMs + ms;
    }
}
