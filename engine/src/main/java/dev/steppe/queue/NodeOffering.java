package dev.steppe.queue;

import dev.steppe.claim.Claims;
import dev.steppe.claim.NodeAmounts;
import dev.steppe.claim.NodeClaim;
import dev.steppe.claim.Precedence;
import dev.steppe.claim.Promise;
import dev.steppe.claim.QueuePosition;
import dev.steppe.claim.RoomHolds;
import dev.steppe.claim.RoomHolds.Purpose;
import dev.steppe.feasible.GroupFeasibility;
import dev.steppe.model.job.JobKey;
import dev.steppe.planner.Shortfall;
import dev.steppe.state.StateView;
import dev.steppe.state.table.NodeColumns;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** One ready node while its capacity is offered to the queue: what is left of it, and which demands can use that. */
final class NodeOffering implements Supply {
    private final QueueParts parts;
    private final FleetRoom fleet;
    private final StateView view;
    private final int ordinal;
    private final long nowMs;
    private final List<NodeClaim.Reservation> reservations;
    private final List<NodeRoom> rooms = new ArrayList<>(1);
    private final List<Spare> spares = new ArrayList<>(0);
    private final List<ClaimTable.Grant> uncounted;
    private final List<Demand.Needs> taken = new ArrayList<>(0);
    /** Whether a job keeps a part of the node for its retry. */
    private final boolean isKept;
    /** What is neither used nor granted. */
    private NodeAmounts free;

    private @Nullable RequirementKey lastRequirements;
    private Suitability lastSuitability = Suitability.MAYBE;

    /** The room that the reservations with these bits leave to other jobs. */
    private record Spare(long reservationBits, NodeAmounts amounts) {}

    NodeOffering(int ordinal, QueueParts parts, FleetRoom fleet, long nowMs) {
        this.ordinal = ordinal;
        this.parts = parts;
        this.fleet = fleet;
        this.nowMs = nowMs;
        view = parts.view();
        reservations = parts.claims().reservationsOn(ordinal);
        isKept = !parts.claims().roomHolds().on(ordinal, view).isEmpty();
        free = parts.calendar().free(ordinal);
        uncounted = new ArrayList<>(parts.claims().grantsOn(ordinal));
    }

    /** Subtracts the earlier grants that hold against {@code waiter}; returns whether there were any. */
    boolean countGrantsBefore(Waiter waiter) {
        if (uncounted.isEmpty()) {
            return false;
        }
        int takenBefore = taken.size();
        for (ClaimTable.Grant grant : uncounted) {
            for (int i = 0; i < grant.count && grant.holdsAgainst(waiter, parts.shares() != null); i++) {
                take(grant.demand);
            }
        }
        uncounted.removeIf(grant -> grant.holdsAgainst(waiter, parts.shares() != null));
        return taken.size() > takenBefore;
    }

    int ordinal() {
        return ordinal;
    }

    @Override
    public int nodeClass() {
        return classOf(ordinal, view);
    }

    static int classOf(int ordinal, StateView view) {
        return view.nodes().page(ordinal >>> NodeColumns.PAGE_SHIFT).nodeClass()[ordinal & (NodeColumns.PAGE_ROWS - 1)];
    }

    /** What is free or can be reclaimed, and is not granted. */
    NodeRoom room(ReclaimRule rule) {
        ReclaimRule reclaim =
                (rule.replaced() == null || replacesHere(rule)) ? rule : new ReclaimRule(rule.priority(), null);
        for (int i = 0; i < rooms.size(); i++) {
            ReclaimRule known = rooms.get(i).reclaim();
            if (known.priority() == reclaim.priority() && Objects.equals(known.replaced(), reclaim.replaced())) {
                return rooms.get(i);
            }
        }
        NodeRoom room = new NodeRoom(parts.calendar(), ordinal, reclaim);
        taken.forEach(room::take);
        rooms.add(room);
        return room;
    }

    private boolean replacesHere(ReclaimRule rule) {
        JobKey replaced = rule.replaced();
        return replaced != null && parts.calendar().mayRunOn(replaced, ordinal);
    }

    @Override
    public boolean mayTake(ReclaimRule reclaim, @Nullable String namespace, QueuePosition position, Size least) {
        return besideGrants(room(reclaim).left(), position).covers(least.amounts())
                && spareAtMost(reclaim, namespace, position, least).covers(least.amounts());
    }

