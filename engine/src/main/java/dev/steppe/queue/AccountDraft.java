package dev.steppe.queue;

import dev.steppe.claim.Precedence;
import dev.steppe.claim.Promise;
import dev.steppe.claim.QuotaClaim;
import dev.steppe.model.placement.Usage;
import dev.steppe.queue.FuturePlan.Slot;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.LongUnaryOperator;

/** The part of a {@link BookingDraft} that is on quotas and limits. Used once. */
final class AccountDraft {
    /** So many ends of an account are read. A start that needs more is not known. */
    private static final int ENDINGS_MAX = 4_096;

    private final Horizon horizon;
    private final Waiter waiter;
    private final AccountBooking before;
    private final List<Part> parts = new ArrayList<>(0);
    /** When all accounts have room. */
    private long accountsMs;

    private long expiryMs = Long.MAX_VALUE;

    /** What the holder needs of one account. */
    private static final class Part {
        private final Account account;
        private final Usage need;
        /** What its first slot needs. */
        private final Usage first;
        /** The holder starts after the holders ahead that end by this time; 0 = none. */
        private long afterMs;
        /** Until when the last holder that it follows lets others backfill. */
        private long notBeforeMs = Promise.UNKNOWN;

        Part(Account account, Usage need, Usage first) {
            this.account = account;
            this.need = need;
            this.first = first;
        }
    }

    /**
     * Creates the draft for the slots of {@code nodes}. If {@code before} has claims, they cover these slots and the
     * {@code dropped} slots.
     */
    AccountDraft(Horizon horizon, AccountBooking before, List<NodeBooking> nodes, List<Slot> dropped) {
        this.horizon = horizon;
        this.before = before;
        waiter = horizon.waiter();
        accountsMs = horizon.nowMs();
        for (int i = 0; i < waiter.accounts.size() && !nodes.isEmpty(); i++) {
            Account account = waiter.accounts.get(i);
            Usage need = Usage.NONE;
            if (before.parts().isEmpty()) {
                for (NodeBooking node : nodes) {
                    need = need.plus(growthOf(node.slots(), account));
                }
            } else {
                need = before.parts().get(i).need().minus(growthOf(dropped, account));
            }
            Part part =
                    new Part(account, need, nodes.getFirst().slots().getFirst().growthOf(account.id));
            parts.add(part);
            long soonestMs = startMs(part);
            long retriesEndMs = horizon.retriesEndMs(account, need);
            part.notBeforeMs = soonestMs < retriesEndMs ? Math.max(part.notBeforeMs, soonestMs) : part.notBeforeMs;
            accountsMs = Math.max(accountsMs, Math.max(soonestMs, retriesEndMs));
        }
    }

    private static Usage growthOf(List<Slot> slots, Account account) {
        Usage sum = Usage.NONE;
        for (Slot slot : slots) {
            sum = sum.plus(slot.growthOf(account.id));
        }
        return sum;
    }

    /** Whether an account will never have room for the slots. */
    boolean hasNoStart() {
        return accountsMs == Ending.NEVER;
    }

    /** Whether work without a time limit is in the way. */
    boolean isUnknown() {
        return accountsMs >= Ending.SOME_TIME;
    }

    /** See {@link Booking.Times#expiryMs}; after {@link #book}. */
    long expiryMs() {
        return expiryMs;
    }

    /** See {@link PlanningBudget}. */
    long units() {
        long units = 0;
        for (Part part : parts) {
            units += 5L * BookingDraft.UNITS_PER_CLAIM
                    + horizon.reserved().of(part.account).all().size();
        }
        return units;
    }

