package dev.steppe.verify;

import dev.steppe.capacity.Occupancy;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Held;
import dev.steppe.model.placement.PlaceColumns;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.placement.Plan.StopReason;
import dev.steppe.model.placement.QuotaShortage;
import dev.steppe.model.placement.Usage;
import dev.steppe.model.quota.QuotaBudget;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.reconcile.DisconnectTimeouts;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.proposal.ProposedRows;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Verifies the placements of a plan in order, each after the effects of the previous ones. Used for one plan. */
final class PlacementCheck {
    private final PlanContext context;
    private final NodeFreeCapacity capacity;
    private final PlacementConstraintsCheck constraintsCheck;
    private final Set<AllocationId> evicted; // never iterated
    private final Map<String, List<Given>> givenOn = new LinkedHashMap<>();
    private @Nullable PlacedGroup latestKind;
    private @Nullable NodeRow latestNode;

    /** An accepted placement. */
    private record Given(Allocation.Slot slot, Held held) {}

    /** {@code capacity} includes the resources that the plan's stops free. */
    PlacementCheck(PlanContext context, NodeFreeCapacity capacity, PlacementConstraintsCheck constraintsCheck) {
        this.context = context;
        this.capacity = capacity;
        this.constraintsCheck = constraintsCheck;
        evicted = context.plan().evictions().isEmpty() ? Set.of() : new HashSet<>();
    }

    /** Why the whole plan is refused because of the allocations that its placements replace, or null. */
    static @Nullable String refusal(PlanContext context) {
        if (context.plan().places() instanceof PlaceColumns) {
            return null; // They replace nothing.
        }
        Set<AllocationId> replaced = new HashSet<>(); // never iterated
        for (Plan.Place place : context.plan().places()) {
            AllocationId id = place.previous();
            if (id == null) {
                if (place.rescheduled()) {
                    return slotOf(context, place).name() + " counts as a reschedule, but replaces nothing";
                }
                continue;
            }
            String reason =
                    replaced.add(id) ? ofPrevious(context, place, id) : "allocation " + id + " is replaced twice";
            if (reason != null) {
                return reason;
            }
        }
        return null;
    }

    private static @Nullable String ofPrevious(PlanContext context, Plan.Place place, AllocationId id) {
        Allocation row = context.allocation(id);
        if (row == null
                || !row.slot().job().equals(context.plan().job())
                || !row.slot().group().equals(place.group())) {
            return replacing(context, place) + ", which is not one of its group";
        }
        if (!context.isStopped(id) && !row.isTerminal() && !context.isDisconnected(row)) {
            return replacing(context, place) + ", which is not stopped";
        }
        String reason = ofAttempt(context, place, row);
        if (reason != null) {
            return reason;
        }
        AllocationId next = row.history().next();
        Allocation successor = next == null ? null : context.allocation(next);
        boolean isReplaced = successor != null && !successor.isTerminal() && !context.isStopped(successor.id());
        return isReplaced ? replacing(context, place) + ", which " + next + " replaces already" : null;
    }

    private static String replacing(PlanContext context, Plan.Place place) {
        return slotOf(context, place).name() + " replaces allocation " + place.previous();
    }

    /** A placement counts as a reschedule attempt if, and only if, it replaces a failed allocation. */
    private static @Nullable String ofAttempt(PlanContext context, Plan.Place place, Allocation row) {
        StopReason stoppedFor = context.stoppedFor(row.id());
        // An allocation that failed on a disconnected node is stopped on reconnection, and its replacement is no
        // reschedule.
        boolean must = stoppedFor == null
                ? !row.isTerminal()
                : stoppedFor == StopReason.RESCHEDULED && !DisconnectTimeouts.hasToReconnect(row);
        boolean may = must
                || stoppedFor == StopReason.RESCHEDULED
                || (context.mayBeRescheduled(row) && (stoppedFor == null || stoppedFor == StopReason.MIGRATING));
        return (place.rescheduled() ? may : !must)
                ? null
                : slotOf(context, place).name() + " counts as a reschedule: " + place.rescheduled()
                        + ", but replaces allocation " + row.id() + ", which is "
                        + row.status().client();
    }

    /** Why place {@code row} is refused, or null; an accepted placement takes its resources. */
    @Nullable
    String ofPlace(int row) {
        Plan.Place place = context.plan().places().get(row);
        PlacedGroup kind = latestKind;
        if (kind == null || !kind.has(place)) {
            kind = PlacedGroup.of(context, place);
            latestKind = kind;
        }
        if (kind == null) {
            return "version " + place.jobVersion() + " of job " + context.plan().job() + " has no group "
                    + place.group();
        }
        String reason = ofVersion(place, kind);
        if (reason == null) {
            reason = ofSlot(place, kind);
        }
        if (reason == null) {
            reason = ScoreRange.refusal(context, kind.version().spec(), place);
        }
        if (reason != null) {
            return reason;
        }
        NodeRow node = latestNode;
        if (node == null || !node.node().id().equals(place.nodeId())) {
            node = context.view().node(place.nodeId());
            latestNode = node;
        }
        if (node == null) {
            return place.nodeId() + " refused: it does not exist";
        }
        reason = ofNode(place, node, kind);
        if (reason == null) {
            reason = constraintsCheck.ofPlace(row, node, kind.version(), kind.group());
        }
        return reason != null ? place.nodeId() + " refused: " + reason : take(row, place, node, kind);
    }

