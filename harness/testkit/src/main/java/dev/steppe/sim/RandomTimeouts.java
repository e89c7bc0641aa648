package dev.steppe.sim;

import dev.steppe.fault.SeededRandom;
import dev.steppe.fault.Swarm;
import dev.steppe.raft.api.RaftConfig;
import dev.steppe.raft.api.RaftConfig.Timing;

/**
 * Time-outs with which servers start, and whether they support leases. In a quarter of the runs they are drawn anew for
 * each start of each server, so that members differ. Uses its own random stream, so that all other runs are unaffected.
 */
final class RandomTimeouts {
    private static final long SALT = 0x7_1135L;
    private static final int WITHOUT_LEASE_PERMILLE = 150;

    private final SeededRandom random;
    private final boolean areChanging;

    private RandomTimeouts(SeededRandom random, boolean areChanging) {
        this.random = random;
        this.areChanging = areChanging;
    }

    /** The time-outs for the run with that seed. */
    static RandomTimeouts of(long seed, boolean areChanging) {
        return new RandomTimeouts(new SeededRandom(seed ^ SALT), areChanging);
    }

    /** All servers use the time-outs of the swarm. */
    static RandomTimeouts unchanging() {
        return new RandomTimeouts(new SeededRandom(SALT), false);
    }

    /**
     * The time-outs for the next start of a server. Any two results are compatible: an election time-out covers two
     * heartbeats of the other.
     */
    Timing next(Swarm.Pace pace) {
        long heartbeatMs = pace.heartbeatMs();
        if (!areChanging) {
            return new Timing(heartbeatMs, 8 * heartbeatMs, 16 * heartbeatMs);
        }
        long ownHeartbeatMs = random.between(Math.max(1, heartbeatMs / 2), 2 * heartbeatMs);
        long minMs = random.between(4 * heartbeatMs, 40 * heartbeatMs);
        return new Timing(ownHeartbeatMs, minMs, 2 * minMs, random.hits(200));
    }

    /**
     * {@link RaftConfig.Options#maxClockDriftPpm()} for the next start of a server in a group that uses
     * {@code driftPpm}.
     */
    int nextDriftPpm(int driftPpm) {
        return areChanging && random.hits(WITHOUT_LEASE_PERMILLE) ? -1 : driftPpm;
    }
}
