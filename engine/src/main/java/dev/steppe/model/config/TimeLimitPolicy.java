package dev.steppe.model.config;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The default and the highest {@code max_run_duration} of the batch and sysbatch jobs of a region or a node pool
 * ({@code engine/docs/jobs/jobs.md#default-and-highest-time-limits}). Immutable.
 */
public final class TimeLimitPolicy {
    /** The longest time that can be set: a year. */
    public static final long TIME_MAX_MS = ReservationConfig.AFTER_MAX_MS;

    /** Jobs have the limits that they state. Every region begins with this. */
    public static final TimeLimitPolicy NONE = builder().build();

    private final long defaultLimitMs;
    private final long maxLimitMs;

    private TimeLimitPolicy(Builder builder) {
        defaultLimitMs = builder.defaultLimitMs;
        maxLimitMs = builder.maxLimitMs;
        if (maxLimitMs != 0 && defaultLimitMs > maxLimitMs) {
            throw new IllegalArgumentException("the default time limit " + Duration.ofMillis(defaultLimitMs)
                    + " is above the highest, " + Duration.ofMillis(maxLimitMs));
        }
    }

    /** The policy with these times; throws like the {@link Builder}. */
    public static TimeLimitPolicy ofMillis(long defaultLimitMs, long maxLimitMs) {
        return builder()
                .defaultLimit(Duration.ofMillis(defaultLimitMs))
                .maxLimit(Duration.ofMillis(maxLimitMs))
                .build();
    }

    /** A builder that begins with {@link #NONE}. */
    public static Builder builder() {
        return new Builder();
    }

    /** A builder that begins with this policy. */
    public Builder toBuilder() {
        return builder().defaultLimit(Duration.ofMillis(defaultLimitMs)).maxLimit(Duration.ofMillis(maxLimitMs));
    }

    /** The limit of a group that states none; 0 = it gets {@link #maxLimitMs}. */
    public long defaultLimitMs() {
        return defaultLimitMs;
    }

    /** A job with a higher limit is refused; 0 = a job may have any limit, or no limit. */
    public long maxLimitMs() {
        return maxLimitMs;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof TimeLimitPolicy that
                && defaultLimitMs == that.defaultLimitMs
                && maxLimitMs == that.maxLimitMs;
    }

    @Override
    public int hashCode() {
        return 31 * Long.hashCode(defaultLimitMs) + Long.hashCode(maxLimitMs);
    }

    @Override
    public String toString() {
        return "TimeLimitPolicy[defaultLimitMs=" + defaultLimitMs + ", maxLimitMs=" + maxLimitMs + "]";
    }

    record Json(long defaultLimitMs, long maxLimitMs) {}

    @JsonValue
    Json toJson() {
        return new Json(defaultLimitMs, maxLimitMs);
    }

    @JsonCreator
    static TimeLimitPolicy fromJson(Json json) {
        return ofMillis(json.defaultLimitMs(), json.maxLimitMs());
    }

    /** Each setter throws IllegalArgumentException unless its time is zero, or from a millisecond to a year. */
    public static final class Builder {
        private long defaultLimitMs;
        private long maxLimitMs;

        private Builder() {}

        /** See {@link TimeLimitPolicy#defaultLimitMs}. */
        public Builder defaultLimit(Duration limit) {
            defaultLimitMs = checkedMs("the default time limit", limit);
            return this;
        }

        /** See {@link TimeLimitPolicy#maxLimitMs}. */
        public Builder maxLimit(Duration limit) {
            maxLimitMs = checkedMs("the highest time limit", limit);
            return this;
        }

        /** The policy; throws IllegalArgumentException if the default is above the highest limit. */
        public TimeLimitPolicy build() {
            return new TimeLimitPolicy(this);
        }

        private static long checkedMs(String subject, Duration time) {
            if (time.compareTo(Duration.ofMillis(TIME_MAX_MS)) > 0
                    || (!time.isZero() && time.compareTo(Duration.ofMillis(1)) < 0)) {
                throw new IllegalArgumentException(subject + " is 1 ms to 365 days, or zero for none: " + time);
            }
            return time.toMillis();
        }
    }
}
