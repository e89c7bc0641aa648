package dev.steppe.agent.catalog;

import dev.steppe.agent.object.ApiService;
import java.util.List;

/**
 * A service at one moment. Immutable.
 *
 * @param index no earlier than its last change
 * @param instances ordered by id; empty if the service does not exist
 * @param tags of all instances, sorted
 */
public record CatalogService(ServiceKey key, long index, List<ApiService> instances, List<String> tags) {}
