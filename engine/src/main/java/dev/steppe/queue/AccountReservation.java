package dev.steppe.queue;

import dev.steppe.claim.Precedence;
import dev.steppe.claim.Promise;
import dev.steppe.claim.QuotaClaim;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.JobType;
import dev.steppe.model.placement.Usage;
import dev.steppe.rank.preempt.PreemptionSearch;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongUnaryOperator;

/** The part of a {@link JobReservation} that is on quotas and limits. */
final class AccountReservation {
    /** So many ends of an account are read. A start that needs more is not known. */
    private static final int ENDINGS_MAX = 4_096;

    private final Waiter waiter;
    private Map<Account, Part> parts = Map.of(); // in the order of the waiter's accounts
    private boolean isAwaiting;
    private long promisedMs = Promise.UNKNOWN;
    private long overtakenMs = Long.MAX_VALUE;
    private long nodesNotBeforeMs = Promise.UNKNOWN;
    /** The latest time until which the waiter has let later jobs backfill its accounts while holding nodes. */
    private long backfillEndMs = Promise.UNKNOWN;

    private long backfilledUntilMs = Promise.UNKNOWN;

    /** What it needs of one account. */
    private static final class Part {
        private final Account account;
        private Usage need = Usage.NONE;
        /** What its first slot needs. */
        private Usage first = Usage.NONE;
        /** It follows the holders ahead that end by then; 0 = none. */
        private long afterMs;
        /** Until when the last holder that it follows lets others backfill. */
        private long notBeforeMs = Promise.UNKNOWN;

        Part(Account account) {
            this.account = account;
        }
    }

    AccountReservation(Waiter waiter) {
        this.waiter = waiter;
    }

    /** Whether an account has room only after the nodes. */
    boolean isAwaiting() {
        return isAwaiting;
    }

    /** See {@link JobReservation#overtaken}. */
    long overtakenMs() {
        return overtakenMs;
    }

    /**
     * When the accounts have room, if that is after the nodes but within the time that the waiter has left to backfill;
     * else unknown. The waiter then keeps its nodes. For example, its node is to be free at noon, so a later job gets
     * its quota until 11:00. If the node is free at 9:00, it stays reserved for 11:00, or backfill would have cost the
     * waiter its start.
     */
    long backfilledUntilMs() {
        return backfilledUntilMs;
    }

    void forgetPromise() {
        promisedMs = Promise.UNKNOWN;
        backfillEndMs = Promise.UNKNOWN;
    }

    /** Until when its nodes let others backfill while its start is unknown. */
    void setNodesNotBefore(long timeMs) {
        nodesNotBeforeMs = timeMs;
    }

    /**
     * Replaces all claims by those for these slots, whose nodes have room at {@code nodesMs}.
     *
     * @param endOf when the waiter ends if it starts at a time
     */
    void take(List<FuturePlan.Slot> slots, long nodesMs, LongUnaryOperator endOf, Horizon horizon) {
        Map<Account, Part> former = parts;
        parts = slots.isEmpty() || waiter.accounts.isEmpty() ? Map.of() : new LinkedHashMap<>();
        for (Account account : slots.isEmpty() ? List.<Account>of() : waiter.accounts) {
            Part part = new Part(account);
            slots.forEach(slot -> part.need = part.need.plus(slot.growthOf(account.id)));
            part.first = slots.get(0).growthOf(account.id);
            parts.put(account, part);
        }
        for (Account account : former.keySet()) {
            if (!parts.containsKey(account)) {
                account.reserve(waiter, null);
            }
        }
        long accountsMs = startMs(horizon);
        boolean isLater = !parts.isEmpty() && isLater(accountsMs, nodesMs, horizon);
        backfilledUntilMs = isLater && isBackfilled(accountsMs) ? accountsMs : Promise.UNKNOWN;
        isAwaiting = isLater && backfilledUntilMs == Promise.UNKNOWN;
        write(startOf(accountsMs, nodesMs), endOf, horizon);
    }

