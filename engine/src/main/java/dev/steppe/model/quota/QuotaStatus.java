package dev.steppe.model.quota;

import dev.steppe.model.placement.Usage;
import java.util.List;

/**
 * A quota and its use in one region.
 *
 * @param namespaces the namespaces that share the quota, ordered
 * @param used what their live allocations use; may exceed the limit if the limit was lowered
 */
public record QuotaStatus(String name, QuotaLimit limit, List<String> namespaces, Usage used) {
    /** Takes an ordered copy. */
    public QuotaStatus {
        namespaces = List.copyOf(namespaces);
    }
}
