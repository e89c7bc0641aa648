package dev.steppe.queue;

import dev.steppe.keyvalue.RegionLimits;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.placement.Usage;
import dev.steppe.planner.Claims;
import dev.steppe.planner.Precedence;
import dev.steppe.planner.QuotaClaim;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * What the region's limits have left for waiting jobs: their amounts, less allocations and the grants of jobs ahead. It
 * remembers the shapes that it has kept from a node, which are tried again when it grows. Valid until a limit is
 * written. Owned by {@link JobQueue}.
 */
final class LimitHeadroom {
    private final TreeMap<Waiter, NamedAmounts> grants = new TreeMap<>(Waiter.ORDER);
    private final Map<List<Object>, Demand> refused = new LinkedHashMap<>(); // by lane and shape
    private final Map<String, Long> amounts = new HashMap<>(); // a cache; look-up only
    private NamedAmounts granted = NamedAmounts.NONE;
    private StateView view;
    private long freedIndex;
    private boolean hasGrown;

    LimitHeadroom(StateView view) {
        this.view = view;
    }

    void onView(StateView after) {
        view = after;
    }

    /** The allocation has freed something in the current view. */
    void onFreed(AllocationCursor now) {
        if (now.status().client().isTerminal() && !now.held().limits().isEmpty()) {
            freedIndex = view.index();
            hasGrown = true;
        }
    }

    /** Whether the limits have room for one more allocation of the demand. */
    boolean admits(Demand demand) {
        Waiter waiter = demand.waiter;
        NamedAmounts need = demand.limits();
        if (need.isEmpty() || waiter.replaces()) {
            return true; // What a successor inherits, only the planner knows.
        }
        if (waiter.isAllAtOnce() && waiter.grants.isEmpty()) {
            need = waiter.demands.stream()
                    .map(each -> each.limits().times(each.count))
                    .reduce(NamedAmounts.NONE, NamedAmounts::plus);
        }
        NamedAmounts taken =
                view.limitUsage().plus(grantedBefore(waiter)).plus(grants.getOrDefault(waiter, NamedAmounts.NONE));
        for (int i = 0; i < need.size(); i++) {
            String name = need.nameAt(i);
            if (taken.get(name) + need.amountAt(i)
                    > amounts.computeIfAbsent(name, unused -> RegionLimits.amountOf(view, name))) {
                refuse(demand);
                return false;
            }
        }
        return true;
    }

    private NamedAmounts grantedBefore(Waiter waiter) {
        return grants.tailMap(waiter).values().stream().reduce(granted, NamedAmounts::minus);
    }

    private void refuse(Demand demand) {
        refused.put(List.of(demand.lane, demand.shape), demand);
    }

    /** Like {@link ClaimTable#isNewTo}, for the limits of the demand. */
    boolean isNewTo(Demand demand) {
        Waiter waiter = demand.waiter;
        Claims failedUnder = waiter.failedUnder;
        if (failedUnder == null || demand.limits().isEmpty()) {
            return false;
        }
        refuse(demand);
        return freedIndex > failedUnder.viewIndex()
                || !grantedBefore(waiter).covers(failedUnder.onLimits(waiter.job, waiter.position));
    }

    /** A demand of each shape that was refused, once for each growth. */
    List<Demand> takeRefused() {
        if (!hasGrown) {
            return List.of();
        }
        List<Demand> all = List.copyOf(refused.values());
        refused.clear();
        hasGrown = false;
        return all;
    }

    /** Counts one allocation of the demand as granted; with {@code count} -1, as placed. */
    void grant(Demand demand, int count) {
        if (!demand.limits().isEmpty()) {
            granted = granted.plus(demand.limits().times(count));
            grants.merge(demand.waiter, demand.limits().times(count), NamedAmounts::plus);
        }
    }

    void revokeGrants(Waiter waiter) {
        NamedAmounts revoked = grants.remove(waiter);
        if (revoked != null) {
            granted = granted.minus(revoked);
            hasGrown = true;
        }
    }

    /** {@code others} and the grants, which change only together with the grants of nodes. */
    List<QuotaClaim> claimsWith(List<QuotaClaim> others) {
        if (grants.isEmpty()) {
            return others;
        }
        List<QuotaClaim> all = new ArrayList<>(others);
        grants.forEach((waiter, own) -> all.add(new QuotaClaim(
                QuotaClaim.LIMITS, new Precedence(waiter.job, waiter.position, true, null), Usage.NONE.with(own))));
        return all;
    }
}
