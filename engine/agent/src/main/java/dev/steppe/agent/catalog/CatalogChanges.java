package dev.steppe.agent.catalog;

import java.util.Set;

/**
 * What one view has changed in the catalog.
 *
 * @param services whose instances differ, and the namespaces whose names or tags do
 */
public record CatalogChanges(Set<ServiceKey> services) {
    public static final CatalogChanges NONE = new CatalogChanges(Set.of());
}
