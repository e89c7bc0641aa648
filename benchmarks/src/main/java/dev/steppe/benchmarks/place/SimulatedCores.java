package dev.steppe.benchmarks.place;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.BooleanSupplier;
import org.agrona.concurrent.Agent;

/**
 * Runs agents on the calling thread as if each had a core of its own. Each core has a simulated clock, which a duty
 * cycle advances by the time that it really took; the core whose clock is earliest runs next. A message is visible from
 * the start of the duty cycle that sends it, and all agents share the caches of one real core.
 */
final class SimulatedCores {
    /** How long an agent without work is away: about the time to wake a thread. */
    private static final long IDLE_NS = 50_000;

    private final List<Core> cores = new ArrayList<>();
    private final PriorityQueue<Core> byClock = new PriorityQueue<>(Comparator.comparingLong(core -> core.clockNs));

    private static final class Core {
        private final Agent agent;
        private long clockNs;
        private long busyNs;

        private Core(Agent agent) {
            this.agent = agent;
        }
    }

    /** The agents have started. */
    SimulatedCores(List<? extends Agent> agents) {
        for (Agent agent : agents) {
            cores.add(new Core(agent));
        }
        byClock.addAll(cores);
    }

    /** Runs the agents until {@code isDone}; returns the simulated nanoseconds that have passed. */
    long runUntil(BooleanSupplier isDone) throws Exception {
        long startNs = byClock.element().clockNs;
        cores.forEach(core -> core.busyNs = 0);
        while (!isDone.getAsBoolean()) {
            Core core = byClock.remove();
            long beforeNs = System.nanoTime();
            long tookNs = core.agent.doWork() == 0 ? 0 : System.nanoTime() - beforeNs;
            core.busyNs += tookNs;
            core.clockNs += tookNs == 0 ? IDLE_NS : tookNs;
            byClock.add(core);
        }
        return byClock.element().clockNs - startNs;
    }

    /** How long the agents of a role, such as {@code planner}, have worked in the last run, together. */
    long busyNs(String role) {
        return cores.stream()
                .filter(core -> core.agent.roleName().equals(role)
                        || core.agent.roleName().startsWith(role + "-"))
                .mapToLong(core -> core.busyNs)
                .sum();
    }
}
