package dev.steppe.transport;

/**
 * The identity of one end of a link.
 *
 * @param clusterId equal on both ends of every link; a peer of another cluster is refused before any frame
 * @param region name of the region, 1 to 64 characters of {@code [a-z0-9-]}
 * @param role the peer's role in the cluster
 * @param memberId unique among the peers of this region and role; 1 or more
 * @param directoryId drawn when the peer's data directory was formatted, to distinguish a wiped disk under an old
 *     member id; 0 for a peer without one. On a lane that several Raft groups share, a server sends its group's id
 * @param incarnation grows with every start on the same directory, to distinguish messages from before a restart; 0 or
 *     more
 */
public record PeerIdentity(
        long clusterId, String region, PeerRole role, long memberId, long directoryId, long incarnation) {
    /** Longest region name, in characters. */
    public static final int REGION_MAX_COUNT = PeerName.PART_MAX_COUNT;

    /** Rejects an invalid region name and numbers out of range. */
    public PeerIdentity {
        if (!isRegionName(region)) {
            throw new IllegalArgumentException("region must be 1 to 64 characters of [a-z0-9-]: " + region);
        }
        if (memberId < 1) {
            throw new IllegalArgumentException("member id must be 1 or more: " + memberId);
        }
        if (incarnation < 0) {
            throw new IllegalArgumentException("incarnation must be 0 or more: " + incarnation);
        }
    }

    /** A peer without a data directory: {@code directoryId} 0. */
    public PeerIdentity(long clusterId, String region, PeerRole role, long memberId, long incarnation) {
        this(clusterId, region, role, memberId, 0, incarnation);
    }

    /** Whether {@code name} is a valid region name. */
    public static boolean isRegionName(String name) {
        return PeerName.isPart(name);
    }

    /** Whether both are the same member, in any incarnation and directory. */
    public boolean isSameMember(PeerIdentity other) {
        return memberId == other.memberId
                && role == other.role
                && clusterId == other.clusterId
                && region.equals(other.region);
    }

    /**
     * Whether this is an earlier incarnation of {@code other}: the same member on the same directory. Incarnations on
     * different directories have no order: a link cannot decide which of them represents the member.
     */
    public boolean isEarlierLifeOf(PeerIdentity other) {
        return isSameMember(other) && directoryId == other.directoryId && incarnation < other.incarnation;
    }
}
