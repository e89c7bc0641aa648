package dev.steppe.fault;

import dev.steppe.transport.memory.PacketModel.Nature;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The configuration of one run. Each run enables only some faults and draws every parameter anew, since a run with all
 * faults enabled hides bugs that a single one would reveal (Groce et al., Swarm Testing, ISSTA 2012).
 *
 * @param voterCount 1, 3, 5 or 7
 * @param nemeses the enabled faults, in declaration order
 * @param nemesisGapNs mean time between two faults
 * @param nature faults and delays of the network
 * @param pace speed of machines, disks and clocks
 * @param load what clients do
 * @param compaction when members take snapshots
 * @param operation membership changes, leadership transfers and leases
 */
public record Swarm(
        int voterCount,
        List<Nemesis> nemeses,
        long nemesisGapNs,
        Nature nature,
        Pace pace,
        Load load,
        Compaction compaction,
        Operation operation) {
    private static final int NETWORK_CAPACITY_BYTES = 1 << 20;

    /** Takes copies, and rejects a group without voters or without time. */
    public Swarm {
        boolean isPaced = pace.heartbeatMs() > 0 && pace.turnNs() > 0 && pace.forceNs() > 0;
        if (voterCount < 1 || operation.spareCount() < 0 || !isPaced) {
            throw new IllegalArgumentException("a group needs a voter, and each time of its pace must be positive");
        }
        nemeses = List.copyOf(nemeses);
    }

    /**
     * The speed of machines.
     *
     * @param heartbeatMs heartbeat interval; the election time-out is eight to sixteen times as long
     * @param turnNs mean time of a duty cycle
     * @param forceNs mean time of a disk operation
     * @param driftMaxPpm maximum drift of a member's clock against simulated time, in millionths
     */
    public record Pace(long heartbeatMs, long turnNs, long forceNs, int driftMaxPpm) {}

    /**
     * What clients do.
     *
     * @param clientCount number of clients; each has one command or read in flight
     * @param gapNs mean time between a response and the next request
     * @param payloadMaxBytes longest command
     * @param readPermille share of reads
     * @param sessionPermille share of clients with sessions
     * @param sessionMaxCount most sessions that the group keeps
     */
    public record Load(
            int clientCount,
            long gapNs,
            int payloadMaxBytes,
            int readPermille,
            int sessionPermille,
            int sessionMaxCount) {}

    /**
     * When members take snapshots.
     *
     * @param everyBytes log bytes between two snapshots; 0 for none
     * @param keptBytes log bytes kept before a snapshot
     * @param imageBytes size of a snapshot
     */
    public record Compaction(long everyBytes, long keptBytes, int imageBytes) {}

    /**
     * What an operator does to the group, and how it is configured.
     *
     * @param spareCount machines besides those of the first voters, which may join
     * @param requestGapNs mean time between two requests for a membership change or leadership transfer; 0 for none
     * @param transferPermille share of leadership transfers
     * @param leaseDriftPpm maximum clock drift for which leases are configured; -1 to disable leases
     */
    public record Operation(int spareCount, long requestGapNs, int transferPermille, int leaseDriftPpm) {
        /** The membership never changes, and reads need a quorum. */
        public static final Operation NONE = new Operation(0, 0, 0, -1);

        /** Whether reads may be answered by lease. */
        public boolean hasLease() {
            return leaseDriftPpm >= 0;
        }
    }

    /** The number of machines, in the group or not. */
    public int machineCount() {
        return voterCount + operation.spareCount;
    }

    /** Whether clocks may drift further than leases allow, so that reads may be stale. */
    public boolean mayReadStale() {
        return operation.hasLease()
                && (operation.leaseDriftPpm < 2 * pace.driftMaxPpm || nemeses.contains(Nemesis.CLOCK_JUMP));
    }

    /** Draws a configuration; half of them have an operator. */
    public static Swarm draw(SeededRandom random) {
        Swarm steady = drawSteady(random);
        return random.hits(500) ? steady : steady.moved(random);
    }

    /** Adds an operator, and perhaps faults that require one. */
    private Swarm moved(SeededRandom random) {
        List<Nemesis> on = new ArrayList<>(nemeses);
        for (Nemesis nemesis : Nemesis.values()) {
            if (!nemesis.isSteady() && random.hits(400)) {
                on.add(nemesis);
            }
        }
        int spareCount = voterCount < 3 || voterCount > 5 ? 0 : (int) random.between(0, 3);
        long requestGapNs = voterCount < 3
                ? 0
                : random.between(TimeUnit.MILLISECONDS.toNanos(30), TimeUnit.MILLISECONDS.toNanos(1_000));
        int transferPermille = spareCount == 0 ? 600 : (int) random.between(0, 500);
        int leaseDriftPpm = random.hits(400) ? (random.hits(700) ? 2 * pace.driftMaxPpm : 0) : -1;
        return new Swarm(
                voterCount,
                on,
                nemesisGapNs,
                nature,
                pace,
                load,
                compaction,
                new Operation(spareCount, requestGapNs, transferPermille, leaseDriftPpm));
    }

    /** Draws a configuration without an operator. */
    static Swarm drawSteady(SeededRandom random) {
        int dice = random.below(20);
        int voterCount = dice < 2 ? 1 : dice < 14 ? 3 : dice < 19 ? 5 : 7;
        List<Nemesis> on = new ArrayList<>();
        int share = (int) random.between(100, 600);
        for (Nemesis nemesis : Nemesis.values()) {
            if (nemesis.isSteady() && random.hits(share)) {
                on.add(nemesis);
            }
        }
        long gapNs = random.between(TimeUnit.MILLISECONDS.toNanos(50), TimeUnit.MILLISECONDS.toNanos(1_500));
        return new Swarm(
                voterCount, on, gapNs, nature(random), pace(random), load(random), compaction(random), Operation.NONE);
    }

    private static Nature nature(SeededRandom random) {
        if (random.hits(300)) {
            return Nature.healthy(random.between(10_000, 500_000));
        }
        int loss = random.hits(600) ? (int) random.skewed(300) : 0;
        int copies = random.hits(500) ? (int) random.skewed(500) : 0;
        int replays = random.hits(400) ? (int) random.skewed(50) : 0;
        long minNs = random.skewed(TimeUnit.MILLISECONDS.toNanos(20));
        long meanNs = 1 + random.skewed(TimeUnit.MILLISECONDS.toNanos(100));
        int capacityBytes = random.hits(200) ? (int) random.between(4_096, 65_536) : NETWORK_CAPACITY_BYTES;
        return new Nature(loss, copies, replays, minNs, meanNs, random.hits(500), capacityBytes);
    }

    private static Pace pace(SeededRandom random) {
        long turnNs = random.between(1_000, 20_000);
        long forceNs = random.hits(500) ? random.between(10_000, 200_000) : random.skewed(20_000_000);
        return new Pace(
                random.between(20, 100),
                turnNs,
                Math.max(1_000, forceNs),
                random.hits(500) ? (int) random.skewed(100_000) : 0);
    }

    private static Compaction compaction(SeededRandom random) {
        if (random.hits(400)) {
            return new Compaction(0, 0, 0);
        }
        int imageBytes = (int) random.skewed(random.hits(100) ? 400_000 : 20_000);
        return new Compaction(random.between(4_096, 100_000), random.skewed(100_000), 8 + imageBytes);
    }

    private static Load load(SeededRandom random) {
        int clientCount = random.hits(50) ? (int) random.between(30, 60) : (int) random.between(1, 12);
        long gapNs = random.between(TimeUnit.MILLISECONDS.toNanos(5), TimeUnit.MILLISECONDS.toNanos(100));
        int payloadMaxBytes = random.hits(200) ? (int) random.between(2_000, 4_200) : (int) random.between(16, 600);
        int sessionPermille = random.hits(500) ? (int) random.between(0, 1_000) : 0;
        int sessionMaxCount = random.hits(300) ? (int) random.between(1, clientCount) : 4_096;
        int readPermille = (int) random.between(0, 500);
        return new Load(clientCount, gapNs, payloadMaxBytes, readPermille, sessionPermille, sessionMaxCount);
    }
}
