package dev.steppe.state;

import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.placement.Usage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the {@link QuotaAccounts} of a transaction. A region without quotas counts nothing. When its first namespace
 * gets a quota, all live allocations are read once. From then on the usage of every namespace follows each change, so a
 * namespace gets or loses a quota without another reading. Owned by {@link StateTx}.
 */
final class QuotaLedger {
    private @Nullable Map<String, Usage> byNamespace; // look-up only; null = nothing is counted
    private @Nullable QuotaAccounts accounts; // null = to be summed anew from the namespaces
    private boolean isPublished;

    /** Notes that a key-value was written or removed. */
    void onKey(String key) {
        if (key.startsWith(QuotaAccounts.ASSIGNMENT_PREFIX)) {
            accounts = null;
        }
    }

    /** Whether {@link #onAllocation} has an effect. */
    boolean isCounting() {
        return byNamespace != null;
    }

    /** Counts an allocation that was written; {@code wasLive} is false if it is new. */
    void onAllocation(boolean wasLive, AllocationCursor now) {
        if (byNamespace == null || wasLive != now.isTerminal()) {
            return;
        }
        String namespace = now.job().namespace();
        Usage own = Usage.of(now.resources(), now.held());
        count(byNamespace, namespace, own, wasLive);
        QuotaAccounts current = accounts;
        String quota = current == null ? null : current.quotaOf(namespace);
        if (current == null || quota == null) {
            return;
        }
        if (isPublished) {
            current = new QuotaAccounts(current.quotas, new HashMap<>(current.usages));
            accounts = current;
            isPublished = false;
        }
        count(current.usages, quota, own, wasLive);
    }

    private static void count(Map<String, Usage> usages, String name, Usage own, boolean hasEnded) {
        Usage used = usages.getOrDefault(name, Usage.NONE);
        Usage next = hasEnded ? used.minus(own) : used.plus(own);
        if (next.equals(Usage.NONE)) {
            usages.remove(name);
        } else {
            usages.put(name, next);
        }
    }

    QuotaAccounts accounts(StateTx state) {
        if (accounts != null) {
            return accounts;
        }
        List<KeyValue> assignments = state.keyValues(QuotaAccounts.ASSIGNMENT_PREFIX, "", Integer.MAX_VALUE);
        if (byNamespace == null && !assignments.isEmpty()) {
            byNamespace = new HashMap<>();
            state.forEachLiveAllocation(live -> onAllocation(false, live));
        }
        QuotaAccounts summed = new QuotaAccounts(new HashMap<>(), new HashMap<>());
        for (KeyValue row : assignments) {
            String namespace = row.key().substring(QuotaAccounts.ASSIGNMENT_PREFIX.length());
            String quota = row.value().text();
            summed.quotas.put(namespace, quota);
            count(summed.usages, quota, Objects.requireNonNull(byNamespace).getOrDefault(namespace, Usage.NONE), false);
        }
        accounts = summed;
        isPublished = false;
        return summed;
    }

    /** The accounts, which become immutable because a view keeps them. */
    QuotaAccounts publish(StateTx state) {
        QuotaAccounts current = accounts(state);
        isPublished = true;
        return current;
    }
}
