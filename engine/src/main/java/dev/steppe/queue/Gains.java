package dev.steppe.queue;

import dev.steppe.claim.NodeAmounts;
import dev.steppe.queue.FuturePlan.Slot;
import java.util.List;
import java.util.Objects;

/** Tells from one changed node whether a holder may find better slots, at far less cost than a search. Stateless. */
final class Gains {
    private Gains() {}

    /** Whether the holder may gain from a search, since the node may be free sooner than before. */
    static boolean mayGainFromSooner(int ordinal, Horizon horizon) {
        Booking booking = horizon.previous();
        NodeBooking own = booking.on(ordinal);
        QueueParts parts = horizon.parts();
        if (!parts.view().nodeAt(ordinal).isReady()) {
            return false;
        }
        for (Demand demand : horizon.waiter().demands) {
            Demand.Needs needs = Objects.requireNonNull(demand.needs);
            NodeAmounts each = needs.amounts().on(ordinal, parts.view());
            long startMs = horizon.startMs(
                    ordinal, own == null ? each : each.plus(own.starts().all()));
            boolean needsNoService = own == null
                    && horizon.reach() == Horizon.Reach.SERVICES
                    && parts.calendar().outlook(ordinal).startMs(each, horizon.nowMs()) < Ending.NEVER;
            if ((needsNoService || isBetter(startMs, ordinal, horizon)) && meetsRequirements(needs, ordinal, parts)) {
                return true;
            }
        }
        return mayReplaceIdleNode(ordinal, horizon);
    }

    private static boolean isBetter(long startMs, int ordinal, Horizon horizon) {
        Booking booking = horizon.previous();
        if (booking.search().barredBy() > 0
                && (booking.count() == 0 || booking.search().lacksSlots())) {
            return startMs < Ending.SOME_TIME;
        }
        if (booking.search().lacksSlots() && booking.count() == booking.search().foundCount()) {
            return startMs < Ending.NEVER;
        }
        // A single allocation that fits now gets a grant.
        boolean isGranted = booking.count() == 1
                && startMs <= horizon.nowMs()
                && horizon.reserved().on(ordinal).isEmpty();
        return !isGranted && startMs < booking.times().lastMs();
    }

    /** Whether the holder has a slot whose start is unknown, and which is free only after a room hold has ended. */
    static boolean awaitsHold(Horizon horizon) {
        if (horizon.parts().claims().roomHolds().isEmpty()) {
            return false;
        }
        for (NodeBooking node : horizon.previous().nodes()) {
            if (node.starts().ofAll().startMs() >= Ending.SOME_TIME
                    && horizon.awaitsHold(node.ordinal(), node.starts().all())) {
                return true;
            }
        }
        return false;
    }

    /**
     * Whether the node has a further slot for which only running allocations have to end. {@link SlotSearch} prefers
     * such a slot to a slot that {@linkplain #awaitsHold awaits a hold}, although both starts are unknown.
     */
    static boolean awaitsOnlyRunningWork(int ordinal, Horizon horizon) {
        QueueParts parts = horizon.parts();
        if (!parts.view().nodeAt(ordinal).isReady()) {
            return false;
        }
        NodeBooking own = horizon.previous().on(ordinal);
        for (Demand demand : horizon.waiter().demands) {
            Demand.Needs needs = Objects.requireNonNull(demand.needs);
            NodeAmounts each = needs.amounts().on(ordinal, parts.view());
            NodeAmounts need = own == null ? each : each.plus(own.starts().all());
            Horizon.Opening opening = horizon.opening(ordinal, need);
            if (opening.startMs() == Ending.SOME_TIME
                    && opening.afterMs() == 0
                    && !horizon.awaitsHold(ordinal, need)
                    && meetsRequirements(needs, ordinal, parts)) {
                return true;
            }
        }
        return false;
    }

    /** Whether the holder may gain from a search, since the node has a new allocation. */
    static boolean mayGainFromBusier(int ordinal, Horizon horizon) {
        return mayReplaceIdleNode(ordinal, horizon) || lacksPartsOn(ordinal, horizon);
    }

    /** Whether a gang could hold this busy node, and leave one of its idle nodes to any job. */
    private static boolean mayReplaceIdleNode(int ordinal, Horizon horizon) {
        Booking booking = horizon.previous();
        Waiter waiter = horizon.waiter();
        if (!waiter.isAllAtOnce()
                || waiter.demands.size() > 1
                || booking.hasUnknownStart()
                || booking.on(ordinal) != null) {
            return false;
        }
        Demand.Needs needs = Objects.requireNonNull(waiter.demands.getFirst().needs);
        long freeMs = horizon.startMs(
                ordinal, needs.amounts().on(ordinal, horizon.parts().view()));
        return horizon.nowMs() < freeMs
                && freeMs <= booking.times().lastMs()
                && meetsRequirements(needs, ordinal, horizon.parts())
                && booking.nodes().stream()
                        .anyMatch(node -> node.starts().ofAll().startMs() <= horizon.nowMs());
    }

    /**
     * Whether a node of the holder now lacks what the calendar does not count: ports of other networks, particular
     * devices, or a place among its allocations. Only a search shows whether they come free.
     */
    static boolean lacksPartsOn(int ordinal, Horizon horizon) {
        NodeBooking own = horizon.previous().on(ordinal);
        QueueParts parts = horizon.parts();
        if (own == null || parts.reader().doAmountsDecide(horizon.waiter(), List.of(ordinal), parts.view())) {
            return false;
        }
        NodeRoom room = new NodeRoom(horizon.calendar(), ordinal, ReclaimRule.NONE);
        for (Demand demand : horizon.waiter().demands) {
            Demand.Needs needs = Objects.requireNonNull(demand.needs);
            for (Slot slot : own.slots()) {
                if (slot.group().equals(needs.group().name())) {
                    if (!room.hasParts(needs)) {
                        return true;
                    }
                    room.take(needs);
                }
            }
        }
        return false;
    }

    /**
     * Whether a node that has changed is sure to suit the waiter still. With a topology, it may have left the domain.
     */
    static boolean suits(int ordinal, Waiter waiter, QueueParts parts) {
        for (Demand demand : waiter.demands) {
            if (demand.needs != null && !meetsRequirements(demand.needs, ordinal, parts)) {
                return false;
            }
        }
        return waiter.topology.isNone() && parts.view().nodeAt(ordinal).isReady();
    }

    private static boolean meetsRequirements(Demand.Needs needs, int ordinal, QueueParts parts) {
        return parts.reader().feasibility(needs, parts.view()).meetsRequirements(ordinal);
    }
}
