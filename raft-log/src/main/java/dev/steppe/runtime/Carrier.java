package dev.steppe.runtime;

/** A thread with work of its own, such as an event loop, that also runs agents. */
public interface Carrier {
    /** Queues {@code task} to run on the thread; false if the thread has ended. Any thread. */
    boolean execute(Runnable task);

    /**
     * Queues {@code task} behind the carrier's own work and returns true, if that work is due. A task that follows
     * itself without a pause calls this first, or an event loop would not read its sockets. On the carrier's thread
     * only.
     */
    default boolean tryPostpone(Runnable task) {
        return false;
    }

    /** Runs {@code task} on the thread and waits until it is done; on the thread itself it runs at once. Any thread. */
    void executeAndWait(Runnable task);

    /** Runs {@code task} on the thread every few milliseconds until the returned task is run. Any thread. */
    Runnable everyTick(Runnable task);

    /** Whether the calling thread is the carrier's thread. */
    boolean isCarrying();
}
