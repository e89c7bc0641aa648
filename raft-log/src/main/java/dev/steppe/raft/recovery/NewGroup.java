package dev.steppe.raft.recovery;

/**
 * An operator's request for a new group.
 *
 * @param clusterId identity of the new group, never used before; 0 is refused
 * @param host address of its only member; as in {@link dev.steppe.raft.quorum.Membership.Server}
 * @param port 0 to 65,535
 * @param askedBy name for the record; characters other than printable ASCII are written as {@code ?}
 * @param askedAtMs time of the request in milliseconds since 1970 UTC; only for the record
 * @param memberId id of its only member; 0 keeps the id of the old directory
 */
public record NewGroup(long clusterId, String host, int port, String askedBy, long askedAtMs, int memberId) {
    private static final int NAME_CHARS_MAX = 200;

    /** A group whose member keeps its id. */
    public NewGroup(long clusterId, String host, int port, String requestedBy, long requestedAtMs) {
        this(clusterId, host, port, requestedBy, requestedAtMs, 0);
    }

    /** Refuses cluster id 0 and an empty name. */
    public NewGroup {
        if (clusterId == 0) {
            throw new IllegalArgumentException("a group's id must not be 0");
        }
        if (askedBy.isBlank() || askedBy.length() > NAME_CHARS_MAX) {
            throw new IllegalArgumentException(
                    "the requester's name must have 1 to " + NAME_CHARS_MAX + " characters: '" + askedBy + "'");
        }
    }
}
