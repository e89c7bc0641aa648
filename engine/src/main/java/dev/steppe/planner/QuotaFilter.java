package dev.steppe.planner;

import dev.steppe.capacity.GroupUsage;
import dev.steppe.model.placement.QuotaShortage;
import dev.steppe.model.quota.QuotaBudget;
import dev.steppe.state.StateView;
import org.jspecify.annotations.Nullable;

/** Keeps the allocations of one group within the quota of their namespace. Used for one attempt. */
record QuotaFilter(QuotaBudget budget, GroupUsage usage, StateView view) {
    /** Why no node can take the next allocation; null if one may. */
    @Nullable
    QuotaShortage shortage() {
        return budget.shortage(usage.least());
    }

    /** Why the cores or devices of this node exceed the quota; null if they do not. */
    @Nullable
    QuotaShortage shortageOn(int ordinal) {
        return usage.dependsOnNode()
                ? budget.shortage(usage.on(view.nodeAt(ordinal).node()))
                : null;
    }
}
