package dev.steppe.model.config;

import java.time.Duration;

/**
 * When a waiting job holds the capacity that it needs ({@code engine/docs/jobs/queue.md#reservations}). A setting of
 * the region and of a node pool.
 *
 * @param afterMs a job that has waited for this long holds capacity against all jobs behind it; {@link #NEVER} = none
 *     does
 * @param byPriority whether a job holds capacity from the start against jobs of lower priority, and against namespaces
 *     with a larger share, where it waits for batch allocations only
 */
public record ReservationConfig(long afterMs, boolean byPriority) {
    /** The value of {@link #afterMs} with which waiting reserves nothing. */
    public static final long NEVER = -1;

    /** The longest wait that can be set: a year. */
    public static final long AFTER_MAX_MS = 365L * 24 * 60 * 60 * 1_000;

    /** No job holds nodes. Regions that were created by a release without reservations begin with this. */
    public static final ReservationConfig OFF = new ReservationConfig(NEVER, false);

    /** Jobs hold nodes by priority and by share, but never because they have waited. */
    public static final ReservationConfig BY_PRIORITY = new ReservationConfig(NEVER, true);

    /**
     * What a new region begins with: by priority, and after eight hours, when a job also stops yielding to
     * {@linkplain QueuePolicy#DEFAULT smaller ones}.
     */
    public static final ReservationConfig DEFAULT = after(Duration.ofHours(8));

    /** Refuses a time out of range. */
    public ReservationConfig {
        if (afterMs < NEVER || afterMs > AFTER_MAX_MS) {
            throw new IllegalArgumentException(
                    "a job reserves nodes after 0 to 365 days, or never: " + afterMs + " ms");
        }
    }

    /** Reserves by priority, and after a job has waited for {@code wait}. */
    public static ReservationConfig after(Duration wait) {
        if (wait.isNegative()) {
            throw new IllegalArgumentException("the wait before a reservation must not be negative: " + wait);
        }
        return new ReservationConfig(wait.toMillis(), true);
    }
}
