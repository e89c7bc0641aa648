package dev.steppe.queue;

import dev.steppe.claim.NodeAmounts;
import dev.steppe.claim.Precedence;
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
 * Used once.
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

    private final SchedulePass.Input input;
    private final QueueParts parts;
    private final Rivals rivals;
    private final ReservationDraft reserved;
    private final Holder holder;
    private final Candidate candidate;
    private final Waiter waiter;
    private final Booking previous;
    private final long nowMs;
    private long units;

    /** {@code isBehindOthers}: whether there might be slots but for the holders ahead. */
    private record Found(Horizon horizon, List<Slot> slots, boolean lacksSlots, boolean isBehindOthers) {}

    ReservationPlanner(Holder holder, ReservationDraft reserved, SchedulePass.Input input) {
        this.holder = holder;
        this.reserved = reserved;
        this.input = input;
        parts = input.parts();
        rivals = input.rivals();
        nowMs = input.nowMs();
        candidate = holder.candidate();
        waiter = holder.waiter();
        previous = holder.booking();
    }

    /** See {@link PlanningBudget}. */
    long units() {
        return units;
    }

    /**
     * The holder's next booking; null if nothing can come free for it, whatever the jobs ahead hold.
     *
     * @param withUnknownStart the holders ahead that hold nodes without a known start
     */
    @Nullable
    Booking search(List<Holder> withUnknownStart) {
        long nodeWaitEndMs = previous.search().isNodeAway() ? previous.search().expiryMs() : nowMs + NODE_WAIT_MS;
        if (nowMs < nodeWaitEndMs && awaitsNode()) {
            return previous.with(previous.search().awaitingNodeUntil(nodeWaitEndMs));
        }

        long readBefore = parts.calendar().readCount();
        UnknownStarts unknown =
                candidate.isDue ? UnknownStarts.aheadOf(waiter, withUnknownStart, parts) : UnknownStarts.NONE;
        units += candidate.isDue && !withUnknownStart.isEmpty() ? parts.view().nodeCount() / 4 : 0;
        Found found = find(candidate.isDue, unknown);
        boolean isBarred = !unknown.isNone() && found.isBehindOthers;
        if (isBarred
                && found.slots.isEmpty()
                && (waiter.position.priority() > input.lowestPriority() || rivals.hasTurn(candidate, previous))) {
            found = find(false, UnknownStarts.NONE);
        }
        units += BookingDraft.UNITS_PER_CLAIM * (parts.calendar().readCount() - readBefore);
        if (found.slots.isEmpty() && !found.isBehindOthers && !isBarred) {
            return null;
        }

        Terms terms = found.horizon.terms();
        Search search = new Search(
                waiter.allocationCount(),
                found.slots.size(),
                found.lacksSlots,
                isBarred ? withUnknownStart.size() : 0,
                candidate.isDue,
                terms.reach() == Reach.SERVICES ? serviceWaitEndMs() + 1 : Long.MAX_VALUE,
                false);
        BookingDraft draft = new BookingDraft(found.horizon);
        Booking next = draft.take(found.slots, terms, search, holder.goesOn());
        units += draft.units();
        return next;
    }

    /** A job that has waited for long must not start over because a node is rebooted or misses some heartbeats. */
    private boolean awaitsNode() {
        return nowMs - waiter.sinceMs >= BookingDraft.LONG_WAIT_MS
                && holder.goesOn()
                && previous.holdsNodes()
                && previous.count() == previous.search().foundCount()
                && previous.nodes().stream()
                        .anyMatch(node -> !parts.view().nodeAt(node.ordinal()).isReady());
    }

    /** Counts on as few kinds of ends as possible. A job below its share first counts only on other namespaces. */
    private Found find(boolean byAge, UnknownStarts unknown) {
        Precedence before = previous.precedence();
        Precedence precedence =
                new Precedence(before.job(), before.position(), byAge, before.yieldsTo(), before.turn());
        boolean mayFollow = candidate.outranks(input.lowestPriority());
        // Without rivals of its priority, all that the job left to a larger share would go to lower priorities.
        int priority = waiter.position.priority();
        boolean isBelowShare = (priority <= input.lowestPriority() || rivals.competeAt(priority))
                && rivals.isBelow(candidate, NodeAmounts.NONE);
        int count = turnCount(isBelowShare);
        Found found = null;
        for (Reach reach : Reach.values()) {
            if (found != null && (!found.slots.isEmpty() || !mayCountOn(reach, byAge))) {
                continue;
            }
            Horizon horizon =
                    input.horizonOf(holder, new Terms(precedence, reach, mayFollow, false), unknown, reserved);
            found = isBelowShare ? find(horizon.gainingShare(true), count) : null;
            if (found == null || found.slots.stream().map(Slot::ordinal).noneMatch(nodesForShare()::test)) {
                found = find(horizon, count);
            }
        }
        return Objects.requireNonNull(found);
    }

    private Found find(Horizon horizon, int count) {
        FuturePlan plan = new FuturePlan(horizon);
        List<Slot> slots = plan.slots(count);
        units += plan.units();
        return new Found(horizon, slots, plan.lacksSlots(), plan.isBehindOthers());
    }

    /**
     * The nodes on which a waiter that gets nothing may still go for a better share. It does not leave its nodes for
     * that, and does not insist on those that it has lost: either way it would start over again and again.
     */
    private IntPredicate nodesForShare() {
        if (!holder.goesOn() || !previous.terms().mayFollow()) {
            return _ -> true;
        }
        StateView view = parts.view();
        IntPredicate isLost = ordinal -> previous.times().lost().indexOf(ordinal, view) != LostNodes.NEVER_LOST;
        boolean isFree = previous.heldOrdinals().stream().allMatch(isLost::test);
        return ordinal -> !isLost.test(ordinal) && (isFree || previous.on(ordinal) != null);
    }

    private boolean mayCountOn(Reach reach, boolean byAge) {
        return reach == Reach.SERVICES
                ? byAge && nowMs <= serviceWaitEndMs()
                : candidate.lane.reclaim().priority() != 0;
    }

    /** The log time until which a holder that is due counts on the end of services. */
    private long serviceWaitEndMs() {
        long afterMs = Math.max(1_000, candidate.dueMs - waiter.sinceMs);
        return Math.max(candidate.dueMs, input.serviceStopMs())
                + Math.min(SERVICE_WAIT_MAX_MS, SERVICE_WAIT_FACTOR * afterMs);
    }

    /**
     * For how many allocations the holder reserves. With shares, these are the allocations that it gets before another
     * namespace has the turn.
     */
    private int turnCount(boolean isBelowShare) {
        Demand first = waiter.demands.getFirst();
        int wantedCount = waiter.allocationCount();
        if (first.isAllAtOnce()) {
            return wantedCount;
        }
        int countMax = Math.min(wantedCount, PlannerConfig.DEFAULT.rowsMax());
        if (!isBelowShare) {
            // It is another's turn, but it still holds against lower priorities.
            boolean isLowest = waiter.position.priority() <= input.lowestPriority();
            return (isLowest && rivals.namespaces().size() > 1) ? 1 : countMax;
        }
        int low = 1;
        int high = countMax;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (rivals.isBelow(candidate, first.shareAmounts().times(middle))) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }
}
