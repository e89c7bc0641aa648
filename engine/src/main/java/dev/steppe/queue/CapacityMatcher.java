package dev.steppe.queue;

import dev.steppe.feasible.GroupFeasibility;
import dev.steppe.feasible.PluginChecks;
import dev.steppe.keyvalue.QueueSettings;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.planner.Claims;
import dev.steppe.planner.QueuePosition;
import dev.steppe.planner.UnsettledNodes;
import dev.steppe.rank.preempt.EvictionIndex;
import dev.steppe.rank.preempt.GangChanges;
import dev.steppe.state.AllocationChanges;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Matches the capacity of nodes with the demands of waiters. It lasts only while the settings stay the same and nodes
 * keep their ordinals; a new one begins by offering every node. Owned by {@link JobQueue}.
 */
final class CapacityMatcher {
    private final Map<JobKey, Waiter> waiters;
    private final LongConsumer wake;
    private final WaiterIndex index = new WaiterIndex();
    private final EvictionIndex evictions;
    private final ClaimTable claims;
    private final DemandReader reader;
    private final ReservationTracker reservations;
    private final @Nullable Shares shares;
    private final QuotaHeadroom quotas;
    private final LimitHeadroom limits;
    /** Waiters that mount volumes, which become free without a change of the node that they could use. */
    private final TreeSet<Waiter> mounting = new TreeSet<>(Waiter.ORDER);
    /** Waiters that need every node at once or within a quota, and so may fit when a node is lost. */
    private final TreeSet<Waiter> everywhere = new TreeSet<>(Waiter.ORDER);

    /** Nodes whose next demand must wait until the jobs ahead of it under its quota have seen the other nodes. */
    private final PriorityQueue<Turn> turns = new PriorityQueue<>(Turn.ORDER);

    /** Waiters under a quota whose rolling update has allocations left to replace. */
    private final TreeSet<Waiter> updating = new TreeSet<>(Waiter.ORDER);

    private final TreeSet<Waiter> toWake = new TreeSet<>(Waiter.ORDER); // once their planners have answered
    /** Whether a new allocation may make its node feasible for another job. */
    private final boolean seesNeighbours;

    private StateView view;
    private boolean hasPreemptor;

    /** What follows any view of the same history, and so outlasts a matcher. */
    record Indexes(EvictionIndex evictions, UnsettledNodes.Cache unsettled) {
        Indexes() {
            this(new EvictionIndex(), new UnsettledNodes.Cache());
        }
    }

    /** {@code waiters} is read only; the owner reports each change of it. */
    CapacityMatcher(
            StateView view, Map<JobKey, Waiter> waiters, LongConsumer wake, PluginChecks checks, Indexes indexes) {
        evictions = indexes.evictions();
        this.view = view;
        this.waiters = waiters;
        this.wake = wake;
        seesNeighbours = checks.seeNeighbours();
        QueueSettings settings = QueueSettings.of(view);
        boolean hasShares = !settings.weights().isEmpty();
        claims = new ClaimTable(view.index());
        reader = new DemandReader(view, hasShares, checks, indexes.unsettled());
        shares = hasShares ? new Shares(settings.weights(), view) : null;
        quotas = new QuotaHeadroom(view, hasShares, evictions);
        limits = new LimitHeadroom(view);
        reservations = new ReservationTracker(settings, new FuturePlan.Sources(claims, quotas, reader, shares), view);
        for (Waiter waiter : waiters.values().stream().sorted(Waiter.ORDER).toList()) {
            waiter.grants.clear();
            read(waiter);
            waiter.demands.forEach(index::add);
        }
        claims.offer(0, view.nodeCount());
    }

    /** A node whose next demand is at {@code position} or behind it. */
    private record Turn(QueuePosition position, NodeOffering offering) {
        static final Comparator<Turn> ORDER = Comparator.comparing(Turn::position)
                .thenComparingInt(turn -> turn.offering().ordinal());
    }

