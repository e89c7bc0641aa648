package dev.steppe.planner;

import dev.steppe.model.job.JobVersion;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.state.StateView;

/**
 * The order of jobs that compete for capacity, shares aside: higher priority first, then the older job.
 *
 * @param firstEvalId an evaluation id of the entry from which the job's age counts
 */
public record QueuePosition(int priority, long firstEvalId) implements Comparable<QueuePosition> {
    /** Behind every job. */
    public static final QueuePosition LAST = lastOf(Integer.MIN_VALUE);

    /**
     * The position of the job of {@code evaluation}. It is as old as the submission of its current version, or as its
     * wait if that began earlier.
     */
    public static QueuePosition of(Evaluation evaluation, StateView view) {
        long sinceId = evaluation.blockage().since().evalId();
        long firstEvalId = sinceId == 0 ? evaluation.id() : sinceId;
        JobVersion job = view.job(evaluation.job());
        long submitIndex = job == null ? Long.MAX_VALUE : job.indexes().jobModifyIndex();
        return new QueuePosition(
                evaluation.priority(),
                submitIndex < Evaluation.indexOf(firstEvalId) ? Evaluation.idAt(submitIndex, 0) : firstEvalId);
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
