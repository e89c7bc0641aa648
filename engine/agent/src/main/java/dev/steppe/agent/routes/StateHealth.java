package dev.steppe.agent.routes;

import dev.steppe.agent.health.HealthSources;
import dev.steppe.agent.health.Problem;
import dev.steppe.agent.state.Region;
import dev.steppe.agent.state.Regions;
import dev.steppe.metrics.ServerMeter;
import dev.steppe.metrics.StateUsage;
import java.util.List;

/**
 * The problem of a state that fills its budget ({@code engine/docs/operate/memory.md}). It is a warning: the server
 * must stay reachable for the requests that free room, and an upgrade waits for its health. Stateless.
 */
final class StateHealth {
    /** Early collection leaves more of the budget free, as long as there is history to collect. */
    private static final int HEADROOM_SHARE = 10;
    /** A state that takes a sixth of the heap is below the mark of early collection. */
    private static final int HEAP_IN_STATES = 6;

    private StateHealth() {}

    /** Adds a source for each server. */
    static void addTo(HealthSources health, Regions regions) {
        for (String name : regions.names()) {
            Region region = regions.named(name);
            ServerMeter meter = region.access().meter();
            if (meter != null) {
                health.addOfServer(
                        name,
                        "state",
                        () -> region.barrier().hasReplayed() ? problems(name, meter.stateUsage()) : List.of());
            }
        }
    }

    static List<Problem> problems(String region, StateUsage usage) {
        if (usage.headroomBytes() >= usage.budgetBytes() / HEADROOM_SHARE) {
            return List.of();
        }
        String budget = " its budget of " + (usage.budgetBytes() >> 20) + " MiB, so ";
        String effect;
        if (usage.sizeBytes() > StateUsage.lastMarkOf(usage.budgetBytes())) {
            effect = "far exceeds" + budget + "new and changed jobs are refused, and batch jobs may not be planned";
        } else if (usage.sizeBytes() > usage.budgetBytes()) {
            effect = "exceeds" + budget + "new and changed jobs, dispatches and periodic launches are refused";
        } else {
            effect = (usage.headroomBytes() == 0 ? "fills" : "nearly fills") + budget
                    + "new jobs, dispatches and periodic launches " + (usage.headroomBytes() == 0 ? "are" : "may be")
                    + " refused";
        }
        // A power of two, so that the message does not change with every row.
        long heapMib = Long.highestOneBit(Math.max(1, (HEAP_IN_STATES * usage.sizeBytes()) >> 20)) * 2;
        return List.of(Problem.warning("the state of region " + region + " " + effect
                + ": restart the servers one at a time with STEPPE_JAVA_OPTIONS=-Xmx" + heapMib
                + "m, beginning with server " + usage.memberId() + ", or purge jobs and delete variables"));
    }
}
