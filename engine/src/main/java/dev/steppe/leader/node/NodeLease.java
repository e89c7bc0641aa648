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
    /** The node's silence has no consequence before this time; 0 if only the grace applies. */
    long heldUntilMs;
    /** Since when a node that is not ready is heard of again; {@link #NEVER} = it is silent, or ready. */
    long backMs = NEVER;
    /** When to look at its next status; {@link #NEVER} = it is silent, or ready. */
    long returnMs = NEVER;
    /** When this leader declared it down or disconnected; {@link #NEVER} if no view can show that any more. */
    long declaredMs = NEVER;
    /** Whether the client has reported on its allocations since the node was last lost. */
    boolean hasReported;
    /** How often the node was lost recently; {@link #lostMs} is the time of the last loss. */
    int lossCount;

    long lostMs;

    NodeLease(String nodeId, ZoneSilence.Zone zone, NodeStatus status, long nowMs, long ttlMs) {
        this.nodeId = nodeId;
        this.zone = zone;
        this.status = status;
        this.heardMs = nowMs;
        this.ttlMs = ttlMs;
    }

    /** Whether the node goes down if it falls silent. */
    boolean isCounted() {
        return status == NodeStatus.READY || status == NodeStatus.INITIALIZING;
    }

    /** Notes that the node is silent, and no longer returning. */
    void silent() {
        backMs = NEVER;
        returnMs = NEVER;
    }

    /** Counts a loss. The count of earlier losses is halved for each {@code forgivingMs} since the last of them. */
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
