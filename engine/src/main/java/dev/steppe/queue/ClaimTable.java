package dev.steppe.queue;

import dev.steppe.claim.Claims;
import dev.steppe.claim.NodeAmounts;
import dev.steppe.claim.NodeClaim;
import dev.steppe.claim.NodeClaim.Reservation;
import dev.steppe.claim.Precedence;
import dev.steppe.claim.Promise;
import dev.steppe.claim.QueuePosition;
import dev.steppe.claim.RoomHolds;
import dev.steppe.model.job.JobKey;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.function.Predicate;
import org.agrona.collections.Int2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The grants and the reservations of each node, by ordinal, and the nodes that have to be offered to the queue.
 * Whatever gives capacity back also offers its node, so no wake-up is lost. Owned by {@link JobQueue}.
 */
final class ClaimTable {
    private static final int BLOCK_NODES = 256;
    private static final NodeClaim[] NO_CLAIMS = new NodeClaim[0];

    private final Int2ObjectHashMap<List<Grant>> grants = new Int2ObjectHashMap<>(); // look-up only
    private final Int2ObjectHashMap<List<Reservation>> reservations = new Int2ObjectHashMap<>(); // look-up only
    private final BitSet offered = new BitSet();
    private final BitSet changed = new BitSet(); // since the last snapshot
    private long firstIndex;
    /** No lower ordinal is offered. Without it, serving a whole fleet would take quadratic time. */
    private int offeredFrom;

    private long[] freedIndexes = new long[0];
    private long[] latestInBlock = new long[0]; // the greatest of each BLOCK_NODES freedIndexes
    private @Nullable NodeClaim[] snapshot = NO_CLAIMS;
    private RoomHolds roomHolds = RoomHolds.NONE;

    /** Capacity for {@code count} allocations of a demand. */
    static final class Grant {
        final int ordinal;
        final Demand demand;
        int count;

        private Grant(int ordinal, Demand demand) {
            this.ordinal = ordinal;
            this.demand = demand;
        }

        /** A grant does not hold against a job ahead, unless the shares have decided between the two. */
        boolean holdsAgainst(Waiter waiter, boolean hasShares) {
            return holdsFrom(waiter.position, hasShares);
        }

        /** Whether it holds against every job from {@code position} on. */
        boolean holdsFrom(QueuePosition position, boolean hasShares) {
            QueuePosition own = demand.waiter.position;
            return hasShares ? position.priority() <= own.priority() : !position.isBefore(own);
        }

        /** The granted amounts; the whole node if the needs of the job are not known. */
        NodeAmounts amounts(StateView view) {
            Demand.Needs needs = demand.needs;
            if (needs == null) {
                return NodeAmounts.ALL;
            }
            NodeAmounts each = needs.amounts().on(ordinal, view);
            return count == 0 ? NodeAmounts.NONE : each.times(count);
        }
    }

    /** A table without claims; every node counts as freed in the view at {@code firstIndex}. */
    ClaimTable(long firstIndex) {
        this.firstIndex = firstIndex;
    }

    /** The node gained capacity, or was closed, in the view at {@code viewIndex}. */
    void freed(int ordinal, long viewIndex) {
        if (ordinal >= freedIndexes.length) {
            freedIndexes = Arrays.copyOf(freedIndexes, 2 * ordinal + 1);
            latestInBlock = Arrays.copyOf(latestInBlock, 2 * ordinal / BLOCK_NODES + 1);
        }
        freedIndexes[ordinal] = viewIndex;
        latestInBlock[ordinal / BLOCK_NODES] = viewIndex;
        offer(ordinal);
    }

    /** Sets the room that retries and stopping tasks hold, and offers the nodes on which that has changed. */
    void keep(RoomHolds newRoomHolds, StateView view) {
        newRoomHolds.ordinalsUnlike(roomHolds, view).stream().forEach(this::offer);
        roomHolds = newRoomHolds;
    }

    RoomHolds roomHolds() {
        return roomHolds;
    }

    /** Every node counts as freed in this view. */
    void freedAll(StateView view) {
        firstIndex = view.index();
        offer(0, view.nodeCount());
    }

    /** The fleet has shrunk to so many nodes. The removed nodes have no claims. */
    void truncate(int nodeCount) {
        offered.clear(nodeCount, Math.max(nodeCount, offered.length()));
        if (snapshot.length > nodeCount) {
            snapshot = Arrays.copyOf(snapshot, nodeCount);
        }
        changed.clear(nodeCount, Math.max(nodeCount, changed.length()));
    }

