package dev.steppe.runtime;

/** Lets a test of another package be the host of an agent that runs only when it is woken. */
public final class Signals {
    private Signals() {}

    /** Whether the agent was woken since the last call. */
    public static boolean take(WakeableAgent agent) {
        boolean isRaised = agent.wakeupSignal().isRaised();
        agent.wakeupSignal().clear();
        return isRaised;
    }
}
