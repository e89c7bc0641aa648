package dev.steppe.queue;

import dev.steppe.claim.NodeAmounts;
import dev.steppe.claim.Precedence;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.planner.PlannerConfig;
import dev.steppe.queue.Booking.Search;
import dev.steppe.queue.Booking.Terms;
import dev.steppe.queue.FuturePlan.Slot;
import dev.steppe.queue.Horizon.Reach;
import dev.steppe.state.StateView;
import java.util.List;
import java.util.Objects;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Searches the slots of one holder: against whom it reserves, for how many allocations, and on which ends it counts.
 * Owned by {@link ReservationTracker}.
 *
 * <p>A waiter counts on the end of other jobs' services last: from when it has waited for {@code After}, for ten times
 * as long but at most an hour, and again whenever a service is stopped. System jobs count only as victims. Cores and
 * devices are counted without regard to their model.
 */
final class ReservationPlanner {
    /** Services are waited for only this many times as long as {@code After}, unless one is stopped meanwhile. */
    static final int SERVICE_WAIT_FACTOR = 10;

    /** Caps the wait for services: a service may never stop, and the held capacity is idle meanwhile. */
    static final long SERVICE_WAIT_MAX_MS = 3_600_000;

    /** For so long a holder keeps its slots while one of its nodes is away, which is enough for a reboot. */
    static final long NODE_WAIT_MS = 300_000;

    private final QueueParts parts;
    private final Rivals rivals;
    private final PlanningBudget budget;

    /** The lowest priority that has wanted capacity. Nodes are reserved by priority only against a lower one. */
    int lowestPriority = Integer.MAX_VALUE;

    /** Log time at which a service was last stopped. */
    long serviceStopMs;

    /** {@code isBehindOthers}: whether there might be slots but for the holders ahead. */
    private record Found(Horizon horizon, List<Slot> slots, boolean lacksSlots, boolean isBehindOthers) {}

    ReservationPlanner(QueueParts parts, Rivals rivals, PlanningBudget budget) {
        this.parts = parts;
        this.rivals = rivals;
        this.budget = budget;
    }

    QueueParts parts() {
        return parts;
    }

    PlanningBudget budget() {
        return budget;
    }

    /** The calendar as the holder's present booking sees it. */
    Horizon horizonOf(Candidate holder, long nowMs) {
        return horizonOf(holder, holder.booking.terms(), UnknownStarts.NONE, nowMs);
    }

    private Horizon horizonOf(Candidate holder, Terms terms, UnknownStarts unknown, long nowMs) {
        return new Horizon(holder.waiter, holder.booking, terms, unknown, rivals.namespaces(), parts, nowMs);
    }

    /**
     * The holder's next booking; null if nothing can come free for it, whatever the jobs ahead hold.
     *
     * @param withUnknownStart the holders ahead that hold nodes without a known start
     */
    @Nullable
    Booking search(Candidate holder, List<Candidate> withUnknownStart, long nowMs) {
        Booking previous = holder.booking;
        long nodeWaitEndMs = previous.search().isNodeAway() ? previous.search().expiryMs() : nowMs + NODE_WAIT_MS;
        if (nowMs < nodeWaitEndMs && awaitsNode(holder, nowMs)) {
            return previous.with(previous.search().awaitingNodeUntil(nodeWaitEndMs));
        }

        long readBefore = parts.calendar().readCount();
        UnknownStarts unknown =
                holder.isDue ? UnknownStarts.aheadOf(holder.waiter, withUnknownStart, parts) : UnknownStarts.NONE;
        budget.spend(holder.isDue && !withUnknownStart.isEmpty() ? parts.view().nodeCount() / 4 : 0);
        Found found = find(holder, holder.isDue, unknown, nowMs);
        boolean isBarred = !unknown.isNone() && found.isBehindOthers;
        if (isBarred
                && found.slots.isEmpty()
                && (holder.waiter.position.priority() > lowestPriority || rivals.hasTurn(holder))) {
            found = find(holder, false, UnknownStarts.NONE, nowMs);
        }
        budget.spend(BookingDraft.UNITS_PER_CLAIM * (parts.calendar().readCount() - readBefore));
        if (found.slots.isEmpty() && !found.isBehindOthers && !isBarred) {
            return null;
        }

        Terms terms = found.horizon.terms();
        Search search = new Search(
                holder.waiter.allocationCount(),
                found.slots.size(),
                found.lacksSlots,
                isBarred ? withUnknownStart.size() : 0,
                holder.isDue,
                terms.reach() == Reach.SERVICES ? serviceWaitEndMs(holder) + 1 : Long.MAX_VALUE,
                false);
        BookingDraft draft = new BookingDraft(found.horizon);
        Booking next = draft.take(found.slots, terms, search, holder.goesOn());
        budget.spend(draft.units());
        return next;
    }

