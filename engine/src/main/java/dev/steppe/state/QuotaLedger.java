package dev.steppe.state;

import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.placement.Usage;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the {@link QuotaAccounts} of a transaction. They are summed anew from all live allocations after a namespace
 * got or lost a quota, and otherwise follow each change. Owned by {@link StateTx}.
 */
final class QuotaLedger {
    private @Nullable QuotaAccounts accounts; // null = to be summed anew
    private boolean isPublished;

    /** A key-value was written or removed. */
    void onKey(String key) {
        if (key.startsWith(QuotaAccounts.ASSIGNMENT_PREFIX)) {
            accounts = null;
        }
    }

    /** Whether {@link #onAllocation} has an effect. */
    boolean isCounting() {
        return accounts != null && !accounts.isEmpty();
    }

    /** An allocation was written; {@code wasLive} is false if it is new. */
    void onAllocation(boolean wasLive, AllocationCursor now) {
        QuotaAccounts current = accounts;
        if (current == null || current.isEmpty()) {
            return;
        }
        String quota = current.quotaOf(now.job().namespace());
        if (quota == null || wasLive != now.isTerminal()) {
            return;
        }
        if (isPublished) {
            current = new QuotaAccounts(current.quotas, new HashMap<>(current.usages));
            accounts = current;
            isPublished = false;
        }
        Usage used = current.usageOf(quota);
        Usage own = Usage.of(now.resources(), now.held());
        current.usages.put(quota, wasLive ? used.minus(own) : used.plus(own));
    }

    QuotaAccounts accounts(StateTx state) {
        QuotaAccounts current = accounts;
        if (current != null) {
            return current;
        }
        Map<String, String> quotas = new HashMap<>();
        for (KeyValue row : state.keyValues(QuotaAccounts.ASSIGNMENT_PREFIX, "", Integer.MAX_VALUE)) {
            quotas.put(
                    row.key().substring(QuotaAccounts.ASSIGNMENT_PREFIX.length()),
                    row.value().text());
        }
        current = new QuotaAccounts(quotas, new HashMap<>());
        accounts = current;
        isPublished = false;
        if (!quotas.isEmpty()) {
            state.forEachLiveAllocation(live -> onAllocation(false, live));
        }
        return current;
    }

    /** The accounts, which become immutable because a view keeps them. */
    QuotaAccounts publish(StateTx state) {
        QuotaAccounts current = accounts(state);
        isPublished = true;
        return current;
    }
}
