package dev.steppe.client;

/** What a {@link TaskRunner} does now. */
enum Step {
    WAITING,
    /** A worker prepares or starts the task, or finds it again. */
    BUSY,
    RUNNING,
    /** Waits until it may start, or start again. */
    PAUSED,
    DEAD
}
