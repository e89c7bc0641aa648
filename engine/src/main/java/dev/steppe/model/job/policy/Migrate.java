package dev.steppe.model.job.policy;

import dev.steppe.base.Required;

/**
 * How a group's allocations are migrated from drained nodes
 * ({@code engine/docs/internals/reconciliation.md#migration}).
 *
 * @param maxParallel how many may migrate at once
 * @param health what determines that a migrated allocation is healthy
 */
public record Migrate(int maxParallel, HealthSource health, long minHealthyTimeMs, long healthyDeadlineMs) {
    /** Refuses null. */
    public Migrate {
        Required.value("Migrate.health", health);
    }

    /** One at a time, healthy for 10 s, within 5 min. */
    public static final Migrate DEFAULT = new Migrate(1, HealthSource.CHECKS, 10_000, 300_000);
}
