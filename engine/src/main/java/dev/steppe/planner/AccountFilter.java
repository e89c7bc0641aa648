package dev.steppe.planner;

import dev.steppe.capacity.GroupAmounts;
import dev.steppe.capacity.GroupUsage;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.quota.QuotaBudget;
import dev.steppe.rank.Charge;
import dev.steppe.state.StateView;

/**
 * Keeps the allocations of one group within the quota of their namespace and the limits of the region. Used for one
 * attempt.
 *
 * @param least what one allocation takes from the quota and the limits on any node
 */
record AccountFilter(AccountBudget budget, GroupUsage usage, Charge least, StateView view) {
    /** The filter for one group; {@code hasLimits} is whether the group's limits of the region count. */
    static AccountFilter of(
            AccountBudget budget, TaskGroup group, SchedulerConfig ofPool, boolean hasLimits, StateView view) {
        GroupUsage usage = GroupUsage.of(group, ofPool, view.level());
        NamedAmounts limits = hasLimits ? GroupAmounts.ofLimits(group, view.level()) : NamedAmounts.NONE;
        return new AccountFilter(budget, usage, new Charge(usage.least(), limits), view);
    }

    /** Whether the choice of the node matters: a quota counts the CPU of its cores, and the models of its devices. */
    boolean dependsOnNode() {
        return usage.dependsOnNode() && budget.quota() != null;
    }

    /** False if the cores or devices of this node exceed the quota. */
    boolean admits(int ordinal) {
        QuotaBudget quota = usage.dependsOnNode() ? budget.quota() : null;
        return quota == null || quota.fits(usage.on(view.nodeAt(ordinal).node()));
    }
}
