package dev.steppe.runtime;

import org.agrona.concurrent.Agent;

/**
 * An agent that can be woken. It also runs from time to time without a signal, so a signal is never required for
 * correctness.
 */
public interface WakeableAgent extends Agent {
    /** Signalled whenever there is work for this agent; always the same object. */
    WakeupSignal wakeupSignal();

    /**
     * Whether the agent has nothing to do until it is signalled. Its thread then sleeps for 20 to 500 ms instead of 1
     * to 200 ms, the longer the more it has been idle, unless it was told to yield or spin. Called on that thread,
     * after a duty cycle without work.
     */
    default boolean isDormant() {
        return false;
    }

    /**
     * The time until the agent has work without being signalled, if it matters that this work begins on time; its
     * thread then sleeps no longer. Called on that thread, after a duty cycle without work.
     */
    default long untilDueNs() {
        return Long.MAX_VALUE;
    }
}
