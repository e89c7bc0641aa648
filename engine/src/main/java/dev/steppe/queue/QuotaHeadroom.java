package dev.steppe.queue;

import dev.steppe.keyvalue.Quota;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Usage;
import dev.steppe.model.quota.QuotaBudget;
import dev.steppe.model.quota.QuotaLimit;
import dev.steppe.planner.Claims;
import dev.steppe.planner.Precedence;
import dev.steppe.planner.QueuePosition;
import dev.steppe.planner.QuotaClaim;
import dev.steppe.rank.preempt.EvictionIndex;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What each quota has left for waiting jobs: its limit, less live allocations and claims. A quota that has kept a
 * demand from a node asks for the nodes to be offered again when its headroom grows. Owned by {@link JobQueue}.
 *
 * <p>While jobs wait for a quota, the end of an allocation under it offers nodes until the room is granted. That takes
 * all nodes if a job fits the quota but no node, or if weights let a later job go first. Waiting writes nothing to the
 * log.
 */
final class QuotaHeadroom {
    private final Map<String, Account> accounts = new TreeMap<>();
    private final EvictionIndex evictions;
    private final boolean hasShares;
    private StateView view;
    private boolean needsOffers;
    private @Nullable List<QuotaClaim> snapshot; // null after a change

    private final class Account {
        private final String name;
        private final QuotaLimit limit;
        private final Map<Waiter, QuotaClaim> reserved = new LinkedHashMap<>();
        /** The claims that count for a job, by namespace and position; valid until a claim or the view changes. */
        private final Map<List<Object>, Usage> claimed = new HashMap<>(); // look-up only

        private final Map<Waiter, QuotaClaim> grants = new TreeMap<>(Waiter.ORDER.reversed());
        private Usage granted = Usage.NONE;
        /** The view in which an allocation under the quota last ended. */
        private long freedIndex;
        /** The view in which its usage last changed, as far as is known. */
        private long changedIndex = view.index();
        /** Whether it may have kept a demand from a node since it last grew. */
        private boolean hasRefused;

        Account(String name) {
            this.name = name;
            limit = Quota.limitOf(view, name);
        }

        QuotaBudget budget(Usage taken) {
            return new QuotaBudget(name, limit, view.quotaUsage(name).plus(taken));
        }

        /** Less the claims that hold against the job at {@code position}, and its own grants. */
        QuotaBudget budget(String namespace, QueuePosition position) {
            Usage ahead = claimed.computeIfAbsent(List.of(namespace, position), unused -> {
                Usage sum = grants.values().stream()
                        .takeWhile(grant -> position.isBefore(grant.precedence().position()))
                        .filter(grant -> !grant.precedence().binds(namespace, position))
                        .map(grant -> grant.amounts().times(-1))
                        .reduce(granted, Usage::plus);
                for (QuotaClaim claim : reserved.values()) {
                    sum = claim.precedence().binds(namespace, position) ? sum.plus(claim.amounts()) : sum;
                }
                return sum;
            });
            return budget(Usage.NONE).behind(ahead, /* isBatch= */ false);
        }

        void onClaim() {
            claimed.clear();
            snapshot = null;
        }

        void onGrowth() {
            needsOffers |= hasRefused;
            hasRefused = false;
        }
    }

    /** Valid until a quota or an assignment is written. */
    QuotaHeadroom(StateView view, boolean hasShares, EvictionIndex evictions) {
        this.evictions = evictions;
        this.hasShares = hasShares;
        this.view = view;
    }

    /** Whether the namespace of the waiter has a quota. */
    boolean limits(Waiter waiter) {
        return view.quotaOf(waiter.job.namespace()) != null;
    }

    void onView(StateView after) {
        view = after;
        accounts.values().forEach(account -> account.claimed.clear());
    }

    /** The allocation has changed since {@code before}. */
    void onChange(AllocationCursor now, boolean hasFreed, StateView before) {
        Account account = accounts.isEmpty() ? null : accountOf(now.job().namespace());
        if (account != null && hasFreed) {
            account.freedIndex = view.index();
            account.onGrowth();
        }
        if (account != null && !before.quotaUsage(account.name).equals(view.quotaUsage(account.name))) {
            account.changedIndex = view.index();
        }
    }

    /** Whether nodes have to be offered; true once for each growth. */
    boolean takeGrowth() {
        boolean hasGrown = needsOffers;
        needsOffers = false;
        return hasGrown;
    }

    /** Whether the quota and the claims on it leave this much to a job of the namespace at {@code position}. */
    boolean isUnclaimed(String namespace, ReclaimRule reclaim, QueuePosition position, Size amounts) {
        Account account = reclaim.isNone() ? accountOf(namespace) : null;
        if (account == null) {
            return true;
        }
        QuotaBudget budget = account.budget(namespace, position);
        boolean fits = amounts.cpuMhz() <= budget.cpuMhzLeft() && amounts.memoryMb() <= budget.memoryMbLeft();
        account.hasRefused |= !fits;
        return fits;
    }

