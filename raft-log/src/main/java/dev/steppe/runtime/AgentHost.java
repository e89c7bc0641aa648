package dev.steppe.runtime;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;

/**
 * Runs agents in a thread layout. For every agent {@code onStart}, the duty cycles and {@code onClose} run on the same
 * thread: its own, the shared one (unless it is a {@link BlockingAgent}), or in the invoked layout the thread that
 * calls {@link #doWork()} and {@link #close()}.
 *
 * <p>A throwable that escapes from an agent triggers the halt switch and stops the whole host: no agent continues
 * beside a failed one. The host also stops when the {@link FailStop} that it was started with is triggered elsewhere.
 * Threads are created by {@link NamedThreads} and cannot be interrupted.
 *
 * <p>Access modes: {@code running} is volatile, written by whichever thread stops the host and read once per round. In
 * the invoked layout a round, and closing the agents, acquire {@code inDutyCycle} by compare-and-set, so that any
 * thread may stop the host between two rounds.
 */
public final class AgentHost implements AutoCloseable {
    private static final long ROUND_WAIT_NS = 50_000;
    private static final long DORMANT_MIN_NS = 20_000_000;
    private static final long DORMANT_MAX_NS = 500_000_000;
    private static final long SIGNALLED_MIN_NS = 1_000_000;
    private static final long SIGNALLED_MAX_NS = 200_000_000;
    /** Returned instead of a time to sleep if the idle strategy is to decide. */
    private static final long POLL = -1;
    /** Rounds without work before a thread may sleep: spinning and yielding cost less than being woken. */
    private static final int SLEEP_AFTER_ROUNDS = 15;

    private final ThreadLayout layout;
    private final List<Agent> agents;
    private final String name;
    private final FailStop failStop;
    private final List<Thread> threads = new ArrayList<>();
    private final AtomicReference<@Nullable Thread> invoker = new AtomicReference<>();
    private final AtomicReference<@Nullable Thread> inDutyCycle = new AtomicReference<>();
    private volatile boolean running = true;
    private @Nullable HostedAgents carried;
    private boolean started;
    private boolean closed;

    private AgentHost(String name, ThreadLayout layout, HaltSwitch haltSwitch, List<? extends Agent> agents) {
        this.name = name;
        this.layout = layout;
        this.failStop = FailStop.of(haltSwitch);
        this.agents = List.copyOf(agents);
    }

    /**
     * Starts {@code agents}; in the invoked layout the first {@link #doWork()} starts them.
     *
     * @param name of the host; threads are named {@code steppe-NAME} or {@code steppe-NAME-ROLE}
     * @param idle what a thread does without work; unused in the invoked layout
     */
    public static AgentHost start(
            String name, ThreadLayout layout, IdleChoice idle, HaltSwitch haltSwitch, List<? extends Agent> agents) {
        AgentHost host = new AgentHost(name, layout, haltSwitch, agents);
        switch (layout) {
            case DEDICATED -> host.agents.forEach(agent -> host.addThread(name, agent, idle));
            case SHARED -> host.addSharing(name, idle);
            case INVOKED -> { // The caller's thread does the work.
            }
        }
        host.startThreads();
        return host;
    }

    /**
     * Starts {@code agents} on the thread of {@code carrier}, in their order, except blocking agents, which get threads
     * of their own. Avoids thread switches between the carrier's own work and the agents: right for machines with few
     * cores. Close this host before the carrier ends.
     */
    public static AgentHost startOn(Carrier carrier, String name, HaltSwitch haltSwitch, List<? extends Agent> agents) {
        return startWith(new Carried(carrier, List.copyOf(agents)), name, IdleChoice.BACK_OFF, haltSwitch, List.of());
    }

    /** Agents that are to run on the thread of {@code carrier}, in their order. */
    public record Carried(Carrier carrier, List<Agent> agents) {}

