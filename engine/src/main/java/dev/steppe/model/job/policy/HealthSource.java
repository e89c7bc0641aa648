package dev.steppe.model.job.policy;

import java.util.Locale;

/** What determines the health of an allocation ({@code engine/docs/jobs/deployments.md#health}). */
public enum HealthSource {
    /** The client reports it healthy once all tasks run and their checks pass. */
    CHECKS,
    /** The client reports it healthy once all tasks run. */
    TASK_STATES,
    /** An operator sets it. */
    MANUAL;

    /** As written in a job file. */
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }
}
