package dev.steppe.client;

import dev.steppe.base.Api;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * An instance of a service, as a client reports it for the catalog of its region.
 *
 * @param id unique in the region
 * @param address empty for a service without a port or address
 * @param port 0 = none
 * @param health {@code passing}, {@code warning}, {@code critical} or {@code pending}
 * @param outlastsStop whether it stays listed when the servers stop the allocation, until the client removes it
 * @param promoted what a canary shows from its promotion on; null if that changes nothing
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
        boolean outlastsStop,
        @Nullable Promoted promoted) {
    /** Begins every id, and is followed by the allocation's. */
    public static final String ID_PREFIX = "_nomad-task-";

    /**
     * The tags and the meta after a promotion. Servers apply them at once: they stop the old allocations before the
     * client could report, and a balancer would find no instance meanwhile.
     */
    @Api
    public record Promoted(List<String> tags, SortedMap<String, String> meta) {
        /** Takes copies. */
        public Promoted {
            tags = List.copyOf(tags);
            meta = Collections.unmodifiableSortedMap(new TreeMap<>(meta));
        }
    }

    /** Takes copies. */
    public Registration {
        tags = List.copyOf(tags);
        meta = Collections.unmodifiableSortedMap(new TreeMap<>(meta));
    }

    /** Creates the registration of an instance that no promotion changes. */
    public Registration(
            String id,
            String name,
            String address,
            int port,
            List<String> tags,
            SortedMap<String, String> meta,
            String health,
            boolean outlastsStop) {
        this(id, name, address, port, tags, meta, health, outlastsStop, null);
    }

    Registration withoutPromoted() {
        return new Registration(id, name, address, port, tags, meta, health, outlastsStop);
    }

    /** As it is listed once its allocation is no canary. */
    public Registration afterPromotion() {
        return promoted == null
                ? this
                : new Registration(id, name, address, port, promoted.tags(), promoted.meta(), health, outlastsStop);
    }
}
