package dev.steppe.leader.node;

import java.util.List;
import java.util.TreeMap;

/**
 * Distinguishes the loss of single nodes from the silence of a large part of a zone (a datacenter), which is more often
 * a fault of the network than of the nodes. It compares the nodes that are late with those heard lately, so that the
 * response does not depend on how far apart heartbeats are. Owned by {@link HeartbeatMonitor}.
 */
final class ZoneSilence {
    /** Fewer nodes are never a large part. */
    private static final int MANY = 10;
    /** A large part is at least one node in this many. */
    private static final int PART = 10;

    private final TreeMap<String, Zone> zones = new TreeMap<>();
    /** All zones together: each alone may be too small to judge, or have lost too few nodes. */
    private final Zone region = new Zone("");

    /** The nodes of one datacenter. */
    static final class Zone {
        final String name;
        private int nodeCount;
        /** The number of nodes whose heartbeat is overdue, including the held nodes. */
        int lateCount;
        /** The number of nodes whose last heartbeat is no older than the grace. */
        int heardCount;
        /** After a large part was silent, the zone is not trusted before this time. */
        private long distrustedUntilMs;
        /** The next silence is announced from this time on. */
        long announcedUntilMs;

        private Zone(String name) {
            this.name = name;
        }

        private void judge(long nowMs, long distrustMs) {
            if (lateCount >= MANY && (long) lateCount * PART >= (long) lateCount + heardCount) {
                distrustedUntilMs = nowMs + distrustMs;
            }
        }

        private void clear() {
            lateCount = 0;
            heardCount = 0;
        }
    }

    /** A node is in that datacenter from now on. */
    Zone enter(String datacenter) {
        Zone zone = zones.computeIfAbsent(datacenter, Zone::new);
        zone.nodeCount++;
        return zone;
    }

    /** Notes that a node has left the zone. */
    void leave(Zone zone) {
        zone.nodeCount--;
        if (zone.nodeCount == 0) {
            zones.remove(zone.name);
        }
    }

    void clear() {
        zones.clear();
        region.distrustedUntilMs = 0;
    }

    /** Recounts the late and the recently heard nodes of each zone. Reads every node. */
    void count(List<NodeLease> leases, long nowMs, long ttlMs, HeartbeatConfig config) {
        zones.values().forEach(Zone::clear);
        for (NodeLease lease : leases) {
            if (lease.isCounted()) {
                if (lease.heardMs + Math.max(lease.ttlMs, ttlMs) <= nowMs) {
                    lease.zone.lateCount++;
                } else if (lease.heardMs + config.graceMs() >= nowMs) {
                    lease.zone.heardCount++;
                }
            }
        }
        region.clear();
        for (Zone zone : zones.values()) {
            region.lateCount += zone.lateCount;
            region.heardCount += zone.heardCount;
            zone.judge(nowMs, config.holdMs());
        }
        region.judge(nowMs, config.holdMs());
    }

    /** Whether a large part of the zone was silent lately, or of the region. */
    boolean isLarge(Zone zone, long nowMs) {
        return nowMs < region.distrustedUntilMs || nowMs < zone.distrustedUntilMs;
    }
}