    void onView(StateView before, StateView after) {
        view = after;
        boolean haveNodesChanged = before.nodeHash() != after.nodeHash();
        if (haveNodesChanged) {
            after.journal().forEachNode(ordinal -> {
                if (FreedNodes.isNewOrChanged(before, after, ordinal)) {
                    claims.freed(ordinal, after.index());
                }
            });
        }
        if (shares != null) {
            shares.onView(before, after, haveNodesChanged);
        }
        quotas.onView(after);
        limits.onView(after);
        reservations.onView(after, haveNodesChanged);
        Set<Waiter> affected = new LinkedHashSet<>();
        if (haveNodesChanged) {
            affected.addAll(everywhere);
        }
        boolean areVolumesFreed = !mounting.isEmpty()
                && !after.sharesSettingsWith(before)
                && !after.volumes().equals(before.volumes());
        for (AllocationChanges change = new AllocationChanges(before, after); change.next(); ) {
            AllocationCursor now = change.now();
            NodeRow node = after.node(now.nodeId());
            boolean hasFreed = FreedNodes.hasFreed(change);
            quotas.onChange(now, hasFreed, before);
            if (hasFreed) {
                limits.onFreed(now);
            }
            if (node != null) {
                onChange(change, node, now.createIndex() > before.index(), hasFreed);
            }
            if (now.isTerminal() && hasFreed) {
                // The end of a sibling may satisfy distinct_property on other nodes.
                Waiter sibling = waiters.get(now.job());
                if (sibling != null && sibling.demands.stream().anyMatch(CapacityMatcher::dependsOnSiblings)) {
                    affected.add(sibling);
                }
                areVolumesFreed |= !mounting.isEmpty() && mayMountVolumes(now);
            }
        }
        if (hasPreemptor) {
            GangChanges.forEachExposed(before, after, row -> {
                quotas.onChange(row, true, before);
                claims.freed(Objects.requireNonNull(after.node(row.nodeId())).ordinal(), after.index());
            });
        }
        if (areVolumesFreed) {
            affected.addAll(mounting);
        }
        affected.forEach(this::reread);
    }

    /** An update needs no grant to pass over a closed node, or to take what it frees on a reserved one. */
    private void wakeUpdatesOn(int ordinal) {
        for (AllocationCursor live = view.liveCursorOn(ordinal); live.next(); ) {
            Waiter waiter = waiters.get(live.job());
            JobVersion job = waiter == null ? null : view.job(live.job());
            boolean isOld = job != null && !live.origin().isOf(job);
            if (waiter != null && isOld && claims.freedIndex(ordinal) > waiter.failedIndex) {
                toWake.add(waiter);
            }
        }
    }

    private void onChange(AllocationChanges change, NodeRow node, boolean isNew, boolean hasFreed) {
        AllocationCursor now = change.now();
        if ((hasFreed || (isNew && seesNeighbours)) && node.isReady()) {
            claims.freed(node.ordinal(), view.index());
        }
        if (shares != null) {
            shares.onChange(change, node.ordinal());
        }
        if (isNew || hasFreed) {
            reservations.onChange(now, node.ordinal(), isNew);
        }
        Waiter waiter = isNew ? waiters.get(now.job()) : null;
        ClaimTable.Grant grant = waiter == null ? null : claims.consume(waiter, node.ordinal(), now.group());
        if (grant != null) {
            count(grant.demand, node.ordinal(), -1); // The view counts the allocation from now on.
        }
    }

    /** The waiter is new, or its planner has answered. */
    void enter(Waiter waiter) {
        withdraw(waiter);
        read(waiter);
        for (Demand demand : waiter.demands) {
            boolean mayUpdate = waiter.replaces() || updating.contains(waiter) || demand.isOnEveryNode();
            if (index.add(demand) && (mayUpdate || quotas.admits(demand, null)) && limits.admits(demand)) {
                nodesFor(demand).forEach(ordinal -> claims.offer(ordinal, ordinal + 1));
            }
        }
    }

    void leave(Waiter waiter) {
        withdraw(waiter);
        reservations.remove(waiter);
        toWake.remove(waiter);
    }

    /** Settles reservations and offers; jobs down to {@code lowestArrival} in priority are being planned. */
    void match(int lowestArrival, long nowMs) {
        reservations.notePriority(lowestArrival);
        reservations.settle(nowMs);
        int toOrdinal = quotas.takeGrowth() ? offerToQuotas(0) : 0;
        for (int ordinal = claims.nextOffered(); ordinal >= 0; ordinal = claims.nextOffered()) {
            if (ordinal + 1 == toOrdinal) {
                toOrdinal = offerToQuotas(toOrdinal);
            }
            boolean isReady = view.nodeAt(ordinal).isReady();
            if (!isReady || !claims.reservationsOn(ordinal).isEmpty()) {
                wakeUpdatesOn(ordinal);
            }
            if (isReady) {
                offer(new NodeOffering(view, ordinal, claims, reader, quotas, limits, nowMs));
            }
        }
        List<Demand> refused = limits.takeRefused();
        if (!refused.isEmpty()) {
            refused.stream()
                    .map(index::firstLike)
                    .filter(Objects::nonNull)
                    .sorted(Demand.ORDER)
                    .toList()
                    .forEach(demand -> offerWithinLimits(demand, nowMs));
        }
        while (!turns.isEmpty()) {
            offer(turns.poll().offering());
        }
        if (!updating.isEmpty() || !toWake.isEmpty()) { // An idle duty cycle allocates nothing.
            wakeWithoutGrants();
        }
    }

