package dev.steppe.leader;

import dev.steppe.base.Invariant;
import dev.steppe.leader.broker.Lease;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The leases of each planner. The next lease goes to the planner with the fewest, in turn among equals. Owned by the
 * leader agent.
 */
final class PlannerLeases {
    /** Shortest time between two extensions of a planner's leases, log time: it may finish thousands in a second. */
    private static final long EXTENSION_MS = 5_000;

    // the planner that received the newest lease comes last
    private final List<PlannerEntry> entries = new ArrayList<>();

    /** A planner, its leases, and when they were last extended. */
    private static final class PlannerEntry {
        private final PlannerAgent planner;
        private final List<LeaseClaim> claims = new ArrayList<>(PlannerAgent.LEASES_MAX);
        private long extendedAtMs;
        private boolean isBusy; // a lease was reclaimed, and the planner has not reported since

        private PlannerEntry(PlannerAgent planner, long nowMs) {
            this.planner = planner;
            extendedAtMs = nowMs;
        }
    }

    /** Starts without leases. */
    void reset(List<PlannerAgent> planners, long nowMs) {
        entries.clear();
        planners.forEach(planner -> entries.add(new PlannerEntry(planner, nowMs)));
    }

    /** The number of leases of all planners. */
    int count() {
        int count = 0;
        for (int i = 0; i < entries.size(); i++) {
            count += entries.get(i).claims.size();
        }
        return count;
    }

    /** Whether the planner has no lease. */
    boolean isIdle(PlannerAgent planner) {
        return entryOf(planner).claims.isEmpty();
    }

    /** The planner that gets the next lease; null if all are busy or full. */
    @Nullable
    PlannerAgent next() {
        PlannerEntry next = null;
        for (int i = 0; i < entries.size(); i++) {
            PlannerEntry entry = entries.get(i);
            if (!entry.isBusy && (next == null || entry.claims.size() < next.claims.size())) {
                next = entry;
            }
        }
        return next == null || next.claims.size() >= PlannerAgent.LEASES_MAX ? null : next.planner;
    }

    /**
     * Reclaims a lease for {@code idle}, a planner without leases, from a busy planner: the newest lease that this
     * planner has not started. Null if there is none. The busy planner gets no new lease until it reports again.
     */
    @Nullable
    Lease reclaimFor(PlannerAgent idle) {
        if (!entryOf(idle).claims.isEmpty()) {
            return null;
        }
        for (PlannerEntry entry : entries) {
            // Each planner keeps its last lease: otherwise two planners might exchange it forever.
            for (int i = entry.claims.size() - 1; i >= 0 && entry.claims.size() > 1; i--) {
                LeaseClaim leaseClaim = entry.claims.get(i);
                if (leaseClaim.claim()) {
                    entry.claims.remove(i);
                    entry.isBusy = true;
                    return leaseClaim.lease();
                }
            }
        }
        return null;
    }

    /** The planner has received the lease. */
    void add(PlannerAgent planner, LeaseClaim leaseClaim) {
        PlannerEntry entry = entryOf(planner);
        entry.claims.add(leaseClaim);
        entries.remove(entry);
        entries.add(entry);
    }

    /** The planner has finished the lease. */
    void remove(PlannerAgent planner, Lease lease) {
        List<LeaseClaim> claims = entryOf(planner).claims;
        for (int i = 0; i < claims.size(); i++) { // Mostly the first.
            if (claims.get(i).lease().token() == lease.token()) {
                claims.remove(i);
                return;
            }
        }
    }

    /**
     * The planner has reported: returns its leases if it is time to extend them, so that they do not expire behind a
     * busy planner.
     */
    List<Lease> leasesToExtend(PlannerAgent planner, long nowMs) {
        PlannerEntry entry = entryOf(planner);
        entry.isBusy = false;
        if (nowMs - entry.extendedAtMs < EXTENSION_MS) {
            return List.of();
        }
        entry.extendedAtMs = nowMs;
        return entry.claims.stream().map(LeaseClaim::lease).toList();
    }

    @SuppressWarnings("ReferenceEquality") // Planners are compared by identity.
    private PlannerEntry entryOf(PlannerAgent planner) {
        for (PlannerEntry entry : entries) {
            if (entry.planner == planner) {
                return entry;
            }
        }
        throw Invariant.broken("an unknown planner", planner.roleName());
    }
}
