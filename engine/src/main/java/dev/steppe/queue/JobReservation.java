package dev.steppe.queue;

import dev.steppe.claim.NodeAmounts;
import dev.steppe.claim.NodeClaim.Reservation;
import dev.steppe.claim.NodeClaim.Span;
import dev.steppe.claim.Precedence;
import dev.steppe.claim.Promise;
import dev.steppe.queue.FuturePlan.Slot;
import dev.steppe.queue.Horizon.Opening;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What one waiter has reserved of nodes and accounts. It writes these claims, and keeps them true as allocations begin
 * and end. Owned by {@link ReservationTracker}.
 *
 * <p>A waiter holds nodes only if its accounts will have room when the nodes have. Otherwise it holds the accounts
 * alone: a job that waits for its own quota must not keep nodes from others. But it does not lose its nodes to
 * {@linkplain AccountReservation#backfilledUntilMs backfill in its accounts}.
 */
final class JobReservation {
    /** The cost of writing one claim; see {@link PlanningBudget}. */
    static final int UNITS_PER_CLAIM = 4;

    /**
     * A backfilled allocation ends late by the time that its plan took, which is far less than this. A longer delay has
     * another cause, such as a job ahead, and keeping the promise would only leave capacity idle.
     */
    static final long LATE_PLAN_MS = 3_000;
    /** A promise that lies in the past, and equals no other. */
    private static final long FORGOTTEN = -1;

    private final Waiter waiter;
    private final QueueParts parts;
    private final Listener listener;
    private final AccountReservation accounts;
    private final LostNodes lost = new LostNodes();
    private NavigableMap<Integer, Part> byNode = Collections.emptyNavigableMap();
    /** The slots that it would hold if it did not {@linkplain #awaitsAccount await an account}. */
    private NavigableMap<Integer, Part> deferred = Collections.emptyNavigableMap();

    private Precedence precedence;
    private int plannedCount;
    private int count;
    private boolean isAllAtOnce;
    /** When the nodes have room for its first allocation, and for its last, as planned. */
    private long firstMs;

    private long lastMs;
    /** Whether the times of a part have changed since the accounts were told. */
    private boolean haveStartsChanged;
    /** What is left of the {@link SlotSearch.Margin} of its slots. */
    private int lateCount;

    private boolean hasBusySpare;
    private boolean lacksSlots;
    private boolean hasIdleNode;
    /** On how many of its nodes it was not known when they are free. */
    private int unknownCount;
    /** The first promise of its nodes that will pass without a start. */
    private long overtakenMs = Long.MAX_VALUE;
    /** The start that its nodes were promised if it is all-at-once. */
    private long promisedMs = Promise.UNKNOWN;

    /** Who follows the changes of reservations. */
    interface Listener {
        /** All claims on the node have to be written again. */
        void onChange(int ordinal);

        /** The holder leaves more of the node to those behind it, or leaves it sooner. */
        void onRelease(int ordinal, Precedence holder);
    }

    /** The slots on one node. */
    private static final class Part {
        private final List<Slot> slots = new ArrayList<>(1);
        private NodeAmounts all = NodeAmounts.NONE;
        /** When all were to be free. */
        private long plannedMs;

        /** When the waiter can start there. */
        private long firstMs;
        /** See {@link Opening#notBeforeMs}. */
        private long notBeforeMs;

        private long promisedMs = Promise.UNKNOWN;
        /** The log index since which it waits there without having {@linkplain LostNodes lost} the node. */
        private long sinceIndex;

        private boolean isLost;
        /** Of its claim; null before that is written. */
        private @Nullable Span span;

        boolean followsAnother() {
            return span != null && span.afterMs() != 0;
        }

        void sum() {
            all = slots.isEmpty() ? NodeAmounts.NONE : slots.get(0).amounts();
            for (int i = 1; i < slots.size(); i++) {
                all = all.plus(slots.get(i).amounts());
            }
        }
    }

    JobReservation(Waiter waiter, QueueParts parts, Listener listener) {
        this.waiter = waiter;
        this.parts = parts;
        this.listener = listener;
        accounts = new AccountReservation(waiter);
        precedence = new Precedence(waiter.job, waiter.position, false, null, Long.MAX_VALUE);
    }

    /** Before its first plan, that of a job which has no turn yet. */
    Precedence precedence() {
        return precedence;
    }

    /** The ordinals of its nodes. */
    Set<Integer> nodes() {
        return byNode.keySet();
    }

    /** How many allocations it is for. */
    int count() {
        return count;
    }

    /** Whether it holds no node, because an account lacks room. */
    boolean awaitsAccount() {
        return accounts.isAwaiting();
    }

    /** Whether so many slots are used up or lost that the waiter should plan again. */
    boolean isSpent() {
        return plannedCount > 0 && (isAllAtOnce ? count < plannedCount : 2 * count <= plannedCount);
    }

    /** Whether a job of the namespace can draw on one of its accounts. */
    boolean concerns(String namespace) {
        for (Account account : waiter.accounts) {
            if (account.id.isOpenTo(namespace, parts.view())) {
                return true;
            }
        }
        return false;
    }

    /** About what its slots add to the share of its namespace. */
    NodeAmounts shareAmounts() {
        return waiter.demands.get(0).shareAmounts().times(count);
    }

    /** The same for what the waiter needs to make any progress. */
    NodeAmounts turnAmounts() {
        return isAllAtOnce ? shareAmounts() : waiter.demands.get(0).shareAmounts();
    }

    /** The waiter has placed something, so its next start may be later than the last. */
    void forgetPromises() {
        promisedMs = Promise.UNKNOWN;
        byNode.values().forEach(part -> part.promisedMs = FORGOTTEN);
        accounts.forgetPromise();
        lost.clear();
    }

    /** Replaces all slots, and returns the cost. An all-at-once job starts on all its nodes at once. */
    long take(List<Slot> planned, Horizon horizon) {
        NavigableMap<Integer, Part> former = byNode;
        isAllAtOnce = !planned.isEmpty() && waiter.isAllAtOnce();
        byNode = new TreeMap<>();
        for (Slot slot : planned) {
            byNode.computeIfAbsent(slot.ordinal(), _ -> new Part()).slots.add(slot);
        }
        noteYieldedNodes(former, horizon);
        readStarts(horizon);
        count = planned.size();
        plannedCount = count;
        joinStarts();
        long backfilledBeforeMs = accounts.backfilledUntilMs();
        accounts.take(planned, firstMs, this::endOfLast, horizon);
        deferred = awaitsAccount() ? byNode : Collections.emptyNavigableMap();
        byNode = awaitsAccount() ? Collections.emptyNavigableMap() : byNode;
        long gangMs = isAllAtOnce ? gangStartMs() : Ending.SOME_TIME;
        promisedMs = promised(promisedMs, gangMs, horizon.nowMs());
        overtakenMs = byNode.isEmpty() ? Long.MAX_VALUE : overtaken(promisedMs, gangMs, horizon.nowMs());
        long claimCount = 0;
        Map<Integer, Integer> heldCounts = new HashMap<>(); // look-up only
        for (Map.Entry<Integer, Part> node : byNode.entrySet()) {
            Part part = node.getValue();
            Part before = former.get(node.getKey());
            boolean isSame =
                    before != null && before.all.equals(part.all) && backfilledBeforeMs == accounts.backfilledUntilMs();
            part.promisedMs = before == null ? Promise.UNKNOWN : before.promisedMs;
            part.span = before == null ? null : before.span;
            part.sinceIndex = before == null || before.isLost ? parts.view().index() : before.sinceIndex;
            heldCounts.put(node.getKey(), part.slots.size());
            if (!isSame || !isAllAtOnce || part.promisedMs != promisedMs || !hasSpanFrom(part, lastMs)) {
                Span span = part.span;
                long promisedBeforeMs = part.promisedMs;
                write(node.getKey(), part, horizon);
                isSame &= Objects.equals(span, part.span) && promisedBeforeMs == part.promisedMs;
                claimCount++;
            }
            if (!isSame) {
                onChangeForOthers(node.getKey(), 1);
            }
            if (before != null && !part.all.includes(before.all)) {
                listener.onRelease(node.getKey(), precedence);
            }
        }
        for (int ordinal : former.keySet()) {
            if (!byNode.containsKey(ordinal)) {
                parts.claims().reserve(ordinal, waiter.job, null);
                onChangeForOthers(ordinal, 0);
                listener.onRelease(ordinal, precedence);
                claimCount++;
            }
        }
        waiter.heldCounts = planned.isEmpty() ? waiter.heldCounts : heldCounts;
        return planned.size() + UNITS_PER_CLAIM * claimCount;
    }

    private void onChangeForOthers(int ordinal, int ownCount) {
        if (parts.claims().reservationsOn(ordinal).size() > ownCount) {
            listener.onChange(ordinal);
        }
    }

    private void readStarts(Horizon horizon) {
        lastMs = 0;
        hasIdleNode = false;
        unknownCount = 0;
        byNode.forEach((ordinal, part) -> {
            part.sum();
            Opening ofAll = horizon.opening(ordinal, part.all);
            Opening ofFirst = isAllAtOnce || part.slots.size() == 1 ? ofAll : horizon.opening(ordinal, firstOf(part));
            part.plannedMs = ofAll.startMs();
            part.firstMs = ofFirst.startMs();
            part.notBeforeMs = ofFirst.notBeforeMs();
            hasIdleNode |= part.plannedMs <= horizon.nowMs();
            unknownCount += part.plannedMs >= Ending.SOME_TIME ? 1 : 0;
            lastMs = Math.max(lastMs, part.plannedMs);
        });
    }

    /** When the nodes let it start, which its accounts follow. A gang needs all its nodes, and another job one. */
    private void joinStarts() {
        haveStartsChanged = false;
        firstMs = isAllAtOnce ? lastMs : Ending.SOME_TIME;
        long notBeforeMs = isAllAtOnce || byNode.isEmpty() ? Promise.UNKNOWN : Long.MAX_VALUE;
        for (Part part : byNode.values()) {
            firstMs = isAllAtOnce ? firstMs : Math.min(firstMs, part.firstMs);
            notBeforeMs =
                    isAllAtOnce ? Math.max(notBeforeMs, part.notBeforeMs) : Math.min(notBeforeMs, part.notBeforeMs);
        }
        notBeforeMs = isAllAtOnce ? Math.max(notBeforeMs, known(gangStartMs())) : notBeforeMs;
        accounts.setNodesNotBefore(firstMs >= Ending.SOME_TIME ? notBeforeMs : Promise.UNKNOWN);
    }

    /**
     * Until when a gang lets others backfill on all its nodes. One that follows a holder with an unknown end still
     * starts no sooner than that holder.
     */
    private long gangStartMs() {
        if (lastMs < Ending.SOME_TIME || byNode.size() < 2) {
            return lastMs;
        }
        long startMs = 0;
        for (Part part : byNode.values()) {
            if (part.firstMs >= Ending.SOME_TIME && part.notBeforeMs == Promise.UNKNOWN) {
                return Ending.SOME_TIME;
            }
            startMs = Math.max(startMs, Math.max(known(part.firstMs), part.notBeforeMs));
        }
        return startMs;
    }

    void setPrecedence(Precedence newPrecedence) {
        if (!newPrecedence.equals(precedence)) {
            precedence = newPrecedence;
            accounts.setPrecedence(precedence);
            byNode.keySet().forEach(listener::onChange);
        }
    }

    /** The waiter has placed an allocation, which may use up a slot. */
    void onPlaced(int ordinal, String group) {
        if (count == 0 || waiter.allocationCount() > 2 * count) {
            return; // Its further allocations take the slots over.
        }
        if (byNode.isEmpty()) {
            count--;
            return;
        }
        int key = byNode.containsKey(ordinal) ? ordinal : byNode.lastKey();
        Part part = Objects.requireNonNull(byNode.get(key));
        for (Slot slot : part.slots) {
            if (slot.group().equals(group)) {
                drop(key, part, slot);
                break;
            }
        }
        listener.onChange(key);
        if (key != ordinal) {
            listener.onRelease(key, precedence);
        }
    }

    /** See {@link AccountReservation#follow}. */
    boolean followAccounts(Horizon horizon) {
        if (haveStartsChanged && !byNode.isEmpty()) {
            joinStarts();
        }
        return accounts.follow(firstMs, this::endOfLast, horizon);
    }

    private long endOfLast(long accountsMs) {
        return endMsFrom(Math.max(accountsMs, lastMs));
    }

    /**
     * Writes the claim on the node, without the slots that can no longer come free there. Returns whether the node is
     * free later than planned, or may be.
     */
    boolean claim(int ordinal, Horizon horizon) {
        Part part = Objects.requireNonNull(byNode.get(ordinal));
        long allMs = horizon.startMs(ordinal, part.all);
        while (allMs == Ending.NEVER) {
            drop(ordinal, part, part.slots.get(0));
            if (part.slots.isEmpty()) {
                return true;
            }
            allMs = horizon.startMs(ordinal, part.all);
        }
        boolean hasSlipped = allMs > Math.max(lastMs, horizon.nowMs());
        lastMs = hasSlipped || byNode.size() == 1 ? allMs : lastMs;
        if (isAllAtOnce && byNode.size() == 1) { // On several nodes, only a new plan can change the promise.
            promisedMs = promised(promisedMs, lastMs, horizon.nowMs());
        }
        boolean hasFollowed = part.followsAnother();
        long notBeforeMs = part.notBeforeMs;
        write(ordinal, part, horizon);
        hasSlipped |= isAllAtOnce && lastMs >= Ending.SOME_TIME && byNode.size() > 1 && notBeforeMs != part.notBeforeMs;
        // Unknown times do not show that a holder ahead has come in between.
        hasSlipped |= allMs >= Ending.SOME_TIME && !hasFollowed && part.followsAnother();
        if (haveStartsChanged) {
            waiter.accounts.forEach(parts.accounts()::onReservable);
        }
        return hasSlipped;
    }

    /** Otherwise a waiter could go back and forth between two nodes that a job ahead reserves in turns. */
    private void noteYieldedNodes(NavigableMap<Integer, Part> former, Horizon horizon) {
        if (isAllAtOnce || byNode.isEmpty()) {
            return;
        }
        former.forEach((ordinal, part) -> {
            if (part.followsAnother() && part.firstMs >= Ending.SOME_TIME && !byNode.containsKey(ordinal)) {
                lost.add(ordinal, horizon);
            }
        });
    }

    LostNodes lostNodes() {
        return lost;
    }

    /** Notes that the node has a new allocation; returns whether the waiter has now lost all its nodes. */
    boolean hasLostLastNode(int ordinal, Horizon horizon) {
        Part part = byNode.get(ordinal);
        if (part == null || part.isLost || isAllAtOnce || part.firstMs < Ending.SOME_TIME) {
            return false;
        }
        part.isLost = lost.check(ordinal, firstOf(part), part.sinceIndex, horizon);
        return part.isLost && byNode.values().stream().allMatch(each -> each.isLost);
    }

    /**
     * Whether the node now lacks what the calendar does not count: ports of other networks, particular devices, or a
     * place among its allocations. Only a new plan shows whether they come free.
     */
    boolean lacksPartsOn(int ordinal) {
        Part part = byNode.get(ordinal);
        return part != null && lacksParts(ordinal, part);
    }

    private boolean lacksParts(int ordinal, Part part) {
        NodeRoom room = new NodeRoom(parts.calendar(), ordinal, ReclaimRule.NONE);
        for (Demand demand : waiter.demands) {
            Demand.Needs needs = Objects.requireNonNull(demand.needs);
            for (Slot slot : part.slots) {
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

    /** Whether it awaits an account for slots that one of these nodes may no longer have by then. */
    boolean hasLostDeferred(BitSet nodes, Horizon horizon) {
        for (Map.Entry<Integer, Part> node : deferred.entrySet()) {
            int ordinal = node.getKey();
            if (nodes.get(ordinal)
                    && (!isSuitedBy(ordinal)
                            || horizon.startMs(ordinal, node.getValue().all) == Ending.NEVER
                            || lacksParts(ordinal, node.getValue()))) {
                return true;
            }
        }
        return false;
    }

    /**
     * Whether a node that has changed is sure to suit the waiter still. With a topology, it may have left the domain.
     */
    boolean isSuitedBy(int ordinal) {
        for (Demand demand : waiter.demands) {
            if (demand.needs != null && !meetsRequirements(demand.needs, ordinal)) {
                return false;
            }
        }
        return waiter.topology.isNone() && parts.view().nodeAt(ordinal).isReady();
    }

    /** Whether its slots on the node can come free within this horizon. */
    boolean canFit(int ordinal, Horizon horizon) {
        Part part = byNode.get(ordinal);
        return part == null || horizon.startMs(ordinal, part.all) < Ending.NEVER;
    }

    private void write(int ordinal, Part part, Horizon horizon) {
        long nowMs = horizon.nowMs();
        NodeOutlook outlook = horizon.outlook(ordinal);
        NodeAmounts first = firstOf(part);
        Opening ofAll = horizon.opening(ordinal, part.all);
        Opening ofFirst = first.equals(part.all) ? ofAll : horizon.opening(ordinal, first);
        haveStartsChanged |=
                Math.max(part.firstMs, nowMs) != ofFirst.startMs() || part.notBeforeMs != ofFirst.notBeforeMs();
        part.firstMs = ofFirst.startMs();
        part.notBeforeMs = ofFirst.notBeforeMs();
        long startMs = isAllAtOnce ? lastMs : ofFirst.startMs();
        part.promisedMs = isAllAtOnce ? promisedMs : promised(part.promisedMs, startMs, nowMs);
        overtakenMs = Math.min(overtakenMs, overtaken(part.promisedMs, startMs, nowMs));
        // A later job must delay neither the first allocation nor the last.
        NodeAmounts awaited = awaited(outlook, ofAll.beside().plus(part.all), ofAll.startMs(), horizon);
        if (!first.equals(part.all)) {
            NodeAmounts forFirst = awaited(outlook, ofAll.beside().plus(first), startMs, horizon);
            awaited = awaited.min(forFirst.plus(part.all).minus(first));
        }
        Span before = part.span;
        long endMs = endMsFrom(isAllAtOnce ? lastMs : ofAll.startMs());
        part.span = new Span(ofAll.afterMs(), known(startMs), endMs);
        long backfillMs = Math.max(
                part.promisedMs == Promise.UNKNOWN ? ofFirst.notBeforeMs() : part.promisedMs,
                accounts.backfilledUntilMs());
        parts.claims()
                .reserve(ordinal, waiter.job, new Reservation(precedence, part.all, awaited, backfillMs, part.span));
        if (before != null && endMs < before.endMs()) {
            listener.onRelease(ordinal, precedence);
        }
    }

    private static long known(long startMs) {
        return startMs < Ending.SOME_TIME ? startMs : Promise.UNKNOWN;
    }

    private boolean hasSpanFrom(Part part, long startMs) {
        return part.span != null && part.span.startMs() == known(startMs);
    }

    /** When it gives a node back. Its further allocations would take its slots over. */
    private long endMsFrom(long startMs) {
        if (!waiter.row.type().runsToCompletion()) {
            return Ending.NEVER;
        }
        return waiter.allocationCount() > plannedCount
                ? Ending.SOME_TIME
                : Ending.after(Math.min(startMs, Ending.SOME_TIME), waiter.runMs());
    }

    private NodeAmounts awaited(NodeOutlook outlook, NodeAmounts need, long startMs, Horizon horizon) {
        long knownMs = Math.max(promisedMs, startMs < Ending.SOME_TIME ? startMs : horizon.nowMs());
        return outlook.awaited(need, knownMs, horizon::isOfRival);
    }

    /** Of the slots that it takes next. */
    void setMargin(SlotSearch.Margin margin) {
        lateCount = margin.lateCount();
        hasBusySpare = margin.hasBusySpare();
        lacksSlots = margin.lacksSlots();
    }

    /** Notes that the node has freed something; returns whether a new plan may be better by now. */
    boolean mayGainFrom(int ordinal, Horizon horizon) {
        if (count == 0 || !parts.view().nodeAt(ordinal).isReady()) {
            return false;
        }
        Part own = byNode.get(ordinal);
        if (own != null && isAllAtOnce && mayGainFromOwn(own, horizon.startMs(ordinal, own.all), horizon.nowMs())) {
            return true;
        }
        if (own != null && byNode.size() == 1 && !hasKnownStart()) {
            return false;
        }
        for (Demand demand : waiter.demands) {
            NodeAmounts taken = own == null ? NodeAmounts.NONE : own.all;
            lateCount -= soonerCount(Objects.requireNonNull(demand.needs), ordinal, taken, horizon);
        }
        return lateCount <= 0 || mayLeaveIdleNodeFor(ordinal, horizon);
    }

    /** Whether the end of batch work alone makes room for it on a node that it does not hold. */
    boolean mayDoWithoutServicesOn(int ordinal, long nowMs) {
        if (byNode.containsKey(ordinal) || !parts.view().nodeAt(ordinal).isReady()) {
            return false;
        }
        for (Demand demand : waiter.demands) {
            Demand.Needs needs = Objects.requireNonNull(demand.needs);
            NodeAmounts need = needs.amounts().on(ordinal, parts.view());
            if (parts.calendar().outlook(ordinal).startMs(need, nowMs) < Ending.NEVER
                    && meetsRequirements(needs, ordinal)) {
                return true;
            }
        }
        return false;
    }

    private boolean mayGainFromOwn(Part own, long freeMs, long nowMs) {
        hasIdleNode |= freeMs <= nowMs;
        if (own.plannedMs >= lastMs && freeMs < lastMs) {
            own.plannedMs = freeMs;
            if (!hasKnownStart()) {
                return --unknownCount == 0;
            }
            lateCount -= own.slots.size();
        }
        return false;
    }

    private boolean hasKnownStart() {
        return isAllAtOnce && lastMs < Ending.SOME_TIME;
    }

    /** Notes that the node has changed; returns whether a gang may now hold a busy node in place of an idle one. */
    boolean mayLeaveIdleNodeFor(int ordinal, Horizon horizon) {
        if (!hasKnownStart()) {
            return false;
        }
        if (!hasBusySpare && !byNode.containsKey(ordinal)) {
            Demand.Needs needs = Objects.requireNonNull(waiter.demands.get(0).needs);
            long freeMs = horizon.startMs(ordinal, needs.amounts().on(ordinal, parts.view()));
            hasBusySpare = horizon.nowMs() < freeMs && freeMs <= lastMs && meetsRequirements(needs, ordinal);
        }
        return hasIdleNode && hasBusySpare && lastMs > horizon.nowMs() && waiter.demands.size() == 1;
    }

    private boolean meetsRequirements(Demand.Needs needs, int ordinal) {
        return parts.reader().feasibility(needs, parts.view()).meetsRequirements(ordinal);
    }

    /** How many more slots the node has before the last start, or at any time if the waiter lacks slots. */
    private int soonerCount(Demand.Needs needs, int ordinal, NodeAmounts taken, Horizon horizon) {
        NodeAmounts each = needs.amounts().on(ordinal, parts.view());
        NodeAmounts need = taken.plus(each);
        long startMs = horizon.startMs(ordinal, need);
        if (lacksSlots && count == plannedCount) {
            return startMs < Ending.NEVER && meetsRequirements(needs, ordinal) ? 1 : 0;
        }
        // A single allocation that fits now gets a grant.
        boolean isGranted = count == 1
                && startMs <= horizon.nowMs()
                && parts.claims().reservationsOn(ordinal).isEmpty();
        int soonerCount = 0;
        while (!isGranted && soonerCount < lateCount && startMs < lastMs) {
            soonerCount++;
            need = need.plus(each);
            startMs = soonerCount < lateCount ? horizon.startMs(ordinal, need) : startMs;
        }
        return soonerCount > 0 && meetsRequirements(needs, ordinal) ? soonerCount : 0;
    }

    private void drop(int ordinal, Part part, Slot dropped) {
        part.slots.remove(dropped);
        part.sum();
        if (part.slots.isEmpty()) {
            byNode.remove(ordinal);
            parts.claims().reserve(ordinal, waiter.job, null);
        }
        count--;
        haveStartsChanged = true;
        accounts.drop(dropped);
    }

    /** What the waiter needs of the node to start there. */
    private NodeAmounts firstOf(Part part) {
        return isAllAtOnce ? part.all : part.slots.get(0).amounts();
    }

    /** When a promise passes that is earlier than the start; Long.MAX_VALUE if it is not. */
    static long overtaken(long promisedMs, long startMs, long nowMs) {
        return nowMs < promisedMs && promisedMs < startMs ? promisedMs : Long.MAX_VALUE;
    }

    /** When it should plan again, to let later jobs backfill until its new start; Long.MAX_VALUE = never. */
    long overtakenMs() {
        return Math.min(overtakenMs, accounts.overtakenMs());
    }

    /**
     * A start that is still ahead does not move back by {@link #LATE_PLAN_MS} or less, so that backfill cannot delay
     * the waiter again and again.
     */
    static long promised(long beforeMs, long startMs, long nowMs) {
        if (startMs >= Ending.SOME_TIME) {
            return Promise.UNKNOWN;
        }
        return beforeMs > nowMs && startMs - beforeMs <= LATE_PLAN_MS ? Math.min(beforeMs, startMs) : startMs;
    }
}
