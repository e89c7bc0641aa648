package dev.steppe.model.quota;

import dev.steppe.model.placement.Usage;
import java.util.List;

/**
 * A quota and its use in one region.
 *
 * @param namespaces those that share it, ordered
 * @param used by their live allocations; above the limit if that was lowered
 */
public record QuotaStatus(String name, QuotaLimit limit, List<String> namespaces, Usage used) {
    /** Takes an ordered copy. */
    public QuotaStatus {
        namespaces = List.copyOf(namespaces);
    }
}
