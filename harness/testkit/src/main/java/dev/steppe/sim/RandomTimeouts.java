package dev.steppe.sim;

import dev.steppe.fault.SeededRandom;
import dev.steppe.fault.Swarm;
import dev.steppe.raft.api.RaftConfig;
import dev.steppe.raft.api.RaftConfig.Timing;

/**
 * Time-outs with which servers start, and whether they support leases. In a quarter of the runs they are drawn anew for
 * each start of each server, so that members differ. In another quarter, machines are suspended, which also stops their
 * monotonic clocks. Uses its own random stream, so that all other runs are unaffected.
 */
final class RandomTimeouts {
    private static final long SALT = 0x7_1135L;
    private static final int CHANGING_PERMILLE = 250;
    private static final int SUSPENDED_PERMILLE = 250;
    private static final int WITHOUT_LEASE_PERMILLE = 150;

    private final SeededRandom random;
    private final boolean areChanging;
    private final boolean areSuspending;

    private RandomTimeouts(SeededRandom random, int permille) {
        this.random = random;
        areChanging = random.hits(permille);
        areSuspending = random.hits(permille);
    }

    /** The time-outs for the run with that seed. */
    static RandomTimeouts of(long seed) {
        return new RandomTimeouts(new SeededRandom(seed ^ SALT), CHANGING_PERMILLE);
    }

    /** All servers use the time-outs of the swarm. */
    static RandomTimeouts unchanging() {
        return new RandomTimeouts(new SeededRandom(SALT), 0);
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

    /** Whether a machine is now suspended instead of another fault. */
    boolean isSuspended() {
        return areSuspending && random.hits(SUSPENDED_PERMILLE);
    }

    /**
     * {@link RaftConfig.Options#maxClockDriftPpm()} for the next start of a server in a group that uses
     * {@code driftPpm}.
     */
    int nextDriftPpm(int driftPpm) {
        return areChanging && random.hits(WITHOUT_LEASE_PERMILLE) ? -1 : driftPpm;
    }
}
