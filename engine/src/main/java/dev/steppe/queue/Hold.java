package dev.steppe.queue;

import dev.steppe.model.placement.Usage;
import dev.steppe.model.quota.QuotaBudget;
import dev.steppe.planner.NodeAmounts;
import dev.steppe.planner.NodeClaim.Reservation;
import dev.steppe.planner.Precedence;
import dev.steppe.queue.FuturePlan.Slot;
import dev.steppe.queue.NodeOutlook.Horizon;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntConsumer;
import java.util.stream.Stream;

/**
 * What one waiter has reserved of nodes and of its quota. It writes these claims, and keeps them true as allocations
 * begin and end. Owned by {@link ReservationTracker}.
 */
final class Hold {
    /** The key of the slots that hold no node, because the quota has no room for them yet. */
    private static final int NO_NODE = Integer.MAX_VALUE;

    private final Waiter waiter;
    private final FuturePlan.Sources sources;
    private final IntConsumer onChange;
    private final TreeMap<Integer, List<Slot>> slots = new TreeMap<>();
    private final Map<Integer, Long> startsMs = new HashMap<>(); // look-up only
    private Precedence precedence;
    private Usage usage = Usage.NONE;
    private int plannedCount;
    private int count;
    private boolean evicts; // An evicting waiter frees quota only as it starts, so it holds nodes without any.

    /** {@code onChange} gets the nodes on which all claims have to be written again. */
    Hold(Waiter waiter, FuturePlan.Sources sources, IntConsumer onChange) {
        this.waiter = waiter;
        this.sources = sources;
        this.onChange = onChange;
        precedence = new Precedence(waiter.job, waiter.position, false, null);
    }

    /** The ordinals of its nodes. */
    Set<Integer> nodes() {
        return slots.headMap(NO_NODE).keySet();
    }

    /** How many allocations it is for. */
    int count() {
        return count;
    }

    /** Whether so many slots are used up or lost that the waiter should plan again. */
    boolean isSpent() {
        return plannedCount > 0 && 2 * count <= plannedCount;
    }

    /** Replaces all slots. An all-at-once job holds nodes for all slots or none, and starts on all at once. */
    void take(List<Slot> planned, Horizon horizon) {
        Map<Integer, List<Slot>> former = new TreeMap<>(slots.headMap(NO_NODE));
        usage = usageOf(planned.stream());
        slots.clear();
        evicts = horizon.reach() == NodeOutlook.Reach.EVICTABLE;
        QuotaBudget budget = evicts ? null : sources.quotas().leftFor(waiter);
        Usage admitted = Usage.NONE;
        for (Slot slot : planned) {
            admitted = waiter.isAllAtOnce() ? usage : admitted.plus(slot.usage());
            int key = budget == null || budget.shortage(admitted) == null ? slot.ordinal() : NO_NODE;
            slots.computeIfAbsent(key, unused -> new ArrayList<>()).add(slot);
        }
        Map<Integer, Long> expectedMs = new TreeMap<>();
        for (int ordinal : nodes()) {
            NodeAmounts first = firstOn(ordinal).plus(sources.claims().reservedBefore(waiter, ordinal));
            expectedMs.put(ordinal, new NodeOutlook(ordinal, horizon).startMs(first));
        }
        long lastMs = waiter.isAllAtOnce() ? expectedMs.values().stream().reduce(0L, Math::max) : 0;
        expectedMs.replaceAll((ordinal, startMs) -> promised(ordinal, Math.max(lastMs, startMs), horizon.nowMs()));
        startsMs.clear();
        startsMs.putAll(expectedMs);
        count = planned.size();
        waiter.heldNodes = nodes();
        nodes().forEach(ordinal -> former.putIfAbsent(ordinal, List.of()));
        former.keySet().forEach(ordinal -> claim(ordinal, horizon));
        former.entrySet().removeIf(node -> node.getValue().equals(slotsOn(node.getKey())));
        former.keySet().forEach(onChange::accept);
        plannedCount = count;
        sources.quotas().reserve(waiter, precedence, usage);
    }

