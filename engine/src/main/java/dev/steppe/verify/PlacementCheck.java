package dev.steppe.verify;

import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.JobTemplateCache;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Held;
import dev.steppe.model.placement.PlaceColumns;
import dev.steppe.model.placement.Usage;
import dev.steppe.model.quota.QuotaBudget;
import dev.steppe.model.reason.CodedReason;
import dev.steppe.model.rollout.Deployment;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Verifies the placements of a plan in order, each after the effects of the previous ones. Reads their columns, and
 * creates no object for a placement that needs only amounts of resources. Used for one plan.
 */
final class PlacementCheck {
    private final PlanContext context;
    private final PlaceColumns places;
    private final NodeFreeCapacity capacity;
    private final PlacementConstraintsCheck constraintsCheck;
    private final JobTemplateCache<GroupDemands> demands;
    private final Set<AllocationId> evicted; // never iterated
    private @Nullable OccupancyCheck occupancy; // null until a placement needs it
    private @Nullable NamedAmountsCheck namedAmounts; // null until a placement needs it
    private @Nullable PlacedGroup latestKind;

    /** Creates the check; {@code capacity} includes the resources that the plan's stops free. */
    PlacementCheck(
            PlanContext context,
            NodeFreeCapacity capacity,
            PlacementConstraintsCheck constraintsCheck,
            JobTemplateCache<GroupDemands> demands) {
        this.context = context;
        this.capacity = capacity;
        this.constraintsCheck = constraintsCheck;
        this.demands = demands;
        places = context.places();
        evicted = context.plan().evictions().isEmpty() ? Set.of() : new HashSet<>();
        if (places.size() > 1) {
            context.placed().readAhead(places, context.view(), capacity);
        }
    }

    /** Why place {@code row} is refused, or null; an accepted placement takes its resources. */
    @Nullable
    String ofPlace(int row) {
        PlacedGroup kind = latestKind;
        if (kind == null || !kind.has(places, row)) {
            kind = PlacedGroup.of(context, row, demands);
            latestKind = kind;
        }
        if (kind == null) {
            return "version " + places.jobVersion(row) + " of job "
                    + context.plan().job() + " has no group " + places.group(row);
        }
        String reason = ofVersion(row, kind);
        if (reason == null) {
            reason = ofSlot(row, kind);
        }
        if (reason == null) {
            reason = ScoreRange.refusal(context, row, kind);
        }
        if (reason != null) {
            return reason;
        }
        NodeRow node = context.placed().find(places, row, context.view());
        if (node == null) {
            return refusedBy(row, "it does not exist");
        }
        reason = ofNode(row, node, kind);
        if (reason == null && kind.demands().hasConstraints()) {
            reason = constraintsCheck.ofPlace(row, node, kind.version(), kind.group());
        }
        return reason != null ? refusedBy(row, reason) : take(row, node, kind);
    }

    /**
     * Accepts the placements that follow place {@code row} and {@linkplain PlaceColumns#repeats repeat} it, as long as
     * that is certain: its version and node are verified, so only name, count, score and capacity remain to be checked.
     * Returns the next row for {@link #ofPlace}.
     */
    int acceptRepeats(int row) {
        int next = row + 1;
        PlacedGroup kind = latestKind;
        if (kind == null || !context.placed().has(row) || !needsOnlyAmounts(row, kind)) {
            return next;
        }
        TaskGroup wanted = Objects.requireNonNull(kind.wanted());
        int end = next + Math.min(places.size() - next, kind.live().roomUpTo(wanted.count()));
        NodeRow node = context.placed().at(row);
        Resources amount = context.placed().amountAt(row);
        while (next < end
                && places.repeats(next)
                && isCertain(next, wanted)
                && capacity.take(node, amount, context.view()) == null) {
            context.placed().put(next++, node, amount);
            kind.live().add(false);
        }
        return next;
    }

    /** Whether the verdict on a repeat of accepted place {@code row} depends on no other allocation or placement. */
    private boolean needsOnlyAmounts(int row, PlacedGroup kind) {
        return occupancy == null
                && !context.isOnEveryNode()
                && context.quota() == null
                && context.plan().evictions().isEmpty()
                && !kind.demands().hasConstraints()
                && !places.canary(row);
    }

