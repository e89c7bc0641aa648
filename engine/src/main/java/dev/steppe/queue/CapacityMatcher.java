package dev.steppe.queue;

import dev.steppe.claim.Claims;
import dev.steppe.claim.MoveHold;
import dev.steppe.claim.NodeAmounts;
import dev.steppe.claim.QueueOrder;
import dev.steppe.claim.QueuePosition;
import dev.steppe.claim.QueueSettings;
import dev.steppe.claim.RoomHolds;
import dev.steppe.command.Heir;
import dev.steppe.feasible.GroupFeasibility;
import dev.steppe.feasible.PluginChecks;
import dev.steppe.keyvalue.Quota;
import dev.steppe.keyvalue.RegionLimits;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.planner.UnsettledNodes;
import dev.steppe.queue.WaitKind.Event;
import dev.steppe.rank.preempt.EvictionIndex;
import dev.steppe.rank.preempt.GangChanges;
import dev.steppe.state.AllocationChanges;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import dev.steppe.verify.SinglePlacementCheck;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the index of the waiters and the {@link Calendar} up to date with the views, and has reservations planned and
 * capacity granted. It lasts while the rules stay the same. A new one {@linkplain #adopt adopts} all waiters, and then
 * {@linkplain #offerEveryNode offers every node}. Owned by {@link JobQueue}.
 *
 * <p>A view only notes what has changed. {@link #match} then acts in a fixed order: jobs that have waited for long
 * enough move ahead, {@link ReservationTracker} corrects the reservations, and {@link Offers} grants what they leave.
 * So freed capacity is reserved before a later job can get it.
 */
final class CapacityMatcher {
    /** So many jobs lose the rank of their size in one duty cycle, the oldest first. */
    private static final int PROMOTIONS_MAX = 64;

    private final Map<JobKey, Waiter> waiters;
    private final LongConsumer wake;
    private final QueueOrder order;
    private final QueueParts parts;
    private final ClaimTable claims;
    private final WaiterIndex index;
    private final Offers offers;
    private final ReservationTracker reservations;
    private final RoomOwners owners;
    private final GangDeadlocks deadlocks;
    /** Demands that have become the first of their shapes since the last match. */
    private final List<Demand> entered = new ArrayList<>();
    /** Waiters whose position depends on their size, by the start of their wait. */
    private final TreeSet<Waiter> bySize = new TreeSet<>(Waiter.LONGEST_WAITING);

    private final WaitKind.Subscribers subscribers = new WaitKind.Subscribers();
    private final TreeSet<Waiter> toWake = new TreeSet<>(Waiter.ORDER); // once their planners have answered
    /** Whether a new allocation may make its node feasible for another job. */
    private final boolean seesNeighbours;

    /** The capacity of the whole fleet, if the order depends on the sizes of jobs. */
    private NodeAmounts nodeCapacity;

    private long nowMs;
    private boolean hasPreemptor;

    /** The caches that can follow any view of the same history, and so outlast a matcher. */
    record Indexes(EvictionIndex evictions, UnsettledNodes.Cache unsettled) {
        Indexes() {
            this(new EvictionIndex(), new UnsettledNodes.Cache());
        }
    }

    /**
     * What a matcher gets from its queue.
     *
     * @param waiters read only; the queue reports each change of it
     * @param pastUse null if past use does not count
     */
    record Context(
            Map<JobKey, Waiter> waiters,
            LongConsumer wake,
            PluginChecks checks,
            Indexes indexes,
            @Nullable PastUse pastUse,
            Schedule previous) {}

    CapacityMatcher(StateView view, Context context, long nowMs) {
        this.nowMs = nowMs;
        waiters = context.waiters();
        wake = context.wake();
        seesNeighbours = context.checks().seeNeighbours();
        QueueSettings settings = QueueSettings.of(view);
        long smallFirstMs = settings.policy().smallFirstMs();
        nodeCapacity = smallFirstMs == 0 ? NodeAmounts.NONE : QueueOrder.capacityOfNodes(view);
        order = QueueOrder.of(smallFirstMs, nodeCapacity, view);
        Shares shares = settings.weights().isEmpty() ? null : new Shares(settings.weights(), context.pastUse(), view);
        Calendar calendar = new Calendar(view, context.indexes().evictions());
        Accounts accounts = new Accounts(calendar, shares != null);
        DemandReader reader = new DemandReader(
                view, accounts, context.checks(), context.indexes().unsettled());
        claims = new ClaimTable(view.index());
        parts = new QueueParts(calendar, claims, accounts, reader, shares);
        index = new WaiterIndex(parts);
        reservations = new ReservationTracker(settings, parts, context.previous());
        deadlocks = new GangDeadlocks(parts, this::stall);
        owners = new RoomOwners(parts, waiters, toWake::add);
        offers = new Offers(parts, index, reservations, wake, this::onOffer);
    }

    /** Reads a job that has waited before this matcher was made. */
    void adopt(Waiter waiter, long newNowMs) {
        nowMs = Math.max(nowMs, newNowMs);
        waiter.position = positionOf(waiter);
        waiter.grants.clear();
        waiter.refusedRound = -1;
        waiter.hasTurn = false;
        read(waiter);
        waiter.demands.forEach(index::add);
    }

    /** Any node may help any waiter, whose planner has worked under other rules. */
    void offerEveryNode() {
        claims.freedAll(parts.view());
    }

    Schedule schedule() {
        return reservations.schedule();
    }

    QueueOrder order() {
        return order;
    }

    /**
     * Follows the nodes and limits that have changed, before {@link #onView}. Returns false if that changes the sizes
     * of all jobs.
     */
    boolean followCapacity(StateView before, StateView after) {
        if (order.smallFirstMs() == 0) {
            return true;
        }
        BitSet changed = (BitSet) FreedNodes.renumbered(before, after).clone();
        after.journal().forEachNode(changed::set);
        changed.stream()
                .forEach(ordinal -> nodeCapacity =
                        nodeCapacity.minus(capacityAt(ordinal, before)).plus(capacityAt(ordinal, after)));
        return order.equals(QueueOrder.of(order.smallFirstMs(), nodeCapacity, after));
    }

    private static NodeAmounts capacityAt(int ordinal, StateView view) {
        return ordinal < view.nodeCount()
                ? NodeAmounts.capacityOf(view.nodeAt(ordinal).node())
                : NodeAmounts.NONE;
    }

    void onView(StateView before, StateView after) {
        BitSet renumbered = FreedNodes.renumbered(before, after);
        List<Waiter> displaced = withdrawGrantsOn(renumbered);
        parts.calendar().onView(after);
        nowMs = Math.max(nowMs, after.logTimeMs());
        if (!renumbered.isEmpty()) {
            renumber(renumbered, before);
        }
        boolean haveNodesChanged = before.nodeHash() != after.nodeHash();
        Shares shares = parts.shares();
        if (shares != null) {
            shares.onView(before, after, haveNodesChanged);
        }
        Set<Waiter> affected = new LinkedHashSet<>();
        if (haveNodesChanged) {
            after.journal().forEachNode(ordinal -> onNode(ordinal, before));
            affected.addAll(subscribers.of(Event.NODE_CHANGED));
        }
        followAccounts(after);
        deadlocks.onChange();
        reservations.onView(after);
        Set<Waiter> mounting = subscribers.of(Event.VOLUME_FREED);
        boolean areVolumesFreed = !mounting.isEmpty()
                && !after.sharesSettingsWith(before)
                && !after.volumes().equals(before.volumes());
        for (AllocationChanges change = new AllocationChanges(before, after); change.next(); ) {
            AllocationCursor now = change.now();
            boolean hasFreed = FreedNodes.hasFreed(change);
            onAllocation(change, now.createIndex() > before.index(), hasFreed);
            if (now.isTerminal() && hasFreed) {
                Waiter sibling = waiters.get(now.job());
                if (sibling != null && subscribers.of(Event.SIBLING_ENDED).contains(sibling)) {
                    affected.add(sibling);
                }
                areVolumesFreed |= !mounting.isEmpty() && mayMountVolumes(now);
            }
        }
        if (hasPreemptor) {
            GangChanges.forEachExposed(before, after, this::onExposed);
        }
        if (areVolumesFreed) {
            affected.addAll(mounting);
        }
        for (Waiter waiter : displaced) {
            waiter.isOutdated = waiter.isWoken;
            waiter.failedUnder = null;
            waiter.attemptedUnder = null;
            enter(waiter, nowMs);
        }
        affected.forEach(this::reread);
    }

    /** Returns the waiters that have had grants on these nodes. They have no demands until they enter again. */
    private List<Waiter> withdrawGrantsOn(BitSet ordinals) {
        List<Waiter> displaced = ordinals.isEmpty() ? List.of() : new ArrayList<>();
        for (int ordinal = ordinals.nextSetBit(0); ordinal >= 0; ordinal = ordinals.nextSetBit(ordinal + 1)) {
            while (!claims.grantsOn(ordinal).isEmpty()) {
                Waiter waiter = claims.grantsOn(ordinal).getFirst().demand.waiter;
                withdraw(waiter);
                waiter.demands.forEach(demand -> demand.ungrantedCount = 0); // None is in the index now.
                displaced.add(waiter);
            }
        }
        return displaced;
    }

    /** Nodes were removed, and others have taken their ordinals. All that concerns the other nodes stays. */
    private void renumber(BitSet ordinals, StateView before) {
        StateView view = parts.view();
        parts.calendar().onRenumbering(ordinals);
        Shares shares = parts.shares();
        if (shares != null) {
            shares.onRenumbering(ordinals, before, view);
        }
        reservations.onRenumbering(ordinals);
        claims.truncate(view.nodeCount());
        ordinals.get(0, view.nodeCount()).stream().forEach(this::onNode);
    }

    private void onNode(int ordinal, StateView before) {
        if (FreedNodes.isNewOrChanged(before, parts.view(), ordinal)) {
            onNode(ordinal);
        }
    }

    private void onNode(int ordinal) {
        parts.calendar().onNode(ordinal);
        claims.freed(ordinal, parts.view().index());
        reservations.onNode(ordinal);
    }

    /** Sets the new weights. At least one namespace had a weight before, and at least one has a weight now. */
    void onWeights(SortedMap<String, Integer> weights) {
        Shares shares = parts.shares();
        if (shares != null) {
            shares.setWeights(weights);
            reservations.onWeights();
        }
    }

    /** Sets the room that moves hold; {@code changed} has the ordinals of the nodes whose holds have changed. */
    void onHolds(@Nullable MoveHold[] holds, BitSet changed) {
        parts.calendar().hold(holds);
        for (int ordinal = changed.nextSetBit(0);
                ordinal >= 0 && ordinal < parts.view().nodeCount();
                ordinal = changed.nextSetBit(ordinal + 1)) {
            onNode(ordinal);
        }
        owners.onHolds(holds, changed);
    }

    /** Sets the room that retries and stopping tasks hold. */
    @SuppressWarnings("ReferenceEquality") // Each change makes a new object.
    void onRoomHolds(RoomHolds roomHolds) {
        if (roomHolds != claims.roomHolds()) {
            RoomHolds before = claims.roomHolds();
            claims.keep(roomHolds, parts.view());
            roomHolds.ordinalsUnlike(before, parts.view()).stream().forEach(reservations::onRoomHold);
            parts.accounts().keep(roomHolds);
            reservations.onGrowth();
        }
    }

    private void followAccounts(StateView view) {
        for (String key : view.journal().keys()) {
            String quota = Quota.TABLE.keyOf(key);
            if (quota != null && parts.accounts().onAmount(new AccountId(false, quota))) {
                reservations.onGrowth();
            }
            String name = RegionLimits.TABLE.keyOf(key);
            if (name != null) {
                parts.accounts().onAmount(new AccountId(true, name));
                reservations.onGrowth();
                Shares shares = parts.shares();
                if (shares != null) {
                    shares.onLimit();
                }
            }
        }
    }

    private void onAllocation(AllocationChanges change, boolean isNew, boolean hasFreed) {
        StateView view = parts.view();
        AllocationCursor now = change.now();
        if (!isNew && !hasFreed) {
            return;
        }
        NodeRow node = view.node(now.nodeId());
        int ordinal = node == null ? -1 : node.ordinal();
        List<AccountId> accounts =
                AccountId.of(now.job().namespace(), now.held().limits(), view);
        parts.calendar().onAllocation(now, ordinal, accounts);
        parts.accounts().onAllocation(accounts, hasFreed);
        if (node == null) {
            return;
        }
        if ((hasFreed || (isNew && (seesNeighbours || mayLetPreempt(ordinal)))) && node.isReady()) {
            claims.freed(ordinal, view.index());
        }
        Shares shares = parts.shares();
        if (shares != null) {
            shares.onChange(change, ordinal);
        }
        reservations.onAllocation(now, ordinal, isNew, hasFreed);
        Waiter waiter = isNew ? waiters.get(now.job()) : null;
        ClaimTable.Grant grant = waiter == null ? null : claims.consume(waiter, ordinal, now);
        if (grant != null) {
            offers.count(grant.demand, ordinal, -1); // The view counts the allocation from now on.
        }
    }

    /**
     * A job waits for the parts of an allocation that is shutting down, but takes them over if it has to evict anyway.
     * So a node that gets fuller may let it start.
     */
    private boolean mayLetPreempt(int ordinal) {
        if (hasPreemptor) {
            for (AllocationCursor row = parts.view().shuttingDownCursorOn(ordinal); row.next(); ) {
                if (row.held().hasParts() || row.held().hasAmounts()) {
                    return true;
                }
            }
        }
        return false;
    }

    /** The allocation may have become evictable. */
    private void onExposed(AllocationCursor row) {
        StateView view = parts.view();
        int ordinal = Objects.requireNonNull(view.node(row.nodeId())).ordinal();
        parts.accounts()
                .onAllocation(AccountId.of(row.job().namespace(), row.held().limits(), view), true);
        parts.calendar().onNode(ordinal);
        claims.freed(ordinal, view.index());
    }

    private void onOffer(int ordinal) {
        wakeUpdatesOn(ordinal);
        owners.onOffer(ordinal);
    }

    /** An update needs no grant to pass over a closed node, or to take what it frees on a reserved one. */
    private void wakeUpdatesOn(int ordinal) {
        StateView view = parts.view();
        if (view.nodeAt(ordinal).isReady() && claims.reservationsOn(ordinal).isEmpty()) {
            return;
        }
        for (AllocationCursor live = view.liveCursorOn(ordinal); live.next(); ) {
            Waiter waiter = waiters.get(live.job());
            JobVersion job = waiter == null ? null : view.job(live.job());
            boolean isOld = job != null && !live.origin().isOf(job);
            if (waiter != null && isOld && claims.freedIndex(ordinal) > waiter.failedIndex()) {
                toWake.add(waiter);
            }
        }
    }

    /** The waiter is new, or its planner has answered. */
    void enter(Waiter waiter, long newNowMs) {
        nowMs = Math.max(nowMs, newNowMs);
        withdraw(waiter);
        QueuePosition position = positionOf(waiter);
        if (position.isBefore(waiter.position)) { // Its planner has failed behind claims that it may pass now.
            waiter.failedUnder = null;
            waiter.attemptedUnder = null;
        }
        if (!position.equals(waiter.position)) {
            boolean isToWake = toWake.remove(waiter);
            reservations.remove(waiter);
            waiter.position = position;
            if (isToWake) {
                toWake.add(waiter);
            }
        }
        read(waiter);
        for (Demand demand : waiter.demands) {
            if (!index.add(demand)) {
                continue;
            }
            if (demand.needs == null
                    || waiter.replaces()
                    || subscribers.of(Event.ACCOUNT_SHORT).contains(waiter)
                    || demand.isOnEveryNode()) {
                offerNodesFor(demand);
            } else {
                entered.add(demand);
            }
        }
    }

    private QueuePosition positionOf(Waiter waiter) {
        JobVersion job = order.smallFirstMs() == 0 || waiter.resumes
                ? null
                : parts.view().job(waiter.job);
        return order.positionOf(waiter.byAge, job == null ? null : job.spec(), nowMs - waiter.sinceMs);
    }

    void leave(Waiter waiter) {
        withdraw(waiter);
        reservations.remove(waiter);
        toWake.remove(waiter);
        parts.calendar().forget(waiter.job);
        if (waiter.lacksMember) {
            deadlocks.remove(waiter);
            if (parts.calendar().unstall(waiter.job)) {
                onEndsOf(waiter.job);
            }
        }
    }

    /** See {@link Calendar#stall}. */
    private void stall(JobKey gang, long lastEndMs) {
        if (parts.calendar().stall(gang, lastEndMs)) {
            onEndsOf(gang);
        }
    }

    /** The calendar has other ends for the live allocations of the gang. */
    private void onEndsOf(JobKey gang) {
        StateView view = parts.view();
        for (AllocationCursor live = view.cursorOfJob(gang); live.nextLive(live.position() + 1); ) {
            NodeRow node = view.node(live.nodeId());
            List<AccountId> accounts =
                    AccountId.of(gang.namespace(), live.held().limits(), view);
            parts.calendar().onAllocation(live, node == null ? -1 : node.ordinal(), accounts);
            parts.accounts().onAllocation(accounts, false);
            if (node != null) {
                reservations.onNode(node.ordinal());
            }
        }
    }

    /** See {@link Rivals#setExtending}. */
    void onExtensions(Set<String> namespaces) {
        reservations.onExtensions(namespaces);
    }

    /** Settles reservations and offers; jobs down to {@code lowestArrival} in priority are being planned. */
    void match(int lowestArrival, long newNowMs) {
        match(lowestArrival, 0, newNowMs);
    }

    /** A further {@link #match(int, long)} after so many unfinished ones; see {@link Offers#serve}. */
    void match(int lowestArrival, long unfinishedCount, long newNowMs) {
        nowMs = Math.max(nowMs, newNowMs);
        Shares shares = parts.shares();
        if (shares != null) {
            shares.at(nowMs);
        }
        for (int count = 0; count < PROMOTIONS_MAX && isPromotionDue(); count++) {
            Waiter waiter = Objects.requireNonNull(bySize.pollFirst());
            if (!waiter.isWoken) { // Else it gets its new position when its planner has answered.
                reread(waiter);
            }
        }
        Waiter yielding = deadlocks.check(nowMs);
        if (yielding != null) {
            toWake.add(yielding);
        }
        reservations.notePriority(lowestArrival);
        reservations.settle(nowMs);
        offers.serve(entered, unfinishedCount, nowMs);
        owners.followAccounts(nowMs);
        // An idle duty cycle allocates nothing.
        if (!subscribers.of(Event.ACCOUNT_SHORT).isEmpty() || !toWake.isEmpty()) {
            wakeWithoutGrants();
        }
    }

    /** See {@link HeirSearch#find}. */
    List<Heir> heirsOf(FreedRoom room, SinglePlacementCheck check, Predicate<Waiter> isHeldUp) {
        return parts.calendar().isHeld(room.node().ordinal())
                ? List.of()
                : new HeirSearch(parts, index, check, room, nowMs).find(isHeldUp);
    }

    private boolean isPromotionDue() {
        return !bySize.isEmpty() && nowMs - bySize.first().sinceMs >= order.smallFirstMs();
    }

    /** See {@link JobQueue#nextDeadlineMs}. */
    long nextDeadlineMs() {
        long promotionMs = bySize.isEmpty() ? Long.MAX_VALUE : bySize.first().sinceMs + order.smallFirstMs();
        return Math.min(Math.min(promotionMs, deadlocks.nextCheckMs()), reservations.nextDeadlineMs());
    }

    /** Whether the last match has left work to the next duty cycle. */
    boolean hasBacklog() {
        return isPromotionDue() || reservations.hasBacklog() || hasOpenOffers();
    }

    /** Whether the last match has left free capacity for the next duty cycle to grant. */
    boolean hasOpenOffers() {
        return offers.isUnfinished();
    }

    private void wakeWithoutGrants() {
        for (Waiter waiter : subscribers.of(Event.ACCOUNT_SHORT)) {
            if (!waiter.isWoken && waiter.accounts.stream().anyMatch(account -> account.isNewlyShortFor(waiter))) {
                toWake.add(waiter);
            }
        }
        for (Waiter waiter : List.copyOf(toWake)) {
            if (!waiter.isWoken && toWake.remove(waiter)) {
                wake.accept(waiter.evalId);
            }
        }
    }

    /** See {@link GangDeadlocks#yielding}. */
    @Nullable
    JobKey yieldingGang() {
        return deadlocks.yielding();
    }

    boolean haveClaimsChanged() {
        return claims.hasChanged() || parts.accounts().hasChanged() || reservations.hasChanged();
    }

    Claims claims(long atMs) {
        StateView view = parts.view();
        Accounts accounts = parts.accounts();
        return new Claims(view.index(), atMs, claims.snapshot(view), accounts.hasShares(), accounts.snapshot())
                .inOrder(order)
                .yielding(deadlocks.yielding());
    }

    /** See {@link WaiterIndex#visitedCount}. */
    long visitedCount() {
        return index.visitedCount();
    }

    /** See {@link PlanningBudget#spentUnits}. */
    long planningUnits() {
        return reservations.spentUnits();
    }

    /**
     * Offers the nodes on which the demand may fit. These include closed nodes, and the nodes of the allocations that
     * it may replace.
     */
    private void offerNodesFor(Demand demand) {
        StateView view = parts.view();
        Demand.Needs needs = demand.needs;
        if (needs == null) {
            claims.offer(0, view.nodeCount());
            return;
        }
        ReclaimRule reclaim = demand.lane.reclaim();
        NodeAmounts need = demand.shape.need().amounts();
        Predicate<AllocationCursor> isReplaced = live -> live.job().equals(reclaim.replaced());
        GroupFeasibility feasibility = parts.reader().feasibility(needs, view);
        BitSet open = parts.reader().openNodes(needs, feasibility, view);
        for (int ordinal = open.nextSetBit(0); ordinal >= 0; ordinal = open.nextSetBit(ordinal + 1)) {
            boolean mayFit = need.mayBeFreeOn(ordinal, view)
                    || parts.calendar().hasRoom(ordinal, reclaim.priority(), need)
                    || (demand.isOnEveryNode() && parts.calendar().isHeld(ordinal))
                    || (reclaim.replaced() != null && view.liveCursorOn(ordinal).hasLive(isReplaced));
            if (mayFit && feasibility.meetsRequirements(ordinal)) {
                claims.offer(ordinal);
            }
        }
    }

    private void read(Waiter waiter) {
        if (waiter.isStalled) {
            stall(waiter.job, Ending.SOME_TIME - 1);
        }
        if (waiter.lacksMember) {
            deadlocks.add(waiter);
        }
        waiter.demands = parts.reader().demandsOf(waiter, parts.view());
        waiter.accounts = waiter.demands.size() == 1
                ? waiter.demands.get(0).lane.accounts()
                : waiter.demands.stream()
                        .flatMap(demand -> demand.lane.accounts().stream())
                        .distinct()
                        .toList();
        for (Demand demand : waiter.demands) {
            demand.ungrantedCount = demand.count;
            hasPreemptor |= demand.lane.reclaim().priority() != 0;
        }
        subscribers.add(waiter, parts.view());
        if (!waiter.position.equals(waiter.byAge)) {
            bySize.add(waiter);
        }
        owners.add(waiter);
        reservations.notePriority(waiter.position.priority());
        reservations.update(waiter);
    }

    private void reread(Waiter waiter) {
        if (waiter.isWoken) {
            waiter.isOutdated = true;
        } else {
            waiter.failedUnder = null;
            waiter.attemptedUnder = null;
            enter(waiter, nowMs);
        }
    }

    /** Revokes the waiter's grants, and removes its demands from the index. */
    private void withdraw(Waiter waiter) {
        Shares shares = parts.shares();
        if (shares != null) {
            waiter.grants.forEach(grant -> shares.grant(grant.demand, grant.ordinal, -grant.count));
        }
        claims.revokeGrants(waiter);
        for (Account account : waiter.accounts) {
            account.revokeGrants(waiter);
        }
        for (Demand demand : waiter.demands) {
            if (demand.ungrantedCount > 0) {
                index.remove(demand);
            }
        }
        bySize.remove(waiter);
        subscribers.remove(waiter);
        owners.remove(waiter);
    }

    private boolean mayMountVolumes(AllocationCursor allocation) {
        Allocation.Origin origin = allocation.origin();
        JobVersion version = parts.view().jobVersion(allocation.job(), origin.jobCreateIndex(), origin.jobVersion());
        return version == null
                || version.spec().group(allocation.group()).stream()
                        .anyMatch(group -> !group.needs().volumes().isEmpty());
    }
}
