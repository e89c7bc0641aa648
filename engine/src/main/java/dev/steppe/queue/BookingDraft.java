package dev.steppe.queue;

import dev.steppe.claim.NodeAmounts;
import dev.steppe.claim.NodeClaim.Reservation;
import dev.steppe.claim.NodeClaim.Span;
import dev.steppe.claim.Precedence;
import dev.steppe.claim.Promise;
import dev.steppe.queue.Booking.Search;
import dev.steppe.queue.Booking.Terms;
import dev.steppe.queue.Booking.Times;
import dev.steppe.queue.FuturePlan.Slot;
import dev.steppe.queue.Horizon.Opening;
import dev.steppe.queue.NodeBooking.Starts;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Computes the times and claims of a holder's slots from the calendar and its previous booking. It changes neither, and
 * moves no slot to another node. Used once.
 */
final class BookingDraft {
    /** The cost of writing one claim; see {@link PlanningBudget}. */
    static final int UNITS_PER_CLAIM = 4;

    /**
     * A backfilled allocation ends late by the time that its plan took, which is far less than this. A longer delay has
     * another cause, such as a job ahead, and keeping the promise would only leave capacity idle.
     */
    static final long LATE_PLAN_MS = 3_000;

    /** After this wait, an unknown start is unlikely to be near, and a reservation has gathered enough to lose. */
    static final long LONG_WAIT_MS = 600_000;

    /** Work is short if its time limit is at most this part of the holder's wait, which it may prolong by as much. */
    private static final int WAITS_PER_WINDOW = 10;

    private final Horizon horizon;
    private final Waiter waiter;
    private final StateView view;
    private final long nowMs;
    private final boolean isGang;
    private final List<NodeBooking> nodes = new ArrayList<>();
    private final List<Slot> dropped = new ArrayList<>(0);
    private Times before;
    private LostNodes lost;
    private Urgency urgency = Urgency.NONE;
    private long units;

    /** An allocation of the holder that was placed since its previous booking. */
    record Placed(int ordinal, String group) {}

    /** The booking counts on every end, even if its search has counted only on those that raise the holder's share. */
    BookingDraft(Horizon horizon) {
        this.horizon = horizon.gainingShare(false);
        waiter = horizon.waiter();
        view = horizon.parts().view();
        nowMs = horizon.nowMs();
        isGang = waiter.isAllAtOnce();
        before = horizon.previous().times();
        lost = before.lost();
    }

    /** Whether the holder should search again, after {@link #follow}. */
    Urgency urgency() {
        return urgency;
    }

    /** See {@link PlanningBudget}. */
    long units() {
        return units;
    }

    /** Books new slots. Promises stay if the holder {@code goesOn} waiting for the same allocations. */
    Booking take(List<Slot> slots, Terms terms, Search search, boolean goesOn) {
        Booking previous = horizon.previous();
        before = goesOn ? before : Times.NONE;
        lost = before.lost();
        Map<Integer, List<Slot>> byNode = new TreeMap<>();
        slots.forEach(slot ->
                byNode.computeIfAbsent(slot.ordinal(), _ -> new ArrayList<>(1)).add(slot));
        byNode.forEach((ordinal, onNode) -> {
            NodeBooking old = previous.held(ordinal);
            long sinceIndex = old == null || old.sinceIndex() == NodeBooking.LOST ? view.index() : old.sinceIndex();
            long promisedMs = old != null && goesOn ? old.starts().promisedMs() : Promise.UNKNOWN;
            String nodeId = view.nodeAt(ordinal).node().id();
            nodes.add(new NodeBooking(ordinal, nodeId, onNode, sinceIndex, startsOf(onNode, promisedMs), null));
        });
        if (!isGang && !nodes.isEmpty() && previous.holdsNodes()) {
            // Otherwise it could go back and forth between two nodes that a job ahead reserves in turns.
            for (NodeBooking old : previous.nodes()) {
                if (old.followsAnother() && isUnknown(old.starts().ofFirst()) && !byNode.containsKey(old.ordinal())) {
                    lost = lost.plus(old.nodeId(), view);
                }
            }
        }
        units += slots.size();
        AccountBooking accounts = goesOn ? previous.accounts().withoutClaims() : AccountBooking.NONE;
        return finish(terms, search, slots.size(), new AccountDraft(horizon, accounts, nodes, List.of()));
    }