    /** Whether the quota has room for one more allocation of the demand on {@code node}; null = at best. */
    boolean admits(Demand demand, @Nullable Node node) {
        Account account = accountOf(demand.waiter.job.namespace());
        if (account == null || demand.needs == null) {
            return true;
        }
        Usage need = node == null ? demand.leastUsage() : demand.needs.usage().on(node);
        QuotaBudget budget = account.budget(demand.waiter.job.namespace(), demand.waiter.position);
        if (demand.waiter.replaces()) {
            // Which of its allocations the planner would stop, only the reconciler knows.
            budget.release(view.cursorOfJob(demand.waiter.job).liveUsage(row -> true));
        }
        int priority = demand.lane.reclaim().priority();
        Waiter waiter = demand.waiter;
        boolean needsAll = waiter.isAllAtOnce() && !waiter.replaces() && waiter.grants.isEmpty();
        Predicate<Usage> isEnough = freed -> budget.shortageWithout(freed, need) == null
                && (!needsAll || budget.shortageWithout(freed, waiter.usage()) == null);
        boolean fits = isEnough.test(Usage.NONE);
        if (!fits && priority != 0 && budget.mayEvictFor(need)) {
            fits = isEnough.test(evictions.evictableUsage(view, account.name, priority, isEnough));
        }
        account.hasRefused |= !fits;
        return fits;
    }

    /** Like {@link ClaimTable#isNewTo}, for the quota of the waiter. */
    boolean isNewTo(Waiter waiter, boolean mayRetry) {
        Claims failedUnder = waiter.failedUnder;
        Account account = accountOf(waiter.job.namespace());
        if (account == null || failedUnder == null) {
            return false;
        }
        account.hasRefused = true;
        Usage claimedThen = failedUnder.onQuota(account.name, waiter.job, waiter.position);
        return account.freedIndex > failedUnder.viewIndex()
                || (mayRetry
                        && Objects.requireNonNull(waiter.shortfall).lacksQuota()
                        && !claimedThen.equals(Usage.NONE)
                        && !claimedThen.equals(
                                QuotaClaim.against(waiter.job, waiter.position, account.name, snapshot())));
    }

    /** With shares grants hold against each other, so waiters that have failed must try again one at a time. */
    boolean isContended(Waiter waiter) {
        Account account = hasShares && waiter.failedUnder != null ? accountOf(waiter.job.namespace()) : null;
        return account != null
                && account.grants.values().stream()
                        .anyMatch(grant -> grant.precedence().binds(waiter.job, waiter.position));
    }

    /** Whether the quota lacks room for some allocations of the waiter, and its last planner saw another usage. */
    boolean isNewlyShortFor(Waiter waiter) {
        Account account = Objects.requireNonNull(accountOf(waiter.job.namespace()));
        QuotaBudget budget = account.budget(Usage.NONE);
        return waiter.failedIndex < account.changedIndex
                && waiter.demands.stream().anyMatch(demand -> budget.shortage(demand.usage()) != null);
    }

    /** Counts one allocation of the demand on {@code node} as granted; with {@code count} -1, as placed. */
    void grant(Demand demand, Node node, int count) {
        Waiter waiter = demand.waiter;
        Account account = accountOf(waiter.job.namespace());
        if (account != null && demand.needs != null) {
            Usage amounts = demand.needs.usage().on(node).times(count);
            account.granted = account.granted.plus(amounts);
            QuotaClaim before = account.grants.get(waiter);
            // The queue has granted by shares, so no namespace may take from another.
            Precedence precedence =
                    new Precedence(waiter.job, waiter.position, true, hasShares ? Collections.emptySortedSet() : null);
            Usage sum = before == null ? amounts : amounts.plus(before.amounts());
            account.grants.put(waiter, new QuotaClaim(account.name, precedence, sum));
            account.onClaim();
        }
    }

    void revokeGrants(Waiter waiter) {
        Account account = accountOf(waiter.job.namespace());
        QuotaClaim claim = account == null ? null : account.grants.remove(waiter);
        if (account != null && claim != null) {
            account.granted = account.granted.minus(claim.amounts());
            account.onGrowth();
            account.onClaim();
        }
    }

    /** Sets what the waiter holds of its quota, if it has one. */
    void reserve(Waiter waiter, Precedence precedence, Usage amounts) {
        Account account = accountOf(waiter.job.namespace());
        if (account == null) {
            return;
        }
        QuotaClaim claim = amounts.equals(Usage.NONE) ? null : new QuotaClaim(account.name, precedence, amounts);
        QuotaClaim before = claim == null ? account.reserved.remove(waiter) : account.reserved.put(waiter, claim);
        if (!Objects.equals(before, claim)) {
            account.onGrowth();
            account.onClaim();
        }
    }

    /** What the reservations of jobs ahead leave of the waiter's quota; null if it has none. */
    @Nullable
    QuotaBudget leftFor(Waiter waiter) {
        Account account = accountOf(waiter.job.namespace());
        return account == null ? null : account.budget(reservedBefore(waiter));
    }

    /** What the jobs ahead of the waiter have reserved of its quota. */
    Usage reservedBefore(Waiter waiter) {
        Account account = accountOf(waiter.job.namespace());
        return account == null
                ? Usage.NONE
                : account.reserved.values().stream()
                        .filter(claim -> claim.precedence().isAheadOf(waiter.job, waiter.position))
                        .map(QuotaClaim::amounts)
                        .reduce(Usage.NONE, Usage::plus);
    }

    /** Whether {@link #snapshot} may differ from the last one. */
    boolean hasChanged() {
        return snapshot == null;
    }

    /** All claims; never written again. */
    List<QuotaClaim> snapshot() {
        if (snapshot == null) {
            List<QuotaClaim> all = new ArrayList<>();
            accounts.values().forEach(account -> all.addAll(account.grants.values()));
            accounts.values().forEach(account -> all.addAll(account.reserved.values()));
            snapshot = all;
        }
        return snapshot;
    }

    private @Nullable Account accountOf(String namespace) {
        String quota = view.quotaOf(namespace);
        return quota == null ? null : accounts.computeIfAbsent(quota, Account::new);
    }
}
