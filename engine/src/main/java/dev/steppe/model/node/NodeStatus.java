package dev.steppe.model.node;

/** Whether a node is alive ({@code engine/docs/operate/nodes.md#status}). */
public enum NodeStatus {
    /** Registered and sending heartbeats: may receive allocations. */
    READY,
    /** Missed its heartbeat, or was set down: its allocations are lost. */
    DOWN,
    /** Registered, but not ready for allocations yet. */
    INITIALIZING,
    /** Missed its heartbeat, and some of its allocations may still reconnect. */
    DISCONNECTED
}
