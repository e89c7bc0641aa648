package dev.steppe.planner;

import dev.steppe.model.job.JobKey;
import java.util.Comparator;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * The jobs against which a waiting job holds a claim: those behind it by priority, then by share, then by age
 * ({@code engine/docs/jobs/queue.md#order}).
 *
 * @param byAge whether the claim also holds against jobs that are only younger
 * @param yieldsTo the namespaces whose turn comes no later than that of the job; null if no namespace has a weight
 */
public record Precedence(
        JobKey job,
        QueuePosition position,
        boolean byAge,
        @Nullable SortedSet<String> yieldsTo) {
    /** By position, then by job. */
    public static final Comparator<Precedence> ORDER =
            Comparator.comparing(Precedence::position).thenComparing(Precedence::job);

    /** Whether the claim holds against a job of {@code namespace} at {@code other}, and so against all behind that. */
    public boolean binds(String namespace, QueuePosition other) {
        return isAheadOf(namespace, other, byAge);
    }

    /** Whether the claim holds against {@code otherJob}, which is at {@code other}. */
    public boolean binds(JobKey otherJob, QueuePosition other) {
        return !job.equals(otherJob) && binds(otherJob.namespace(), other);
    }

    /** Whether the job is served before {@code otherJob}, even if the claim does not hold against that. */
    public boolean isAheadOf(JobKey otherJob, QueuePosition other) {
        return !job.equals(otherJob) && isAheadOf(otherJob.namespace(), other, true);
    }

    private boolean isAheadOf(String namespace, QueuePosition other, boolean countsAge) {
        if (position.priority() != other.priority()) {
            return position.priority() > other.priority();
        }
        return (yieldsTo == null || namespace.equals(job.namespace()))
                ? countsAge && position.isBefore(other)
                : !yieldsTo.contains(namespace);
    }
}