    private boolean isCertain(int row, TaskGroup wanted) {
        return places.ordinal(row) >= 0
                && places.ordinal(row) < wanted.count()
                && ScoreRange.isAlwaysValid(places.score(row));
    }

    private String refusedBy(int row, String reason) {
        return places.nodeId(row) + " refused: " + reason;
    }

    private @Nullable String ofSlot(int row, PlacedGroup kind) {
        TaskGroup wanted = kind.wanted();
        int count = wanted == null ? 0 : countMax(wanted, kind);
        int ordinal = places.ordinal(row);
        if (wanted == null || ordinal < 0 || (ordinal >= count && !mayExceedCount(row, wanted))) {
            return context.nameOf(row) + " is not wanted in version "
                    + context.job().version();
        }
        return context.isOnEveryNode()
                        || context.hasCapacityFor(wanted, count, kind.live(), places.canary(row))
                        || context.isSuccessor(row)
                ? null
                : context.nameOf(row) + " is one more than group " + places.group(row) + " may have";
    }

    /**
     * The most allocations that the group may have. The serving version beside canaries keeps its own count if that is
     * higher.
     */
    private int countMax(TaskGroup wanted, PlacedGroup kind) {
        boolean isServing = kind.version().version() != context.job().version() && !context.isHalted();
        return isServing && context.view().follows(ApplyRule.SERVING_VERSION_KEEPS_ITS_COUNT)
                ? Math.max(wanted.count(), kind.group().count())
                : wanted.count();
    }

    /**
     * Whether the ordinal may be beyond the count. A canary skips the names that are in use, and a replacement keeps
     * the name of its predecessor.
     */
    private boolean mayExceedCount(int row, TaskGroup wanted) {
        int ordinal = places.ordinal(row);
        if (places.canary(row)
                && ordinal - wanted.count()
                        < places.size() + context.allocations().rows().count()) {
            return true;
        }
        AllocationId previous = places.previous(row);
        return previous != null && context.allocations().known(previous).ordinal() == ordinal;
    }

    private @Nullable String ofVersion(int row, PlacedGroup kind) {
        boolean isMoved = MoveCheck.keepsVersion(context, row);
        if (!isMoved && context.isHalted()) {
            String reason = ofHalted(row);
            if (reason != null) {
                return reason;
            }
        } else if (!isMoved
                && places.jobVersion(row) != context.job().version()
                && !isBesideCanaries(row, kind.version(), kind.group())) {
            return wrongVersion(row, context.job().version());
        }
        if (places.inDeployment(row) != kind.mustCount()) {
            return context.nameOf(row) + " in deployment: " + places.inDeployment(row) + ", must be "
                    + kind.mustCount();
        }
        return places.canary(row) && !kind.mayBeCanary()
                ? context.nameOf(row) + " is a canary, but its version needs none"
                : null;
    }

    private String wrongVersion(int row, long wanted) {
        return context.nameOf(row) + " of version " + places.jobVersion(row) + ", must be of " + wanted;
    }

    /**
     * Why the place is refused for a halted version, or null. After a version was given up in its rollout, lost
     * allocations are replaced with the stable version.
     */
    private @Nullable String ofHalted(int row) {
        JobVersion stable = context.view().stableVersion(context.plan().job());
        JobVersion fallback =
                stable != null && stable.spec().group(places.group(row)).isPresent() ? stable : null;
        long wanted = Objects.requireNonNullElse(fallback, context.job()).version();
        if (places.jobVersion(row) != wanted) {
            return wrongVersion(row, wanted);
        }
        boolean mayFill = fallback != null && context.view().follows(ApplyRule.HALTED_VERSIONS_KEEP_THEIR_COUNT);
        return places.previous(row) == null && !mayFill
                ? context.nameOf(row) + " replaces nothing, and version "
                        + context.job().version() + " is halted"
                : null;
    }

    /**
     * Whether the place may run an earlier version. While canaries are being tried, other placements must run a version
     * that was promoted or needed no canaries.
     */
    private boolean isBesideCanaries(int row, JobVersion version, TaskGroup group) {
        TaskGroup now = context.job().spec().group(group.name()).orElse(null);
        Deployment.GroupState state = context.groupState(group.name());
        boolean isTrying = now != null
                && now.update().canary() > 0
                && (state == null || !state.canaries().promoted());
        if (!isTrying || places.canary(row) || version.version() > context.job().version()) {
            return false;
        }
        if (group.update().isNone()) {
            return true;
        }
        for (Deployment deployment :
                context.view().deploymentsOfJob(context.plan().job())) {
            Deployment.GroupState then = deployment.group(group.name());
            if (PlannedJob.isOf(version, deployment)
                    && then != null
                    && !then.canaries().isWaiting()) {
                return true;
            }
        }
        return false;
    }