    /**
     * Starts {@code agents} in the shared layout, and the {@code carried} agents as {@link #startOn} does; an agent
     * that is in both lists is carried. A long duty cycle on the shared thread then does not delay the carried agents.
     */
    public static AgentHost startWith(
            Carried carried, String name, IdleChoice idle, HaltSwitch haltSwitch, List<? extends Agent> agents) {
        List<Agent> sharing = new ArrayList<>(agents);
        sharing.removeAll(carried.agents());
        AgentHost host = new AgentHost(name, ThreadLayout.SHARED, haltSwitch, sharing);
        host.addSharing(name, idle);
        HostedAgents hosted = new HostedAgents(carried.carrier(), host, host.addBlocking(name, carried.agents(), idle));
        host.carried = hosted;
        host.startThreads();
        hosted.start();
        return host;
    }

    /** Starts all threads or none: the platform may run out of threads at any of them. */
    private void startThreads() {
        try {
            threads.forEach(Thread::start);
        } catch (OutOfMemoryError refused) {
            running = false;
            awaitThreads();
            throw refused;
        }
    }

    /**
     * Runs one duty cycle of every agent, in their order; returns the work count, 0 after the host has stopped. Only in
     * the invoked layout and always on the same thread; otherwise throws {@code IllegalStateException}.
     */
    public int doWork() {
        if (layout != ThreadLayout.INVOKED) {
            throw new IllegalStateException("the agents of " + name + " have threads of their own");
        }
        Thread current = Thread.currentThread();
        Thread owner = invoker.get();
        if (owner != current && !(owner == null && invoker.compareAndSet(null, current))) {
            throw new IllegalStateException("the agents of " + name + " are driven by another thread than "
                    + current.getName() + ": only the thread that drove them first may drive them");
        }
        if (!isRunning() || !inDutyCycle.compareAndSet(null, current)) {
            return 0; // Stopped, being closed, or called from an agent's own duty cycle.
        }
        // Agents must not see interrupts; the caller's interrupt status is restored afterwards.
        boolean isInterrupted = Thread.interrupted();
        try {
            if (!started) {
                started = true;
                agents.forEach(Agent::onStart);
            }
            return closed ? 0 : round(agents);
        } catch (Throwable e) {
            fail(e);
            return 0;
        } finally {
            inDutyCycle.set(null);
            if (isInterrupted) {
                current.interrupt();
            }
        }
    }

    /** Whether the calling thread is inside an agent's duty cycle: then it cannot wait for this host to stop. */
    public boolean isInDutyCycle() {
        Thread current = Thread.currentThread();
        if (layout == ThreadLayout.INVOKED) {
            return inDutyCycle.get() == current;
        }
        return threads.contains(current) || (carried != null && carried.isInDutyCycle());
    }

    /** Whether the host is running: neither closed nor stopped by a failure. Any thread. */
    public boolean isRunning() {
        return running && !failStop.isStopped();
    }

    /**
     * A deadline.
     *
     * @param clock the clock that the agents use
     * @param limitNs on that clock
     */
    public record Limit(NanoClock clock, long limitNs) {}