    private @Nullable String ofSlot(Plan.Place place, PlacedGroup kind) {
        TaskGroup wanted = kind.wanted();
        AllocationId id = place.previous();
        Allocation previous = id == null ? null : context.allocation(id);
        int count = wanted == null ? 0 : countMax(wanted, kind);
        boolean isNamed = place.ordinal() >= 0
                && wanted != null
                && (place.ordinal() < count
                        || (place.canary() && place.ordinal() - wanted.count() < canariesMax())
                        || (previous != null && previous.slot().ordinal() == place.ordinal()));
        if (wanted == null || !isNamed) {
            return slotOf(context, place).name() + " is not wanted in version "
                    + context.job().version();
        }
        boolean isBounded = !context.job().spec().type().isOnEveryNode();
        if (isBounded
                && !context.isSuccessor(place)
                && !context.hasCapacityFor(wanted, count, kind.live(), place.canary())) {
            return slotOf(context, place).name() + " is one more than group " + place.group() + " may have";
        }
        return null;
    }

    /** The serving version beside canaries keeps its own count if that is higher. */
    private int countMax(TaskGroup wanted, PlacedGroup kind) {
        boolean isServing = kind.version().version() != context.job().version() && !context.isHalted();
        return isServing && context.view().follows(ApplyRule.SERVING_VERSION_KEEPS_ITS_COUNT)
                ? Math.max(wanted.count(), kind.group().count())
                : wanted.count();
    }

    /** How far canary names may exceed the count: they skip the names that are in use. */
    private int canariesMax() {
        return context.plan().places().size()
                + context.view().allocationCountOf(context.plan().job());
    }

    private @Nullable String ofVersion(Plan.Place place, PlacedGroup kind) {
        if (context.isHalted()) {
            String reason = ofHalted(place, slotOf(context, place).name());
            if (reason != null) {
                return reason;
            }
        } else if (place.jobVersion() != context.job().version()
                && !isBesideCanaries(place, kind.version(), kind.group())) {
            return slotOf(context, place).name() + " of version " + place.jobVersion() + ", must be of "
                    + context.job().version();
        }
        if (place.inDeployment() != kind.mustCount()) {
            return slotOf(context, place).name() + " in deployment: " + place.inDeployment() + ", must be "
                    + kind.mustCount();
        }
        return place.canary() && !kind.mayBeCanary()
                ? slotOf(context, place).name() + " is a canary, but its version needs none"
                : null;
    }

    /** After a version was given up in its rollout, lost allocations are replaced with the stable version. */
    private @Nullable String ofHalted(Plan.Place place, String name) {
        JobVersion stable = context.view().stableVersion(context.plan().job());
        long wanted = stable != null && stable.spec().group(place.group()).isPresent()
                ? stable.version()
                : context.job().version();
        if (place.jobVersion() != wanted) {
            return name + " of version " + place.jobVersion() + ", must be of " + wanted;
        }
        return place.previous() == null
                ? name + " replaces nothing, and version " + context.job().version() + " is halted"
                : null;
    }

    /** While canaries are being tried, other placements must run a version that was promoted or needed no canaries. */
    private boolean isBesideCanaries(Plan.Place place, JobVersion version, TaskGroup group) {
        TaskGroup now = context.job().spec().group(place.group()).orElse(null);
        Deployment.GroupState state = context.groupState(place.group());
        boolean isTrying = now != null
                && now.update().canary() > 0
                && (state == null || !state.canaries().promoted());
        if (!isTrying || place.canary() || version.version() > context.job().version()) {
            return false;
        }
        if (group.update().isNone()) {
            return true;
        }
        for (Deployment deployment :
                context.view().deploymentsOfJob(context.plan().job())) {
            Deployment.GroupState then = PlanContext.stateIn(deployment, place.group());
            boolean isOfVersion = deployment.version().jobVersion() == version.version()
                    && deployment.version().jobCreateIndex()
                            == version.indexes().createIndex();
            if (isOfVersion && then != null && !then.canaries().isWaiting()) {
                return true;
            }
        }
        return false;
    }

    private @Nullable String ofNode(Plan.Place place, NodeRow node, PlacedGroup kind) {
        if (!node.isReady()) {
            return "it is " + node.status() + " and " + node.eligibility();
        }
        if (node.specIndex() != place.nodeSpecIndex()) {
            return "it was read at " + place.nodeSpecIndex() + " and changed at " + node.specIndex();
        }
        String reason = context.infeasibility(kind.version().spec(), kind.group(), node);
        return reason != null
                ? reason
                : AssignedResourcesCheck.ofRequest(
                        place.held(), kind.group(), node.node(), kind.memoryMaxMb(), context);
    }

