package dev.steppe.model.placement;

import dev.steppe.base.Required;

/** An allocation leaves its node for another: its successor is placed there under the same name. */
public record Move(Allocation.Slot slot, String fromNodeId, String toNodeId) {
    /** Refuses null. */
    public Move {
        Required.value("Move.slot", slot);
        Required.value("Move.fromNodeId", fromNodeId);
        Required.value("Move.toNodeId", toNodeId);
    }

    /** In words: {@code web.server[2]: n1 -> n7}. */
    @Override
    public String toString() {
        return slot.name() + ": " + fromNodeId + " -> " + toNodeId;
    }
}