    /** What {@link #countGrantsBefore} would leave of {@code room} at most to a demand from {@code position} on. */
    private NodeAmounts besideGrants(NodeAmounts room, QueuePosition position) {
        NodeAmounts left = room;
        for (int i = 0; i < uncounted.size(); i++) {
            ClaimTable.Grant grant = uncounted.get(i);
            if (grant.holdsFrom(position, parts.shares() != null)) {
                left = left.minus(grant.demand.shape.need().amounts().times(grant.count));
            }
        }
        return left;
    }

    /** The most that the reservations leave to a demand from {@code position} on. */
    private NodeAmounts spareAtMost(
            ReclaimRule reclaim, @Nullable String namespace, QueuePosition position, Size least) {
        if (isKept && least.runMs() != 0 && !replacesHere(reclaim) && !isHeld()) {
            NodeAmounts kept = parts.claims().roomHolds().against(null, position, ordinal, view);
            return kept.equals(NodeAmounts.NONE) ? NodeAmounts.ALL : free.minus(kept);
        }
        long bits = reservations.isEmpty() || least.runMs() == 0 || replacesHere(reclaim) || isHeld()
                ? 0
                : Promise.surelyBinding(reservations, namespace, position, Ending.after(nowMs, least.runMs()));
        if (bits == 0) {
            return NodeAmounts.ALL;
        }
        for (int i = 0; i < spares.size(); i++) {
            if (spares.get(i).reservationBits == bits) {
                return spares.get(i).amounts;
            }
        }
        List<NodeClaim.Reservation> binding = new ArrayList<>();
        for (long rest = bits; rest != 0; rest &= rest - 1) {
            binding.add(reservations.get(Long.numberOfTrailingZeros(rest)));
        }
        NodeAmounts spare = NodeClaim.spare(free, binding, any -> true, Long.MAX_VALUE);
        spares.add(new Spare(bits, spare));
        return spare;
    }

    /** Whether moves hold a part of the node, which a job that preempts may be free to take. */
    private boolean isHeld() {
        return parts.calendar().isHeld(ordinal);
    }

    /** What the reservations and the holds of the node leave to the demand. */
    private NodeAmounts spare(Demand demand) {
        long runMs = demand.shape.need().runMs();
        if ((reservations.isEmpty() && !isKept) || runMs == 0) {
            return NodeAmounts.ALL;
        }
        Waiter waiter = demand.waiter;
        NodeAmounts usable =
                waiter.replaces() ? room(new ReclaimRule(0, waiter.job)).left() : free;
        if (isHeld()) {
            Calendar calendar = parts.calendar();
            usable = usable.plus(
                            calendar.free(ordinal, null, demand.lane.reclaim().priority()))
                    .minus(calendar.free(ordinal))
                    .withoutPorts(); // The room of the demand tells whether it may take those that moves hold.
        }
        RoomHolds roomHolds = parts.claims().roomHolds();
        Predicate<Precedence> binds =
                roomHolds.narrow(Promise.binding(reservations, waiter.job, waiter.position), waiter.job, ordinal, view);
        // An update that does not grow ignores holds on its node. Only the planner knows if it grows.
        NodeAmounts kept = replacesHere(demand.lane.reclaim())
                ? NodeAmounts.NONE
                : roomHolds.against(waiter.job, waiter.position, ordinal, view);
        if (kept.equals(NodeAmounts.NONE)) {
            return NodeClaim.spare(usable, reservations, binds, Ending.after(nowMs, runMs));
        }
        NodeAmounts left = usable.minus(kept);
        return left.min(NodeClaim.spareBeside(
                parts.holdsAgainst(waiter, Purpose.PLACEMENT, ordinal),
                left,
                reservations,
                binds,
                Ending.after(nowMs, runMs)));
    }

    @Override
    public Suitability suitabilityFor(Demand sample, QueuePosition first, Size least) {
        Demand.Needs needs = sample.needs;
        if (needs == null) {
            return Suitability.MAYBE;
        }
        WaiterIndex.LaneKey lane = sample.lane;
        if (!lane.requirements().equals(lastRequirements)) {
            GroupFeasibility feasibility = parts.reader().feasibility(needs, view);
            lastRequirements = lane.requirements();
            lastSuitability = feasibility.meetsRequirements(ordinal)
                    ? Suitability.MAYBE
                    : feasibility.nextClass(nodeClass()) == nodeClass() ? Suitability.NOT_NOW : Suitability.NEVER;
        }
        if (lastSuitability == Suitability.MAYBE && !fleet.mayDomainAdmit(sample, least, ordinal)) {
            return Suitability.NOT_NOW;
        }
        // Dynamic ports seldom run out, and cost most to check.
        if (lastSuitability != Suitability.MAYBE
                || (!needs.parts().requestsParts()
                        && needs.amounts().staticPorts().isEmpty())) {
            return lastSuitability;
        }
        return mayTake(lane.reclaim(), lane.partition(), first, least)
                        && room(lane.reclaim()).hasParts(needs)
                        && !awaitsShutdown(sample, needs, room(lane.reclaim()).left())
                        && spareAtMost(lane.reclaim(), lane.partition(), first, least)
                                .coversPartsOf(needs.amounts())
                ? Suitability.MAYBE
                : Suitability.NOT_NOW;
    }