    long freedIndex(int ordinal) {
        return Math.max(firstIndex, ordinal < freedIndexes.length ? freedIndexes[ordinal] : 0);
    }

    /** The nodes that have gained capacity, or were closed, after the view at {@code viewIndex}. A new set. */
    BitSet freedAfter(long viewIndex, int nodeCount) {
        BitSet nodes = new BitSet(0);
        if (firstIndex > viewIndex) {
            nodes.set(0, nodeCount);
            return nodes;
        }
        for (int block = 0; block < latestInBlock.length; block++) {
            int end = latestInBlock[block] > viewIndex ? Math.min(freedIndexes.length, (block + 1) * BLOCK_NODES) : 0;
            for (int ordinal = block * BLOCK_NODES; ordinal < Math.min(end, nodeCount); ordinal++) {
                if (freedIndexes[ordinal] > viewIndex) {
                    nodes.set(ordinal);
                }
            }
        }
        return nodes;
    }

    void offer(int ordinal) {
        offered.set(ordinal);
        offeredFrom = Math.min(offeredFrom, ordinal);
    }

    void offer(int fromOrdinal, int toOrdinal) {
        offered.set(fromOrdinal, toOrdinal);
        offeredFrom = Math.min(offeredFrom, fromOrdinal);
    }

    boolean isOffered(int ordinal) {
        return offered.get(ordinal);
    }

    boolean hasOffers() {
        return !offered.isEmpty();
    }

    /** Removes and returns a node that has to be offered; -1 if there is none. */
    int nextOffered() {
        int ordinal = offered.nextSetBit(offeredFrom);
        if (ordinal >= 0) {
            offeredFrom = ordinal;
            offered.clear(ordinal);
        }
        return ordinal;
    }

    /**
     * Whether the node may have more room than the waiter's planner found. Grants and reservations that have ended
     * count only if {@code mayRetry}.
     */
    boolean isNewTo(Waiter waiter, Claims failedUnder, int ordinal, boolean mayRetry, StateView view) {
        if (freedIndex(ordinal) > failedUnder.viewIndex()) {
            return true;
        }
        if (hasRetryHoldChanged(waiter, failedUnder, ordinal, view)) {
            return true;
        }
        NodeClaim then = failedUnder.on(ordinal);
        if (then == null || !mayRetry) {
            return false;
        }
        // While the jobs ahead have all that they had, another attempt would fail as the last one did.
        for (NodeClaim.Grant earlier : then.grants()) {
            if (earlier.position().isBefore(waiter.position) && !isStillGranted(earlier.job(), then, ordinal, view)) {
                return true;
            }
        }
        List<Reservation> now = reservationsOn(ordinal);
        Predicate<Precedence> bound = Promise.binding(then.reservations(), waiter.job, waiter.position);
        Predicate<Precedence> binds = Promise.binding(now, waiter.job, waiter.position);
        for (Reservation earlier : then.reservations()) {
            if (bound.test(earlier.precedence()) && !(binds.test(earlier.precedence()) && isStill(earlier, now))) {
                return true;
            }
        }
        return false;
    }

    /** Whether the retry holds against the waiter have changed, or its own hold may let it pass reservations now. */
    private boolean hasRetryHoldChanged(Waiter waiter, Claims failedUnder, int ordinal, StateView view) {
        RoomHolds then = failedUnder.roomHolds();
        if (then.on(ordinal, view).equals(roomHolds.on(ordinal, view))) {
            return false;
        }
        return roomHolds.on(ordinal, view).stream().anyMatch(hold -> hold.job().equals(waiter.job))
                || !then.against(waiter.job, waiter.position, ordinal, view)
                        .equals(roomHolds.against(waiter.job, waiter.position, ordinal, view));
    }

    private static boolean isStill(Reservation earlier, List<Reservation> now) {
        for (Reservation reservation : now) {
            if (isAsStrict(reservation, earlier)) {
                return true;
            }
        }
        return false;
    }

    /** Whether {@code later} keeps from the node all that {@code earlier} did. */
    static boolean isAsStrict(Reservation later, Reservation earlier) {
        return later.startMs() <= earlier.startMs()
                && later.span().afterMs() <= earlier.span().afterMs()
                && later.span().endMs() >= earlier.span().endMs()
                && later.amounts().equals(earlier.amounts())
                && earlier.awaited().includes(later.awaited())
                && later.precedence().isAsStrictAs(earlier.precedence());
    }

