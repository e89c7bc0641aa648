package dev.steppe.raft.api;

/**
 * One voting server of the group. The server is identified by its id, its certificate and its data directory; its
 * addresses may change from one start to the next.
 *
 * @param id 1..127, unique in the group, never reused for another data directory
 * @param host name or address that the other members dial
 * @param port TCP port that the other members dial for Raft, 1..65535; 0 with in-memory links
 * @param listenAddress {@code host:port} on which the server itself listens, such as {@code 0.0.0.0:4646}, if its port
 *     is published under another address; empty to listen on {@code host} and {@code port}. Only this server uses it,
 *     so all members may have the same list
 */
public record Member(int id, String host, int port, String listenAddress) {
    /** Refuses an id or a port out of range. */
    public Member {
        if (id < 1 || id > 127) {
            throw new IllegalArgumentException("member id must be 1..127: " + id);
        }
        if (port < 0 || port > 65_535) {
            throw new IllegalArgumentException("port of member " + id + " must be 0..65535: " + port);
        }
    }

    /** A server that listens on the address that the others dial. */
    public Member(int id, String host, int port) {
        this(id, host, port, "");
    }

    /** {@code host:port} that the other members dial; the host alone if the port is 0, as with in-memory links. */
    public String address() {
        return port == 0 ? host : host + ":" + port;
    }

    /** Returns a copy of this member that listens on {@code newListenAddress}, {@code host:port}. */
    public Member listeningAt(String newListenAddress) {
        return new Member(id, host, port, newListenAddress);
    }
}