    /** Whether one more allocation of the demand may fit. The node must meet the demand's requirements. */
    @Override
    public boolean takes(Demand demand) {
        Waiter waiter = demand.waiter;
        if (fleet.hasRefused(waiter) || !isNewTo(waiter)) {
            return false;
        }
        Demand.Needs needs = demand.needs;
        if (needs == null) {
            return true;
        }
        NodeRoom room = room(demand.lane.reclaim());
        return room.covers(needs)
                && (!waiter.grants.isEmpty() || fleet.mayDomainAdmit(demand, demand.shape.need(), ordinal))
                && spare(demand).covers(needs.amounts().on(ordinal, view))
                && parts.accounts().admit(demand, view.nodeAt(ordinal).node(), nowMs)
                && (!needs.isOnePerNode() || takesSibling(demand, needs))
                && room.hasParts(needs)
                && !awaitsShutdown(demand, needs, needs.amounts().on(ordinal, view))
                && (!demand.isAllAtOnce() || fleet.admits(waiter, ordinal, nowMs));
    }

    /**
     * Whether a job that may preempt has to wait for the parts of allocations that are shutting down. Its planner takes
     * these over only if it would evict otherwise. So the job waits if {@code most} is free here without a victim, and
     * if it can evict elsewhere, that node wakes it. A gang may need both nodes.
     */
    private boolean awaitsShutdown(Demand demand, Demand.Needs needs, NodeAmounts most) {
        ReclaimRule reclaim = demand.lane.reclaim();
        if (reclaim.priority() == 0 || view.shuttingDownCursorOn(ordinal).count() == 0) {
            return false;
        }
        NodeRoom withoutVictims = room(new ReclaimRule(0, reclaim.replaced()));
        return withoutVictims.left().covers(most)
                && !(demand.isAllAtOnce() && parts.calendar().mayEvictAnywhere(reclaim.priority()))
                && withoutVictims.awaitsParts(needs);
    }

    /** Whether the node or an account may have more than the waiter's planner found. */
    private boolean isNewTo(Waiter waiter) {
        Claims failedUnder = waiter.failedUnder;
        if (failedUnder == null) {
            // After an attempt without a share in this view, a further grant would spoil the attempt of another job.
            return waiter.failedIndex() != view.index()
                    || !waiter.grants.isEmpty()
                    || !parts.accounts().isContended(waiter);
        }
        boolean mayRetry = !parts.accounts().isContended(waiter);
        return parts.claims().isNewTo(waiter, failedUnder, ordinal, mayRetry, view)
                || parts.accounts().areNewTo(waiter, failedUnder, mayRetry, nowMs);
    }

    /** One allocation of the demand was granted. */
    void take(Demand demand) {
        Demand.Needs needs = demand.needs;
        if (needs != null) {
            taken.add(needs);
            rooms.forEach(room -> room.take(needs));
            free = free.minus(needs.amounts().on(ordinal, view));
            spares.clear();
        }
    }

    private boolean takesSibling(Demand demand, Demand.Needs needs) {
        int grantedCount = 0;
        for (ClaimTable.Grant grant : parts.claims().grantsOn(ordinal)) {
            grantedCount += grant.demand.equals(demand) ? Math.max(1, grant.count) : 0;
        }
        if (demand.isOnEveryNode()) {
            return grantedCount < Shortfall.missingCountOn(ordinal, needs.version(), needs.group(), view);
        }
        // Which volume an allocation mounts, and which sibling it replaces, only the reconciler knows.
        boolean isUnknown = needs.mountsVolumes() || demand.waiter.replaces();
        return grantedCount == 0
                && (isUnknown || parts.reader().feasibility(needs, view).reason(ordinal) == null);
    }
}
