package dev.steppe.api;

/**
 * One server of a cluster, as its leader sees it.
 *
 * @param address where the others reach it, {@code host:port}
 * @param isVoter false for a learner, which receives the state and does not vote
 * @param missingCount entries of the log that it has not confirmed yet: how far it lags
 * @param silentMs time since its last message; 0 for the leader, -1 if the leader has heard nothing from it
 * @param build its version and the first digits of its jar's SHA-256; empty if it announces none, as builds below level
 *     3, or if this engine has no link to it
 * @param level the highest apply level to which it agrees: that of its build, or its {@link EngineConfig#maxLevel}; -1
 *     if this engine has no link to it
 * @param regionLevel the apply level of the region; -1 if unknown
 */
public record ClusterMember(
        int id,
        String address,
        boolean isVoter,
        boolean isLeader,
        long missingCount,
        long silentMs,
        String build,
        int level,
        int regionLevel) {
    /** Without a build, as in the JSON of an earlier release, the levels are unknown too. */
    public ClusterMember {
        if (build == null) {
            build = "";
            level = -1;
            regionLevel = -1;
        }
    }

    /** A member whose build and levels are unknown. */
    public ClusterMember(int id, String address, boolean isVoter, boolean isLeader, long missingCount, long silentMs) {
        this(id, address, isVoter, isLeader, missingCount, silentMs, "", -1, -1);
    }
}
