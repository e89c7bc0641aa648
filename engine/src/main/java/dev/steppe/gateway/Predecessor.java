package dev.steppe.gateway;

import dev.steppe.base.Required;
import dev.steppe.model.placement.AllocationId;

/**
 * An ended or ending allocation whose ephemeral disk a replacement may take over.
 *
 * @param address where the client of its node has the HTTP API, {@code HOST:PORT}; empty if that is not known
 * @param isLost whether the servers gave it up because its node was silent
 */
public record Predecessor(AllocationId id, String nodeId, String address, boolean isLost) {
    /** Refuses null. */
    public Predecessor {
        Required.value("Predecessor.id", id);
        Required.value("Predecessor.nodeId", nodeId);
        Required.value("Predecessor.address", address);
    }
}