    /**
     * The previous booking without the slots that were used, or can no longer come free, and with the present times.
     *
     * @param isChanged the nodes that have to be read again
     * @param isBusier the changed nodes that have a new allocation
     */
    Booking follow(List<Placed> placed, IntPredicate isChanged, IntPredicate isBusier) {
        Booking previous = horizon.previous();
        nodes.addAll(previous.nodes());
        placed.forEach(this::useSlot);
        boolean hasLostOne = false;
        for (int place = nodes.size() - 1; place >= 0; place--) {
            NodeBooking old = nodes.get(place);
            NodeBooking next = isChanged.test(old.ordinal()) ? read(old) : old;
            if (next == null) {
                nodes.remove(place);
            } else if (isBusier.test(old.ordinal()) && isNewlyLost(next)) {
                lost = lost.plus(next.nodeId(), view);
                nodes.set(
                        place,
                        new NodeBooking(
                                next.ordinal(), next.nodeId(), next.slots(), NodeBooking.LOST, next.starts(), null));
                hasLostOne = true;
            } else {
                nodes.set(place, next);
            }
        }
        units += 1 + nodes.size() / 32;

        AccountDraft accounts = new AccountDraft(horizon, previous.accounts(), nodes, dropped);
        Booking next = finish(previous.terms(), previous.search(), previous.count() - dropped.size(), accounts);
        if (previous.awaitsAccount() && !next.awaitsAccount()) {
            urgency = Urgency.MUST_SEARCH;
            return previous; // Its nodes were the best long ago, and later jobs may hold them by now.
        }
        int foundCount = previous.search().foundCount();
        boolean isSpent = foundCount > 0 && (isGang ? next.count() < foundCount : 2 * next.count() <= foundCount);
        boolean hasLostAll = hasLostOne && nodes.stream().allMatch(node -> node.sinceIndex() == NodeBooking.LOST);
        long lastMs = next.times().lastMs();
        if (isSpent || hasLostAll || accounts.hasNoStart() || next.awaitsAccount() != previous.awaitsAccount()) {
            urgency = Urgency.MUST_SEARCH;
        } else if (lastMs > Math.max(before.lastMs(), nowMs)
                || (isGang && nowMs < lastMs && lastMs < before.lastMs())) {
            urgency = urgency.max(Urgency.MAY_GAIN);
        }
        return next;
    }

    /** The allocation uses up a slot of its group: on its own node, or else on the last. */
    private void useSlot(Placed placed) {
        if (nodes.isEmpty()) {
            return;
        }
        int own = NodeBooking.placeOf(placed.ordinal, nodes);
        int place = own < 0 ? nodes.size() - 1 : own;
        NodeBooking node = nodes.get(place);
        List<Slot> left = new ArrayList<>(node.slots());
        for (int i = 0; i < left.size(); i++) {
            if (left.get(i).group().equals(placed.group)) {
                dropped.add(left.remove(i));
                break;
            }
        }
        if (left.isEmpty()) {
            nodes.remove(place);
        } else {
            Starts starts = startsOf(left, node.starts().promisedMs());
            nodes.set(place, new NodeBooking(node.ordinal(), node.nodeId(), left, node.sinceIndex(), starts, null));
        }
    }

    /** The node's booking with only the slots that can still come free there; null if none can. */
    private @Nullable NodeBooking read(NodeBooking old) {
        List<Slot> slots = old.slots();
        Starts starts = startsOf(slots, old.starts().promisedMs());
        while (starts.ofAll().startMs() == Ending.NEVER) {
            dropped.add(slots.getFirst());
            slots = slots.subList(1, slots.size());
            if (slots.isEmpty()) {
                urgency = urgency.max(Urgency.MAY_GAIN);
                return null;
            }
            starts = startsOf(slots, starts.promisedMs());
        }
        NodeBooking next = new NodeBooking(old.ordinal(), old.nodeId(), slots, old.sinceIndex(), starts, null);
        // Unknown times do not show that a holder ahead has come in between.
        boolean isOvertaken = isUnknown(starts.ofAll()) && next.followsAnother() && !old.followsAnother();
        boolean isNewlyIdle = isGang
                && before.lastMs() < Ending.SOME_TIME
                && starts.ofAll().startMs() <= nowMs
                && nowMs < old.starts().ofAll().startMs();
        boolean raisesNoShare = horizon.previous().terms().gainsShare()
                && horizon.gainingShare(true).startMs(old.ordinal(), starts.all()) == Ending.NEVER;
        urgency = isOvertaken || isNewlyIdle || raisesNoShare ? urgency.max(Urgency.MAY_GAIN) : urgency;
        return next;
    }

