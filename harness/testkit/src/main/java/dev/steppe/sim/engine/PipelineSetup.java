package dev.steppe.sim.engine;

import dev.steppe.fault.SeededRandom;
import dev.steppe.fault.Swarm;
import dev.steppe.transport.memory.PacketModel.Nature;
import java.util.List;

/** What stays the same during a run of pipelines. The components are those of a {@link Setup}. */
record PipelineSetup(long seed, Nature network, Swarm.Pace pace, long snapshotEveryBytes, Setup.Scheduling scheduling) {
    /** From about the duration of an election to well above it. */
    private static final List<Long> HEARTBEATS_MS = List.of(1_000L, 2_000L, 4_000L);

    static final PipelineSetup CALM = of(Setup.CALM, HEARTBEATS_MS.get(1));

    PipelineSetup {
        var _ = new Setup(seed, network, pace, snapshotEveryBytes, scheduling, 0, true, false); // Validates.
        if (scheduling.heartbeatMs() < HEARTBEATS_MS.get(0)) {
            throw new IllegalArgumentException("workers need a heartbeatMs of " + HEARTBEATS_MS.get(0) + " or more");
        }
    }

    static PipelineSetup draw(long seed) {
        return of(Setup.draw(seed, true), new SeededRandom(seed).of(HEARTBEATS_MS));
    }

    private static PipelineSetup of(Setup servers, long heartbeatMs) {
        Setup.Scheduling drawn = servers.scheduling();
        return new PipelineSetup(
                servers.seed(),
                servers.network(),
                servers.pace(),
                servers.snapshotEveryBytes(),
                new Setup.Scheduling(drawn.plannerCount(), drawn.planRowsMax(), heartbeatMs, drawn.retention()));
    }

    Setup servers() {
        return new Setup(seed, network, pace, snapshotEveryBytes, scheduling, 0, true, false);
    }
}
