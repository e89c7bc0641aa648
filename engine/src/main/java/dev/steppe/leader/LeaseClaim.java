package dev.steppe.leader;

import dev.steppe.leader.broker.Lease;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Decides who owns a lease in a planner's queue. The planner claims it when it starts work on it; before that, the
 * leader agent may claim it back for another planner. The first claim wins.
 */
final class LeaseClaim {
    private final Lease lease;
    private final AtomicBoolean isClaimed = new AtomicBoolean();

    /** An unclaimed lease. */
    LeaseClaim(Lease lease) {
        this.lease = lease;
    }

    Lease lease() {
        return lease;
    }

    boolean isClaimed() {
        return isClaimed.get();
    }

    /** Claims the lease; false if it was claimed before. Called by the planner or the leader agent. */
    boolean claim() {
        return !isClaimed.get() && isClaimed.compareAndSet(false, true);
    }
}