    /**
     * The claims of a holder whose nodes have room at {@code nodesMs}.
     *
     * @param nodesNotBeforeMs until when its nodes let others backfill while that time is unknown
     * @param windowMs see {@link Booking.Times#windowMs}
     * @param endOf when the holder ends if it starts at a time
     */
    AccountBooking book(long nodesMs, long nodesNotBeforeMs, long windowMs, LongUnaryOperator endOf) {
        if (parts.isEmpty()) {
            return AccountBooking.NONE;
        }
        long nowMs = horizon.nowMs();
        boolean isLater = accountsMs > Math.max(nowMs, nodesMs < Ending.SOME_TIME ? nodesMs : 0) && !fitsByEviction();
        long backfillEndMs = before.backfillEndMs();
        boolean isBackfilled =
                isLater && backfillEndMs != Promise.UNKNOWN && accountsMs < backfillEndMs + BookingDraft.LATE_PLAN_MS;
        boolean isAwaiting = isLater && !isBackfilled;
        long startMs = isLater ? accountsMs : nodesMs;
        long promisedMs = BookingDraft.promised(before.promisedMs(), startMs, nowMs);
        expiryMs = BookingDraft.overtaken(promisedMs, startMs, nowMs);

        // A holder whose start is unknown still starts no sooner than the holders that it follows.
        long backfillMs = promisedMs == Promise.UNKNOWN ? nodesNotBeforeMs : promisedMs;
        for (Part part : parts) {
            backfillMs = promisedMs == Promise.UNKNOWN ? Math.max(backfillMs, part.notBeforeMs) : backfillMs;
        }
        backfillMs = promisedMs == Promise.UNKNOWN ? Math.max(backfillMs, windowMs) : backfillMs;
        if (isBackfilled) {
            expiryMs = Math.min(expiryMs, backfillEndMs + BookingDraft.LATE_PLAN_MS); // if work is overdue
        } else if (isAwaiting) {
            backfillEndMs = Promise.UNKNOWN;
        } else if (backfillMs > nowMs) {
            backfillEndMs = Math.max(backfillEndMs, backfillMs);
        }

        Precedence precedence = horizon.precedence();
        List<AccountBooking.Part> claims = new ArrayList<>(parts.size());
        for (Part part : parts) {
            Account account = part.account;
            Usage need = part.need;
            Usage ahead = horizon.needAhead(account);
            Usage rise = part.afterMs == 0 ? need : riseOf(part);
            // Only the first holder counts on an end, or two would count on the same.
            Usage claimed = ahead.equals(Usage.NONE) ? beyondAwaited(account, need, promisedMs) : rise;
            boolean isAwaited = isAwaiting
                    && !account.budgetBeside(account.used().plus(ahead)).fits(need);
            QuotaClaim claim = new QuotaClaim(account.id.claimName(), precedence, claimed, backfillMs);
            claims.add(new AccountBooking.Part(claim, need, rise, endOf.applyAsLong(startMs), isAwaited));
        }
        return new AccountBooking(
                claims, isAwaiting, promisedMs, backfillEndMs, isBackfilled ? accountsMs : Promise.UNKNOWN);
    }

    /** A waiter that evicts frees its accounts only as it starts, unless it also needs the end of other work. */
    private boolean fitsByEviction() {
        if (horizon.reach() != Horizon.Reach.EVICTABLE) {
            return false;
        }
        int priority = waiter.demands.get(0).lane.reclaim().priority();
        for (Part part : parts) {
            AccountOutlook outlook = horizon.calendar().outlook(part.account.id);
            Usage staying = outlook.live().minus(outlook.evictable(priority));
            if (!part.account.budgetBeside(staying).fits(waiter.isAllAtOnce() ? part.need : part.first)) {
                return false;
            }
        }
        return true;
    }

    /** Claims add up. After a holder of six licences, a holder of eight therefore claims two. */
    private Usage riseOf(Part part) {
        Usage together = part.need;
        Usage peak = Usage.NONE;
        for (Account.Reserved other : horizon.holdersAhead(part.account)) {
            together = other.endMs() > part.afterMs ? together.plus(other.need()) : together;
            peak = peak.plus(other.rise());
        }
        return together.beyond(peak);
    }

    /** What is left of the need without the allocations that end by its start, and that no later job can evict. */
    private Usage beyondAwaited(Account account, Usage need, long promisedMs) {
        if (promisedMs <= horizon.nowMs()) {
            return need;
        }
        Usage left = need;
        int count = 0;
        for (Ending ending : horizon.calendar().outlook(account.id).endings()) {
            if (ending.endMs() > promisedMs || left.equals(Usage.NONE) || ++count > ENDINGS_MAX) {
                break;
            }
            if (!horizon.mayGoToAnother(ending)) {
                left = left.beyond(ending.partOf(account.id));
            }
        }
        return left;
    }

    /** A holder ahead counts as if it had its part from now until its planned end, as on a node. */
    private long startMs(Part part) {
        Account account = part.account;
        Usage inUse = account.used().plus(horizon.needAhead(account));
        if (account.budgetBeside(inUse).fits(part.need)) {
            return horizon.nowMs();
        }
        if (!account.budgetBeside(horizon.lastingWithHolders(account)).fits(part.need)) {
            return Ending.NEVER;
        }
        Iterator<Ending> endings =
                horizon.calendar().outlook(account.id).endings().iterator();
        Iterator<Account.Reserved> holders = horizon.holdersAhead(account).iterator();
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
