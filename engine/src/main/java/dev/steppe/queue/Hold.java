package dev.steppe.queue;

import dev.steppe.planner.NodeAmounts;
import dev.steppe.planner.NodeClaim.Reservation;
import dev.steppe.planner.Precedence;
import dev.steppe.planner.Promise;
import dev.steppe.queue.FuturePlan.Slot;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntConsumer;

/**
 * What one waiter has reserved of nodes and accounts. It writes these claims, and keeps them true as allocations begin
 * and end. Owned by {@link ReservationTracker}.
 *
 * <p>A waiter holds nodes only if its accounts will have room when the nodes have. Otherwise it holds the accounts
 * alone: a job that waits for its own quota must not keep nodes from others.
 */
final class Hold {
    /** The cost of writing one claim; see {@link PlanningBudget}. */
    static final int UNITS_PER_CLAIM = 4;

    /** A promise that lies in the past, and equals no other. */
    private static final long FORGOTTEN = -1;

    private final Waiter waiter;
    private final QueueParts parts;
    private final IntConsumer onChange;
    private final AccountHold accounts;
    private NavigableMap<Integer, Part> byNode = Collections.emptyNavigableMap();
    private Precedence precedence;
    private int plannedCount;
    private int count;
    private boolean isAllAtOnce;
    /** When the nodes have room for its first allocation, and for its last, as planned. */
    private long firstMs;

    private long lastMs;
    /** What is left of the {@link SlotSearch.Margin} of its slots. */
    private int lateCount;

    private boolean hasBusySpare;
    /** The start that its nodes were promised if it is all-at-once. */
    private long promisedMs = Promise.UNKNOWN;

    /** The slots on one node. */
    private static final class Part {
        private final List<Slot> slots = new ArrayList<>(1);
        private NodeAmounts all = NodeAmounts.NONE;
        /** When all were to be free. */
        private long plannedMs;

        private long promisedMs = Promise.UNKNOWN;

        void sum() {
            all = slots.isEmpty() ? NodeAmounts.NONE : slots.get(0).amounts();
            for (int i = 1; i < slots.size(); i++) {
                all = all.plus(slots.get(i).amounts());
            }
        }
    }

    /** {@code onChange} gets the nodes on which all claims have to be written again. */
    Hold(Waiter waiter, QueueParts parts, IntConsumer onChange) {
        this.waiter = waiter;
        this.parts = parts;
        this.onChange = onChange;
        accounts = new AccountHold(waiter);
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
    }

    /** Replaces all slots, and returns the cost. An all-at-once job starts on all its nodes at once. */
    long take(List<Slot> planned, Horizon horizon) {
        NavigableMap<Integer, Part> former = byNode;
        isAllAtOnce = !planned.isEmpty() && waiter.isAllAtOnce();
        byNode = new TreeMap<>();
        for (Slot slot : planned) {
            byNode.computeIfAbsent(slot.ordinal(), unused -> new Part()).slots.add(slot);
        }
        readStarts(horizon);
        count = planned.size();
        plannedCount = count;
        accounts.take(planned, precedence, firstMs, horizon);
        if (awaitsAccount()) {
            byNode = Collections.emptyNavigableMap();
        }
        promisedMs = isAllAtOnce ? promised(promisedMs, lastMs, horizon.nowMs()) : Promise.UNKNOWN;
        long claimCount = 0;
        Map<Integer, Integer> heldCounts = new HashMap<>(); // look-up only
        for (Map.Entry<Integer, Part> node : byNode.entrySet()) {
            Part part = node.getValue();
            Part before = former.get(node.getKey());
            boolean isSame = before != null && before.all.equals(part.all);
            part.promisedMs = before == null ? Promise.UNKNOWN : before.promisedMs;
            heldCounts.put(node.getKey(), part.slots.size());
            if (!isSame || !isAllAtOnce || part.promisedMs != promisedMs) {
                write(node.getKey(), part, horizon);
                claimCount++;
            }
            if (!isSame) {
                onChangeForOthers(node.getKey(), 1);
            }
        }
        for (int ordinal : former.keySet()) {
            if (!byNode.containsKey(ordinal)) {
                parts.claims().reserve(ordinal, waiter.job, null);
                onChangeForOthers(ordinal, 0);
                claimCount++;
            }
        }
        waiter.heldCounts = planned.isEmpty() ? waiter.heldCounts : heldCounts;
        return planned.size() + UNITS_PER_CLAIM * claimCount;
    }

    private void onChangeForOthers(int ordinal, int ownCount) {
        if (parts.claims().reservationsOn(ordinal).size() > ownCount) {
            onChange.accept(ordinal);
        }
    }

    private void readStarts(Horizon horizon) {
        firstMs = Ending.SOME_TIME;
        lastMs = 0;
        byNode.forEach((ordinal, part) -> {
            part.sum();
            NodeAmounts ahead = parts.claims().reservedBefore(precedence, ordinal);
            long allMs = horizon.startMs(ordinal, part.all.plus(ahead));
            part.plannedMs = allMs;
            boolean isOne = isAllAtOnce || part.slots.size() == 1;
            firstMs = Math.min(
                    firstMs,
                    isOne ? allMs : horizon.startMs(ordinal, firstOf(part).plus(ahead)));
            lastMs = Math.max(lastMs, allMs);
        });
        firstMs = isAllAtOnce ? lastMs : firstMs;
    }

