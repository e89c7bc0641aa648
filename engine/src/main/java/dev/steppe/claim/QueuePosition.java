package dev.steppe.claim;

import dev.steppe.model.job.JobVersion;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.state.StateView;
import org.jspecify.annotations.Nullable;

/**
 * The order of jobs that compete for capacity, shares aside: higher priority first, then the smaller size, then the
 * older job.
 *
 * @param sizeMs 0 for a job that is ordered by age; see {@link QueueOrder}
 * @param firstEvalId the job's age, on the scale of evaluation ids
 */
public record QueuePosition(int priority, double sizeMs, long firstEvalId) implements Comparable<QueuePosition> {
    /** Behind every job. */
    public static final QueuePosition LAST = lastOf(Integer.MIN_VALUE);

    /** A position by age. */
    public QueuePosition(int priority, long firstEvalId) {
        this(priority, 0, firstEvalId);
    }

    /**
     * The position by age of the job of {@code evaluation}. It is as old as the submission of its current version, or
     * as its wait if that began earlier.
     */
    public static QueuePosition of(Evaluation evaluation, StateView view) {
        return of(evaluation, view.job(evaluation.job()));
    }

    /**
     * The position by age, for a caller that has already read {@code job}, the current version; null if there is none.
     */
    public static QueuePosition of(Evaluation evaluation, @Nullable JobVersion job) {
        long sinceId = evaluation.blockage().since().evalId();
        long firstEvalId = sinceId == 0 ? evaluation.id() : sinceId;
        if (job != null && job.indexes().jobModifyIndex() < Evaluation.indexOf(firstEvalId)) {
            firstEvalId = atSubmissionOf(job);
        }
        return new QueuePosition(priorityOf(evaluation, job), firstEvalId);
    }

    /** The position by age of a job that has no open evaluation. */
    public static QueuePosition of(JobVersion job) {
        return new QueuePosition(job.spec().priority(), atSubmissionOf(job));
    }

    /**
     * The job's age at its submission, on the scale of evaluation ids. A task is as old as the backlog that it has
     * left, and older than the tasks that are still there. So a task that has to run again is ordered just before the
     * entry that began its backlog.
     */
    private static long atSubmissionOf(JobVersion job) {
        long firstOfEntry = Evaluation.idAt(job.indexes().jobModifyIndex(), 0);
        return job.spec().hasHandler() && !job.spec().holdsTasks() ? firstOfEntry - 1 : firstOfEntry;
    }

    /** The priority of the evaluation, which a request may have named, unless its job was edited since. */
    public static int priorityOf(Evaluation evaluation, @Nullable JobVersion job) {
        return job != null && evaluation.createIndex() < job.indexes().jobModifyIndex()
                ? job.spec().priority()
                : evaluation.priority();
    }

    /** Behind every job of this priority, and before every job of a lower one. */
    public static QueuePosition lastOf(int priority) {
        return new QueuePosition(priority, Double.MAX_VALUE, Long.MAX_VALUE);
    }

    /** Whether this position is served before {@code other}. */
    public boolean isBefore(QueuePosition other) {
        return compareTo(other) < 0;
    }

    @Override
    public int compareTo(QueuePosition other) {
        if (priority != other.priority) {
            return Integer.compare(other.priority, priority);
        }
        int bySize = Double.compare(sizeMs, other.sizeMs);
        return bySize == 0 ? Long.compare(firstEvalId, other.firstEvalId) : bySize;
    }
}
