package dev.steppe.queue;

import dev.steppe.model.job.JobKey;
import dev.steppe.planner.Claims;
import dev.steppe.planner.NodeClaim;
import dev.steppe.planner.QueuePosition;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The grants and the reservation of each node, by ordinal, and the nodes that have to be offered to the queue. Whatever
 * gives a node back also offers it, so no wake-up is lost. Owned by {@link JobQueue}.
 */
final class ClaimTable {
    private static final NodeClaim[] NO_CLAIMS = new NodeClaim[0];

    private final TreeMap<Integer, List<Grant>> grants = new TreeMap<>();
    private final TreeMap<Integer, Hold> holds = new TreeMap<>();
    private final BitSet offered = new BitSet();
    private final BitSet changed = new BitSet(); // since the last snapshot
    private final long firstIndex;
    private long[] freedIndexes = new long[0];
    private @Nullable NodeClaim[] snapshot = NO_CLAIMS;

    /** Capacity for {@code count} allocations of a demand. */
    static final class Grant {
        final int ordinal;
        final Demand demand;
        int count;

        private Grant(int ordinal, Demand demand) {
            this.ordinal = ordinal;
            this.demand = demand;
        }
    }

    /** A reservation, and the waiter that has it. */
    record Hold(Waiter holder, NodeClaim.Reservation reservation) {}

    /** A table without claims; every node counts as freed in the view at {@code firstIndex}. */
    ClaimTable(long firstIndex) {
        this.firstIndex = firstIndex;
    }

    /** The node gained capacity in the view at {@code viewIndex}. */
    void freed(int ordinal, long viewIndex) {
        if (ordinal >= freedIndexes.length) {
            freedIndexes = Arrays.copyOf(freedIndexes, 2 * ordinal + 1);
        }
        freedIndexes[ordinal] = viewIndex;
        offered.set(ordinal);
    }

    void offer(int ordinal) {
        offered.set(ordinal);
    }

    boolean hasOffers() {
        return !offered.isEmpty();
    }

    /** Removes and returns a node that has to be offered; -1 if there is none. */
    int nextOffered() {
        int ordinal = offered.nextSetBit(0);
        if (ordinal >= 0) {
            offered.clear(ordinal);
        }
        return ordinal;
    }

    /** Whether the node may have more for the waiter than when a planner last found no node for it. */
    boolean isNewTo(Waiter waiter, int ordinal) {
        Claims failedUnder = waiter.failedUnder;
        long freedIndex = Math.max(firstIndex, ordinal < freedIndexes.length ? freedIndexes[ordinal] : 0);
        if (failedUnder == null || freedIndex > failedUnder.viewIndex()) {
            return true;
        }
        NodeClaim then = failedUnder.on(ordinal);
        if (then == null) {
            return false;
        }
        NodeClaim.Reservation reservation = then.reservation();
        Hold hold = holds.get(ordinal);
        return hasGrantShrunkBefore(waiter.position, then, ordinal)
                || (reservation != null
                        && !reservation.job().equals(waiter.job)
                        && reservation.lastAdmitted().isBefore(waiter.position)
                        && (hold == null || !hold.reservation().equals(reservation)));
    }

    /** While the jobs ahead have all that they had, another attempt would fail as the last one did. */
    private boolean hasGrantShrunkBefore(QueuePosition position, NodeClaim then, int ordinal) {
        for (NodeClaim.Grant earlier : then.grants()) {
            if (earlier.position().isBefore(position)
                    && grantedTo(earlier.job(), ordinal) < then.grantedTo(earlier.job())) {
                return true;
            }
        }
        return false;
    }

    /** -1 if the job has no grant: one that is used up still keeps later jobs off the node. */
    private int grantedTo(JobKey job, int ordinal) {
        int count = -1;
        for (Grant grant : grantsOn(ordinal)) {
            if (grant.demand.waiter.job.equals(job)) {
                count = Math.max(0, count) + grant.count;
            }
        }
        return count;
    }

    List<Grant> grantsOn(int ordinal) {
        return grants.getOrDefault(ordinal, List.of());
    }

    /** Grants one more allocation of the demand. */
    void grant(int ordinal, Demand demand) {
        List<Grant> onNode = grants.computeIfAbsent(ordinal, unused -> new ArrayList<>(1));
        if (onNode.isEmpty() || !onNode.get(onNode.size() - 1).demand.equals(demand)) {
            Grant grant = new Grant(ordinal, demand);
            onNode.add(grant);
            demand.waiter.grants.add(grant);
        }
        onNode.get(onNode.size() - 1).count++;
        changed.set(ordinal);
    }

    /** An allocation of the waiter was placed on the node; returns the grant that it has used up, if any. */
    @Nullable
    Grant consume(Waiter waiter, int ordinal, String group) {
        for (Grant grant : grantsOn(ordinal)) {
            Demand.Needs needs = grant.demand.needs;
            if (grant.demand.waiter.equals(waiter)
                    && grant.count > 0
                    && needs != null
                    && needs.group().name().equals(group)) {
                grant.count--;
                changed.set(ordinal);
                return grant;
            }
        }
        return null;
    }

    void revokeGrants(Waiter waiter) {
        for (Grant grant : waiter.grants) {
            List<Grant> onNode = grantsOn(grant.ordinal);
            onNode.remove(grant);
            if (onNode.isEmpty()) {
                grants.remove(grant.ordinal);
            }
            touch(grant.ordinal);
        }
        waiter.grants.clear();
    }

    @Nullable
    Hold holdOn(int ordinal) {
        return holds.get(ordinal);
    }

    /** Reserves the node, in place of any reservation that it has. */
    void hold(int ordinal, Hold hold) {
        Hold before = holds.put(ordinal, hold);
        if (!hold.equals(before)) {
            if (before != null) {
                before.holder().reserved.remove(ordinal);
            }
            hold.holder().reserved.add(ordinal);
            touch(ordinal);
        }
    }

    void release(int ordinal) {
        Objects.requireNonNull(holds.remove(ordinal)).holder().reserved.remove(ordinal);
        touch(ordinal);
    }

    void releaseAll(Waiter waiter) {
        while (!waiter.reserved.isEmpty()) {
            release(waiter.reserved.first());
        }
    }

    /** Whether {@link #snapshot} would differ from the last one. */
    boolean hasChanged() {
        return !changed.isEmpty();
    }

    /** The claims by ordinal; never written again. */
    @Nullable
    NodeClaim[] snapshot() {
        if (grants.isEmpty() && holds.isEmpty()) {
            snapshot = NO_CLAIMS;
        } else if (hasChanged()) {
            snapshot = Arrays.copyOf(snapshot, Math.max(snapshot.length, changed.length()));
            changed.stream().forEach(ordinal -> snapshot[ordinal] = claimOn(ordinal));
        }
        changed.clear();
        return snapshot;
    }

    private @Nullable NodeClaim claimOn(int ordinal) {
        List<NodeClaim.Grant> granted = new ArrayList<>();
        for (Grant grant : grantsOn(ordinal)) {
            granted.add(new NodeClaim.Grant(grant.demand.waiter.job, grant.demand.waiter.position, grant.count));
        }
        Hold hold = holds.get(ordinal);
        return granted.isEmpty() && hold == null
                ? null
                : new NodeClaim(granted, hold == null ? null : hold.reservation());
    }

    private void touch(int ordinal) {
        offered.set(ordinal);
        changed.set(ordinal);
    }
}
