package dev.steppe.model.placement;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import dev.steppe.base.Internal;
import java.util.List;
import java.util.Locale;

/**
 * How far the work of a job has come. Each name that the job wants, such as {@code shot.frames[7]}, counts once,
 * whatever the number of its attempts. Immutable.
 */
public final class Progress {
    private final Outcome outcome;
    private final int waitingCount;
    private final int runningCount;
    private final int succeededCount;
    private final List<AllocationId> failed;
    private final List<AllocationId> drained;
    private final String failedDependency;

    /** Whether the job has ended, and how. A service ends only when it is stopped. Later releases may add constants. */
    public enum Outcome {
        UNFINISHED,
        SUCCEEDED,
        /** Nothing runs or waits any more, and some work has used up its attempts. */
        FAILED,
        /** All that is left was ended by the deadline of a drain. The jobs behind it go on waiting for a retry. */
        DRAINED,
        /** It was stopped before it had succeeded, and its allocations have ended. */
        STOPPED,
        /** It never ran, because a job whose success it awaited did not succeed. */
        CANCELED
    }

    @Internal
    public Progress(
            Outcome outcome,
            int waitingCount,
            int runningCount,
            int succeededCount,
            List<AllocationId> failed,
            List<AllocationId> drained,
            String failedDependency) {
        this.outcome = outcome;
        this.waitingCount = waitingCount;
        this.runningCount = runningCount;
        this.succeededCount = succeededCount;
        this.failed = List.copyOf(failed);
        this.drained = List.copyOf(drained);
        this.failedDependency = failedDependency;
    }

    public Outcome outcome() {
        return outcome;
    }

    /** The names that need an allocation, or another one; in a stopped job, those that were left undone. */
    public int waitingCount() {
        return waitingCount;
    }

    /** The names that have a live allocation, started or not. */
    public int runningCount() {
        return runningCount;
    }

    public int succeededCount() {
        return succeededCount;
    }

    /** The last allocations of the names that have no attempt left, ordered by id. Only a retry runs them again. */
    public List<AllocationId> failed() {
        return failed;
    }

    /** The same for the work that a drain has ended. */
    public List<AllocationId> drained() {
        return drained;
    }

    /** The id of the job because of which this one was {@linkplain Outcome#CANCELED canceled}; otherwise empty. */
    public String failedDependency() {
        return failedDependency;
    }

    /** In words: {@code unfinished: 7 succeeded, 2 running, 1 waiting, 0 failed, 0 drained}. */
    @Override
    public String toString() {
        return outcome.name().toLowerCase(Locale.ROOT)
                + (failedDependency.isEmpty() ? "" : " after " + failedDependency) + ": " + succeededCount
                + " succeeded, " + runningCount + " running, " + waitingCount + " waiting, " + failed.size()
                + " failed, " + drained.size() + " drained";
    }

    record Json(
            Outcome outcome,
            int waitingCount,
            int runningCount,
            int succeededCount,
            List<AllocationId> failed,
            List<AllocationId> drained,
            String failedDependency) {}

    @JsonValue
    Json toJson() {
        return new Json(outcome, waitingCount, runningCount, succeededCount, failed, drained, failedDependency);
    }

    @JsonCreator
    static Progress fromJson(Json json) {
        return new Progress(
                json.outcome(),
                json.waitingCount(),
                json.runningCount(),
                json.succeededCount(),
                json.failed(),
                json.drained(),
                json.failedDependency());
    }
}