    private boolean isNewlyLost(NodeBooking node) {
        return !isGang
                && node.sinceIndex() != NodeBooking.LOST
                && !horizon.previous().awaitsAccount()
                && isUnknown(node.starts().ofFirst())
                && LostNodes.isLost(node, horizon);
    }

    private Starts startsOf(List<Slot> slots, long promisedMs) {
        int ordinal = slots.getFirst().ordinal();
        NodeAmounts all = NodeBooking.sumOf(slots);
        Opening ofAll = horizon.opening(ordinal, all);
        Opening ofFirst = isGang || slots.size() == 1
                ? ofAll
                : horizon.opening(ordinal, slots.getFirst().amounts());
        units += view.liveCountOn(ordinal) / 2;
        return new Starts(all, ofAll, ofFirst, promisedMs);
    }

    /** A gang starts when all its nodes have room, and another job when one has. Its accounts follow that time. */
    private Booking finish(Terms terms, Search search, int count, AccountDraft accountDraft) {
        long lastMs = 0;
        long firstMs = Ending.SOME_TIME;
        long notBeforeMs = isGang || nodes.isEmpty() ? Promise.UNKNOWN : Long.MAX_VALUE;
        for (int i = 0; i < nodes.size(); i++) {
            Starts starts = nodes.get(i).starts();
            long ownMs = starts.ofFirst().notBeforeMs();
            lastMs = Math.max(lastMs, starts.ofAll().startMs());
            firstMs = Math.min(firstMs, starts.ofFirst().startMs());
            notBeforeMs = isGang ? Math.max(notBeforeMs, ownMs) : Math.min(notBeforeMs, ownMs);
        }
        long gangMs = isGang && !nodes.isEmpty() ? gangStartMs(lastMs) : Ending.SOME_TIME;
        firstMs = isGang ? lastMs : firstMs;

        boolean isUnknown = lastMs >= Ending.SOME_TIME || accountDraft.isUnknown();
        long waitedMs = nowMs - waiter.sinceMs;
        long windowMs = Promise.UNKNOWN;
        long renewalMs = isUnknown ? waiter.sinceMs + LONG_WAIT_MS : Long.MAX_VALUE;
        if (isUnknown && waitedMs >= LONG_WAIT_MS) {
            boolean isRenewed = before.windowMs() == Promise.UNKNOWN || nowMs >= before.renewalMs();
            windowMs = isRenewed ? nowMs + waitedMs / WAITS_PER_WINDOW : before.windowMs();
            renewalMs = isRenewed ? (nowMs + windowMs) / 2 : before.renewalMs();
        }

        long nodesMs = lastMs;
        AccountBooking accounts = accountDraft.book(
                firstMs,
                firstMs < Ending.SOME_TIME ? Promise.UNKNOWN : Math.max(notBeforeMs, known(gangMs)),
                windowMs,
                startMs -> endMsFrom(Math.max(startMs, nodesMs), search));
        units += accountDraft.units();
        Times times = new Times(lastMs, promised(before.promisedMs(), gangMs, nowMs), windowMs, renewalMs, 0, lost);
        long expiryMs = accountDraft.expiryMs();
        if (accounts.isAwaiting()) {
            nodes.replaceAll(node -> node.claim() == null ? node : node.with(Promise.UNKNOWN, null));
        } else {
            expiryMs = Math.min(expiryMs, overtaken(times.promisedMs(), gangMs, nowMs));
            expiryMs = Math.min(expiryMs, claimNodes(times, accounts.backfilledUntilMs(), search));
        }
        times = new Times(lastMs, times.promisedMs(), windowMs, renewalMs, expiryMs, lost);
        return new Booking(terms, search, nodes, count, accounts, times);
    }

    /**
     * Until when a gang lets others backfill on all its nodes. A gang that follows a holder with an unknown end still
     * starts no sooner than that holder.
     */
    private long gangStartMs(long lastMs) {
        if (lastMs < Ending.SOME_TIME || nodes.size() < 2) {
            return lastMs;
        }
        long startMs = 0;
        for (NodeBooking node : nodes) {
            Opening opening = node.starts().ofFirst();
            if (isUnknown(opening) && opening.notBeforeMs() == Promise.UNKNOWN) {
                return Ending.SOME_TIME;
            }
            startMs = Math.max(startMs, Math.max(known(opening.startMs()), opening.notBeforeMs()));
        }
        return startMs;
    }

