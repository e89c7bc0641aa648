package dev.steppe.queue;

import dev.steppe.claim.NodeAmounts;
import dev.steppe.claim.NodeClaim;
import dev.steppe.claim.NodeClaim.Reservation;
import dev.steppe.claim.Precedence;
import dev.steppe.claim.Promise;
import dev.steppe.claim.RoomHolds;
import dev.steppe.claim.RoomHolds.Purpose;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.placement.Usage;
import dev.steppe.rank.preempt.PreemptionSearch;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * The {@link Calendar} as one waiter sees it at {@code nowMs}, with what is promised to the holders ahead of it.
 *
 * <p>A holder ahead counts as if it had its part of a node from now until its planned end. So the waiter never plans
 * into a gap before that holder; a job that fits into one gets there by backfilling.
 *
 * @param previous the waiter's booking before this one
 * @param unknown what keeps the waiter from slots without a known start
 * @param reserved the reservations of the running pass
 * @param rivals namespaces that may take back what they free, as that lowers their share; the waiter's is ignored
 */
record Horizon(
        Waiter waiter,
        Booking previous,
        Booking.Terms terms,
        UnknownStarts unknown,
        ReservationDraft reserved,
        Set<String> rivals,
        QueueParts parts,
        long nowMs) {
    /** Which allocations of other jobs a waiter counts on; each includes the ones before. */
    enum Reach {
        BATCH,
        EVICTABLE,
        SERVICES
    }

    /**
     * The first time at which a node has room.
     *
     * @param startMs {@link Ending#NEVER} if there is none
     * @param afterMs see {@link NodeClaim.Span}
     * @param beside the room that the holders ahead have on the node at that time
     * @param notBeforeMs until when the last holder that it follows lets others backfill, or the start without holds
     */
    record Opening(long startMs, long afterMs, NodeAmounts beside, long notBeforeMs) {}

    Precedence precedence() {
        return terms.precedence();
    }

    Reach reach() {
        return terms.reach();
    }

    /** The same calendar with or without the ends of the waiter's own namespace. */
    Horizon gainingShare(boolean gainsShare) {
        if (gainsShare == terms.gainsShare()) {
            return this;
        }
        Booking.Terms other = new Booking.Terms(terms.precedence(), terms.reach(), terms.mayFollow(), gainsShare);
        return new Horizon(waiter, previous, other, unknown, reserved, rivals, parts, nowMs);
    }

    /** The highest priority that the waiter may evict; less than 1 if it may evict nothing. */
    int victimPriorityMax() {
        return PreemptionSearch.victimPriorityMax(
                waiter.demands.getFirst().lane.reclaim().priority());
    }

    Calendar calendar() {
        return parts.calendar();
    }

    /** The priority with which the waiter may evict, and use the room that moves hold; 0 = it may not. */
    private int priority() {
        return reach() == Reach.BATCH
                ? 0
                : waiter().demands.get(0).lane.reclaim().priority();
    }

    /** What the waiter has to leave to moves. */
    NodeAmounts held(int ordinal) {
        return calendar().held(ordinal, waiter().job, priority());
    }

    NodeOutlook outlook(int ordinal) {
        Calendar calendar = calendar();
        NodeOutlook common = calendar.outlook(ordinal);
        if (calendar.isHeld(ordinal)) {
            common = new NodeOutlook(calendar.free(ordinal, waiter().job, priority()), common.endings());
        }
        boolean mayEndServices = reach() != Reach.BATCH || waiter().replaces();
        if (mayEndServices && calendar.mayRunOn(waiter().job, ordinal)) {
            return common.with(this::endMs);
        }
        if (!(terms.gainsShare() && common.mayHaveAnyOf(waiter().job.namespace()))
                && !(reach() != Reach.BATCH && common.hasLasting())) {
            return common;
        }
        return common.variant(
                reach(), priority(), terms.gainsShare() ? waiter().job.namespace() : "", this::endMs);
    }

    /** When {@code need} is free on the node at the latest. */
    long startMs(int ordinal, NodeAmounts need) {
        return opening(ordinal, need).startMs;
    }

    /** When {@code need} is free on the node, and which holders the waiter follows: as few as that time allows. */
    Opening opening(int ordinal, NodeAmounts need) {
        NodeOutlook outlook = outlook(ordinal);
        List<Reservation> ahead = reserved.aheadOf(precedence(), ordinal);
        List<RoomHolds.OfNode> holds = parts.holdsAgainst(waiter, Purpose.RESERVATION, ordinal);
        // From the latest end backwards, as long as the need fits beside those that end later.
        NodeAmounts beside = NodeAmounts.NONE;
        Opening best = null;
        for (int i = 0; i <= ahead.size(); i++) {
            long afterMs = i == ahead.size() ? 0 : ahead.get(i).span().endMs();
            if ((afterMs == 0 || mayFollow(afterMs)) && (best == null || afterMs < best.afterMs)) {
                boolean hasPorts =
                        need.staticPorts().isEmpty() || Collections.disjoint(beside.staticPorts(), need.staticPorts());
                NodeAmounts all = need.plus(beside);
                long soonestMs = hasPorts ? Math.max(afterMs, outlook.startMs(all, nowMs)) : Ending.NEVER;
                long startMs = Math.max(soonestMs, startMsBeside(holds, all, outlook));
                if (best != null && startMs > best.startMs) {
                    break;
                }
                long notBeforeMs = afterMs == 0 ? Promise.UNKNOWN : ahead.get(i).startMs();
                best = new Opening(
                        startMs, afterMs, beside, soonestMs < startMs ? Math.max(notBeforeMs, soonestMs) : notBeforeMs);
            }
            beside = i < ahead.size() ? beside.plus(ahead.get(i).amounts()) : beside;
        }
        return Objects.requireNonNull(best);
    }

    /** When {@code need} is free beside the holds, or after them if that is sooner; 0 if there are none. */
    private long startMsBeside(List<RoomHolds.OfNode> holds, NodeAmounts need, NodeOutlook outlook) {
        long endMs = 0;
        for (int i = 0; i < holds.size(); i++) {
            endMs = Math.max(endMs, holds.get(i).endMs());
        }
        return holds.isEmpty() ? 0 : Math.min(endMs, startMsDespite(holds, need, outlook));
    }

    /** When {@code need} is free even if the holds never end. */
    private long startMsDespite(List<RoomHolds.OfNode> holds, NodeAmounts need, NodeOutlook outlook) {
        NodeAmounts all = need;
        for (RoomHolds.OfNode hold : holds) {
            if (!Collections.disjoint(hold.amounts().staticPorts(), need.staticPorts())) {
                return Ending.NEVER;
            }
            all = all.plus(hold.amounts().withoutPorts()); // The waiter need not wait for these ports.
        }
        return outlook.startMs(all, nowMs);
    }

    /** Whether {@code need} fits on the node only after a retry ahead has run, or a stopping task has returned. */
    boolean awaitsHold(int ordinal, NodeAmounts need) {
        List<RoomHolds.OfNode> holds = parts.holdsAgainst(waiter, Purpose.RESERVATION, ordinal);
        return !holds.isEmpty() && startMsDespite(holds, need, outlook(ordinal)) == Ending.NEVER;
    }

    /** When the retries of jobs ahead will have run, if {@code need} fits into the account only then; else 0. */
    long retriesEndMs(Account account, Usage need) {
        Usage staying = Usage.NONE;
        long endMs = 0;
        for (RoomHolds.OfAccount hold : account.holdsAgainst(waiter, Purpose.RESERVATION)) {
            staying = staying.plus(
                    account.id.partOf(hold.amounts(), hold.amounts().amounts()));
            endMs = Math.max(endMs, Math.min(Ending.SOME_TIME, hold.endMs()));
        }
        return endMs == 0
                        || account.budgetBeside(lasting(account.id).plus(staying))
                                .fits(need)
                ? 0
                : endMs;
    }

    /** What stays in use of the account. The waiter's own service makes room only for placements that stop it. */
    private Usage lasting(AccountId account) {
        return calendar()
                .outlook(account)
                .lasting(
                        reach() == Reach.BATCH ? null : ending -> !ending.job().equals(waiter().job) && mayEnd(ending));
    }

    /** All that the holders ahead need of the account. */
    Usage needAhead(Account account) {
        return reserved.of(account).needAheadOf(precedence());
    }

    /** The holders ahead that reserve the account, the first end first. */
    List<Account.Reserved> holdersAhead(Account account) {
        return reserved.of(account).aheadOf(precedence());
    }

    /** The lasting usage of the account, plus the needs of the holders ahead that the waiter cannot follow. */
    Usage lastingWithHolders(Account account) {
        Usage sum = lasting(account.id);
        Usage ahead = needAhead(account);
        if (!terms.mayFollow() || ahead.equals(Usage.NONE)) {
            return sum.plus(ahead);
        }
        for (Account.Reserved other : reserved.of(account).all()) {
            sum = other.endMs() == Ending.NEVER && other.precedence().isAheadOf(precedence())
                    ? sum.plus(other.need())
                    : sum;
        }
        return sum;
    }

    /** Whether the waiter may plan to start after a holder ahead that ends then. */
    boolean mayFollow(long endMs) {
        return endMs < Ending.NEVER && terms.mayFollow();
    }

    /** Whether another job may take what the allocation frees: a rival by its share, or a later job by eviction. */
    boolean mayGoToAnother(Ending ending) {
        String namespace = ending.job().namespace();
        SchedulerConfig.Preemption preemption = parts.view().config().preemption();
        boolean isEvictable = (preemption.isAllowedFor(JobType.BATCH) || preemption.isAllowedFor(JobType.SERVICE))
                && ending.priority() <= PreemptionSearch.victimPriorityMax(waiter.position.priority());
        return isEvictable
                || (rivals.contains(namespace) && !namespace.equals(waiter().job.namespace()));
    }

    private long endMs(Ending ending) {
        if (terms.gainsShare() && ending.job().namespace().equals(waiter().job.namespace())) {
            return Ending.NEVER;
        }
        return ending.endMs() == Ending.NEVER && mayEnd(ending) ? Ending.SOME_TIME : ending.endMs();
    }

    /** Whether the waiter may count on the end of an allocation that is no batch work. */
    private boolean mayEnd(Ending ending) {
        StateView view = parts.view();
        JobVersion job = view.job(ending.job());
        if (ending.job().equals(waiter().job)) {
            AllocationCursor live = Objects.requireNonNull(view.cursorAt(ending.id()));
            return waiter().replaces() && (job == null || !live.origin().isOf(job));
        }
        boolean isEvictable = ending.priority() <= victimPriorityMax();
        return (reach() != Reach.BATCH && isEvictable)
                || (reach() == Reach.SERVICES && (job == null || job.spec().type() == JobType.SERVICE));
    }
}
