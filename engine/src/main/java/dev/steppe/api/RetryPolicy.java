package dev.steppe.api;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import dev.steppe.base.Required;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * How often a task is tried again after a failure, and how soon. A task whose worker is lost runs again at once, and
 * uses up no retry. Immutable.
 */
public final class RetryPolicy {
    private static final int COUNT_MAX = 100;
    private static final Duration DELAY_MAX = Duration.ofDays(7);
    private static final RetryPolicy NONE = new RetryPolicy(0, Duration.ZERO, Duration.ZERO);

    private final int count;
    private final Duration firstDelay;
    private final Duration maxDelay;

    private RetryPolicy(int count, Duration firstDelay, Duration maxDelay) {
        if (count < 0 || count > COUNT_MAX) {
            throw new IllegalArgumentException("a task can have 0 to " + COUNT_MAX + " retries, not " + count);
        } else if (firstDelay.isNegative() || maxDelay.compareTo(DELAY_MAX) > 0) {
            throw new IllegalArgumentException("the delay of a retry must be between 0 and 7 days, not "
                    + (firstDelay.isNegative() ? firstDelay : maxDelay));
        } else if (maxDelay.compareTo(firstDelay) < 0) {
            throw new IllegalArgumentException(
                    "the longest delay, " + maxDelay + ", must be at least the first, " + firstDelay);
        }
        this.count = count;
        this.firstDelay = firstDelay;
        this.maxDelay = maxDelay;
    }

    /** A policy without retries. */
    public static RetryPolicy none() {
        return NONE;
    }

    /** Up to {@code count} further attempts, at most 100, each {@code eachDelay} after the failure before. */
    public static RetryPolicy fixed(int count, Duration eachDelay) {
        return new RetryPolicy(count, Required.value("eachDelay", eachDelay), eachDelay);
    }

    /**
     * Up to {@code count} further attempts, at most 100, with a delay that doubles up to {@code maxDelay}. The delay
     * then begins anew after an attempt that has run for longer than {@code maxDelay}.
     */
    public static RetryPolicy exponential(int count, Duration firstDelay, Duration maxDelay) {
        if (Required.value("firstDelay", firstDelay).toMillis() == 0) {
            throw new IllegalArgumentException("a delay that doubles must begin with at least 1 ms");
        }
        return new RetryPolicy(count, firstDelay, Required.value("maxDelay", maxDelay));
    }

    /** The number of attempts after the first. */
    public int count() {
        return count;
    }

    /** The delay before the second attempt. */
    public Duration firstDelay() {
        return firstDelay;
    }

    /** The longest delay. */
    public Duration maxDelay() {
        return maxDelay;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof RetryPolicy that
                && count == that.count
                && firstDelay.equals(that.firstDelay)
                && maxDelay.equals(that.maxDelay);
    }

    @Override
    public int hashCode() {
        return Objects.hash(count, firstDelay, maxDelay);
    }

    @Override
    public String toString() {
        return count + " retries after " + firstDelay + (firstDelay.equals(maxDelay) ? "" : " to " + maxDelay);
    }

    /** The delays are text, since Jackson needs a module for a {@link Duration}. */
    record Json(int count, String firstDelay, String maxDelay) {}

    @JsonValue
    Json toJson() {
        return new Json(count, firstDelay.toString(), maxDelay.toString());
    }

    @JsonCreator
    static RetryPolicy fromJson(Json json) {
        return new RetryPolicy(json.count(), Duration.parse(json.firstDelay()), Duration.parse(json.maxDelay()));
    }
}