    /** Offers nodes as long as the limits have room for a demand of this shape. */
    private void offerWithinLimits(Demand sample, long nowMs) {
        BooleanSupplier isWanted = () -> {
            Demand first = index.firstLike(sample);
            return first != null && limits.admits(first);
        };
        if (isWanted.getAsBoolean()) {
            nodesFor(sample)
                    .filter(ordinal -> view.nodeAt(ordinal).isReady())
                    .takeWhile(ordinal -> isWanted.getAsBoolean())
                    .forEach(ordinal -> offer(new NodeOffering(view, ordinal, claims, reader, quotas, limits, nowMs)));
        }
    }

    /** Offers ever more nodes while a quota has room for a waiter; returns the ordinal behind the last. */
    private int offerToQuotas(int fromOrdinal) {
        boolean isWanted = hasAdmitted(Objects::nonNull, QueuePosition.LAST);
        int toOrdinal = isWanted ? Math.min(view.nodeCount(), 2 * fromOrdinal + 2) : fromOrdinal;
        claims.offer(fromOrdinal, toOrdinal);
        return toOrdinal;
    }

    private boolean hasAdmitted(Predicate<@Nullable String> isQuota, QueuePosition limit) {
        return index.partitions().stream()
                .anyMatch(name -> isQuota.test(view.quotaOf(name)) && index.hasAdmitted(name, limit, quotas));
    }

    private void wakeWithoutGrants() {
        // A missing allocation holds up replacements only while the quota has room for it.
        updating.stream()
                .filter(waiter -> !waiter.isWoken && quotas.isNewlyShortFor(waiter))
                .forEach(toWake::add);
        for (Waiter waiter : List.copyOf(toWake)) {
            if (!waiter.isWoken && toWake.remove(waiter)) {
                wake.accept(waiter.evalId);
            }
        }
    }

    boolean haveClaimsChanged() {
        return claims.hasChanged() || quotas.hasChanged();
    }

    Claims claims(long nowMs) {
        return new Claims(
                view.index(), nowMs, claims.snapshot(view), shares != null, limits.claimsWith(quotas.snapshot()));
    }

    long visitedCount() {
        return index.visitedCount();
    }

    private void offer(NodeOffering offering) {
        for (Demand demand = first(offering); demand != null; demand = first(offering)) {
            QueuePosition position = demand.waiter.position;
            if (offering.countGrants(holder -> !outranks(position, holder.position))) {
                continue;
            }
            if (mayOvertake(demand)) {
                turns.add(new Turn(position, offering));
                return;
            }
            // With shares, each allocation may change whose turn it is.
            do {
                grant(offering, demand);
            } while (demand.ungrantedCount > 0 && shares == null && offering.accepts(demand));
            if (demand.ungrantedCount == 0) {
                index.remove(demand);
            }
            if (!demand.waiter.isWoken) {
                wake.accept(demand.waiter.evalId);
            }
        }
    }

    /** A grant does not hold against a job ahead, unless the shares have decided between the two. */
    private boolean outranks(QueuePosition position, QueuePosition holder) {
        return shares == null ? position.isBefore(holder) : position.priority() > holder.priority();
    }

    /** Whether a job ahead of the demand might take the same quota on a node that is still to be offered. */
    private boolean mayOvertake(Demand demand) {
        String quota = view.quotaOf(demand.waiter.job.namespace());
        QueuePosition position = demand.waiter.position;
        return quota != null
                && (claims.hasOffers()
                        || (!turns.isEmpty() && turns.peek().position().isBefore(position)))
                && hasAdmitted(quota::equals, position);
    }

    private void grant(NodeOffering offering, Demand demand) {
        claims.grant(offering.ordinal(), demand);
        offering.take(demand);
        demand.ungrantedCount--;
        count(demand, offering.ordinal(), 1);
    }

    /** Counts a granted allocation towards the share and the quota of its namespace; -1 takes it back. */
    private void count(Demand demand, int ordinal, int sign) {
        if (shares != null) {
            shares.grant(demand, ordinal, sign);
        }
        quotas.grant(demand, view.nodeAt(ordinal).node(), sign);
        limits.grant(demand, sign);
    }

