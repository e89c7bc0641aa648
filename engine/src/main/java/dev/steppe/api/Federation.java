package dev.steppe.api;

import dev.steppe.base.Required;
import dev.steppe.raft.api.Member;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The federation to which the region of an engine belongs. One region needs to name only one other: regions learn the
 * rest, and each other's servers as those change, and remember them.
 *
 * <pre>{@code Federation.open().withRegion("west", westMembers).withAuthoritativeRegion("east")}</pre>
 *
 * @param regions servers of other regions to join, by the region's name; the own region is skipped
 * @param authoritativeRegion the region from which all others copy ACLs, namespaces, quotas and node pools; the same
 *     for all engines of the federation. Empty = each region has its own
 */
public record Federation(SortedMap<String, List<Member>> regions, String authoritativeRegion) {
    /** Takes an ordered copy; refuses a region without servers. */
    public Federation {
        Required.value("Federation.authoritativeRegion", authoritativeRegion);
        SortedMap<String, List<Member>> copy = new TreeMap<>();
        Required.value("Federation.regions", regions).forEach((name, members) -> {
            if (Required.list("Federation.regions", members).isEmpty()) {
                throw new IllegalArgumentException("region " + name + " has no servers: name at least one");
            }
            copy.put(name, List.copyOf(members));
        });
        regions = Collections.unmodifiableSortedMap(copy);
    }

    /**
     * Knows no other region yet, and accepts the join of every region whose servers have a certificate of the cluster.
     */
    public static Federation open() {
        return new Federation(Collections.emptySortedMap(), "");
    }

    /** A copy that also joins these servers of the region {@code name}, as its {@link Cluster} lists them. */
    public Federation withRegion(String name, List<Member> members) {
        SortedMap<String, List<Member>> more = new TreeMap<>(regions);
        more.put(Required.value("name", name), members);
        return new Federation(more, authoritativeRegion);
    }

    /** A copy with another authoritative region. */
    public Federation withAuthoritativeRegion(String region) {
        return new Federation(regions, region);
    }
}