    void setPrecedence(Precedence newPrecedence) {
        if (!newPrecedence.equals(precedence)) {
            precedence = newPrecedence;
            accounts.setPrecedence(precedence);
            byNode.keySet().forEach(onChange::accept);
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
        onChange.accept(key);
    }

    /** See {@link AccountHold#follow}. */
    boolean followAccounts(Horizon horizon) {
        return accounts.follow(precedence, firstMs, horizon);
    }

    /**
     * Writes the claim on the node, without the slots that can no longer come free there. Returns whether the node is
     * free later than planned.
     */
    boolean claim(int ordinal, Horizon horizon) {
        Part part = Objects.requireNonNull(byNode.get(ordinal));
        NodeAmounts ahead = parts.claims().reservedBefore(precedence, ordinal);
        long allMs = horizon.startMs(ordinal, ahead.plus(part.all));
        while (allMs == Ending.NEVER) {
            drop(ordinal, part, part.slots.get(0));
            if (part.slots.isEmpty()) {
                return true;
            }
            allMs = horizon.startMs(ordinal, ahead.plus(part.all));
        }
        write(ordinal, part, horizon);
        boolean hasSlipped = allMs > Math.max(lastMs, horizon.nowMs());
        lastMs = hasSlipped || byNode.size() == 1 ? allMs : lastMs;
        if (byNode.size() == 1 && (isAllAtOnce || count == 1) && firstMs != allMs) {
            firstMs = allMs;
            waiter.accounts.forEach(parts.accounts()::onReservable);
        }
        return hasSlipped;
    }

    /** Whether its slots on the node can come free within this horizon. */
    boolean canFit(int ordinal, Horizon horizon) {
        Part part = byNode.get(ordinal);
        return part == null
                || horizon.startMs(ordinal, part.all.plus(parts.claims().reservedBefore(precedence, ordinal)))
                        < Ending.NEVER;
    }

    private void write(int ordinal, Part part, Horizon horizon) {
        NodeOutlook outlook = horizon.outlook(ordinal);
        NodeAmounts ahead = parts.claims().reservedBefore(precedence, ordinal);
        NodeAmounts first = firstOf(part);
        long startMs = outlook.startMs(ahead.plus(first), horizon.nowMs());
        part.promisedMs = isAllAtOnce ? promisedMs : promised(part.promisedMs, startMs, horizon.nowMs());
        // A later job must delay neither the first allocation nor the last.
        NodeAmounts awaited = awaited(outlook, ahead.plus(first), startMs, horizon);
        if (!first.equals(part.all)) {
            NodeAmounts all = ahead.plus(part.all);
            NodeAmounts forAll = awaited(outlook, all, outlook.startMs(all, horizon.nowMs()), horizon);
            awaited = forAll.min(awaited.plus(part.all).minus(first));
        }
        parts.claims().reserve(ordinal, waiter.job, new Reservation(precedence, part.all, awaited, part.promisedMs));
    }

    private NodeAmounts awaited(NodeOutlook outlook, NodeAmounts need, long startMs, Horizon horizon) {
        long knownMs = Math.max(promisedMs, startMs < Ending.SOME_TIME ? startMs : horizon.nowMs());
        return outlook.awaited(need, knownMs, horizon::isOfRival);
    }

    /** Of the slots that it takes next. */
    void setMargin(SlotSearch.Margin margin) {
        lateCount = margin.lateCount();
        hasBusySpare = margin.hasBusySpare();
    }

    /** Notes that the node has freed something; returns whether a new plan may be better by now. */
    boolean mayGainFrom(int ordinal, Horizon horizon) {
        Part own = byNode.get(ordinal);
        boolean hasKnownStart = isAllAtOnce && lastMs < Ending.SOME_TIME;
        if (count == 0 || !parts.view().nodeAt(ordinal).isReady()) {
            return false;
        }
        if (own != null && hasKnownStart && hasBusySpare) {
            return true; // It may leave this node to others.
        }
        if (own != null && byNode.size() == 1 && !hasKnownStart) {
            return false;
        }
        NodeAmounts taken = parts.claims().reservedBefore(precedence, ordinal);
        if (own != null) {
            taken = taken.plus(own.all);
            if (hasKnownStart && own.plannedMs >= lastMs && horizon.startMs(ordinal, taken) < lastMs) {
                own.plannedMs = 0;
                lateCount -= own.slots.size();
            }
        }
        for (Demand demand : waiter.demands) {
            lateCount -= soonerCount(Objects.requireNonNull(demand.needs), ordinal, taken, horizon);
        }
        return lateCount <= 0;
    }

    /** How many more slots the node has before the last start, as far as they are missing. */
    private int soonerCount(Demand.Needs needs, int ordinal, NodeAmounts taken, Horizon horizon) {
        StateView view = parts.view();
        NodeAmounts each = needs.amounts().on(ordinal, view);
        NodeAmounts need = taken.plus(each);
        long startMs = horizon.startMs(ordinal, need);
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
        return soonerCount > 0 && parts.reader().feasibility(needs, view).meetsRequirements(ordinal) ? soonerCount : 0;
    }

    private void drop(int ordinal, Part part, Slot dropped) {
        part.slots.remove(dropped);
        part.sum();
        if (part.slots.isEmpty()) {
            byNode.remove(ordinal);
            parts.claims().reserve(ordinal, waiter.job, null);
        }
        count--;
        accounts.drop(dropped);
    }

    /** What the waiter needs of the node to start there. */
    private NodeAmounts firstOf(Part part) {
        return isAllAtOnce ? part.all : part.slots.get(0).amounts();
    }

    /** A start that is still ahead never moves back, so that backfill cannot delay the waiter again and again. */
    static long promised(long beforeMs, long startMs, long nowMs) {
        if (startMs >= Ending.SOME_TIME) {
            return Promise.UNKNOWN;
        }
        return beforeMs > nowMs ? Math.min(beforeMs, startMs) : startMs;
    }
}