    /** The demand that is served next on the node; null if none can use it. */
    private @Nullable Demand first(NodeOffering offering) {
        Demand best = null;
        for (String partition : index.partitions()) {
            Demand next = index.first(partition, offering);
            best = best == null || (next != null && isBefore(next, best)) ? next : best;
        }
        return best;
    }

    /** By priority, then by share of the nodes that both can use, then by age. */
    private boolean isBefore(Demand left, Demand right) {
        int order = shares == null || left.waiter.position.priority() != right.waiter.position.priority()
                ? 0
                : shares.common(shares.arenaOf(left, reader), shares.arenaOf(right, reader))
                        .compare(left.waiter.job.namespace(), right.waiter.job.namespace());
        return (order == 0 ? Waiter.ORDER.compare(left.waiter, right.waiter) : order) < 0;
    }

    /**
     * The nodes that may suit a demand. Its planner may have worked on an older view, or was kept from nodes whose
     * claims have ended since.
     */
    private IntStream nodesFor(Demand demand) {
        Demand.Needs needs = demand.needs;
        if (needs == null) {
            return IntStream.range(0, view.nodeCount());
        }
        ReclaimRule reclaim = demand.lane.reclaim();
        Predicate<AllocationCursor> isReplaced = live -> live.job().equals(reclaim.replaced());
        GroupFeasibility feasibility = reader.feasibility(needs, view);
        return reader.openNodes(needs, feasibility, view).stream().filter(ordinal -> {
            boolean mayFit = (demand.shape.amounts().slotsOn(ordinal, view) > 0
                            && view.freeAmounts(ordinal).covers(needs.parts().amounts()))
                    || (reclaim.priority() != 0 && evictions.mayEvictOn(ordinal, reclaim.priority(), view))
                    || (reclaim.replaced() != null && view.liveCursorOn(ordinal).hasLive(isReplaced));
            return mayFit && feasibility.meetsRequirements(ordinal);
        });
    }

    private void read(Waiter waiter) {
        waiter.demands = reader.demandsOf(waiter, view);
        for (Demand demand : waiter.demands) {
            demand.ungrantedCount = demand.count;
            hasPreemptor |= demand.lane.reclaim().priority() != 0;
            if (demand.needs != null && demand.needs.mountsVolumes()) {
                mounting.add(waiter);
            }
            if (demand.isOnEveryNode() && (demand.isAllAtOnce() || quotas.limits(waiter))) {
                everywhere.add(waiter);
            }
        }
        if (quotas.limits(waiter) && isUpdating(waiter)) {
            updating.add(waiter);
        }
        reservations.notePriority(waiter.position.priority());
        reservations.update(waiter);
    }

    private void reread(Waiter waiter) {
        if (waiter.isWoken) {
            waiter.isOutdated = true;
        } else {
            waiter.failedUnder = null;
            waiter.failedIndex = -1;
            enter(waiter);
        }
    }

    /** Takes back its grants, and takes its demands out of the index. */
    private void withdraw(Waiter waiter) {
        if (shares != null) {
            waiter.grants.forEach(
                    grant -> Objects.requireNonNull(shares).grant(grant.demand, grant.ordinal, -grant.count));
        }
        claims.revokeGrants(waiter);
        quotas.revokeGrants(waiter);
        limits.revokeGrants(waiter);
        waiter.demands.stream().filter(demand -> demand.ungrantedCount > 0).forEach(index::remove);
        mounting.remove(waiter);
        everywhere.remove(waiter);
        updating.remove(waiter);
    }

    private boolean isUpdating(Waiter waiter) {
        JobVersion version = view.job(waiter.job);
        return version != null
                && version.spec().type() == JobType.SERVICE
                && view.cursorOfJob(waiter.job).hasLive(row -> !row.origin().isOf(version));
    }

    private boolean mayMountVolumes(AllocationCursor allocation) {
        Allocation.Origin origin = allocation.origin();
        JobVersion version = view.jobVersion(allocation.job(), origin.jobCreateIndex(), origin.jobVersion());
        return version == null
                || version.spec().group(allocation.group()).stream()
                        .anyMatch(group -> !group.needs().volumes().isEmpty());
    }

    private static boolean dependsOnSiblings(Demand demand) {
        return demand.isAllAtOnce()
                || demand.waiter.replaces()
                || (demand.needs != null && demand.needs.isOnePerNode());
    }
}
