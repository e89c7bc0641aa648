package dev.steppe.model.job;

import java.util.Locale;

/** How long a job's allocations run, and on which nodes ({@code engine/docs/jobs/jobs.md#job-types}). */
public enum JobType {
    /** Runs until it is stopped; terminated allocations are replaced. */
    SERVICE,
    /** Runs until it succeeds. */
    BATCH,
    /** Runs on every feasible node until it is stopped. */
    SYSTEM,
    /** Runs once on every feasible node. */
    SYSBATCH;

    /** As written in a job file. */
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** SYSTEM or SYSBATCH: one allocation of each group per node instead of a count. */
    public boolean isOnEveryNode() {
        return this == SYSTEM || this == SYSBATCH;
    }

    /** BATCH or SYSBATCH: finished once it has run. */
    public boolean runsToCompletion() {
        return this == BATCH || this == SYSBATCH;
    }
}
