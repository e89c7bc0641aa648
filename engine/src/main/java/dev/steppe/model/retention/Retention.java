package dev.steppe.model.retention;

import dev.steppe.model.placement.JsonFromValue;
import java.util.Objects;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * How long rows are kept after their last change, in milliseconds of log time
 * ({@code engine/docs/operate/garbage-collection.md#what-may-go}). They are collected up to a sixteenth of that plus
 * one interval later: see {@link Past}.
 *
 * @param intervalMs how often the leader looks for old rows; 0 = never
 * @param evaluationMs evaluations and allocations
 * @param batchMs evaluations and allocations of batch jobs that still exist
 * @param jobMs finished jobs with all their rows
 * @param deploymentMs deployments
 * @param nodeMs nodes that are down
 * @param outcomeMs the outcomes of jobs that are gone, and the jobs of a pipeline that did not succeed
 */
public record Retention(
        long intervalMs, long evaluationMs, long batchMs, long jobMs, long deploymentMs, long nodeMs, long outcomeMs) {
    private static final long MINUTE_MS = 60_000;
    private static final long HOUR_MS = 60 * MINUTE_MS;
    private static final long OUTCOME_MS = 72 * HOUR_MS;

    /** The defaults that operators expect. */
    public static final Retention DEFAULT =
            new Retention(5 * MINUTE_MS, HOUR_MS, 24 * HOUR_MS, 4 * HOUR_MS, HOUR_MS, 24 * HOUR_MS);

    /** Refuses negative times. */
    public Retention {
        long leastMs = LongStream.of(intervalMs, evaluationMs, batchMs, jobMs, deploymentMs, nodeMs, outcomeMs)
                .min()
                .orElseThrow();
        if (leastMs < 0) {
            throw new IllegalArgumentException("times of retention must not be negative: " + leastMs);
        }
    }

    /** Keeps outcomes for three days. */
    public Retention(long intervalMs, long evaluationMs, long batchMs, long jobMs, long deploymentMs, long nodeMs) {
        this(intervalMs, evaluationMs, batchMs, jobMs, deploymentMs, nodeMs, OUTCOME_MS);
    }

    /** A copy with another time for outcomes. */
    public Retention withOutcomeMs(long newOutcomeMs) {
        return new Retention(intervalMs, evaluationMs, batchMs, jobMs, deploymentMs, nodeMs, newOutcomeMs);
    }

    /** The JSON of an earlier release has no time for outcomes, which must not read as 0. */
    record Json(
            long intervalMs,
            long evaluationMs,
            long batchMs,
            long jobMs,
            long deploymentMs,
            long nodeMs,
            @Nullable Long outcomeMs) {}

    @JsonFromValue
    static Retention fromJson(Json json) {
        return new Retention(
                json.intervalMs(),
                json.evaluationMs(),
                json.batchMs(),
                json.jobMs(),
                json.deploymentMs(),
                json.nodeMs(),
                Objects.requireNonNullElse(json.outcomeMs(), OUTCOME_MS));
    }

    /** Never collects anything. */
    public static Retention forever() {
        return new Retention(0, 0, 0, 0, 0, 0);
    }

    /** Everything that nothing depends on is collected at the next run, regardless of its age; outcomes stay. */
    public Retention forced() {
        return new Retention(intervalMs, 0, 0, 0, 0, 0, outcomeMs);
    }

    /**
     * The cutoffs at {@code nowMs}.
     *
     * @param index last entry of the state, which is at {@code logTimeMs}
     */
    public Cutoffs cutoffs(Past past, long index, long logTimeMs, long nowMs) {
        Past.Mark last = new Past.Mark(index, logTimeMs);
        return new Cutoffs(
                past.indexAt(nowMs - evaluationMs, last),
                past.indexAt(nowMs - batchMs, last),
                past.indexAt(nowMs - jobMs, last),
                past.indexAt(nowMs - deploymentMs, last),
                past.indexAt(nowMs - nodeMs, last));
    }
}
