package dev.steppe.model.placement;

import org.jspecify.annotations.Nullable;

/**
 * Which evaluation waits after a plan that did not place all allocations
 * ({@code engine/docs/internals/queue.md#blocked-evaluations}).
 *
 * @param blockage which changes could unblock it
 * @param nodeId the only node whose changes could; empty = any node
 * @param trigger trigger of the new blocked evaluation; null if the planned evaluation itself stays blocked, or none
 *     waits
 */
public record Waiting(Blockage blockage, String nodeId, Evaluation.@Nullable Trigger trigger) {
    /** No evaluation waits. */
    public static final Waiting NONE = new Waiting(Blockage.NONE, "", null);

    /**
     * Too many plans were rejected because of conflicts: a new evaluation tries again later, whatever capacity there
     * is.
     */
    public static final Waiting FOR_CALM = new Waiting(Blockage.NONE, "", Evaluation.Trigger.MAX_PLAN_ATTEMPTS);
}
