package dev.steppe.bench.place;

/** What a group prefers besides full nodes. It refers to the platform of a node. */
public enum Preference {
    /** No preference. */
    NONE,
    /** Nodes of the first platform. */
    AFFINITY,
    /** An even distribution over the platforms. */
    SPREAD,
    /** At most one allocation on each node. */
    DISTINCT_HOSTS
}