    private @Nullable String ofNode(int row, NodeRow node, PlacedGroup kind) {
        if (!node.isReady()) {
            return "it is " + node.status() + " and " + node.eligibility();
        }
        if (node.specIndex() != places.nodeSpecIndex(row)) {
            return "it was read at " + places.nodeSpecIndex(row) + " and changed at " + node.specIndex();
        }
        String reason = context.infeasibility(row, kind.version().spec(), kind.group(), node);
        if (row == 0 && places.size() > 1) {
            context.prefetchFeasibility();
        }
        Held held = places.held(row);
        return reason != null || (held.isNone() && !kind.demands().hasParts() && kind.memoryMaxMb() == 0)
                ? reason
                : AssignedResourcesCheck.ofRequest(held, kind.group(), node.node(), kind.memoryMaxMb(), context);
    }

    /** Takes the resources from the free capacity of the node, after freeing those of the evicted allocations. */
    private @Nullable String take(int row, NodeRow node, PlacedGroup kind) {
        List<Allocation> victims = EvictionCheck.victims(context, row);
        for (int i = 0; i < victims.size(); i++) {
            evict(victims.get(i));
        }
        Resources amount = kind.demands().requested().on(node.node());
        String reason = takeFree(row, node, amount);
        if (reason != null) {
            victims.forEach(this::keep);
            return reason;
        }
        context.placed().put(row, node, amount);
        kind.live().add(places.canary(row));
        return null;
    }

    private void evict(Allocation victim) {
        evicted.add(victim.id());
        NodeRow node = context.view().node(victim.nodeId());
        if (node != null) {
            capacity.free(node, victim.resources(), context.view());
        }
        if (EvictionCheck.freesQuota(context, victim)) {
            Objects.requireNonNull(context.quota()).release(Usage.of(victim));
        }
        if (!victim.held().limits().isEmpty()) {
            namedAmounts().evict(victim.held().limits());
        }
    }

    /** Reverts {@link #evict}. */
    private void keep(Allocation victim) {
        evicted.remove(victim.id());
        NodeRow node = context.view().node(victim.nodeId());
        if (node != null) {
            capacity.keep(node, victim.resources(), context.view());
        }
        if (EvictionCheck.freesQuota(context, victim)) {
            Objects.requireNonNull(context.quota()).take(Usage.of(victim));
        }
        if (!victim.held().limits().isEmpty()) {
            namedAmounts().evict(victim.held().limits().times(-1));
        }
    }

    /** Takes from quota, parts and capacity, or from none of them. */
    private @Nullable String takeFree(int row, NodeRow node, Resources amount) {
        QuotaBudget quota = context.quota();
        Usage usage = quota == null ? Usage.NONE : Usage.of(amount, places.held(row));
        CodedReason shortage = quota == null ? null : quota.shortage(usage);
        if (shortage != null) {
            return shortage.text();
        }
        OccupancyCheck others = OccupancyCheck.matters(context, row, node) ? occupancy() : null;
        String conflict = others == null ? null : others.ofPlace(row, node);
        NamedAmountsCheck named = places.held(row).hasAmounts() ? namedAmounts() : null;
        conflict = conflict != null || named == null ? conflict : named.ofPlace(row, node);
        String reason = conflict != null ? refusedBy(row, conflict) : capacity.take(node, amount, context.view());
        if (reason == null && quota != null) {
            quota.take(usage);
        }
        if (reason == null && named != null) {
            named.add(row, node);
        }
        if (reason == null && others != null) {
            others.add(row, node);
        }
        return reason;
    }

    private OccupancyCheck occupancy() {
        if (occupancy == null) {
            occupancy = new OccupancyCheck(context, evicted);
        }
        return occupancy;
    }

    private NamedAmountsCheck namedAmounts() {
        if (namedAmounts == null) {
            namedAmounts = new NamedAmountsCheck(context, evicted);
        }
        return namedAmounts;
    }
}
