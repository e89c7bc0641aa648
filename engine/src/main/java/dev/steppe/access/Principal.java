package dev.steppe.access;

import dev.steppe.command.Role;

/**
 * The sender of a request, as its entrance has identified it.
 *
 * @param clientId the number in the certificate of a client; 0 for all others, and where there are no certificates
 */
public record Principal(Kind kind, long clientId) {
    /** This process, or another server of the region. */
    public static final Principal SERVER = new Principal(Kind.SERVER, 0);

    /** A server of another region. */
    public static final Principal OTHER_REGION = new Principal(Kind.OTHER_REGION, 0);

    /** The kinds of senders. */
    public enum Kind {
        SERVER,
        OTHER_REGION,
        /** A client of embedded servers. */
        CLIENT,
        /** A client of agents. */
        NODE
    }

    /** A client that owns jobs and speaks for nodes: its own, and those that name no client. */
    public static Principal client(long clientId) {
        return new Principal(Kind.CLIENT, clientId);
    }

    /** A client that speaks for its own node only. */
    public static Principal node(long clientId) {
        return new Principal(Kind.NODE, clientId);
    }

    /** Whether the sender may act in {@code role}. */
    public boolean has(Role role) {
        return switch (kind) {
            case SERVER -> role == Role.NODE || role == Role.JOB_OWNER || role == Role.OPERATOR;
            case OTHER_REGION -> role == Role.REGION;
            case CLIENT -> role == Role.NODE || role == Role.JOB_OWNER;
            case NODE -> role == Role.NODE;
        };
    }
}