    /** A job that has waited for long must not start over because a node has missed some heartbeats. */
    private boolean awaitsNode(Candidate holder, long nowMs) {
        Booking booking = holder.booking;
        return nowMs - holder.waiter.sinceMs >= BookingDraft.LONG_WAIT_MS
                && holder.goesOn()
                && booking.holdsNodes()
                && booking.count() == booking.search().foundCount()
                && booking.nodes().stream()
                        .anyMatch(node -> parts.view().nodeAt(node.ordinal()).status() != NodeStatus.READY);
    }

    /** Counts on as few kinds of ends as possible. A job below its share first counts only on other namespaces. */
    private Found find(Candidate holder, boolean byAge, UnknownStarts unknown, long nowMs) {
        Precedence before = holder.booking.precedence();
        Precedence precedence =
                new Precedence(before.job(), before.position(), byAge, before.yieldsTo(), before.turn());
        boolean mayFollow = holder.outranks(lowestPriority);
        boolean isBelowShare = rivals.isBelow(holder, NodeAmounts.NONE);
        int count = turnCount(holder, isBelowShare);
        Found found = null;
        for (Reach reach : Reach.values()) {
            if (found != null && (!found.slots.isEmpty() || !mayCountOn(reach, holder, byAge, nowMs))) {
                continue;
            }
            Horizon horizon = horizonOf(holder, new Terms(precedence, reach, mayFollow, false), unknown, nowMs);
            found = isBelowShare ? find(horizon.gainingShare(true), count) : null;
            if (found == null || found.slots.stream().map(Slot::ordinal).noneMatch(nodesForShare(holder)::test)) {
                found = find(horizon, count);
            }
        }
        return Objects.requireNonNull(found);
    }

    private Found find(Horizon horizon, int count) {
        FuturePlan plan = new FuturePlan(horizon);
        List<Slot> slots = plan.slots(count);
        budget.spend(plan.units());
        return new Found(horizon, slots, plan.lacksSlots(), plan.isBehindOthers());
    }

    /**
     * The nodes on which a waiter that gets nothing may still go for a better share. It does not leave its nodes for
     * that, and does not insist on those that it has lost: either way it would start over again and again.
     */
    private IntPredicate nodesForShare(Candidate holder) {
        Booking booking = holder.booking;
        if (!holder.goesOn() || !booking.terms().mayFollow()) {
            return _ -> true;
        }
        StateView view = parts.view();
        IntPredicate isLost = ordinal -> booking.times().lost().indexOf(ordinal, view) != LostNodes.NEVER_LOST;
        boolean isFree = booking.heldOrdinals().stream().allMatch(isLost::test);
        return ordinal -> !isLost.test(ordinal) && (isFree || booking.on(ordinal) != null);
    }

    private boolean mayCountOn(Reach reach, Candidate holder, boolean byAge, long nowMs) {
        return reach == Reach.SERVICES
                ? byAge && nowMs <= serviceWaitEndMs(holder)
                : holder.lane.reclaim().priority() != 0;
    }

    /** The log time until which a holder that is due counts on the end of services. */
    private long serviceWaitEndMs(Candidate holder) {
        long afterMs = Math.max(1_000, holder.dueMs - holder.waiter.sinceMs);
        return Math.max(holder.dueMs, serviceStopMs) + Math.min(SERVICE_WAIT_MAX_MS, SERVICE_WAIT_FACTOR * afterMs);
    }

    /**
     * For how many allocations the holder reserves. With shares, these are the allocations that it gets before another
     * namespace has the turn.
     */
    private int turnCount(Candidate holder, boolean isBelowShare) {
        Demand first = holder.waiter.demands.getFirst();
        int wantedCount = holder.waiter.allocationCount();
        if (first.isAllAtOnce()) {
            return wantedCount;
        }
        int countMax = Math.min(wantedCount, PlannerConfig.DEFAULT.rowsMax());
        if (!isBelowShare) {
            // It is another's turn, but it still holds against lower priorities.
            boolean isLowest = holder.waiter.position.priority() <= lowestPriority;
            return (isLowest && rivals.namespaces().size() > 1) ? 1 : countMax;
        }
        int low = 1;
        int high = countMax;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (rivals.isBelow(holder, first.shareAmounts().times(middle))) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }
}
