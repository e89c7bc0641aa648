package dev.steppe.api;

/** Which threads run an engine. Threads of the engine are daemons, called {@code steppe-REGION-1} and so on. */
public enum EngineThreads {
    /** One thread for each agent, nine with one planner: for large servers. */
    DEDICATED,
    /** One thread that schedules, writes and applies, and two that wait for the disk; one more with history. */
    SHARED,
    /**
     * The caller's thread, through {@link Engine#doWork()}, which also waits for the disk; the engine starts none. Give
     * it a stack of 8 MiB, like the engine's own, if patterns in constraints repeat parts hundreds of times.
     */
    INVOKED
}
