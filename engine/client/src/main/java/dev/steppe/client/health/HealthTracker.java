package dev.steppe.client.health;

import dev.steppe.model.job.policy.HealthSource;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.placement.Allocation.Health;

/**
 * Decides once whether an allocation is healthy: all is well for long enough, or not soon enough. Owned by the client's
 * thread; the time is an argument.
 */
public final class HealthTracker {
    private static final long NEVER = -1;

    private final Update policy;
    private final long deadlineMs;
    private long wellSinceMs = NEVER;
    private Health health;

    /**
     * Begins to watch one allocation.
     *
     * @param nowMs when it began to be watched
     * @param start what was decided before
     */
    public HealthTracker(Update policy, long nowMs, Health start) {
        this.policy = policy;
        deadlineMs = nowMs + policy.healthyDeadlineMs();
        health = start;
    }

    public Health health() {
        return health;
    }

    public boolean needsChecks() {
        return policy.health() != HealthSource.TASK_STATES;
    }

    /**
     * Takes the present state into account.
     *
     * @param tasksRun whether every task is where it should be, with its services registered
     * @param checksPass whether every check passes
     * @param hasFailed whether a task has failed for good
     * @return milliseconds after which it must be polled again; -1 = only after a change
     */
    public long observe(boolean tasksRun, boolean checksPass, boolean hasFailed, long nowMs) {
        if (health != Health.UNKNOWN || policy.health() == HealthSource.MANUAL) {
            return NEVER;
        }
        boolean isWell = tasksRun && (checksPass || !needsChecks());
        wellSinceMs = !isWell ? NEVER : wellSinceMs == NEVER ? nowMs : wellSinceMs;
        long healthyAtMs = isWell ? wellSinceMs + policy.minHealthyTimeMs() : Long.MAX_VALUE;
        if (hasFailed || (nowMs >= deadlineMs && nowMs < healthyAtMs)) {
            health = Health.UNHEALTHY;
        } else if (nowMs >= healthyAtMs) {
            health = Health.HEALTHY;
        }
        return health == Health.UNKNOWN ? Math.min(healthyAtMs, deadlineMs) - nowMs : NEVER;
    }
}
