package dev.steppe.raft.recovery;

import java.time.Instant;

/**
 * The default cluster id of a group that is recovered from another one. Its low 24 bits, the lineage, are those of the
 * old group, so that an embedder can still tell whose data a directory has. Its high 40 bits, the generation, are the
 * time of the recovery, so that servers can tell which of two groups replaces the other.
 */
public final class RecoveredClusterId {
    private static final int LINEAGE_BITS = 24;
    private static final long ORIGIN_MS = Instant.parse("2020-01-01T00:00:00Z").toEpochMilli();
    /** With this resolution 39 bits, and so positive ids, last until 2089. */
    private static final long GENERATION_MS = 4;

    private RecoveredClusterId() {}

    /** The id of a group that is recovered from {@code oldClusterId} at {@code nowMs}, Unix time; never that id. */
    public static long after(long oldClusterId, long nowMs) {
        long id = of(oldClusterId, generationAt(nowMs));
        return id == oldClusterId ? of(id, generation(id) + 1) : id;
    }

    /** The id with the lineage of {@code clusterId} and that generation. */
    public static long of(long clusterId, long generation) {
        return generation << LINEAGE_BITS | lineage(clusterId);
    }

    /** The generation of a recovery at {@code nowMs}, Unix time; 1 or more. */
    public static long generationAt(long nowMs) {
        return Math.max(1, (nowMs - ORIGIN_MS) / GENERATION_MS);
    }

    /** The part of an id that recoveries keep. */
    public static long lineage(long clusterId) {
        return clusterId & ((1L << LINEAGE_BITS) - 1);
    }

    /**
     * The high 40 bits of an id. They grow with the time of the recovery; meaningless for an id that this class has not
     * made.
     */
    public static long generation(long clusterId) {
        return clusterId >>> LINEAGE_BITS;
    }
}
