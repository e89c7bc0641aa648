package dev.steppe.model.job.policy;

import dev.steppe.base.Internal;
import dev.steppe.base.Required;

/**
 * How a group's allocations are moved, or migrated from drained nodes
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

    /**
     * The rules by which an allocation outside a deployment is healthy: each value of this block that differs from its
     * default, and otherwise the value of {@code update}. No operator sets the health of such an allocation.
     */
    @Internal
    public Update healthRules(Update update) {
        boolean isOwnSource = health != DEFAULT.health || update.health() == HealthSource.MANUAL;
        long minMs = minHealthyTimeMs == DEFAULT.minHealthyTimeMs ? update.minHealthyTimeMs() : minHealthyTimeMs;
        long deadlineMs =
                healthyDeadlineMs == DEFAULT.healthyDeadlineMs ? update.healthyDeadlineMs() : healthyDeadlineMs;
        boolean isAttainable = minMs < deadlineMs; // A mix of two valid blocks may be unattainable.
        return update.toBuilder()
                .health(isOwnSource ? health : update.health())
                .minHealthyTimeMs(isAttainable ? minMs : minHealthyTimeMs)
                .healthyDeadlineMs(isAttainable ? deadlineMs : healthyDeadlineMs)
                .build();
    }
}
