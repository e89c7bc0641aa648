package dev.steppe.queue;

import dev.steppe.keyvalue.Quota;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Usage;
import dev.steppe.model.quota.QuotaBudget;
import dev.steppe.model.quota.QuotaLimit;
import dev.steppe.planner.Claims;
import dev.steppe.planner.QuotaGrant;
import dev.steppe.state.AllocationChanges;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What each quota has left for waiting jobs: its limit, less live allocations and grants. A quota that has kept a
 * demand from a node asks for all nodes to be offered again when its headroom grows. Owned by {@link JobQueue}.
 */
final class QuotaHeadroom {
    private final Map<String, Account> accounts = new TreeMap<>();
    private final Map<Waiter, Usage> grants = new LinkedHashMap<>();
    private StateView view;
    private boolean needsOffers;

    private final class Account {
        private final String name;
        private final QuotaLimit limit;
        private Usage granted = Usage.NONE;
        /** The view in which an allocation under the quota last ended. */
        private long freedIndex;
        /** The view in which its usage last changed, as far as is known. */
        private long changedIndex = view.index();
        /** Whether it may have kept a demand from a node since all nodes were offered. */
        private boolean hasRefused;

        Account(String name) {
            this.name = name;
            limit = Quota.limitOf(view, name);
        }

        QuotaBudget budget() {
            return new QuotaBudget(name, limit, view.quotaUsage(name).plus(granted));
        }

        void onGrowth() {
            needsOffers |= hasRefused;
            hasRefused = false;
        }
    }

    /** Valid until a quota or an assignment is written. */
    QuotaHeadroom(StateView view) {
        this.view = view;
    }

    /** Whether the namespace of the waiter has a quota. */
    boolean limits(Waiter waiter) {
        return view.quotaOf(waiter.job.namespace()) != null;
    }

    /** Returns whether the usage of a quota with waiters may have changed. */
    boolean onView(StateView before, StateView after) {
        view = after;
        if (accounts.isEmpty()) {
            return false;
        }
        boolean hasChanged = false;
        for (AllocationChanges change = new AllocationChanges(before, after); change.next(); ) {
            AllocationCursor now = change.now();
            String quota = after.quotaOf(now.job().namespace());
            Account account = quota == null ? null : accounts.get(quota);
            if (account != null && now.isTerminal() && FreedNodes.hasFreed(change)) {
                account.freedIndex = after.index();
                account.onGrowth();
            }
            if (account != null && !before.quotaUsage(account.name).equals(after.quotaUsage(account.name))) {
                account.changedIndex = after.index();
                hasChanged = true;
            }
        }
        return hasChanged;
    }

    /** Whether all nodes have to be offered; true once for each growth. */
    boolean takeGrowth() {
        boolean hasGrown = needsOffers;
        needsOffers = false;
        return hasGrown;
    }

    /** The part of a node's room that a new allocation of the namespace may take. */
    Size cap(String namespace, Size room) {
        Account account = accountOf(namespace);
        if (account == null) {
            return room;
        }
        QuotaBudget budget = account.budget();
        Size capped = new Size(
                (int) Math.min(room.cpuMhz(), budget.cpuMhzLeft()),
                (int) Math.min(room.memoryMb(), budget.memoryMbLeft()),
                room.diskMb(),
                room.runMs());
        account.hasRefused |= !capped.equals(room);
        return capped;
    }

    /** Whether the quota has room for one more allocation of the demand on {@code node}. */
    boolean admits(Demand demand, Demand.Needs needs, Node node) {
        Account account = accountOf(demand.waiter.job.namespace());
        if (account == null) {
            return true;
        }
        QuotaBudget budget = account.budget();
        if (demand.lane.reclaim().replaced() != null) {
            // Which of its allocations the planner would stop, only the reconciler knows.
            budget.release(liveUsage(demand.waiter));
        }
        boolean fits = budget.shortage(needs.usage().on(node)) == null
                && (!demand.waiter.grants.isEmpty() || budget.shortage(gangUsage(demand.waiter)) == null);
        account.hasRefused |= !fits;
        return fits;
    }

    /** How many allocations of the waiter the quota has room for, each demand taken by itself. */
    int admittedCount(Waiter waiter) {
        return waiter.demands.stream().mapToInt(this::admittedCount).sum();
    }

