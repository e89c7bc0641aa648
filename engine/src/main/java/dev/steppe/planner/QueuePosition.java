package dev.steppe.planner;

import dev.steppe.model.placement.Evaluation;

/**
 * The order of jobs that compete for capacity: higher priority first, then the job that has waited longer.
 *
 * @param firstEvalId the evaluation with which the job began to wait
 */
public record QueuePosition(int priority, long firstEvalId) implements Comparable<QueuePosition> {
    /** Behind every job. */
    public static final QueuePosition LAST = lastOf(Integer.MIN_VALUE);

    /** The position of the job of {@code evaluation}, unless an older blocked evaluation gives it a better one. */
    public static QueuePosition of(Evaluation evaluation) {
        long firstEvalId = evaluation.blockage().since().evalId();
        return new QueuePosition(evaluation.priority(), firstEvalId == 0 ? evaluation.id() : firstEvalId);
    }

    /** Behind every job of this priority, and before every job of a lower one. */
    public static QueuePosition lastOf(int priority) {
        return new QueuePosition(priority, Long.MAX_VALUE);
    }

    /** Whether this position is served before {@code other}. */
    public boolean isBefore(QueuePosition other) {
        return compareTo(other) < 0;
    }

    @Override
    public int compareTo(QueuePosition other) {
        return priority == other.priority
                ? Long.compare(firstEvalId, other.firstEvalId)
                : Integer.compare(other.priority, priority);
    }
}
