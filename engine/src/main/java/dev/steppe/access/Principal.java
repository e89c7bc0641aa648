package dev.steppe.access;

import dev.steppe.command.Role;
import dev.steppe.model.acl.Rights;
import dev.steppe.model.node.Node;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The sender of a request, as its entrance has identified it.
 *
 * @param clientId the number in the certificate of a client; 0 for all others, and where there are no certificates
 * @param rights the rights of its token; {@link Rights#UNKNOWN} for all kinds but {@link Kind#TOKEN}
 */
public record Principal(Kind kind, long clientId, Rights rights) {
    /** This process, or another server of the region. */
    public static final Principal SERVER = new Principal(Kind.SERVER, 0);

    /** Whoever uses the HTTP API with a certificate of the cluster that names no member. */
    public static final Principal OPERATOR = new Principal(Kind.OPERATOR, 0);

    /** A server of another region. */
    public static final Principal OTHER_REGION = new Principal(Kind.OTHER_REGION, 0);

    /** A client on this machine, where there are no certificates. */
    public static final Principal LOCAL_CLIENT = client(0);

    /** The kinds of senders; {@link #has} gives each its roles. */
    public enum Kind {
        SERVER,
        OPERATOR,
        OTHER_REGION,
        /** A client of embedded servers, or of an agent without certificates. */
        CLIENT,
        /** The holder of a client certificate at an agent. */
        NODE,
        /** Whoever has sent the secret of a token, or none, while ACLs are on. */
        TOKEN
    }

    /** A sender without a token. */
    public Principal(Kind kind, long clientId) {
        this(kind, clientId, Rights.UNKNOWN);
    }

    /** A sender that may do what {@code rights} allow, and nothing else. */
    public static Principal token(Rights rights) {
        return new Principal(Kind.TOKEN, 0, rights);
    }

    /** A client that owns jobs and speaks for nodes: its own, and those that name no client. */
    public static Principal client(long clientId) {
        return new Principal(Kind.CLIENT, clientId);
    }

    /** A client that speaks for its own node only. */
    public static Principal node(long clientId) {
        return new Principal(Kind.NODE, clientId);
    }

    /** The node as this sender registers it: the client of an agent becomes the owner of a node that names none. */
    public Node claim(Node node) {
        if (kind != Kind.NODE || node.attributes().containsKey(Node.CLIENT_ATTRIBUTE)) {
            return node;
        }
        SortedMap<String, String> attributes = new TreeMap<>(node.attributes());
        attributes.put(Node.CLIENT_ATTRIBUTE, Long.toString(clientId));
        return node.toBuilder().attributes(attributes).build();
    }

    /** Whether the sender may act in {@code role}. */
    public boolean has(Role role) {
        return switch (kind) {
            case SERVER, OPERATOR -> role == Role.NODE || role == Role.JOB_OWNER || role == Role.OPERATOR;
            case OTHER_REGION -> role == Role.REGION;
            case CLIENT -> role == Role.NODE || role == Role.JOB_OWNER;
            case NODE -> role == Role.NODE;
            case TOKEN -> rights.isManagement() && OPERATOR.has(role);
        };
    }
}
