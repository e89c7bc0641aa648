package dev.steppe.sim.engine;

import dev.steppe.fault.Nemesis;
import dev.steppe.fault.SeededRandom;
import dev.steppe.fault.Swarm;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.retention.Retention;
import dev.steppe.planner.PlannerConfig;
import dev.steppe.raft.api.RaftConfig;
import dev.steppe.transport.memory.PacketModel.Nature;
import java.util.ArrayList;
import java.util.List;

/**
 * The settings of one run, which stay the same while a failure is shrunk. Many runs lack a kind of fault, since faults
 * hide each other.
 *
 * @param seed orders the events that are possible at once, and determines the nodes
 * @param swarm machines and network of the servers, and the faults that may strike them
 * @param nodeCount nodes at the start
 * @param firstLevel the apply level that a server supports until its first restart
 */
record Setup(long seed, Swarm swarm, Scheduling scheduling, Rates rates, int nodeCount, int firstLevel) {
    static final int SERVER_COUNT = 3;
    /** Short segments, so that a server that falls behind needs a snapshot. */
    static final RaftConfig.Limits LIMITS = new RaftConfig.Limits(64 << 10, 16 << 10, 256 << 10, 256 << 10);

    /** Faults that damage disks are left to the simulation of the log. */
    private static final List<Nemesis> NEMESES = List.of(
            Nemesis.KILL,
            Nemesis.POWER_LOSS,
            Nemesis.POWER_LOSS_EVERYWHERE,
            Nemesis.CRASH_AT_DISK_STEP,
            Nemesis.FAILED_FORCE,
            Nemesis.FULL_DISK,
            Nemesis.SLOW_DISK,
            Nemesis.PARTITION,
            Nemesis.CLOG,
            Nemesis.SEVER,
            Nemesis.PAUSE,
            Nemesis.STALL);

    private static final long RAFT_HEARTBEAT_MS = 150;
    private static final long NODE_HEARTBEAT_MS = 1_000;
    private static final Retention SHORT_RETENTION = new Retention(2_000, 5_000, 8_000, 10_000, 5_000, 15_000);

    /**
     * How each server schedules.
     *
     * @param planRowsMax small values split a job into several plans
     * @param heartbeatMs of the nodes
     */
    record Scheduling(int plannerCount, int planRowsMax, long heartbeatMs, Retention retention) {}

    /**
     * How often something happens whenever it may, in a thousand cases.
     *
     * @param job a request that concerns jobs
     * @param node a fault of nodes, or a request that concerns them
     * @param server a fault of a server or of the network
     * @param step a fault of the leader right after a {@link Step}
     */
    record Rates(int job, int node, int server, int step) {}

    static Setup of(long seed) {
        SeededRandom random = new SeededRandom(seed).split();
        boolean isCalm = random.hits(200);
        Rates rates = new Rates(
                (int) random.between(100, 600),
                random.hits(800) ? (int) random.skewed(400) : 0,
                isCalm || random.hits(300) ? 0 : (int) random.skewed(150),
                isCalm || random.hits(300) ? 0 : (int) random.between(1, 4));
        Scheduling scheduling = new Scheduling(
                (int) random.between(1, 4),
                random.hits(300) ? (int) random.between(4, 40) : PlannerConfig.DEFAULT.rowsMax(),
                NODE_HEARTBEAT_MS,
                random.hits(500) ? SHORT_RETENTION : Retention.DEFAULT);
        // A few fleets have more nodes than a page of the state.
        int nodeCount = (int) (random.hits(30) ? random.between(250, 300) : 3 + random.skewed(50));
        int firstLevel =
                random.hits(200) ? 1 + Math.floorMod(seed, ApplyRule.NEWEST_LEVEL - 1) : ApplyRule.NEWEST_LEVEL;
        return new Setup(seed, swarm(random, isCalm), scheduling, rates, nodeCount, firstLevel);
    }

    /** For the mixed workload: a fleet that has every pool and stays contended, at the level that has every feature. */
    static Setup mixed(long seed) {
        Setup basic = of(seed);
        int nodeCount = 6 + basic.nodeCount() % 12;
        return new Setup(seed, basic.swarm(), basic.scheduling(), basic.rates(), nodeCount, ApplyRule.NEWEST_LEVEL);
    }

    private static Swarm swarm(SeededRandom random, boolean isCalm) {
        List<Nemesis> nemeses = new ArrayList<>(NEMESES);
        nemeses.removeIf(nemesis -> nemesis != Nemesis.KILL && random.hits(500));
        Nature nature = isCalm || random.hits(600)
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
        Swarm.Pace pace = new Swarm.Pace(RAFT_HEARTBEAT_MS, turnNs, 10_000 + random.skewed(5_000_000), 0);
        long snapshotEveryBytes = random.hits(750) ? random.between(8 << 10, 100 << 10) : 0;
        return swarm(nemeses, nature, pace, snapshotEveryBytes);
    }

    /** Three voters; {@code snapshotEveryBytes} 0 = no snapshots. */
    static Swarm swarm(List<Nemesis> nemeses, Nature nature, Swarm.Pace pace, long snapshotEveryBytes) {
        return new Swarm(
                SERVER_COUNT,
                nemeses,
                0,
                nature,
                pace,
                new Swarm.Load(0, 0, 0, 0, 0, 1),
                new Swarm.Compaction(snapshotEveryBytes, snapshotEveryBytes / 8, 0),
                Swarm.Operation.NONE);
    }

    /** Whether no server ever fails. */
    boolean isCalm() {
        return rates.server() == 0 && rates.step() == 0 && swarm.nature().lossPermille() == 0;
    }
}
