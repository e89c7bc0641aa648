package dev.steppe.model.job.policy;

import dev.steppe.base.Required;
import java.util.Locale;

/**
 * When a failed allocation is rescheduled ({@code engine/docs/jobs/rescheduling.md#policies}).
 *
 * @param attempts how many times within {@code intervalMs}; 0 and not unlimited = never
 * @param delayMs delay before the first attempt, 5 s and up
 * @param maxDelayMs upper bound of the delay; 0 = unbounded
 */
public record Reschedule(
        int attempts, long intervalMs, long delayMs, Growth growth, long maxDelayMs, boolean unlimited) {
    /** Refuses null. */
    public Reschedule {
        Required.value("Reschedule.growth", growth);
    }

    /**
     * Batch work that fails after this time counts all its attempts, and its tasks all their restarts, whatever their
     * intervals. It is a day, like the interval of {@link #OF_BATCH}.
     */
    public static final long LONG_RUN_MS = 86_400_000;

    /** Default of services: unlimited attempts, the first after 30 s, doubling up to an hour. */
    public static final Reschedule OF_SERVICE = new Reschedule(0, 0, 30_000, Growth.EXPONENTIAL, 3_600_000, true);

    /** Default of batch jobs: one attempt a day, after 5 s. */
    public static final Reschedule OF_BATCH = new Reschedule(1, 86_400_000, 5_000, Growth.CONSTANT, 0, false);

    /** Never reschedules. */
    public static final Reschedule NEVER = new Reschedule(0, 0, 0, Growth.CONSTANT, 0, false);

    /** How the delay grows from one attempt to the next. */
    public enum Growth {
        CONSTANT,
        EXPONENTIAL,
        FIBONACCI;

        /** As written in a job file. */
        public String text() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Whether failed allocations are ever rescheduled. */
    public boolean isEnabled() {
        return unlimited || attempts > 0;
    }
}
