package dev.steppe.rank;

import dev.steppe.model.job.NamedAmounts;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The accounts that lack room for an allocation. Its victims are chosen among their holders.
 *
 * @param quota null if the quota has room, or there is none
 * @param amounts the named amounts that the quota lacks
 * @param limits the limits of the region that lack room
 */
public record AccountScope(@Nullable String quota, List<String> amounts, List<String> limits) {
    /** Takes ordered copies. */
    public AccountScope {
        amounts = List.copyOf(amounts);
        limits = List.copyOf(limits);
    }

    /** The scope of a quota alone. */
    public static AccountScope ofQuota(String quota) {
        return new AccountScope(quota, List.of(), List.of());
    }

    /** The scope of one limit alone. */
    public static AccountScope ofLimit(String limit) {
        return new AccountScope(null, List.of(), List.of(limit));
    }

    /** Whether no account lacks room. */
    public boolean isEmpty() {
        return quota == null && limits.isEmpty();
    }

    /** Whether the eviction of {@code live} gives something back to one of the accounts. */
    public boolean gainsBy(AllocationCursor live, StateView view) {
        return Charge.freesQuota(live.job().namespace(), quota, view)
                || (!limits.isEmpty() && sum(Charge.limitsFreedBy(live.held(), live.nodeId(), view), limits) > 0);
    }

    /** How much {@code freed} has of the named amounts and limits that are lacking. */
    public long lackedIn(Charge freed) {
        return sum(freed.ofQuota().amounts(), amounts) + sum(freed.ofLimits(), limits);
    }

    private static long sum(NamedAmounts all, List<String> names) {
        long sum = 0;
        for (int i = 0; i < names.size(); i++) {
            sum += all.get(names.get(i));
        }
        return sum;
    }
}
