package dev.steppe.model.config;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** How a region orders its waiting jobs of equal priority ({@code engine/docs/jobs/queue.md#order}). Immutable. */
public final class QueuePolicy {
    /** The longest time that can be set: a year. */
    public static final long TIME_MAX_MS = ReservationConfig.AFTER_MAX_MS;

    /**
     * Orders jobs by present shares, then by age. Regions that were created by a release without a policy have this.
     */
    public static final QueuePolicy NONE = builder().build();

    /**
     * What a new region begins with: small jobs go first for eight hours, and past use counts half after a day. On logs
     * of real clusters, a shorter time helps small jobs less, and a longer one makes the longest waits longer.
     */
    public static final QueuePolicy DEFAULT = builder()
            .smallFirst(Duration.ofHours(8))
            .shareHalfLife(Duration.ofDays(1))
            .build();

    private final long smallFirstMs;
    private final long shareHalfLifeMs;

    private QueuePolicy(Builder builder) {
        smallFirstMs = builder.smallFirstMs;
        shareHalfLifeMs = builder.shareHalfLifeMs;
    }

    /** The policy with these times; throws like the {@link Builder}. */
    public static QueuePolicy ofMillis(long smallFirstMs, long shareHalfLifeMs) {
        return builder()
                .smallFirst(Duration.ofMillis(smallFirstMs))
                .shareHalfLife(Duration.ofMillis(shareHalfLifeMs))
                .build();
    }

    /** A builder that begins with {@link #NONE}. */
    public static Builder builder() {
        return new Builder();
    }

    /** A builder that begins with this policy. */
    public Builder toBuilder() {
        return builder().smallFirst(Duration.ofMillis(smallFirstMs)).shareHalfLife(Duration.ofMillis(shareHalfLifeMs));
    }

    /** Small and short jobs pass a job until it has waited for this long; 0 = jobs are ordered by age. */
    public long smallFirstMs() {
        return smallFirstMs;
    }

    /** After this time, past use counts half in the share of a namespace; 0 = only present use counts. */
    public long shareHalfLifeMs() {
        return shareHalfLifeMs;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof QueuePolicy that
                && smallFirstMs == that.smallFirstMs
                && shareHalfLifeMs == that.shareHalfLifeMs;
    }

    @Override
    public int hashCode() {
        return 31 * Long.hashCode(smallFirstMs) + Long.hashCode(shareHalfLifeMs);
    }

    @Override
    public String toString() {
        return "QueuePolicy[smallFirstMs=" + smallFirstMs + ", shareHalfLifeMs=" + shareHalfLifeMs + "]";
    }

    record Json(long smallFirstMs, long shareHalfLifeMs) {}

    @JsonValue
    Json toJson() {
        return new Json(smallFirstMs, shareHalfLifeMs);
    }

    @JsonCreator
    static QueuePolicy fromJson(Json json) {
        return ofMillis(json.smallFirstMs(), json.shareHalfLifeMs());
    }

    /** Each setter throws IllegalArgumentException for a time that is negative, or longer than a year. */
    public static final class Builder {
        private long smallFirstMs;
        private long shareHalfLifeMs;

        private Builder() {}

        /** See {@link QueuePolicy#smallFirstMs}. */
        public Builder smallFirst(Duration wait) {
            smallFirstMs = checkedMs("the time for which small jobs go first", wait);
            return this;
        }

        /** See {@link QueuePolicy#shareHalfLifeMs}. */
        public Builder shareHalfLife(Duration halfLife) {
            shareHalfLifeMs = checkedMs("the half-life of shares", halfLife);
            return this;
        }

        /** The policy. */
        public QueuePolicy build() {
            return new QueuePolicy(this);
        }

        private static long checkedMs(String subject, Duration time) {
            if (time.isNegative() || time.compareTo(Duration.ofMillis(TIME_MAX_MS)) > 0) {
                throw new IllegalArgumentException(subject + " is 0 to 365 days: " + time);
            }
            return time.toMillis();
        }
    }
}
