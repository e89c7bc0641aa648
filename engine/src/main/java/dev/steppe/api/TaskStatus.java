package dev.steppe.api;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import dev.steppe.base.Internal;
import dev.steppe.model.job.Opaque;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The status of a task at the time when it was read. Immutable.
 *
 * @param <O> the result
 */
public final class TaskStatus<O extends @Nullable Object> {
    private final TaskId<O> id;
    private final State state;
    private final int attempt;
    private final String progress;
    private final String failure;
    private final Opaque result;

    /** Where a task is in its life. */
    public enum State {
        /** It waits for its time, for other tasks, for a worker with its handler and with room, or for its retry. */
        WAITING,
        /** A worker has taken it, and has not reported its end. */
        RUNNING,
        SUCCEEDED,
        /** It has no retry left, or has failed for good. */
        FAILED,
        /** It was canceled, or a task that it awaited did not succeed. */
        CANCELED;

        /** Whether the task has succeeded, has failed or was canceled. */
        public boolean hasEnded() {
            return this != WAITING && this != RUNNING;
        }
    }

    @Internal
    public TaskStatus(TaskId<O> id, State state, int attempt, String progress, String failure, Opaque result) {
        this.id = id;
        this.state = state;
        this.attempt = attempt;
        this.progress = progress;
        this.failure = failure;
        this.result = result;
    }

    /** The task. */
    public TaskId<O> id() {
        return id;
    }

    /** Where it is in its life. */
    public State state() {
        return state;
    }

    /** The number of its latest attempt, from 1; 0 before the first. */
    public int attempt() {
        return attempt;
    }

    /** What its running attempt last passed to {@link TaskContext#progress}; empty unless it runs. */
    public String progress() {
        return progress;
    }

    /**
     * For people: why it has failed or was canceled, or why its last attempt failed if it is tried again. Otherwise
     * empty. The worker's log has the stack.
     */
    public String failure() {
        return failure;
    }

    /**
     * Its result, decoded now.
     *
     * @throws TaskFailedException if it has failed or was canceled
     * @throws IllegalStateException if it has not ended
     * @throws IllegalArgumentException if the result does not decode
     */
    public O result() {
        if (!state.hasEnded()) {
            throw new IllegalStateException(this + ", and has no result yet");
        } else if (state != State.SUCCEEDED) {
            throw new TaskFailedException(this);
        }
        return id.decodeResult(result);
    }

    @Override
    public String toString() {
        String words = switch (state) {
            case WAITING, RUNNING, CANCELED -> " is " + state.name().toLowerCase(Locale.ROOT);
            case SUCCEEDED -> " has succeeded";
            case FAILED -> " has failed in attempt " + attempt;
        };
        String detail = state == State.RUNNING ? progress : failure;
        return "task " + id + words + (detail.isEmpty() ? "" : ": " + detail);
    }

    record Json(String id, State state, int attempt, String progress, String failure, Opaque result) {}

    @JsonValue
    Json toJson() {
        return new Json(id.toString(), state, attempt, progress, failure, result);
    }

    @JsonCreator
    static TaskStatus<Object> fromJson(Json json) {
        return new TaskStatus<>(
                TaskId.fromJson(json.id()),
                json.state(),
                json.attempt(),
                json.progress(),
                json.failure(),
                json.result());
    }
}
