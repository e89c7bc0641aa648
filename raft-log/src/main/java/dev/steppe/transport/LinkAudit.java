package dev.steppe.transport;

/**
 * Receives every connection that was refused or terminated for cause, for the security log. Called by the transport's
 * only thread; must not block. Exceptions are logged.
 */
@FunctionalInterface
public interface LinkAudit {
    /** Ignores everything. */
    LinkAudit NONE = refusal -> {};

    /** A connection was refused, or a link was terminated for cause. */
    void onRefusal(Refusal refusal);

    /**
     * One line of the security log. Contains no secret, and only printable ASCII from the peer's data.
     *
     * @param lane the lane on which it happened
     * @param address the remote address
     * @param cause the kind, for counting
     * @param sentence the reason, for people
     * @param fingerprint SHA-256 of the peer's certificate, 64 hexadecimal digits; empty if it showed none
     */
    record Refusal(String lane, String address, Cause cause, String sentence, String fingerprint) {
        /** The line as text. */
        public String line() {
            return "link refused: lane " + lane + ", peer " + address + ", certificate "
                    + (fingerprint.isEmpty() ? "none" : fingerprint) + ", " + cause + ": " + sentence;
        }
    }

    /** Kinds of refusals. */
    enum Cause {
        /** Too many connections, in total or from this address. */
        FLOOD,
        /** The address of a dialled peer cannot be reached; reported once, while it is tried repeatedly. */
        ADDRESS,
        /** The handshake, or its first frame, did not arrive in time, or before the peer closed the connection. */
        LATE,
        /** The TLS handshake failed for another reason than {@link #CERTIFICATE}. */
        TLS,
        /** The certificate is not valid, or no longer. */
        CERTIFICATE,
        /** The name in the certificate is not permitted on this lane, or differs from the peer's claim. */
        NAME,
        /** The received bytes violate the frame format. */
        BAD_FRAME,
        /** The identity of the peer is not accepted. */
        IDENTITY
    }
}
