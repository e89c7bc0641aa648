package dev.steppe.transport;

/**
 * Why a link ended.
 *
 * @param cause the kind, for counting
 * @param sentence the reason, for people
 */
public record LinkDown(Cause cause, String sentence) {
    /** Kinds of causes. */
    public enum Cause {
        /** This side closed the link or its transport. */
        CLOSED_HERE,
        /** The other side closed it orderly. */
        CLOSED_BY_PEER,
        /** Nothing was received for two heartbeats. */
        SILENT,
        /** The received bytes are not a valid frame: length, checksum, kind or order are wrong. */
        BAD_FRAME,
        /** A newer incarnation of the same member connected. */
        SUPERSEDED,
        /** The peer's certificate is not valid, or no longer. */
        UNTRUSTED,
        /** The platform reported a fault. */
        FAULT
    }
}