    /** Whether both nodes are granted to the same demands, equally often. */
    boolean hasEqualGrants(int ordinal, int otherOrdinal) {
        List<Grant> own = grantsOn(ordinal);
        List<Grant> other = grantsOn(otherOrdinal);
        boolean isEqual = own.size() == other.size();
        for (int i = 0; isEqual && i < own.size(); i++) {
            isEqual = own.get(i).demand.equals(other.get(i).demand) && own.get(i).count == other.get(i).count;
        }
        return isEqual;
    }

    /** Equal counts are not enough: the job may now have grants for a smaller group or version. */
    private boolean isStillGranted(JobKey job, NodeClaim then, int ordinal, StateView view) {
        int count = 0;
        NodeAmounts amounts = NodeAmounts.NONE;
        for (Grant grant : grantsOn(ordinal)) {
            if (grant.demand.waiter.job.equals(job)) {
                count += grant.count;
                amounts = amounts.plus(grant.amounts(view));
            }
        }
        NodeAmounts earlier = NodeAmounts.NONE;
        for (NodeClaim.Grant grant : then.grants()) {
            earlier = grant.job().equals(job) ? earlier.plus(grant.amounts()) : earlier;
        }
        return count >= then.grantedTo(job) && amounts.includes(earlier);
    }

    List<Grant> grantsOn(int ordinal) {
        return grants.getOrDefault(ordinal, List.of());
    }

    /** Grants one more allocation of the demand. */
    void grant(int ordinal, Demand demand) {
        List<Grant> onNode = grants.computeIfAbsent(ordinal, (int _) -> new ArrayList<>(1));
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
    Grant consume(Waiter waiter, int ordinal, AllocationCursor placed) {
        for (Grant grant : grantsOn(ordinal)) {
            Demand.Needs needs = grant.demand.needs;
            if (grant.demand.waiter.equals(waiter)
                    && grant.count > 0
                    && needs != null
                    && needs.group().name().equals(placed.group())) {
                grant.count--;
                changed.set(ordinal);
                if (!placed.origin().isOf(needs.version())) {
                    offer(ordinal); // Another version of the job may need less than was granted.
                }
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
            changed.set(grant.ordinal);
            // The planner may have chosen other parts than the queue has counted, or have replaced an allocation.
            Demand.Needs needs = grant.demand.needs;
            if (grant.count > 0
                    || needs == null
                    || !needs.parts().isEverywhere()
                    || !grant.demand.lane.reclaim().isNone()) {
                offer(grant.ordinal);
            }
        }
        waiter.grants.clear();
    }

    /** The reservations of the node in {@link Precedence#ORDER}; never written again. */
    List<Reservation> reservationsOn(int ordinal) {
        return reservations.getOrDefault(ordinal, List.of());
    }

    /** Replaces the reservations of the node. {@code next} is in {@link Precedence#ORDER}, and never written again. */
    void setReservations(int ordinal, List<Reservation> next) {
        if (next.isEmpty()) {
            reservations.remove(ordinal);
        } else {
            reservations.put(ordinal, next);
        }
        changed.set(ordinal);
    }

    /** Whether {@link #snapshot} would differ from the last one. */
    boolean hasChanged() {
        return !changed.isEmpty();
    }

    /** The claims by ordinal; never written again. */
    @Nullable
    NodeClaim[] snapshot(StateView view) {
        if (grants.isEmpty() && reservations.isEmpty()) {
            snapshot = NO_CLAIMS;
        } else if (hasChanged()) {
            snapshot = Arrays.copyOf(snapshot, Math.max(snapshot.length, changed.length()));
            for (int ordinal = changed.nextSetBit(0); ordinal >= 0; ordinal = changed.nextSetBit(ordinal + 1)) {
                snapshot[ordinal] = claimOn(ordinal, view);
            }
        }
        changed.clear();
        return snapshot;
    }

    private @Nullable NodeClaim claimOn(int ordinal, StateView view) {
        List<NodeClaim.Grant> granted = new ArrayList<>();
        for (Grant grant : grantsOn(ordinal)) {
            Waiter waiter = grant.demand.waiter;
            granted.add(new NodeClaim.Grant(waiter.job, waiter.position, grant.count, grant.amounts(view)));
        }
        List<Reservation> reserved = reservationsOn(ordinal);
        return granted.isEmpty() && reserved.isEmpty() ? null : new NodeClaim(granted, reserved);
    }
}