    /** Writes the claims that are missing or outdated. Returns when the first promise passes without a start. */
    private long claimNodes(Times times, long accountsMs, Search search) {
        boolean areAllOutdated = times.windowMs() != before.windowMs()
                || accountsMs != horizon.previous().accounts().backfilledUntilMs()
                || (isGang
                        && (differ(times.lastMs(), before.lastMs())
                                || differ(times.promisedMs(), before.promisedMs())));
        long expiryMs = Long.MAX_VALUE;
        for (int place = 0; place < nodes.size(); place++) {
            NodeBooking node = nodes.get(place);
            long startMs = isGang ? times.lastMs() : node.starts().ofFirst().startMs();
            if (areAllOutdated || node.claim() == null) {
                node = claimed(node, startMs, times, accountsMs, search);
                nodes.set(place, node);
                units += UNITS_PER_CLAIM;
            }
            expiryMs = Math.min(expiryMs, overtaken(node.starts().promisedMs(), startMs, nowMs));
        }
        return expiryMs;
    }

    /** Two known times that have both passed mean the same. */
    private boolean differ(long leftMs, long rightMs) {
        return leftMs != rightMs && (Math.max(leftMs, rightMs) > nowMs || Math.min(leftMs, rightMs) == Promise.UNKNOWN);
    }

    private NodeBooking claimed(NodeBooking node, long startMs, Times times, long accountsMs, Search search) {
        Starts starts = node.starts();
        Opening ofAll = starts.ofAll();
        NodeOutlook outlook = horizon.outlook(node.ordinal());
        // A later job must delay neither the first allocation nor the last.
        NodeAmounts awaited = awaited(outlook, ofAll.beside().plus(starts.all()), ofAll.startMs(), times);
        if (!isGang && node.slots().size() > 1) {
            NodeAmounts first = node.slots().getFirst().amounts();
            NodeAmounts forFirst = awaited(outlook, ofAll.beside().plus(first), startMs, times);
            awaited = awaited.min(forFirst.plus(starts.all()).minus(first));
        }

        long promisedMs = isGang ? times.promisedMs() : promised(starts.promisedMs(), startMs, nowMs);
        long backfillMs =
                Math.max(promisedMs == Promise.UNKNOWN ? starts.ofFirst().notBeforeMs() : promisedMs, accountsMs);
        Precedence precedence = horizon.precedence();
        if (startMs >= Ending.SOME_TIME && times.windowMs() != Promise.UNKNOWN) {
            backfillMs = Math.max(backfillMs, times.windowMs());
            precedence = precedence.sparing(Math.max(0, horizon.victimPriorityMax()));
        }
        long endMs = endMsFrom(isGang ? times.lastMs() : ofAll.startMs(), search);
        Span span = new Span(ofAll.afterMs(), known(startMs), endMs);
        return node.with(promisedMs, new Reservation(precedence, starts.all(), awaited, backfillMs, span));
    }

    private NodeAmounts awaited(NodeOutlook outlook, NodeAmounts need, long startMs, Times times) {
        long knownMs = Math.max(times.promisedMs(), startMs < Ending.SOME_TIME ? startMs : nowMs);
        return outlook.awaited(need, knownMs, horizon::mayGoToAnother);
    }

    /** When the holder gives a node back. Its further allocations would take its slots over. */
    private long endMsFrom(long startMs, Search search) {
        if (!waiter.row.type().runsToCompletion()) {
            return Ending.NEVER;
        }
        return waiter.allocationCount() > search.foundCount()
                ? Ending.SOME_TIME
                : Ending.after(Math.min(startMs, Ending.SOME_TIME), waiter.runMs());
    }

    private static boolean isUnknown(Opening opening) {
        return opening.startMs() >= Ending.SOME_TIME;
    }

    private static long known(long startMs) {
        return startMs < Ending.SOME_TIME ? startMs : Promise.UNKNOWN;
    }

    /** The promised time if it is in the future and earlier than the start; otherwise Long.MAX_VALUE. */
    static long overtaken(long promisedMs, long startMs, long nowMs) {
        return nowMs < promisedMs && promisedMs < startMs ? promisedMs : Long.MAX_VALUE;
    }

    /**
     * Returns the start to promise. A promise for a future time ignores a delay of {@link #LATE_PLAN_MS} or less, so
     * that backfill cannot delay the holder again and again.
     */
    static long promised(long beforeMs, long startMs, long nowMs) {
        if (startMs >= Ending.SOME_TIME) {
            return Promise.UNKNOWN;
        }
        return beforeMs > nowMs && startMs - beforeMs <= LATE_PLAN_MS ? Math.min(beforeMs, startMs) : startMs;
    }
}
