package dev.steppe.queue;

import dev.steppe.claim.NodeAmounts;
import dev.steppe.claim.QuotaClaim;
import dev.steppe.keyvalue.Quota;
import dev.steppe.keyvalue.RegionLimits;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.placement.Usage;
import dev.steppe.model.quota.QuotaBudget;
import dev.steppe.model.quota.QuotaLimit;
import dev.steppe.planner.Shortfall;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Something that allocations draw on wherever they run: a quota, or one limit of the region. This is the only place in
 * the queue that tells the two apart.
 */
record AccountId(boolean isLimit, String name) {
    /** The accounts of an allocation of this namespace that needs {@code limits}. */
    static List<AccountId> of(String namespace, NamedAmounts limits, StateView view) {
        String quota = view.quotaOf(namespace);
        if (quota == null && limits.isEmpty()) {
            return List.of();
        }
        List<AccountId> all = new ArrayList<>(1 + limits.size());
        if (quota != null) {
            all.add(new AccountId(false, quota));
        }
        for (int i = 0; i < limits.size(); i++) {
            all.add(new AccountId(true, limits.nameAt(i)));
        }
        return Collections.unmodifiableList(all);
    }

    /** Whether allocations of the namespace can draw on it. */
    boolean isOpenTo(String namespace, StateView view) {
        return isLimit || name.equals(view.quotaOf(namespace));
    }

    boolean isUsedBy(AllocationCursor row, StateView view) {
        return isLimit ? row.held().limits().get(name) > 0 : isOpenTo(row.job().namespace(), view);
    }

    /** The part of this account that an allocation with this usage and these limits uses. */
    Usage partOf(Usage usage, NamedAmounts limits) {
        if (!isLimit) {
            return usage;
        }
        boolean isOnlyLimit = limits.size() == 1 && limits.nameAt(0).equals(name);
        return isOnlyLimit ? Usage.NONE.with(limits) : RegionLimits.usageOf(name, limits.get(name));
    }

    /** The least that an allocation of this account takes from it. */
    Usage leastNeed() {
        return isLimit ? RegionLimits.usageOf(name, 1) : Usage.NONE;
    }

    /** False only if the budget lacks room for every allocation of at least this size. */
    boolean mayHaveRoomFor(Size least, QuotaBudget budget) {
        NodeAmounts amounts = least.amounts();
        int count = least.count();
        return isLimit
                ? budget.mayHaveRoomFor(0, 0, least.limits(), count)
                : budget.mayHaveRoomFor(amounts.cpuMhz(), amounts.memoryMb(), amounts.named(), count)
                        && budget.mayHaveDevicesFor(least.devices(), count);
    }

    QuotaLimit limitIn(StateView view) {
        return isLimit ? RegionLimits.limitOf(view, name) : Quota.limitOf(view, name);
    }

    /** A limit is also used by allocations that were stopped, and have not ended yet. */
    Usage usageIn(StateView view) {
        return isLimit ? partOf(Usage.NONE, view.limitUsage()) : view.quotaUsage(name);
    }

    /** Whether preemption can make room in it. */
    boolean isEvictableIn(StateView view) {
        return view.follows(isLimit ? ApplyRule.EVICTS_FOR_LIMITS : ApplyRule.EVICTIONS_FREE_AT_ONCE);
    }

    /** Whether it may have been in the way of the attempt that ended with this shortfall. */
    boolean mayHaveCaused(Shortfall shortfall) {
        return isLimit || shortfall.lacksQuota();
    }

    /** The {@link QuotaClaim#quota} of its claims. */
    String claimName() {
        return isLimit ? QuotaClaim.LIMITS : name;
    }
}
