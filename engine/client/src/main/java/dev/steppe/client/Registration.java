package dev.steppe.client;

import dev.steppe.base.Api;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * An instance of a service, as a client reports it for the catalog of its region.
 *
 * @param id unique in the region
 * @param address empty for a service without a port or address
 * @param port 0 = none
 * @param health {@code passing}, {@code warning}, {@code critical} or {@code pending}
 * @param outlastsStop whether it stays listed when the servers stop the allocation, until the client removes it
 */
@Api
public record Registration(
        String id,
        String name,
        String address,
        int port,
        List<String> tags,
        SortedMap<String, String> meta,
        String health,
        boolean outlastsStop) {
    /** Begins every id, and is followed by the allocation's. */
    public static final String ID_PREFIX = "_nomad-task-";

    /** Takes copies. */
    public Registration {
        tags = List.copyOf(tags);
        meta = Collections.unmodifiableSortedMap(new TreeMap<>(meta));
    }
}
