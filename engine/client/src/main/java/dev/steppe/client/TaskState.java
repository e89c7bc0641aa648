package dev.steppe.client;

import dev.steppe.base.Api;
import java.util.List;

/**
 * The state of one task.
 *
 * @param failed whether it ended without success; stays false while it may be restarted
 * @param restarts how often it was started again
 * @param lastRestartMs wall clock; 0 = never
 * @param startedAtMs wall clock of the latest start; 0 = never
 * @param finishedAtMs wall clock; 0 while it is not dead
 * @param events the latest ten, oldest first
 */
@Api
public record TaskState(
        Phase phase,
        boolean failed,
        int restarts,
        long lastRestartMs,
        long startedAtMs,
        long finishedAtMs,
        List<TaskEvent> events) {
    /** Takes a copy. */
    public TaskState {
        events = List.copyOf(events);
    }

    /** Whether a task runs. */
    public enum Phase {
        /** Not started yet, or about to be started again. */
        PENDING,
        RUNNING,
        /** Ended for good. */
        DEAD
    }
}
