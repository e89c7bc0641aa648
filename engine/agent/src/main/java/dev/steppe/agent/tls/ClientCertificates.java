package dev.steppe.agent.tls;

/** Which callers of the HTTP API need a certificate under TLS. Links between agents always need one. */
public enum ClientCertificates {
    /** Every caller needs that of an operator or a server, since ACLs are not enabled at this agent. */
    OF_OPERATORS,
    /** Every caller needs one. That of a client, whose agent forwards requests, counts only beside a valid token. */
    OF_CLUSTER,
    /** A valid token does instead. Bootstrap, the open routes and the anonymous policy thus need a certificate. */
    UNLESS_TOKEN,
    /** No caller needs one: the ACLs alone decide. */
    OPTIONAL
}