    /** Writes the claims again after a change of an account; false if the waiter has to plan again. */
    boolean follow(long nodesMs, LongUnaryOperator endOf, Horizon horizon) {
        long accountsMs = startMs(horizon);
        if (accountsMs == Ending.NEVER) {
            return false;
        }
        boolean isLater = isLater(accountsMs, nodesMs, horizon);
        if (backfilledUntilMs == Promise.UNKNOWN
                ? isAwaiting != isLater
                : !isLater || accountsMs != backfilledUntilMs) {
            return false;
        }
        for (Account account : parts.keySet()) {
            if (isAwaiting && account.isAwaitedBefore(waiter, horizon.precedence())) {
                return false;
            }
        }
        write(startOf(accountsMs, nodesMs), endOf, horizon);
        return true;
    }

    private long startOf(long accountsMs, long nodesMs) {
        return isAwaiting ? accountsMs : Math.max(nodesMs, backfilledUntilMs);
    }

    private boolean isBackfilled(long accountsMs) {
        return backfillEndMs != Promise.UNKNOWN && accountsMs < backfillEndMs + JobReservation.LATE_PLAN_MS;
    }

    private boolean isLater(long accountsMs, long nodesMs, Horizon horizon) {
        return accountsMs > Math.max(horizon.nowMs(), nodesMs < Ending.SOME_TIME ? nodesMs : 0)
                && !fitsByEviction(horizon);
    }

    /** A waiter that evicts frees its accounts only as it starts, unless it also needs the end of other work. */
    private boolean fitsByEviction(Horizon horizon) {
        if (horizon.reach() != Horizon.Reach.EVICTABLE) {
            return false;
        }
        int priority = waiter.demands.get(0).lane.reclaim().priority();
        for (Part part : parts.values()) {
            AccountOutlook outlook = horizon.calendar().outlook(part.account.id);
            Usage staying = outlook.live().minus(outlook.evictable(priority));
            if (!part.account.budgetBeside(staying).fits(waiter.isAllAtOnce() ? part.need : part.first)) {
                return false;
            }
        }
        return true;
    }

    void setPrecedence(Precedence precedence) {
        for (Account account : parts.keySet()) {
            Account.Reserved own = account.reservedBy(waiter);
            if (own != null) {
                QuotaClaim claim = own.claim();
                QuotaClaim next = new QuotaClaim(claim.quota(), precedence, claim.amounts(), claim.startMs());
                account.reserve(waiter, own.with(next));
            }
        }
    }

    /** The slot is used up or lost. The claims follow with the next {@link #follow}. */
    void drop(FuturePlan.Slot slot) {
        for (Part part : parts.values()) {
            part.need = part.need.minus(slot.growthOf(part.account.id));
            part.account.onHolderChanged();
        }
    }

    private void write(long startMs, LongUnaryOperator endOf, Horizon horizon) {
        Precedence precedence = horizon.precedence();
        promisedMs = JobReservation.promised(promisedMs, startMs, horizon.nowMs());
        overtakenMs = parts.isEmpty() ? Long.MAX_VALUE : JobReservation.overtaken(promisedMs, startMs, horizon.nowMs());
        long backfillMs = promisedMs == Promise.UNKNOWN ? notBeforeMs() : promisedMs;
        if (backfilledUntilMs != Promise.UNKNOWN) {
            overtakenMs = Math.min(overtakenMs, backfillEndMs + JobReservation.LATE_PLAN_MS); // if work is overdue
        } else if (isAwaiting || parts.isEmpty()) {
            backfillEndMs = Promise.UNKNOWN;
        } else if (backfillMs > horizon.nowMs()) {
            backfillEndMs = Math.max(backfillEndMs, backfillMs);
        }
        for (Part part : parts.values()) {
            Account account = part.account;
            Usage need = part.need;
            Usage ahead = account.reservedBefore(precedence);
            Usage rise = part.afterMs == 0 ? need : riseOf(part, precedence);
            // Only the first holder counts on an end, or two would count on the same.
            Usage claimed = ahead.equals(Usage.NONE) ? beyondAwaited(account, need, horizon) : rise;
            boolean isAwaited = isAwaiting
                    && !account.budgetBeside(account.used().plus(ahead)).fits(need);
            QuotaClaim claim = new QuotaClaim(account.id.claimName(), precedence, claimed, backfillMs);
            account.reserve(
                    waiter, new Account.Reserved(waiter, claim, need, rise, endOf.applyAsLong(startMs), isAwaited));
        }
    }

