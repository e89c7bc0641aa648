package dev.steppe.model.job.need;

import dev.steppe.base.Required;

/**
 * When a task runs ({@code engine/docs/reference/feasibility.md#resources-of-a-group}).
 *
 * @param phase position in the lifecycle of the allocation
 * @param sidecar whether a PRESTART or POSTSTART task keeps running beside the main tasks
 * @param leader whether the other tasks are stopped when it ends
 * @param killTimeoutMs time from the stop signal until it is killed
 */
public record TaskLife(Phase phase, boolean sidecar, boolean leader, long killTimeoutMs) {
    /** Refuses null. */
    public TaskLife {
        Required.value("TaskLife.phase", phase);
    }

    /** A main task with a kill timeout of 5 s. */
    public static final TaskLife MAIN = new TaskLife(Phase.MAIN, false, false, 5_000);

    /** Position of a task in the lifecycle of its allocation. */
    public enum Phase {
        PRESTART,
        MAIN,
        POSTSTART,
        POSTSTOP
    }
}
