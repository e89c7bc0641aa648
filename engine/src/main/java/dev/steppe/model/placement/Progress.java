package dev.steppe.model.placement;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import dev.steppe.base.Internal;
import dev.steppe.model.reason.CodedReason;
import dev.steppe.model.reason.ReasonCode;
import dev.steppe.model.reason.ReleasedSpelling;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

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
    private final CodedReason reason;

    /** Whether the job has ended, and how. A service ends only when it is stopped. */
    public enum Outcome {
        UNFINISHED,
        SUCCEEDED,
        /** Nothing runs or waits any more, and some work has used up its attempts or losses. */
        FAILED,
        /** All that is left was ended by the deadline of a drain. The jobs behind it go on waiting for a retry. */
        DRAINED,
        /** It was purged before its end; or stopped or scaled to 0, and its allocations have ended since. */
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
        this(
                new Json(outcome, waitingCount, runningCount, succeededCount, failed, drained, failedDependency, ""),
                ReasonCode.NONE.reason());
    }

    private Progress(Json fields, CodedReason reason) {
        outcome = fields.outcome();
        waitingCount = fields.waitingCount();
        runningCount = fields.runningCount();
        succeededCount = fields.succeededCount();
        failed = List.copyOf(fields.failed());
        drained = List.copyOf(fields.drained());
        failedDependency = fields.failedDependency();
        this.reason = reason;
    }

    /** The same counts with another outcome and reason. */
    @Internal
    public Progress with(Outcome newOutcome, CodedReason newReason) {
        return new Progress(
                new Json(
                        newOutcome,
                        waitingCount,
                        runningCount,
                        succeededCount,
                        failed,
                        drained,
                        failedDependency,
                        null),
                newReason);
    }

    public Outcome outcome() {
        return outcome;
    }

    /** How many names need a first or a further allocation; in a job that has ended, how many were left undone. */
    public int waitingCount() {
        return waitingCount;
    }

    /** How many names have a live allocation, started or not. */
    public int runningCount() {
        return runningCount;
    }

    public int succeededCount() {
        return succeededCount;
    }

    /**
     * The last allocations of the names that have no attempt left or were lost too often, ordered by id. They run again
     * only on request, such as by a retry.
     */
    public List<AllocationId> failed() {
        return failed;
    }

    /**
     * The last allocations of the names whose work a drain has ended, ordered by id. They run again only on request,
     * such as by a retry.
     */
    public List<AllocationId> drained() {
        return drained;
    }

    /** The id of the job because of which this one was {@linkplain Outcome#CANCELED canceled}; otherwise empty. */
    public String failedDependency() {
        return failedDependency;
    }

    /**
     * For people, why the job has not succeeded: what the worker reported for its first failed allocation, or else a
     * message of the region. Empty while it is unfinished, and after a success.
     */
    public String message() {
        return reason.text();
    }

    /** The message as a code. A worker's report has the code {@link ReasonCode#TEXT}. JSON has only the message. */
    public CodedReason codedReason() {
        return reason;
    }

    /**
     * In words: {@code unfinished: 7 succeeded, 2 running, 1 waiting, 0 failed, 0 drained}. Nothing waits in a job that
     * has ended, so there the third figure reads {@code 1 left undone}.
     */
    @Override
    public String toString() {
        String open = waitingCount + (outcome == Outcome.UNFINISHED || waitingCount == 0 ? " waiting" : " left undone");
        return outcome.name().toLowerCase(Locale.ROOT)
                + (failedDependency.isEmpty() ? "" : " after " + failedDependency) + ": " + succeededCount
                + " succeeded, " + runningCount + " running, " + open + ", " + failed.size()
                + " failed, " + drained.size() + " drained";
    }

    record Json(
            Outcome outcome,
            int waitingCount,
            int runningCount,
            int succeededCount,
            List<AllocationId> failed,
            List<AllocationId> drained,
            String failedDependency,
            @Nullable String message) {}

    @JsonValue
    Json toJson() {
        return new Json(
                outcome, waitingCount, runningCount, succeededCount, failed, drained, failedDependency, message());
    }

    @JsonCreator
    static Progress fromJson(Json json) {
        return new Progress(json, ReleasedSpelling.OUTCOME.parse(Objects.requireNonNullElse(json.message(), "")));
    }
}
