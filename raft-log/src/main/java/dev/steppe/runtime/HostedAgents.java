package dev.steppe.runtime;

import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.agrona.concurrent.Agent;

/**
 * Agents that run on the thread of a {@link Carrier}: after a signal, after a duty cycle that did work, and once per
 * tick. Everything but {@link #wake} and {@link #end} happens on that thread.
 *
 * <p>Access modes: {@code isCycleDue} is set by compare-and-set by the thread that requests a duty cycle, and cleared
 * before the cycle polls anything.
 */
final class HostedAgents {
    private final Carrier carrier;
    private final AgentHost host;
    private final List<Agent> agents;
    private final WakeupSignal[] signals;
    private final Runnable dutyCycle = this::runDutyCycle;
    private final AtomicBoolean isCycleDue = new AtomicBoolean();
    private Runnable stopTicking = () -> {};
    private boolean isStarted;
    private boolean inDutyCycle;
    private boolean followsAnotherCycle;
    private boolean isOver;

    HostedAgents(Carrier carrier, AgentHost host, List<Agent> hosted) {
        this.carrier = carrier;
        this.host = host;
        this.agents = hosted;
        signals = AgentHost.signalsOf(hosted);
    }

    void start() {
        Runnable waking = this::wake;
        for (WakeupSignal signal : signals) {
            signal.onRaised(waking);
        }
        carrier.execute(() -> stopTicking = carrier.everyTick(waking));
        wake();
    }

    /** Requests a duty cycle. Any thread. */
    void wake() {
        if (!isCycleDue.get() && isCycleDue.compareAndSet(false, true)) {
            carrier.execute(dutyCycle);
        }
    }

    /** Closes the agents, whose host has stopped, and waits for that unless called from one of their duty cycles. */
    void end() {
        if (isInDutyCycle()) {
            wake();
        } else {
            carrier.executeAndWait(this::closeAgents);
        }
    }

    boolean isInDutyCycle() {
        return carrier.isCarrying() && inDutyCycle;
    }

    private void runDutyCycle() {
        if (followsAnotherCycle && host.isRunning() && carrier.tryPostpone(dutyCycle)) {
            followsAnotherCycle = false;
            return; // The cycle stays due, so no signal queues it before the carrier's own work.
        }
        isCycleDue.set(false);
        if (!host.isRunning()) {
            closeAgents();
            return;
        }
        inDutyCycle = true;
        if (host.runDutyCycle(agents, signals, !isStarted) > 0) {
            wake();
        }
        isStarted = true;
        inDutyCycle = false;
        followsAnotherCycle = isCycleDue.get();
    }

    private void closeAgents() {
        if (!isOver) {
            isOver = true;
            stopTicking.run();
            if (isStarted) {
                host.closeAgents(agents);
            }
        }
    }
}
