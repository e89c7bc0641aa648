package dev.steppe.api;

import org.jspecify.annotations.Nullable;

/**
 * Runs the tasks of one {@link TaskType}, several at a time.
 *
 * @param <I> the input
 * @param <O> the result
 */
@FunctionalInterface
public interface TaskHandler<I extends @Nullable Object, O extends @Nullable Object> {
    /**
     * Returns the result, or throws to fail this attempt; a {@link PermanentFailure} also rules out further attempts.
     * When its thread is interrupted, it must end soon. It may run more than once for the same task.
     */
    O run(I input, TaskContext context) throws Exception;
}
