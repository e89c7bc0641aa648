package dev.steppe.queue;

import dev.steppe.feasible.GroupFeasibility;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.placement.Allocation;
import dev.steppe.planner.NodeAmounts;
import dev.steppe.planner.NodeClaim;
import dev.steppe.planner.QueuePosition;
import dev.steppe.planner.Shortfall;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import dev.steppe.state.table.NodeColumns;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** One ready node while its capacity is offered to the queue: what is left of it, and which demands can use that. */
final class NodeOffering {
    private final StateView view;
    private final int ordinal;
    private final ClaimTable claims;
    private final DemandReader reader;
    private final QuotaHeadroom quotas;
    private final LimitHeadroom limits;
    private final long nowMs;
    private final List<NodeClaim.Reservation> reservations;
    private final Map<ReclaimRule, NodeRoom> rooms = new LinkedHashMap<>();
    private final List<ClaimTable.Grant> uncounted;
    private final List<Demand.Needs> taken = new ArrayList<>();
    /** What is neither used nor granted; counted only if the node has reservations. */
    private NodeAmounts free;

    NodeOffering(
            StateView view,
            int ordinal,
            ClaimTable claims,
            DemandReader reader,
            QuotaHeadroom quotas,
            LimitHeadroom limits,
            long nowMs) {
        this.limits = limits;
        this.view = view;
        this.ordinal = ordinal;
        this.claims = claims;
        this.reader = reader;
        this.quotas = quotas;
        this.nowMs = nowMs;
        reservations = claims.reservationsOn(ordinal);
        free = reservations.isEmpty() ? NodeAmounts.NONE : NodeAmounts.freeOn(ordinal, view);
        uncounted = new ArrayList<>(claims.grantsOn(ordinal));
    }

    /** Takes what was granted before to the waiters that {@code holds} accepts; returns whether there was any. */
    boolean countGrants(Predicate<Waiter> holds) {
        int takenBefore = taken.size();
        for (ClaimTable.Grant grant : uncounted) {
            for (int i = 0; i < grant.count && holds.test(grant.demand.waiter); i++) {
                take(grant.demand);
            }
        }
        uncounted.removeIf(grant -> holds.test(grant.demand.waiter));
        return taken.size() > takenBefore;
    }

    int ordinal() {
        return ordinal;
    }

    int nodeClass() {
        return view.nodes().page(ordinal >>> NodeColumns.PAGE_SHIFT).nodeClass()[ordinal & (NodeColumns.PAGE_ROWS - 1)];
    }

    GroupFeasibility feasibility(Demand.Needs needs) {
        return reader.feasibility(needs, view);
    }

    /** What is free or can be reclaimed, and is not granted. */
    NodeRoom room(ReclaimRule reclaim) {
        NodeRoom room = rooms.get(reclaim);
        if (room == null) {
            List<Allocation> gone = reclaim.isNone()
                    ? List.of()
                    : view.liveCursorOn(ordinal).records(live -> reclaim.covers(live, view));
            if (reclaim.priority() != 0 && view.follows(ApplyRule.EVICTIONS_FREE_AT_ONCE)) {
                gone.addAll(view.shuttingDownOn(ordinal));
            }
            room = new NodeRoom(view, ordinal, gone);
            taken.forEach(room::take);
            rooms.put(reclaim, room);
        }
        return room;
    }

    /** What the reservations of the node leave to a job at {@code position}. Jobs behind it get no more. */
    NodeAmounts spare(String partition, ReclaimRule reclaim, QueuePosition position, long runMs) {
        if (reservations.isEmpty() || runMs == 0) {
            return NodeAmounts.ALL;
        }
        NodeAmounts usable = free;
        for (AllocationCursor live = view.liveCursorOn(ordinal); reclaim.replaced() != null && live.next(); ) {
            usable = live.job().equals(reclaim.replaced())
                    ? usable.plus(NodeAmounts.of(live.resources(), live.held()))
                    : usable;
        }
        long endMs = nowMs + Math.min(runMs, Long.MAX_VALUE - nowMs);
        return NodeClaim.spare(usable, reservations, precedence -> precedence.binds(partition, position), endMs);
    }

    /** Whether the reservations of the node, and the quota, leave this much to a job at {@code position}. */
    boolean isUnreserved(String partition, ReclaimRule reclaim, QueuePosition position, Size amounts) {
        return (reservations.isEmpty()
                        || spare(partition, reclaim, position, amounts.runMs())
                                .covers(NodeAmounts.of(amounts.cpuMhz(), amounts.memoryMb(), amounts.diskMb())))
                && quotas.isUnclaimed(partition, reclaim, position, amounts);
    }

    /** Whether one more allocation of a demand whose requirements the node meets is worth a planner's attempt. */
    boolean accepts(Demand demand) {
        boolean mayRetry = !quotas.isContended(demand.waiter);
        if (!claims.isNewTo(demand.waiter, ordinal, mayRetry)
                && !quotas.isNewTo(demand.waiter, mayRetry)
                && !limits.isNewTo(demand)) {
            return false;
        }
        Demand.Needs needs = demand.needs;
        if (needs == null) {
            return true;
        }
        WaiterIndex.LaneKey lane = demand.lane;
        long runMs = demand.shape.amounts().runMs();
        return room(lane.reclaim()).fits(needs)
                && spare(lane.partition(), lane.reclaim(), demand.waiter.position, runMs)
                        .covers(needs.amounts().on(ordinal, view))
                && quotas.admits(demand, view.nodeAt(ordinal).node())
                && limits.admits(demand)
                && (!needs.isOnePerNode() || acceptsSibling(demand, needs))
                && (!demand.isAllAtOnce() || !demand.waiter.grants.isEmpty() || mayAllFit(demand));
    }

    /** One allocation of the demand was granted. */
    void take(Demand demand) {
        Demand.Needs needs = demand.needs;
        if (needs != null) {
            taken.add(needs);
            rooms.values().forEach(room -> room.take(needs));
            free = reservations.isEmpty() ? free : free.minus(needs.amounts().on(ordinal, view));
        }
    }

    /** Whether the free amounts of the fleet are enough for each group of an all-at-once job, taken by itself. */
    private boolean mayAllFit(Demand demand) {
        return !demand.lane.reclaim().isNone() || demand.waiter.demands.stream().allMatch(this::fleetHasRoomFor);
    }

    private boolean fleetHasRoomFor(Demand demand) {
        long slotCount = 0;
        for (int node = 0; node < view.nodeCount() && slotCount < demand.count; node++) {
            slotCount += demand.shape.amounts().slotsOn(node, view);
        }
        return slotCount >= demand.count;
    }

    private boolean acceptsSibling(Demand demand, Demand.Needs needs) {
        int grantedCount = 0;
        for (ClaimTable.Grant grant : claims.grantsOn(ordinal)) {
            grantedCount += grant.demand.equals(demand) ? Math.max(1, grant.count) : 0;
        }
        if (demand.isOnEveryNode()) {
            return grantedCount < Shortfall.missingCountOn(ordinal, needs.version(), needs.group(), view);
        }
        // Which volume an allocation mounts, and which sibling it replaces, only the reconciler knows.
        boolean isUnknown = needs.mountsVolumes() || demand.waiter.replaces();
        return grantedCount == 0 && (isUnknown || feasibility(needs).reason(ordinal) == null);
    }
}
