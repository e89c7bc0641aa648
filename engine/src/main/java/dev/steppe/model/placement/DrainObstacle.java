package dev.steppe.model.placement;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import dev.steppe.base.Internal;
import dev.steppe.model.reason.CodedReason;

/** Why an allocation is still on a draining node ({@code engine/docs/operate/nodes.md#draining}). Immutable. */
public final class DrainObstacle {
    private final AllocationId allocation;
    private final Allocation.Slot slot;
    private final CodedReason reason;

    @Internal
    public DrainObstacle(AllocationId allocation, Allocation.Slot slot, CodedReason reason) {
        this.allocation = allocation;
        this.slot = slot;
        this.reason = reason;
    }

    public AllocationId allocation() {
        return allocation;
    }

    public Allocation.Slot slot() {
        return slot;
    }

    /** What the allocation waits for, in words. */
    public String reason() {
        return reason.text();
    }

    /** The reason as a code. JSON has only the text. */
    public CodedReason codedReason() {
        return reason;
    }

    @Override
    public String toString() {
        return slot.name() + ": " + reason;
    }

    record Json(AllocationId allocation, Allocation.Slot slot, String reason) {}

    @JsonValue
    Json toJson() {
        return new Json(allocation, slot, reason());
    }

    @JsonCreator
    static DrainObstacle fromJson(Json json) {
        return new DrainObstacle(json.allocation(), json.slot(), CodedReason.ofText(json.reason()));
    }
}
