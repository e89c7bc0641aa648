package dev.steppe.model.node;

import dev.steppe.base.Internal;

/**
 * The stored row of a node.
 *
 * @param ordinal position in the columns that placement scans; changes only when another node is removed
 * @param specIndex entry that last changed {@code node}; a plan carries the value that its planner read
 * @param createIndex entry that first registered it
 * @param modifyIndex entry that last changed anything of the row
 * @param eligibility whether new allocations may be placed on it
 * @param drains the drain that is under way, and the latest that ended
 */
public record NodeRow(
        Node node,
        NodeStatus status,
        int ordinal,
        long specIndex,
        long createIndex,
        long modifyIndex,
        Eligibility eligibility,
        Drains drains) {
    /** The row of a node that was never drained. */
    public NodeRow(
            Node node,
            NodeStatus status,
            int ordinal,
            long specIndex,
            long createIndex,
            long modifyIndex,
            Eligibility eligibility) {
        this(node, status, ordinal, specIndex, createIndex, modifyIndex, eligibility, Drains.NONE);
    }

    /** The row of an eligible node. */
    public NodeRow(Node node, NodeStatus status, int ordinal, long specIndex, long createIndex, long modifyIndex) {
        this(node, status, ordinal, specIndex, createIndex, modifyIndex, Eligibility.ELIGIBLE);
    }

    /** The same row with another ordinal. */
    public NodeRow at(int newOrdinal) {
        return new NodeRow(node, status, newOrdinal, specIndex, createIndex, modifyIndex, eligibility, drains);
    }

    /** Whether new allocations may be placed on it: ready and eligible. */
    public boolean isReady() {
        return status == NodeStatus.READY && eligibility == Eligibility.ELIGIBLE;
    }

    /** Whether the operator allows new allocations on a node. */
    public enum Eligibility {
        ELIGIBLE,
        /** No new allocations; existing ones stay. */
        INELIGIBLE,
        /** No new allocations, and existing ones leave ({@link NodeRow#drains()}). Then the node is ineligible. */
        DRAINING
    }

    /** Whether the node drains, or has ended a drain since {@code timeMs} of log time. */
    @Internal
    public boolean wasDrainedSince(long timeMs) {
        Drains.Ended last = drains.last();
        return eligibility == Eligibility.DRAINING || (last != null && last.endTimeMs() >= timeMs);
    }
}