    void setPrecedence(Precedence newPrecedence) {
        if (!newPrecedence.equals(precedence)) {
            precedence = newPrecedence;
            sources.quotas().reserve(waiter, precedence, usage);
            nodes().forEach(onChange::accept);
        }
    }

    /** The waiter has placed an allocation, which may use up a slot. */
    void onPlaced(int ordinal, String group) {
        if (slots.isEmpty() || waiter.allocationCount() > 2 * count) {
            return; // Its further allocations take the slots over.
        }
        int key = slots.containsKey(ordinal) ? ordinal : slots.lastKey();
        List<Slot> there = slotsOn(key);
        there.stream().filter(slot -> slot.group().equals(group)).findFirst().ifPresent(slot -> drop(key, slot));
        if (key != NO_NODE) {
            onChange.accept(key);
            if (there.isEmpty()) {
                sources.claims().reserve(key, waiter.job, null);
            }
        }
    }

    /** Whether it holds nodes for more allocations than the quota has room for, or for fewer. */
    boolean differsFromQuota() {
        QuotaBudget budget = slots.isEmpty() || evicts ? null : sources.quotas().leftFor(waiter);
        if (budget == null) {
            return false;
        }
        Usage held = usageOf(slots.headMap(NO_NODE).values().stream().flatMap(List::stream));
        List<Slot> next = slots.get(NO_NODE);
        Usage more = next == null || waiter.isAllAtOnce()
                ? usage
                : held.plus(next.get(0).usage());
        return (!nodes().isEmpty() && budget.shortage(held) != null) || (next != null && budget.shortage(more) == null);
    }

    /** Writes the claim on the node, without the slots that can no longer come free there. */
    void claim(int ordinal, Horizon horizon) {
        NodeOutlook outlook = new NodeOutlook(ordinal, horizon);
        NodeAmounts ahead = sources.claims().reservedBefore(waiter, ordinal);
        while (slots.containsKey(ordinal) && outlook.startMs(ahead.plus(allOn(ordinal))) == NodeOutlook.NEVER) {
            drop(ordinal, slotsOn(ordinal).get(0));
        }
        if (!slots.containsKey(ordinal)) {
            sources.claims().reserve(ordinal, waiter.job, null);
            return;
        }
        NodeAmounts all = allOn(ordinal);
        NodeAmounts first = firstOn(ordinal);
        // A later job must delay neither the first allocation nor the last.
        NodeAmounts forAll = outlook.awaited(ahead.plus(all));
        NodeAmounts forFirst = first.equals(all) ? forAll : outlook.awaited(ahead.plus(first));
        NodeAmounts awaited = forAll.min(forFirst.plus(all).minus(first));
        long startMs = startsMs.getOrDefault(ordinal, Reservation.UNKNOWN);
        sources.claims().reserve(ordinal, waiter.job, new Reservation(precedence, all, awaited, startMs));
    }

    private void drop(int key, Slot dropped) {
        List<Slot> there = slotsOn(key);
        there.remove(dropped);
        if (there.isEmpty()) {
            slots.remove(key);
        }
        count--;
        usage = usage.minus(dropped.usage());
        sources.quotas().reserve(waiter, precedence, usage);
    }

    private List<Slot> slotsOn(int key) {
        return slots.getOrDefault(key, List.of());
    }

    private NodeAmounts allOn(int ordinal) {
        return slotsOn(ordinal).stream().map(Slot::amounts).reduce(NodeAmounts.NONE, NodeAmounts::plus);
    }

    /** What the waiter needs of the node to start there. */
    private NodeAmounts firstOn(int ordinal) {
        return waiter.isAllAtOnce() ? allOn(ordinal) : slotsOn(ordinal).get(0).amounts();
    }

    private static Usage usageOf(Stream<Slot> some) {
        return some.map(Slot::usage).reduce(Usage.NONE, Usage::plus);
    }

    /** A start that is still ahead never moves back, so that backfill cannot delay the waiter again and again. */
    private long promised(int ordinal, long startMs, long nowMs) {
        if (startMs >= NodeOutlook.SOME_TIME) {
            return Reservation.UNKNOWN;
        }
        long beforeMs = startsMs.getOrDefault(ordinal, 0L);
        return beforeMs > nowMs ? Math.min(beforeMs, startMs) : startMs;
    }
}
