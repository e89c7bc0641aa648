package dev.steppe.client.machine;

import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The one thread that owns a client's state. Runs actions in the order in which they arrive, and timers when they are
 * due. Any thread may call it.
 */
public interface EventLoop extends Executor {
    /** An action to run later; {@code number} orders those that are due at the same time. */
    record Timer(long dueNs, long number, Runnable action) {}

    /** Begins to run what was given to it. */
    void start();

    /** Runs {@code action} once, {@code delayMs} from now. */
    Timer after(long delayMs, Runnable action);

    /** Does nothing if the timer has run, or is null. */
    void cancel(@Nullable Timer timer);

    /** The monotonic clock. */
    long nowMs();

    /** Whether the caller runs on a thread that this loop has started, and so must not wait for the loop. */
    default boolean isCurrentThread() {
        return false;
    }
}
