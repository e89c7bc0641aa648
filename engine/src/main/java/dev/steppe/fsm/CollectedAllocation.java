package dev.steppe.fsm;

import dev.steppe.model.field.Fields;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.TaskStatesRow;
import org.jspecify.annotations.Nullable;

/**
 * An allocation that has left the state, with the details that other rows held about it.
 *
 * @param nodeName empty if the node was gone already
 * @param evaluationId the evaluation that placed it; 0 if that was gone already
 * @param taskStates as its client stored them; null if it stored none
 * @param fields its optional fields
 */
public record CollectedAllocation(
        Allocation row,
        String nodeName,
        long evaluationId,
        @Nullable TaskStatesRow taskStates,
        Fields fields) {
    /** Wraps an allocation without any details. */
    public static CollectedAllocation of(Allocation row) {
        return new CollectedAllocation(row, "", 0, null, Fields.NONE);
    }

    /** Whether anything but the allocation is known. */
    public boolean hasDetails() {
        return !nodeName.isEmpty() || evaluationId != 0 || taskStates != null || !fields.isEmpty();
    }
}
