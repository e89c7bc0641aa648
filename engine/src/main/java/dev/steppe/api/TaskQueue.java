package dev.steppe.api;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Submits, awaits, reads and cancels the tasks of one namespace ({@code engine/docs/embed/tasks.md}). Every member of a
 * cluster serves every task. Methods may be called from any thread, and do not block. Like {@link Engine}, whose
 * {@link Engine#tasks()} returns it, it is not for implementing.
 */
public interface TaskQueue {
    /** Submits a new task with this input. */
    default <I extends @Nullable Object, O extends @Nullable Object> CompletableFuture<TaskId<O>> submit(
            TaskType<I, O> type, I input) {
        return submit(type.request(input));
    }

    /**
     * Submits a task, unless the engine knows its id. Completes when the task is on disk. While the engine is busy or
     * its answer is unknown, as in an election, the submission is repeated up to 12 times. After that, or after a
     * refusal, the future fails with {@link NotAcceptedException}. Submitting the same request again is always safe.
     */
    <O extends @Nullable Object> CompletableFuture<TaskId<O>> submit(TaskRequest<O> request);

    /**
     * Submits any number of tasks like {@link #submit(TaskRequest)}. They may await each other in any order. Completes
     * with their ids in the order of the list. It is no transaction: if it fails, some tasks may run. Submit the same
     * list again to add the others.
     */
    <O extends @Nullable Object> CompletableFuture<List<TaskId<O>>> submitAll(
            List<? extends TaskRequest<? extends O>> requests);

    /**
     * The result, once the task has succeeded. Fails with {@link TaskFailedException} if it has failed or was canceled,
     * with {@code NoSuchElementException} if the engine does not know it, and with {@code CancellationException} if the
     * engine closes first. Canceling the future does not cancel the task.
     */
    <O extends @Nullable Object> CompletableFuture<O> await(TaskId<O> id);

    /**
     * The status of the task, after all that any member committed before the call. Empty if it was never submitted, or
     * ended so long ago that it is forgotten. Fails with {@code CancellationException} if no member leads for 10 s.
     */
    <O extends @Nullable Object> CompletableFuture<Optional<TaskStatus<O>>> status(TaskId<O> id);

    /**
     * Cancels the task and all tasks that await it. A running handler is interrupted, and the task has ended once that
     * has returned. Completes with true if the task ends as canceled, whatever its handler returns, and with false if
     * the task had ended or is unknown. Fails like {@link #submit(TaskRequest)}.
     */
    CompletableFuture<Boolean> cancel(TaskId<?> id);
}
