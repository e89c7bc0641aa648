package dev.steppe.raft.api;

/** Immediate result of a request to the server. */
public enum ProposeVerdict {
    /** Accepted; the listener will be called exactly once. */
    ACCEPTED,
    /** The bounded queue or the disk is full; try again later. The request was not accepted. */
    BACK_PRESSURED,
    /** This member is not the leader; {@link RaftStatus#leaderId()} may name it. The request was not accepted. */
    NOT_LEADER,
    /**
     * The command is longer than the limit for one entry ({@link RaftConfig#maxEntryBytes()}), or than a transport
     * frame to the other members. The request was not accepted.
     */
    TOO_LARGE,
    /** The server is closed or has stopped after a fault. The request was not accepted. */
    CLOSED
}
