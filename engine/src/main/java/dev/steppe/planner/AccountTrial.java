package dev.steppe.planner;

import dev.steppe.keyvalue.Quota;
import dev.steppe.keyvalue.RegionLimits;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.placement.Allocation;
import dev.steppe.rank.AccountScope;
import dev.steppe.rank.Charge;
import dev.steppe.state.StateView;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Tries new allocations of one job against its quota and the limits of the region, by the planner's rules. It
 * complements a {@link PlacementTrial}, whose moves change no account. It preempts nothing. Used by one thread.
 */
public final class AccountTrial {
    private final StateView view;
    private final SchedulerConfig ofPool;
    private final AccountBudget budget;
    private final SortedSet<String> lacking = new TreeSet<>();

    /** A trial in which no allocation is charged yet. */
    public AccountTrial(JobVersion job, StateView view) {
        this.view = view;
        ofPool = view.config().in(view.pool(job.spec().nodePool()));
        budget = new AccountBudget(
                view, Quota.budgetOf(view, job.key().namespace()), name -> RegionLimits.budgetOf(view, name));
    }

    /** Whether the accounts have room for one more allocation of the group. */
    public boolean admits(TaskGroup group) {
        AccountScope scope = budget.lacking(chargeOf(group));
        if (scope.quota() != null) {
            lacking.add("quota " + scope.quota());
        }
        scope.limits().forEach(name -> lacking.add("limit " + name));
        return scope.isEmpty();
    }

    /** Counts one more allocation of the group. */
    public void take(TaskGroup group) {
        budget.take(chargeOf(group));
    }

    /** Releases the charge of a live allocation of the job, as its replacement would. */
    public void stop(Allocation live) {
        budget.stop(live, /* isLost= */ false);
    }

    /** Releases the charges of these live allocations, which may belong to any job. */
    public void end(List<Allocation> others) {
        budget.release(budget.freedBy(others));
    }

    /** The accounts that have refused an allocation, such as {@code limit licence}. */
    public SortedSet<String> lacking() {
        return Collections.unmodifiableSortedSet(lacking);
    }

    private Charge chargeOf(TaskGroup group) {
        return AccountFilter.of(budget, group, ofPool, view.follows(ApplyRule.AMOUNTS_HAVE_NAMES), view)
                .least();
    }
}
