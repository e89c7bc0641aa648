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
 * @param turn with weights, the place of a reservation among those of its priority; a reservation never holds against
 *     one that is before it in {@link #ORDER}
 * @param sparedPriority the claim does not hold against jobs up to this priority, which its job can evict; 0 = none
 */
public record Precedence(
        JobKey job,
        QueuePosition position,
        boolean byAge,
        @Nullable SortedSet<String> yieldsTo,
        long turn,
        int sparedPriority) {
    /** The {@link #turn} of a grant, and of every claim while no namespace has a weight. */
    public static final long NO_TURN = 0;

    /** By priority, by turn, by position, then by job. */
    public static final Comparator<Precedence> ORDER = (left, right) -> {
        int order = Integer.compare(right.position.priority(), left.position.priority());
        order = order == 0 ? Long.compare(left.turn, right.turn) : order;
        order = order == 0 ? left.position.compareTo(right.position) : order;
        return order == 0 ? left.job.compareTo(right.job) : order;
    };

    /** A precedence without a turn. */
    public Precedence(JobKey job, QueuePosition position, boolean byAge, @Nullable SortedSet<String> yieldsTo) {
        this(job, position, byAge, yieldsTo, NO_TURN);
    }

    /** A precedence that spares no job. */
    public Precedence(
            JobKey job, QueuePosition position, boolean byAge, @Nullable SortedSet<String> yieldsTo, long turn) {
        this(job, position, byAge, yieldsTo, turn, 0);
    }

    /** A copy with another {@link #sparedPriority}. */
    public Precedence sparing(int priority) {
        return priority == sparedPriority ? this : new Precedence(job, position, byAge, yieldsTo, turn, priority);
    }

    /** Whether it holds against every job that {@code earlier} held against, for the same reservation. */
    public boolean isAsStrictAs(Precedence earlier) {
        return turn == earlier.turn
                && sparedPriority <= earlier.sparedPriority
                && (byAge || !earlier.byAge)
                && job.equals(earlier.job)
                && position.compareTo(earlier.position) == 0
                && (yieldsTo == null
                        ? earlier.yieldsTo == null
                        : earlier.yieldsTo != null && earlier.yieldsTo.containsAll(yieldsTo));
    }

    /** Whether this claim would hold against the job of {@code other}, but for the earlier turn of that reservation. */
    public boolean givesWayTo(Precedence other) {
        return other.turn < turn
                && position.priority() == other.position.priority()
                && binds(other.job, other.position);
    }

    /** Whether a job with the precedence {@code other} must plan its reservation beside this claim. */
    public boolean isAheadOf(Precedence other) {
        return ORDER.compare(this, other) < 0;
    }

    /**
     * Whether the claim holds against a job of {@code namespace} at {@code other}. It then holds against all jobs
     * behind that, except those that it spares.
     */
    public boolean binds(String namespace, QueuePosition other) {
        return (sparedPriority == 0 || other.priority() > sparedPriority) && isAheadOf(namespace, other, byAge);
    }

    /** Whether the claim holds against {@code otherJob}, which is at {@code other}. */
    public boolean binds(JobKey otherJob, QueuePosition other) {
        return !job.equals(otherJob) && binds(otherJob.namespace(), other);
    }

    /** Whether the claim's job is served before {@code otherJob}, even if the claim does not hold against that job. */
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