    /**
     * Runs {@code something} and then waits until {@code isDone} or the limit: in the invoked layout by running the
     * agents, otherwise while their threads run. Does nothing where waiting is impossible: after the host has stopped,
     * on a thread of the host, and in the invoked layout on any thread but the one that drives it. Also gives up if the
     * clock does not advance while there is no work, since then only the caller could advance it. An interrupt has no
     * effect and is kept.
     */
    public void workUntil(BooleanSupplier isDone, Runnable something, Limit limit) {
        boolean isDriving = layout == ThreadLayout.INVOKED;
        if (!isRunning() || isInDutyCycle() || (isDriving && invoker.get() != Thread.currentThread())) {
            return;
        }
        something.run();
        boolean isInterrupted = Thread.interrupted();
        long startNs = limit.clock().nanoTime();
        long seenNs = startNs;
        boolean isTimeLeft = true;
        while (isTimeLeft && isRunning() && !isDone.getAsBoolean()) {
            boolean isIdle = !isDriving || doWork() == 0;
            if (isIdle) {
                LockSupport.parkNanos(ROUND_WAIT_NS);
            }
            long nowNs = limit.clock().nanoTime();
            isTimeLeft = nowNs - startNs < limit.limitNs() && !(isIdle && nowNs == seenNs);
            seenNs = nowNs;
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Stops every agent and waits for its thread to end; in the invoked layout, for another thread's current round to
     * end. Idempotent, any thread. On an agent's own thread it only requests the stop, since a thread cannot wait for
     * itself.
     */
    @Override
    public void close() {
        running = false;
        if (layout == ThreadLayout.INVOKED) {
            closeInvoked();
            return;
        }
        if (carried != null) {
            carried.end();
        }
        awaitThreads();
    }

    private void awaitThreads() {
        threads.forEach(LockSupport::unpark);
        boolean interrupted = false;
        for (Thread thread : threads) {
            while (thread != Thread.currentThread() && thread.isAlive()) {
                try {
                    thread.join();
                } catch (InterruptedException e) {
                    // An interrupted caller must not leave a thread behind that still writes; the interrupt is
                    // restored later.
                    interrupted = true;
                }
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private void closeInvoked() {
        Thread current = Thread.currentThread();
        if (inDutyCycle.get() == current) {
            return;
        }
        while (!inDutyCycle.compareAndSet(null, current)) {
            LockSupport.parkNanos(ROUND_WAIT_NS);
        }
        try {
            if (started && !closed) {
                closeAgents(agents);
            }
            closed = true;
        } finally {
            inDutyCycle.set(null);
        }
    }

    private void addSharing(String name, IdleChoice idle) {
        List<Agent> sharing = addBlocking(name, agents, idle);
        if (!sharing.isEmpty()) {
            addThread(name, sharing, idle.create(), idle == IdleChoice.BACK_OFF);
        }
    }

    /** Gives each blocking agent its own thread; returns the others. */
    private List<Agent> addBlocking(String name, List<Agent> agents, IdleChoice idle) {
        List<Agent> hosted = new ArrayList<>();
        for (Agent agent : agents) {
            if (agent instanceof BlockingAgent) {
                addThread(name, agent, idle);
            } else {
                hosted.add(agent);
            }
        }
        return List.copyOf(hosted);
    }

    private void addThread(String name, Agent agent, IdleChoice idle) {
        boolean isBlocking = agent instanceof BlockingAgent;
        addThread(
                name + "-" + agent.roleName(),
                List.of(agent),
                isBlocking ? IdleChoice.createSlow() : idle.create(),
                isBlocking || idle == IdleChoice.BACK_OFF);
    }

    private void addThread(String name, List<Agent> agents, IdleStrategy idle, boolean maySleep) {
        threads.add(new NamedThreads(name, failStop).newThread(() -> run(agents, idle, maySleep)));
    }

    private void run(List<Agent> agents, IdleStrategy idleStrategy, boolean maySleep) {
        try {
            agents.forEach(Agent::onStart);
            WakeupSignal[] signals = signalsOf(agents);
            Thread current = Thread.currentThread();
            for (WakeupSignal signal : signals) {
                signal.onRaised(() -> LockSupport.unpark(current));
            }
            boolean spinsOnSignals = maySleep
                    && agents.stream()
                            .allMatch(agent -> agent instanceof WakeableAgent && !(agent instanceof BlockingAgent));
            int idleCount = 0;
            long sleptNs = 0;
            while (isRunning()) {
                boolean isRaised = isAnyRaised(signals);
                // A round of idle agents costs far more than a look at their signals.
                boolean isSpinning = spinsOnSignals && idleCount > 1 && idleCount < SLEEP_AFTER_ROUNDS;
                int workCount = isSpinning && !isRaised ? 0 : round(agents);
                if (workCount == 0 && isRaised) {
                    // Signals from here on wake the agents again; what arrived before is found in this duty cycle.
                    clear(signals);
                    workCount = round(agents);
                }
                idleCount = workCount > 0 ? 0 : Math.min(idleCount, SLEEP_AFTER_ROUNDS) + 1;
                sleptNs = workCount > 0 || isRaised ? 0 : sleptNs;
                long sleepNs = maySleep && idleCount > SLEEP_AFTER_ROUNDS ? sleepNs(agents, sleptNs) : POLL;
                if (sleepNs != POLL) {
                    sleptNs += sleepNs;
                    LockSupport.parkNanos(sleepNs);
                } else {
                    idleStrategy.idle(workCount);
                }
            }
        } catch (Throwable e) {
            fail(e);
        }
        closeAgents(agents);
    }

    /**
     * How long the thread of these idle agents sleeps unless it is signalled, or {@link #POLL}. Agents that are
     * signalled gain nothing from shorter sleeps, each of which costs two context switches.
     *
     * <p>The sleep is as long as {@code sleptNs}, the time since the last work or signal. A timer that an agent has set
     * before is thus late by its own length at most, and no agent has to know all of its timers: a timer of 40 ms fires
     * within 80 ms. An agent that is not dormant is late by 200 ms at most. For a timer that must be on time, it has
     * {@link WakeableAgent#untilDueNs}.
     */
    static long sleepNs(List<Agent> agents, long sleptNs) {
        long sleepNs = Math.max(DORMANT_MIN_NS, Math.min(sleptNs, DORMANT_MAX_NS));
        for (int i = 0; i < agents.size(); i++) {
            if (!(agents.get(i) instanceof WakeableAgent agent)) {
                return POLL;
            }
            if (!agent.isDormant()) {
                if (agent instanceof BlockingAgent) {
                    return POLL; // The idle strategy of a blocking agent parks for longer.
                }
                sleepNs = Math.min(sleepNs, Math.max(SIGNALLED_MIN_NS, Math.min(sleptNs, SIGNALLED_MAX_NS)));
            }
            sleepNs = Math.min(sleepNs, Math.max(0, agent.untilDueNs()));
        }
        return sleepNs;
    }

    /** One duty cycle of the agents on a carrier; the first call starts them. */
    int runDutyCycle(List<Agent> agents, WakeupSignal[] signals, boolean isFirst) {
        try {
            if (isFirst) {
                agents.forEach(Agent::onStart);
            }
            clear(signals);
            return round(agents);
        } catch (Throwable e) {
            fail(e);
            return 1;
        }
    }

    static WakeupSignal[] signalsOf(List<Agent> agents) {
        return agents.stream()
                .filter(WakeableAgent.class::isInstance)
                .map(agent -> ((WakeableAgent) agent).wakeupSignal())
                .toArray(WakeupSignal[]::new);
    }

    private static boolean isAnyRaised(WakeupSignal[] signals) {
        for (WakeupSignal signal : signals) {
            if (signal.isRaised()) {
                return true;
            }
        }
        return false;
    }

    private static void clear(WakeupSignal[] signals) {
        for (WakeupSignal signal : signals) {
            signal.clear();
        }
    }

    private int round(List<Agent> agents) {
        int workCount = 0;
        try {
            // By index: an iterator would be garbage in every round.
            for (int i = 0; i < agents.size() && !failStop.isStopped(); i++) {
                workCount += agents.get(i).doWork();
            }
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Exception e) {
            throw new IllegalStateException("an agent threw a checked exception", e);
        }
        return workCount;
    }

    void closeAgents(List<Agent> agents) {
        for (Agent agent : agents) {
            try {
                agent.onClose();
            } catch (Throwable e) {
                fail(e);
            }
        }
    }

    private void fail(Throwable cause) {
        running = false;
        failStop.stop(); // The server is stopped first, because everything else may fail when the heap is exhausted.
        failStop.halt(HaltSwitch.BROKEN, "an agent failed: " + cause, cause);
    }
}
