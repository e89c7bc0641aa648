package dev.steppe.server;

import dev.steppe.keyvalue.FederatedRegion;
import dev.steppe.keyvalue.FederatedRegion.Server;
import dev.steppe.keyvalue.UnreadableRow;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.server.ServerConfig.RegionLane;
import dev.steppe.transport.PeerIdentity;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The regions that one server knows: the rows of its region's directory, and its configuration for regions without a
 * row. Immutable.
 *
 * @param stored the rows as the state has them
 * @param rows the readable rows, by name
 * @param own this region's row; null until this cluster has described itself: a row from before a restore describes its
 *     predecessor
 * @param others the servers of each other region that belongs to the federation
 */
record KnownRegions(
        List<KeyValue> stored,
        SortedMap<String, FederatedRegion> rows,
        @Nullable FederatedRegion own,
        SortedMap<String, List<Server>> others) {

    /** Reads the stored rows. {@code restoreIndex} is the index at which a snapshot was last restored; 0 if never. */
    static KnownRegions of(ServerConfig config, List<KeyValue> stored, long restoreIndex) {
        SortedMap<String, List<Server>> others = new TreeMap<>();
        for (RegionLane region : config.lanes().regions()) {
            others.put(region.region(), configured(config, region.region()));
        }
        SortedMap<String, FederatedRegion> rows = new TreeMap<>();
        FederatedRegion own = null;
        for (KeyValue value : stored) {
            FederatedRegion row = decode(value);
            if (row == null) {
                continue;
            }
            rows.put(row.name(), row);
            others.put(row.name(), row.hasLeft() ? List.of() : row.servers());
            boolean isCurrent =
                    row.identity().groupId() == config.raft().clusterId() && value.modifyIndex() > restoreIndex;
            own = isCurrent && row.name().equals(config.region()) ? row : own;
        }
        FederatedRegion self = rows.get(config.region());
        boolean hasLeft = self != null && self.hasLeft();
        others.remove(config.region());
        others.values().removeIf(servers -> hasLeft || servers.isEmpty());
        return new KnownRegions(
                stored, Collections.unmodifiableSortedMap(rows), own, Collections.unmodifiableSortedMap(others));
    }

    /** Decodes a row; null for a damaged row, which the next gossip replaces. */
    private static @Nullable FederatedRegion decode(KeyValue value) {
        try {
            FederatedRegion row = FederatedRegion.TABLE.decode(value);
            boolean isValid = PeerIdentity.isRegionName(row.name())
                    && row.name().equals(FederatedRegion.TABLE.keyOf(value.key()));
            return isValid ? row : null;
        } catch (UnreadableRow unreadable) {
            return null;
        }
    }

    /** The servers that the configuration lists for a region. */
    static List<Server> configured(ServerConfig config, String region) {
        return config.lanes().regions().stream()
                .filter(lane -> lane.region().equals(region))
                .flatMap(lane -> lane.servers().stream())
                .map(server -> new Server(server.memberId(), server.address(), ""))
                .toList();
    }

    /**
     * Whether a server that claims to be of cluster {@code clusterId} may act for {@code region}; 0 if it has made no
     * claim.
     */
    boolean admits(String region, long clusterId) {
        FederatedRegion row = rows.get(region);
        return others.containsKey(region) && (row == null || row.identity().id() == clusterId);
    }

    /** The rows that are sent to other regions. */
    List<FederatedRegion> all() {
        return List.copyOf(rows.values());
    }

    /** The index that last wrote the row of a region; 0 if there is none. */
    long modifyIndex(String region) {
        String key = FederatedRegion.TABLE.storedKey(region);
        return stored.stream()
                .filter(value -> value.key().equals(key))
                .mapToLong(KeyValue::modifyIndex)
                .findFirst()
                .orElse(0);
    }
}
