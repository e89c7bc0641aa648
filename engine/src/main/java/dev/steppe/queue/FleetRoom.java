package dev.steppe.queue;

import dev.steppe.claim.NodeAmounts;
import dev.steppe.claim.NodeClaim;
import dev.steppe.claim.Promise;
import dev.steppe.claim.RoomHolds;
import dev.steppe.claim.RoomHolds.Purpose;
import java.util.ArrayList;
import java.util.List;
import org.agrona.collections.Int2ObjectHashMap;

/**
 * Whether the fleet may have room for a whole gang, so that a gang is not planned for each node that comes free. It
 * counts amounts and claims, but no requirements. Nodes with equal room and claims are counted together, as a gang may
 * need thousands. Owned by {@link Offers}.
 */
final class FleetRoom {
    /** A node is compared with so many kinds; in a uniform fleet, each holder of a reservation makes one. */
    private static final int COMPARED_MAX = 20;

    private final QueueParts parts;
    private final Int2ObjectHashMap<Census> byPriority = new Int2ObjectHashMap<>(); // look-up only
    private final DomainFilter domains;
    private long round;

    /** Nodes that are equal for the queue. */
    private static final class Kind {
        private final NodeAmounts room;
        private final List<NodeClaim.Reservation> reservations;
        private final int ordinal; // of the first
        private int nodeCount;

        Kind(NodeAmounts room, List<NodeClaim.Reservation> reservations, int ordinal) {
            this.room = room;
            this.reservations = reservations;
            this.ordinal = ordinal;
        }
    }

    /** The nodes before {@link #nextOrdinal} that have room for {@link #least}. */
    private static final class Census {
        private final NodeAmounts least;
        private final List<Kind> kinds = new ArrayList<>();
        private int nextOrdinal;

        Census(NodeAmounts least) {
            this.least = least;
        }
    }

    FleetRoom(QueueParts parts) {
        this.parts = parts;
        domains = new DomainFilter(parts, this);
    }

    /** Capacity may have come free. */
    void beginRound(long number) {
        round = number;
        domains.beginRound();
        onGrant();
    }

    /** Capacity was granted. The counts of nodes are outdated, but earlier refusals remain valid. */
    void onGrant() {
        if (!byPriority.isEmpty()) {
            byPriority.clear();
        }
    }

    /** Whether {@link #mayHold} was false for the waiter in this round. */
    boolean hasRefused(Waiter waiter) {
        return waiter.refusedRound == round;
    }

    /** Whether a grant on the node may help the all-at-once job to start. */
    boolean admits(Waiter waiter, int ordinal, long nowMs) {
        return waiter.topology.isRequired()
                ? domains.admits(waiter, ordinal, nowMs)
                : !waiter.grants.isEmpty() || mayHold(waiter, nowMs);
    }

    /** See {@link DomainFilter#mayAdmit}. */
    boolean mayDomainAdmit(Demand sample, Size least, int ordinal) {
        return domains.mayAdmit(sample, least, ordinal);
    }

    /** For how many allocations of the demand the node may have room. */
    int slotsOn(int ordinal, Demand demand, long nowMs) {
        int priority = demand.lane.reclaim().priority();
        if (!parts.calendar().hasRoom(ordinal, priority, demand.shape.need().amounts())) {
            return 0;
        }
        NodeAmounts room = parts.calendar().room(ordinal, priority);
        return slotsOf(new Kind(room, parts.claims().reservationsOn(ordinal), ordinal), demand, nowMs);
    }

    /** Whether there is room for each group of the all-at-once job, taken by itself. */
    private boolean mayHold(Waiter waiter, long nowMs) {
        for (Demand demand : waiter.demands) {
            if (!waiter.replaces() && !mayHold(demand, nowMs)) {
                waiter.refusedRound = round;
                // A node has had something new for it. The node that completes the room may have nothing new.
                waiter.failedUnder = null;
                return false;
            }
        }
        return true;
    }

