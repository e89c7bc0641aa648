package dev.steppe.leader;

import dev.steppe.base.Invariant;
import dev.steppe.leader.broker.Lease;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The leases of each planner. Only the first planners are active. The next lease goes to the active planner with the
 * fewest, in turn among equals. Owned by the leader agent.
 */
final class PlannerLeases {
    /** Shortest time between two extensions of a planner's leases, log time: it may finish thousands in a second. */
    private static final long EXTENSION_MS = 5_000;

    private final List<PlannerEntry> entries = new ArrayList<>();
    private int activeCount;
    private long grantedCount;

    /** A planner, its leases, and when they were last extended. */
    private static final class PlannerEntry {
        private final PlannerAgent planner;
        private final List<LeaseClaim> claims = new ArrayList<>(PlannerAgent.LEASES_MAX);
        private long extendedAtMs;
        private long lastTurn;
        private boolean isBusy; // a lease was reclaimed, and the planner has not reported since
        private boolean hasStartedAll = true; // false if that is not known

        private PlannerEntry(PlannerAgent planner, long nowMs) {
            this.planner = planner;
            extendedAtMs = nowMs;
        }

        /** The position of the newest lease that the planner has not started; -1 if there is none. */
        private int newestUnstarted() {
            int position = hasStartedAll ? -1 : claims.size() - 1;
            while (position >= 0 && claims.get(position).isClaimed()) {
                position--;
            }
            hasStartedAll = position < 0;
            return position;
        }
    }

    /** Starts without leases, and with all planners active. */
    void reset(List<PlannerAgent> planners, long nowMs) {
        entries.clear();
        planners.forEach(planner -> entries.add(new PlannerEntry(planner, nowMs)));
        activeCount = entries.size();
    }

    /** Only the first {@code count} planners get leases from now on; the others finish theirs. */
    void activate(int count) {
        activeCount = count;
    }

    /** Whether any planner has a lease that it has not started. */
    boolean hasUnstarted() {
        for (int i = 0; i < entries.size(); i++) {
            if (entries.get(i).newestUnstarted() >= 0) {
                return true;
            }
        }
        return false;
    }

    /** How many of the active planners {@linkplain PlannerAgent#isHeldUp wait for the log}. */
    int heldUpCount() {
        int count = 0;
        for (int i = 0; i < activeCount; i++) {
            count += entries.get(i).planner.isHeldUp() ? 1 : 0;
        }
        return count;
    }

    /** Whether the first planner has not reported since a lease was reclaimed from it: it may hang. */
    boolean isFirstBusy() {
        return !entries.isEmpty() && entries.get(0).isBusy;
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

    /** The planner that gets the next lease; null if all active ones are busy or full. */
    @Nullable
    PlannerAgent next() {
        PlannerEntry next = null;
        for (int i = 0; i < activeCount; i++) {
            PlannerEntry entry = entries.get(i);
            if (!entry.isBusy && (next == null || isBefore(entry, next))) {
                next = entry;
            }
        }
        return next == null || next.claims.size() >= PlannerAgent.LEASES_MAX ? null : next.planner;
    }

    private static boolean isBefore(PlannerEntry left, PlannerEntry right) {
        return left.claims.size() != right.claims.size()
                ? left.claims.size() < right.claims.size()
                : left.lastTurn < right.lastTurn;
    }

    /**
     * Reclaims a lease for {@code taker} from the planner with the most: the newest lease that this planner has not
     * started. Null if there is none. That planner gets no new lease until it reports again.
     */
    @Nullable
    Lease reclaimFor(PlannerAgent taker) {
        // A difference of one lease is tolerated: otherwise two planners might exchange a lease forever.
        int leftCount = entryOf(taker).claims.size() + 1;
        PlannerEntry most = null;
        for (int i = 0; i < entries.size(); i++) {
            PlannerEntry entry = entries.get(i);
            if (entry.claims.size() > (most == null ? leftCount : most.claims.size()) && entry.newestUnstarted() >= 0) {
                most = entry;
            }
        }
        if (most == null) {
            return null;
        }
        for (int i = most.claims.size() - 1; i >= 0; i--) {
            if (most.claims.get(i).claim()) {
                most.isBusy = true;
                return most.claims.remove(i).lease();
            }
        }
        return null;
    }

    /** The planner has received the lease. */
    void add(PlannerAgent planner, LeaseClaim leaseClaim) {
        PlannerEntry entry = entryOf(planner);
        entry.claims.add(leaseClaim);
        entry.hasStartedAll = false;
        entry.lastTurn = ++grantedCount;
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
        for (int i = 0; i < entries.size(); i++) {
            if (entries.get(i).planner == planner) {
                return entries.get(i);
            }
        }
        throw Invariant.broken("a planner is not registered with the leader", planner.roleName());
    }
}
