package dev.steppe.agent.catalog;

import dev.steppe.agent.object.ApiEvent;
import java.util.List;
import java.util.Set;

/**
 * What one view has changed in the catalog.
 *
 * @param services whose instances differ, and the namespaces whose names or tags do
 * @param events one for each instance that came, changed or went
 */
public record CatalogChanges(Set<ServiceKey> services, List<ApiEvent> events) {
    public static final CatalogChanges NONE = new CatalogChanges(Set.of(), List.of());
}
