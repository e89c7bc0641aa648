package dev.steppe.agent.process;

import dev.steppe.raft.recovery.RecoveredClusterId;

/**
 * The cluster ids that the log of a region may have. The first id follows from the region's name, or is that of
 * embedded engines; each restore draws a {@linkplain RecoveredClusterId later one of the same lineage}.
 */
record RegionClusterIds(String region) {
    /** All embedded engines have this id, whatever their region. */
    private static final long EMBEDDED = 1;

    /** The id of a region that begins with empty directories. */
    long first() {
        long id = 1;
        for (int i = 0; i < region.length(); i++) {
            id = id * 1_000_003 + region.charAt(i);
        }
        return id & Long.MAX_VALUE;
    }

    /** Whether a log with this id may be that of the region. */
    boolean admits(long clusterId) {
        return RecoveredClusterId.lineage(clusterId) == RecoveredClusterId.lineage(first()) || isEmbedded(clusterId);
    }

    /** Whether an embedded engine began the log, so that its id does not depend on the region. */
    boolean isEmbedded(long clusterId) {
        return RecoveredClusterId.lineage(clusterId) == EMBEDDED;
    }

    /** 0 unless the id is that of a restore of this region; higher for a later restore. */
    long generation(long clusterId) {
        return clusterId == first() || !admits(clusterId) ? 0 : RecoveredClusterId.generation(clusterId);
    }

    /** The id for a restore at {@code nowMs}, Unix time, that replaces every group up to {@code generation}. */
    long restored(long generation, long nowMs) {
        return RecoveredClusterId.of(first(), Math.max(generation + 1, RecoveredClusterId.generationAt(nowMs)));
    }
}
