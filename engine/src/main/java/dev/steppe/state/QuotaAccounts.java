package dev.steppe.state;

import dev.steppe.model.placement.Usage;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Which quota each namespace has, and what the live allocations under each quota use. Derived from the rows, and no
 * part of snapshots or the hash. Immutable in a view; the transaction's instance follows its writes.
 */
public final class QuotaAccounts {
    /** A key-value with this prefix and the name of a namespace holds the name of its quota, as text. */
    public static final String ASSIGNMENT_PREFIX = "quota/namespace/";

    final Map<String, String> quotas; // by namespace; look-up only, never iterated
    final Map<String, Usage> usages; // by quota; look-up only, never iterated

    QuotaAccounts(Map<String, String> quotas, Map<String, Usage> usages) {
        this.quotas = quotas;
        this.usages = usages;
    }

    /** Whether no namespace has a quota. */
    boolean isEmpty() {
        return quotas.isEmpty();
    }

    /** The name of the namespace's quota; null if it has none. */
    @Nullable
    String quotaOf(String namespace) {
        return quotas.get(namespace);
    }

    /** The total usage of the namespaces that have the quota. */
    Usage usageOf(String quota) {
        return usages.getOrDefault(quota, Usage.NONE);
    }
}
