package dev.steppe.sim.engine;

import dev.steppe.fault.SeededRandom;
import dev.steppe.fault.Swarm;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.retention.Retention;
import dev.steppe.planner.PlannerConfig;
import dev.steppe.raft.api.RaftConfig;
import dev.steppe.transport.memory.PacketModel.Nature;
import java.util.List;

/**
 * What stays the same during a run.
 *
 * @param seed orders the events that are possible at once, and draws delays and the faults of packets
 * @param snapshotEveryBytes 0 = no snapshots
 * @param firstLevel the apply level that a server supports until its first restart; 0 = the newest
 * @param hasServerFaults whether servers or their network may fail; otherwise the queue is checked from the start
 * @param isMixed whether clients send task states, and reservations are turned off at the end
 */
record Setup(
        long seed,
        Nature network,
        Swarm.Pace pace,
        long snapshotEveryBytes,
        Scheduling scheduling,
        int firstLevel,
        boolean hasServerFaults,
        boolean isMixed) {
    static final int SERVER_COUNT = 3;
    /** Short segments, so that a server that falls behind needs a snapshot. */
    static final RaftConfig.Limits LIMITS = new RaftConfig.Limits(64 << 10, 16 << 10, 256 << 10, 256 << 10);

    /** Fast and healthy servers with one planner each. */
    static final Setup CALM = new Setup(
            1,
            Nature.healthy(200_000),
            new Swarm.Pace(150, 20_000, 500_000, 0),
            0,
            new Scheduling(1, 100, 1_000, Retention.DEFAULT),
            0,
            false,
            false);

    private static final Retention SHORT_RETENTION = new Retention(2_000, 5_000, 8_000, 10_000, 5_000, 15_000);

    Setup {
        if (firstLevel < 0 || firstLevel > ApplyRule.NEWEST_LEVEL) {
            throw new IllegalArgumentException("firstLevel must be from 0 to " + ApplyRule.NEWEST_LEVEL);
        }
        if (network.lossPermille() > 0 && !hasServerFaults) {
            throw new IllegalArgumentException("a network that loses packets needs hasServerFaults");
        }
        if (pace.heartbeatMs() < 1 || pace.turnNs() < 1 || pace.forceNs() < 1) {
            throw new IllegalArgumentException("a server needs time: each time of its pace must be positive");
        }
    }

    /**
     * How each server schedules.
     *
     * @param planRowsMax small values split a job into several plans
     * @param heartbeatMs of the nodes
     */
    record Scheduling(int plannerCount, int planRowsMax, long heartbeatMs, Retention retention) {
        Scheduling {
            if (plannerCount < 1 || planRowsMax < 1 || heartbeatMs < 2) {
                throw new IllegalArgumentException("scheduling needs a planner, a row and heartbeats of 2 ms or more");
            }
        }
    }

    /** Only the basic workload begins at older levels, since the mixed one uses every feature. */
    static Setup draw(long seed, boolean isMixed) {
        Rates rates = Rates.of(seed);
        SeededRandom random = new SeededRandom(seed).split().split().split();
        Scheduling scheduling = new Scheduling(
                (int) random.between(1, 4),
                random.hits(300) ? (int) random.between(4, 40) : PlannerConfig.DEFAULT.rowsMax(),
                CALM.scheduling.heartbeatMs,
                random.hits(500) ? SHORT_RETENTION : Retention.DEFAULT);
        int firstLevel = random.hits(200) && !isMixed ? 1 + Math.floorMod(seed, ApplyRule.NEWEST_LEVEL - 1) : 0;
        Nature network = rates.isCalm() || random.hits(600)
                ? Nature.healthy(random.between(50_000, 5_000_000))
                : new Nature(
                        (int) random.skewed(50),
                        (int) random.skewed(100),
                        0,
                        random.skewed(5_000_000),
                        1 + random.skewed(20_000_000),
                        random.hits(500),
                        1 << 20);
        // Slow duty cycles let planners overlap.
        long turnNs = random.hits(500) ? random.between(5_000, 50_000) : random.between(200_000, 2_000_000);
        Swarm.Pace pace = new Swarm.Pace(CALM.pace.heartbeatMs(), turnNs, 10_000 + random.skewed(5_000_000), 0);
        long snapshotEveryBytes = random.hits(750) ? random.between(8 << 10, 100 << 10) : 0;
        boolean hasServerFaults = rates.server() > 0 || rates.step() > 0 || network.lossPermille() > 0;
        return new Setup(seed, network, pace, snapshotEveryBytes, scheduling, firstLevel, hasServerFaults, isMixed);
    }

    /** The apply level at which the region begins. */
    int level() {
        return firstLevel == 0 ? ApplyRule.NEWEST_LEVEL : firstLevel;
    }

    Setup atLevel(int level) {
        return new Setup(seed, network, pace, snapshotEveryBytes, scheduling, level, hasServerFaults, isMixed);
    }

    /** The machines and the network of the servers. */
    Swarm swarm(boolean hasReadLeases) {
        return new Swarm(
                SERVER_COUNT,
                List.of(),
                0,
                network,
                pace,
                new Swarm.Load(0, 0, 0, 0, 0, 1),
                new Swarm.Compaction(snapshotEveryBytes, snapshotEveryBytes / 8, 0),
                hasReadLeases ? new Swarm.Operation(0, 0, 0, 0) : Swarm.Operation.NONE);
    }
}