    private boolean mayHold(Demand demand, long nowMs) {
        int priority = demand.lane.reclaim().priority();
        NodeAmounts need = demand.shape.need().amounts();
        Census census = byPriority.get(priority);
        if (census == null || !need.covers(census.least)) {
            census = new Census(census == null ? need : need.min(census.least));
            byPriority.put(priority, census);
        }
        long slotCount = 0;
        for (Kind kind : census.kinds) {
            slotCount += (long) kind.nodeCount * slotsOf(kind, demand, nowMs);
        }
        Kind last = null;
        int lastSlotCount = 0;
        while (slotCount < demand.count && census.nextOrdinal < parts.view().nodeCount()) {
            int ordinal = census.nextOrdinal++;
            if (parts.calendar().hasRoom(ordinal, priority, census.least)) {
                Kind kind = kindOf(ordinal, priority, census.kinds);
                kind.nodeCount++;
                lastSlotCount = kind.equals(last) ? lastSlotCount : slotsOf(kind, demand, nowMs);
                last = kind;
                slotCount += lastSlotCount;
            }
        }
        return slotCount >= demand.count;
    }

    private Kind kindOf(int ordinal, int priority, List<Kind> kinds) {
        NodeAmounts room = parts.calendar().room(ordinal, priority);
        List<NodeClaim.Reservation> reservations = parts.claims().reservationsOn(ordinal);
        for (int i = kinds.size() - 1; i >= Math.max(0, kinds.size() - COMPARED_MAX); i--) {
            Kind kind = kinds.get(i);
            if (kind.room.equals(room)
                    && kind.reservations.equals(reservations)
                    && parts.calendar()
                            .free(kind.ordinal, null, priority)
                            .equals(parts.calendar().free(ordinal, null, priority))
                    && holdsOn(kind.ordinal).equals(holdsOn(ordinal))
                    && parts.claims().hasEqualGrants(kind.ordinal, ordinal)) {
                return kind;
            }
        }
        Kind kind = new Kind(room, reservations, ordinal);
        kinds.add(kind);
        return kind;
    }

    private List<RoomHolds.OfNode> holdsOn(int ordinal) {
        return parts.claims().roomHolds().on(ordinal, parts.view());
    }

    private int slotsOf(Kind kind, Demand demand, long nowMs) {
        Size size = demand.shape.need();
        Waiter waiter = demand.waiter;
        if (!kind.room.covers(size.amounts())) {
            return 0;
        }
        RoomHolds roomHolds = parts.claims().roomHolds();
        List<RoomHolds.OfNode> holds = parts.holdsAgainst(waiter, Purpose.PLACEMENT, kind.ordinal);
        NodeAmounts granted = NodeAmounts.NONE;
        for (int i = 0; i < holds.size(); i++) {
            granted = granted.plus(holds.get(i).amounts());
        }
        for (ClaimTable.Grant grant : parts.claims().grantsOn(kind.ordinal)) {
            if (grant.holdsAgainst(waiter, parts.shares() != null)) {
                granted = granted.plus(grant.demand.shape.need().amounts().times(grant.count));
            }
        }
        int count = kind.room.minus(granted).fittingCount(size.amounts(), demand.count);
        if (kind.reservations.isEmpty() || count == 0) {
            return count;
        }
        NodeAmounts free =
                parts.calendar().free(kind.ordinal, null, demand.lane.reclaim().priority());
        NodeAmounts spare = NodeClaim.spareBeside(
                holds,
                free.minus(granted),
                kind.reservations,
                roomHolds.narrow(
                        Promise.binding(kind.reservations, waiter.job, waiter.position),
                        waiter.job,
                        kind.ordinal,
                        parts.view()),
                Ending.after(nowMs, size.runMs()));
        // An eviction for one member may leave more than the reservations need.
        boolean mayEvict = !kind.room.equals(free);
        int spareCount = spare.fittingCount(size.amounts(), count);
        return mayEvict && spareCount > 0 ? count : spareCount;
    }
}