    /** Takes the resources from the free capacity of the node, after freeing those of the evicted allocations. */
    private @Nullable String take(int row, Plan.Place place, NodeRow node, PlacedGroup kind) {
        List<Allocation> victims = EvictionCheck.victims(context, row, node);
        for (Allocation victim : victims) {
            capacity.free(node.ordinal(), victim.resources());
            evicted.add(victim.id());
        }
        Resources amount = kind.requested().on(node.node());
        QuotaBudget quota = context.quota();
        QuotaShortage shortage = quota == null ? null : quota.shortage(Usage.of(amount, place.held()));
        String reason = shortage == null ? occupied(place, node) : shortage.reason();
        if (reason == null) {
            reason = capacity.take(node, amount, context.view());
        }
        if (reason != null) {
            for (Allocation victim : victims) {
                capacity.keep(node.ordinal(), victim.resources());
                evicted.remove(victim.id());
            }
            return reason;
        }
        if (quota != null) {
            quota.take(Usage.of(amount, place.held()));
        }
        context.placed().put(row, node, amount);
        kind.live().add(place.canary());
        if (!isJustCapacity(place, node)) {
            givenOn.computeIfAbsent(place.nodeId(), unused -> new ArrayList<>())
                    .add(new Given(slotOf(context, place), place.held()));
        }
        return null;
    }

    /**
     * Whether only the amounts of resources matter: no ports, cores or devices, no limit on the number of allocations,
     * and no system job.
     */
    private boolean isJustCapacity(Plan.Place place, NodeRow node) {
        return place.held().isNone()
                && !context.job().spec().type().isOnEveryNode()
                && node.node().equipment().allocationsMax() == 0;
    }

    private @Nullable String occupied(Plan.Place place, NodeRow node) {
        if (isJustCapacity(place, node)) {
            return null;
        }
        boolean isAlone = context.job().spec().type().isOnEveryNode();
        int allocationsMax = node.node().equipment().allocationsMax();
        if (!isAlone && allocationsMax == 0 && hasOnlyUnusedPorts(place, node)) {
            return null;
        }
        Occupancy occupancy = new Occupancy(node.node());
        occupancy.takeAll(ProposedRows.shuttingDownOn(
                node.ordinal(), context.view(), id -> context.isStopped(id) || evicted.contains(id)));
        Allocation.Slot slot = slotOf(context, place);
        List<Given> there = new ArrayList<>();
        for (AllocationCursor row = context.view().liveCursorOn(node.ordinal()); row.next(); ) {
            if (!context.isStopped(row) && (evicted.isEmpty() || !evicted.contains(row.id()))) {
                there.add(new Given(new Allocation.Slot(row.job(), row.group(), row.ordinal()), row.held()));
            }
        }
        there.addAll(givenOn.getOrDefault(place.nodeId(), List.of()));
        for (Given given : there) {
            if (isAlone && given.slot().equals(slot)) {
                return place.nodeId() + " refused: " + slot.name() + " is there already";
            }
            occupancy.take(given.held());
        }
        if (allocationsMax != 0 && there.size() >= allocationsMax) {
            return place.nodeId() + " refused: it has " + there.size() + " allocations, at most " + allocationsMax;
        }
        String conflict = AssignedResourcesCheck.take(place.held(), occupancy);
        return conflict == null ? null : place.nodeId() + " refused: " + conflict;
    }

    /**
     * Whether the placement holds no cores and devices, and only port numbers that nothing on its node uses on any
     * address. That is the rule, and needs no {@link Occupancy}.
     */
    private boolean hasOnlyUnusedPorts(Plan.Place place, NodeRow node) {
        Held held = place.held();
        boolean areUnused = held.cores().isEmpty() && held.devices().isEmpty();
        for (int i = 0; areUnused && i < held.ports().size(); i++) {
            int number = held.ports().get(i).number();
            areUnused = Occupancy.isAssignable(node.node(), number)
                    && !hasPort(held.ports().subList(0, i), number)
                    && !isHeld(context.view().liveCursorOn(node.ordinal()), number)
                    && !isHeld(AllocationCursor.of(context.view().shuttingDownOn(node.ordinal())), number);
            for (Given given : givenOn.getOrDefault(place.nodeId(), List.of())) {
                areUnused &= !hasPort(given.held().ports(), number);
            }
        }
        return areUnused;
    }

    private static boolean hasPort(List<Held.Port> ports, int number) {
        for (int i = 0; i < ports.size(); i++) {
            if (ports.get(i).number() == number) {
                return true;
            }
        }
        return false;
    }

    private static boolean isHeld(AllocationCursor rows, int portNumber) {
        while (rows.next()) {
            if (rows.holdsPort(portNumber)) {
                return true;
            }
        }
        return false;
    }

    private static Allocation.Slot slotOf(PlanContext context, Plan.Place place) {
        return new Allocation.Slot(context.plan().job(), place.group(), place.ordinal());
    }
}
