package dev.steppe.client;

/** Whether the current run of a {@link TaskRunner} is to end, and what follows then. */
enum Intent {
    RUN,
    /** The next run begins at once. */
    RESTART,
    /** The restart policy decides, as after a failure. */
    RESTART_UNHEALTHY,
    STOP,
    /** Stops for good, as a task that has failed. */
    FAIL
}
