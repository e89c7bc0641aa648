package dev.steppe.queue;

import dev.steppe.feasible.GroupFeasibility;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.placement.Allocation;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import dev.steppe.state.table.NodeColumns;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** One ready node while its capacity is offered to the queue: what is left of it, and which demands can use that. */
final class NodeOffering {
    private final StateView view;
    private final int ordinal;
    private final ClaimTable claims;
    private final DemandReader reader;
    private final QuotaHeadroom quotas;
    private final Map<ReclaimRule, NodeRoom> rooms = new LinkedHashMap<>();

    NodeOffering(StateView view, int ordinal, ClaimTable claims, DemandReader reader, QuotaHeadroom quotas) {
        this.quotas = quotas;
        this.view = view;
        this.ordinal = ordinal;
        this.claims = claims;
        this.reader = reader;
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
            room = new NodeRoom(view, ordinal, gone);
            for (ClaimTable.Grant grant : claims.grantsOn(ordinal)) {
                for (int i = 0; i < grant.count && grant.demand.needs != null; i++) {
                    room.take(grant.demand.needs);
                }
            }
            rooms.put(reclaim, room);
        }
        return room;
    }

    /** The largest allocation of a partition that the node and the quota have room for. */
    Size sizeFor(String partition, ReclaimRule reclaim, long runMs) {
        Size size = room(reclaim).size(runMs);
        return reclaim.replaced() == null ? quotas.cap(partition, size) : size;
    }

    /** Whether one more allocation of a demand whose requirements the node meets is worth a planner's attempt. */
    boolean accepts(Demand demand) {
        if (!claims.isNewTo(demand.waiter, ordinal) && !quotas.isNewTo(demand.waiter)) {
            return false;
        }
        Demand.Needs needs = demand.needs;
        if (needs == null) {
            return true;
        }
        return room(demand.lane.reclaim()).fits(needs)
                && quotas.admits(demand, needs, view.nodeAt(ordinal).node())
                && (!needs.isOnePerNode() || acceptsSibling(demand, needs))
                && (!demand.isAllAtOnce() || !demand.waiter.grants.isEmpty() || mayAllFit(demand.waiter));
    }

    /** One allocation of the demand was granted. */
    void take(Demand demand) {
        Demand.Needs needs = demand.needs;
        if (needs != null) {
            rooms.values().forEach(room -> room.take(needs));
        }
    }

    /** Whether the free amounts of the fleet are enough for each group of an all-at-once job, taken by itself. */
    private boolean mayAllFit(Waiter waiter) {
        // Of a job that has run before, only the reconciler knows how many allocations it still wants.
        boolean isExact = view.allocationCountOf(waiter.job) == 0
                && waiter.demands.stream()
                        .allMatch(demand -> demand.needs != null
                                && demand.needs.isCurrent()
                                && !demand.needs.job().type().isOnEveryNode()
                                && demand.lane.reclaim().isNone());
        return !isExact || waiter.demands.stream().allMatch(this::fleetHasRoomFor);
    }

    private boolean fleetHasRoomFor(Demand demand) {
        Size size = demand.shape.amounts();
        long slotCount = 0;
        for (int node = 0; node < view.nodeCount() && slotCount < demand.count; node++) {
            slotCount += Math.min(
                    Math.min(
                            slots(view.freeCpuMhz(node), size.cpuMhz()),
                            slots(view.freeMemoryMb(node), size.memoryMb())),
                    slots(view.freeDiskMb(node), size.diskMb()));
        }
        return slotCount >= demand.count;
    }

    /** How many allocations that need {@code amount} fit into {@code free}. */
    static int slots(int free, int amount) {
        return free < amount ? 0 : amount == 0 ? Integer.MAX_VALUE : free / amount;
    }

    private boolean acceptsSibling(Demand demand, Demand.Needs needs) {
        if (claims.grantsOn(ordinal).stream().anyMatch(grant -> grant.demand.equals(demand))) {
            return false;
        }
        if (needs.job().type().isOnEveryNode()) {
            return lacksAllocation(demand.waiter, needs.group());
        }
        // Which volume an allocation mounts, and which sibling it replaces, only the reconciler knows.
        return needs.mountsVolumes()
                || demand.lane.reclaim().replaced() != null
                || feasibility(needs).reason(ordinal) == null;
    }

    private boolean lacksAllocation(Waiter waiter, TaskGroup group) {
        JobVersion version = Objects.requireNonNull(waiter.version);
        for (AllocationCursor live = view.liveCursorOn(ordinal); live.next(); ) {
            if (live.job().equals(waiter.job)
                    && live.group().equals(group.name())
                    && live.origin().jobCreateIndex() == version.indexes().createIndex()
                    && live.origin().jobVersion() == version.version()) {
                return false;
            }
        }
        return true;
    }
}