    /** A waiter whose start is unknown still starts no sooner than the holders that it follows. */
    private long notBeforeMs() {
        long timeMs = nodesNotBeforeMs;
        for (Part part : parts.values()) {
            timeMs = Math.max(timeMs, part.notBeforeMs);
        }
        return timeMs;
    }

    /** Claims add up. After a holder of six licences, a holder of eight therefore claims two. */
    private static Usage riseOf(Part part, Precedence precedence) {
        Usage together = part.need;
        Usage peak = Usage.NONE;
        for (Account.Reserved other : part.account.aheadOf(precedence)) {
            together = other.endMs() > part.afterMs ? together.plus(other.need()) : together;
            peak = peak.plus(other.rise());
        }
        return together.beyond(peak);
    }

    /** What is left of the need without the allocations that end by its start, and that no later job can evict. */
    private Usage beyondAwaited(Account account, Usage need, Horizon horizon) {
        if (promisedMs <= horizon.nowMs()) {
            return need;
        }
        SchedulerConfig.Preemption preemption =
                horizon.calendar().view().config().preemption();
        boolean mayEvict = preemption.isAllowedFor(JobType.BATCH) || preemption.isAllowedFor(JobType.SERVICE);
        int victimMax = mayEvict ? PreemptionSearch.victimPriorityMax(waiter.position.priority()) : Integer.MIN_VALUE;
        Usage left = need;
        int count = 0;
        for (Ending ending : horizon.calendar().outlook(account.id).endings()) {
            if (ending.endMs() > promisedMs || left.equals(Usage.NONE) || ++count > ENDINGS_MAX) {
                break;
            }
            if (ending.priority() > victimMax && !horizon.isOfRival(ending)) {
                left = left.beyond(ending.partOf(account.id));
            }
        }
        return left;
    }

    /** When all accounts have room. Notes which holders ahead the waiter has to follow for that. */
    private long startMs(Horizon horizon) {
        long startMs = horizon.nowMs();
        for (Part part : parts.values()) {
            part.afterMs = 0;
            part.notBeforeMs = Promise.UNKNOWN;
            startMs = Math.max(startMs, startMs(part, horizon));
        }
        return startMs;
    }

    /** A holder ahead counts as if it had its part from now until its planned end, as on a node. */
    private static long startMs(Part part, Horizon horizon) {
        Account account = part.account;
        Usage inUse = account.used().plus(account.reservedBefore(horizon.precedence()));
        if (account.budgetBeside(inUse).fits(part.need)) {
            return horizon.nowMs();
        }
        if (!account.budgetBeside(horizon.lastingWithHolders(account)).fits(part.need)) {
            return Ending.NEVER;
        }
        Iterator<Ending> endings =
                horizon.calendar().outlook(account.id).endings().iterator();
        Iterator<Account.Reserved> holders =
                account.aheadOf(horizon.precedence()).iterator();
        Ending ending = endings.hasNext() ? endings.next() : null;
        Account.Reserved holder = holders.hasNext() ? holders.next() : null;
        for (int count = 0; count < ENDINGS_MAX; count++) {
            long endMs = ending == null ? Ending.NEVER : ending.endMs();
            if (holder != null && holder.endMs() < endMs && horizon.mayFollow(holder.endMs())) {
                endMs = holder.endMs();
                part.afterMs = endMs;
                part.notBeforeMs = holder.startMs();
                inUse = inUse.minus(holder.need());
                holder = holders.hasNext() ? holders.next() : null;
            } else if (ending != null && endMs < Ending.NEVER) {
                inUse = inUse.minus(ending.partOf(account.id));
                ending = endings.hasNext() ? endings.next() : null;
            } else {
                break;
            }
            if (account.budgetBeside(inUse).fits(part.need)) {
                return Math.max(horizon.nowMs() + 1, endMs); // An overdue allocation still has its part.
            }
            if (endMs == Ending.SOME_TIME && holder == null) {
                break;
            }
        }
        return Ending.SOME_TIME;
    }
}