    /** How many allocations of the demand the quota has room for, whatever it has granted. */
    int admittedCount(Demand demand) {
        Demand.Needs needs = demand.needs;
        Account account = accountOf(demand.waiter.job.namespace());
        if (account == null || needs == null) {
            return demand.count;
        }
        QuotaBudget budget = new QuotaBudget(account.name, account.limit, view.quotaUsage(account.name));
        return budget.shortage(gangUsage(demand.waiter)) == null
                ? budget.fittingCount(needs.usage().least(), demand.count)
                : 0;
    }

    /** Whether the quota may have more for the waiter than when a planner last placed nothing of it. */
    boolean isNewTo(Waiter waiter) {
        Claims failedUnder = waiter.failedUnder;
        Account account = accountOf(waiter.job.namespace());
        if (account == null || failedUnder == null) {
            return false;
        }
        account.hasRefused = true;
        Usage grantedThen = failedUnder.grantedBefore(account.name, waiter.job, waiter.position);
        return account.freedIndex > failedUnder.viewIndex()
                || (!grantedThen.equals(Usage.NONE) && !grantedThen.equals(grantedBefore(waiter, account)));
    }

    private Usage grantedBefore(Waiter waiter, Account account) {
        Usage sum = Usage.NONE;
        for (Map.Entry<Waiter, Usage> grant : grants.entrySet()) {
            Waiter other = grant.getKey();
            if (other.position.isBefore(waiter.position) && account.name.equals(view.quotaOf(other.job.namespace()))) {
                sum = sum.plus(grant.getValue());
            }
        }
        return sum;
    }

    /** Whether the quota lacks room for some allocations of the waiter, and its last planner saw another usage. */
    boolean isNewlyShortFor(Waiter waiter) {
        Account account = Objects.requireNonNull(accountOf(waiter.job.namespace()));
        return waiter.failedIndex < account.changedIndex
                && waiter.demands.stream().anyMatch(demand -> admittedCount(demand) < demand.count);
    }

    /** Counts one allocation of the demand on {@code node} as granted; with {@code count} -1, as placed. */
    void grant(Demand demand, Node node, int count) {
        Account account = accountOf(demand.waiter.job.namespace());
        if (account != null && demand.needs != null) {
            Usage amounts = demand.needs.usage().on(node).times(count);
            account.granted = account.granted.plus(amounts);
            grants.merge(demand.waiter, amounts, Usage::plus);
        }
    }

    void revokeGrants(Waiter waiter) {
        Usage amounts = grants.remove(waiter);
        if (amounts != null && !amounts.equals(Usage.NONE)) {
            Account account = Objects.requireNonNull(accountOf(waiter.job.namespace()));
            account.granted = account.granted.minus(amounts);
            account.onGrowth();
        }
    }

    List<QuotaGrant> snapshot() {
        List<QuotaGrant> all = new ArrayList<>(grants.size());
        grants.forEach((waiter, amounts) -> all.add(new QuotaGrant(
                Objects.requireNonNull(view.quotaOf(waiter.job.namespace())), waiter.job, waiter.position, amounts)));
        return all;
    }

    /** What an all-at-once job that has never run needs in all; nothing for any other job. */
    private Usage gangUsage(Waiter waiter) {
        Usage sum = Usage.NONE;
        if (waiter.demands.get(0).isAllAtOnce() && view.allocationCountOf(waiter.job) == 0) {
            for (Demand demand : waiter.demands) {
                Demand.Needs needs = Objects.requireNonNull(demand.needs);
                sum = sum.plus(needs.usage().least().times(needs.job().type().isOnEveryNode() ? 0 : demand.count));
            }
        }
        return sum;
    }

    private Usage liveUsage(Waiter waiter) {
        Usage sum = Usage.NONE;
        for (AllocationCursor row = view.cursorOfJob(waiter.job); row.next(); ) {
            sum = row.isTerminal() ? sum : sum.plus(Usage.of(row.resources(), row.held()));
        }
        return sum;
    }

    private @Nullable Account accountOf(String namespace) {
        String quota = view.quotaOf(namespace);
        return quota == null ? null : accounts.computeIfAbsent(quota, Account::new);
    }
}
