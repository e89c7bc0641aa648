package dev.steppe.claim;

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
 * @param turn with weights, the number of a reservation: of two that hold against each other, the earlier one wins
 */
public record Precedence(
        JobKey job,
        QueuePosition position,
        boolean byAge,
        @Nullable SortedSet<String> yieldsTo,
        long turn) {
    /** The {@link #turn} of a grant, and of every claim while no namespace has a weight. */
    public static final long NO_TURN = 0;

    /** By priority, by turn, by position, then by job. */
    public static final Comparator<Precedence> ORDER = Comparator.comparingInt(
                    (Precedence precedence) -> -precedence.position.priority())
            .thenComparingLong(Precedence::turn)
            .thenComparing(Precedence::position)
            .thenComparing(Precedence::job);

    /** Without a turn. */
    public Precedence(JobKey job, QueuePosition position, boolean byAge, @Nullable SortedSet<String> yieldsTo) {
        this(job, position, byAge, yieldsTo, NO_TURN);
    }

    /** Whether it holds against every job that {@code earlier} held against, for the same reservation. */
    public boolean isAsStrictAs(Precedence earlier) {
        return turn == earlier.turn
                && (byAge || !earlier.byAge)
                && job.equals(earlier.job)
                && position.compareTo(earlier.position) == 0
                && (yieldsTo == null
                        ? earlier.yieldsTo == null
                        : earlier.yieldsTo != null && earlier.yieldsTo.containsAll(yieldsTo));
    }

    /** Whether {@code other} was reserved earlier, and holds against this job. */
    public boolean givesWayTo(Precedence other) {
        return other.turn < turn && other.binds(job, position);
    }

    /** Whether a job with the precedence {@code other} must plan its reservation beside this claim. */
    public boolean isAheadOf(Precedence other) {
        return isAheadOf(other.job, other.position) && !givesWayTo(other);
    }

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
