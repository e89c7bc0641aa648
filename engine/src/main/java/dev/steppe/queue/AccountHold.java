package dev.steppe.queue;

import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.JobType;
import dev.steppe.model.placement.Usage;
import dev.steppe.planner.Precedence;
import dev.steppe.planner.Promise;
import dev.steppe.planner.QuotaClaim;
import dev.steppe.rank.preempt.PreemptionSearch;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The part of a {@link Hold} that is on quotas and limits. */
final class AccountHold {
    /** So many ends of an account are read. A start that needs more is not known. */
    private static final int ENDINGS_MAX = 4_096;

    private final Waiter waiter;
    private Map<Account, Usage> needs = Map.of(); // in the order of the waiter's accounts
    private boolean isAwaiting;
    private long promisedMs = Promise.UNKNOWN;
    private long overtakenMs = Long.MAX_VALUE;

    AccountHold(Waiter waiter) {
        this.waiter = waiter;
    }

    /** Whether an account has room only after the nodes. */
    boolean isAwaiting() {
        return isAwaiting;
    }

    /** See {@link Hold#overtaken}. */
    long overtakenMs() {
        return overtakenMs;
    }

    void forgetPromise() {
        promisedMs = Promise.UNKNOWN;
    }

    /** Replaces all claims by those for these slots, whose nodes have room at {@code nodesMs}. */
    void take(List<FuturePlan.Slot> slots, Precedence precedence, long nodesMs, Horizon horizon) {
        Map<Account, Usage> former = needs;
        needs = slots.isEmpty() || waiter.accounts.isEmpty() ? Map.of() : new LinkedHashMap<>();
        for (Account account : slots.isEmpty() ? List.<Account>of() : waiter.accounts) {
            Usage sum = Usage.NONE;
            for (FuturePlan.Slot slot : slots) {
                sum = sum.plus(slot.growthOf(account.id));
            }
            needs.put(account, sum);
        }
        for (Account account : former.keySet()) {
            if (!needs.containsKey(account)) {
                account.reserve(waiter, null);
            }
        }
        long accountsMs = startMs(precedence, horizon);
        isAwaiting = !needs.isEmpty() && isLater(accountsMs, nodesMs, horizon);
        write(precedence, isAwaiting ? accountsMs : nodesMs, horizon);
    }

    /** Writes the claims again after a change of an account; false if the waiter has to plan again. */
    boolean follow(Precedence precedence, long nodesMs, Horizon horizon) {
        long accountsMs = startMs(precedence, horizon);
        if (accountsMs == Ending.NEVER || isAwaiting != isLater(accountsMs, nodesMs, horizon)) {
            return false;
        }
        for (Account account : needs.keySet()) {
            if (isAwaiting && account.isAwaitedBefore(precedence)) {
                return false;
            }
        }
        write(precedence, isAwaiting ? accountsMs : nodesMs, horizon);
        return true;
    }

    /** A waiter that evicts frees its accounts only as it starts. */
    private static boolean isLater(long accountsMs, long nodesMs, Horizon horizon) {
        return horizon.reach() != Horizon.Reach.EVICTABLE
                && accountsMs > Math.max(horizon.nowMs(), nodesMs < Ending.SOME_TIME ? nodesMs : 0);
    }

    void setPrecedence(Precedence precedence) {
        for (Account account : needs.keySet()) {
            Account.Reserved own = account.reservedBy(waiter);
            if (own != null) {
                QuotaClaim claim = own.claim();
                QuotaClaim next = new QuotaClaim(claim.quota(), precedence, claim.amounts(), claim.startMs());
                account.reserve(waiter, new Account.Reserved(waiter, next, own.need(), own.isAwaited()));
            }
        }
    }

    /** The slot is used up or lost. The claims follow with the next {@link #follow}. */
    void drop(FuturePlan.Slot slot) {
        for (Map.Entry<Account, Usage> need : needs.entrySet()) {
            need.setValue(need.getValue().minus(slot.growthOf(need.getKey().id)));
            need.getKey().onHolderChanged();
        }
    }

    private void write(Precedence precedence, long startMs, Horizon horizon) {
        promisedMs = Hold.promised(promisedMs, startMs, horizon.nowMs());
        overtakenMs = needs.isEmpty() ? Long.MAX_VALUE : Hold.overtaken(promisedMs, startMs, horizon.nowMs());
        needs.forEach((account, need) -> {
            Usage ahead = account.reservedBefore(precedence);
            // Only the first holder counts on an end, or two would count on the same.
            Usage claimed = ahead.equals(Usage.NONE) ? beyondAwaited(account, need, horizon) : need;
            boolean isAwaited = isAwaiting
                    && !account.budgetBeside(account.used().plus(ahead)).fits(need);
            QuotaClaim claim = new QuotaClaim(account.id.claimName(), precedence, claimed, promisedMs);
            account.reserve(waiter, new Account.Reserved(waiter, claim, need, isAwaited));
        });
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

    /** When all accounts have room beside the holders ahead. */
    private long startMs(Precedence precedence, Horizon horizon) {
        long startMs = horizon.nowMs();
        for (Map.Entry<Account, Usage> need : needs.entrySet()) {
            Account account = need.getKey();
            startMs = Math.max(startMs, startMs(account, need.getValue(), account.reservedBefore(precedence), horizon));
        }
        return startMs;
    }

    private static long startMs(Account account, Usage need, Usage ahead, Horizon horizon) {
        Usage inUse = account.used().plus(ahead);
        if (account.budgetBeside(inUse).fits(need)) {
            return horizon.nowMs();
        }
        if (!account.budgetBeside(horizon.lasting(account.id).plus(ahead)).fits(need)) {
            return Ending.NEVER;
        }
        int count = 0;
        for (Ending ending : horizon.calendar().outlook(account.id).endings()) {
            if (ending.endMs() >= Ending.SOME_TIME || ++count > ENDINGS_MAX) {
                break;
            }
            inUse = inUse.minus(ending.partOf(account.id));
            if (account.budgetBeside(inUse).fits(need)) {
                return Math.max(horizon.nowMs() + 1, ending.endMs()); // An overdue allocation still has its part.
            }
        }
        return Ending.SOME_TIME;
    }
}
