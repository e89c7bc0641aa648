package dev.steppe.api;

import dev.steppe.base.Required;
import dev.steppe.raft.api.Member;
import dev.steppe.transport.tls.TlsCredentials;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The servers that keep one state together. It survives the loss of a minority of them; any of them takes requests.
 *
 * <pre>{@code Cluster.member(1, members).tls(credentials)}</pre>
 *
 * @param memberId which of {@code members} this engine is
 * @param members the first servers, equal for all of them: 1, 3, 5 or 7. Each uses two ports: {@link Member#port()} for
 *     the log, and the next one for requests. After a change of members, the membership in the log counts
 * @param credentials for all connections; null for plaintext, which is allowed only on loopback addresses
 * @param isJoining this engine is added to a cluster that exists, see {@link #joining()}
 * @param isNonVoting see {@link #nonVoting()}; such an engine is always joining
 */
public record Cluster(
        int memberId,
        List<Member> members,
        @Nullable TlsCredentials credentials,
        boolean isJoining,
        boolean isNonVoting) {
    private static final int PORT_MAX = 65_534;

    /** Refuses an engine that is not among the members, and ports that leave no room for the next one. */
    public Cluster {
        members = Required.list("Cluster.members", members);
        isJoining |= isNonVoting;
        if (members.stream().noneMatch(member -> member.id() == memberId)) {
            throw new IllegalArgumentException("member " + memberId + " is not in " + members + ": add it to the list");
        }
        for (Member member : members) {
            if (member.port() < 1 || member.port() > PORT_MAX) {
                throw new IllegalArgumentException("port of member " + member.id() + " must be 1.." + PORT_MAX + ": "
                        + member.port() + "; the next port is used, too");
            }
        }
    }

    /** An engine that may vote. */
    public Cluster(int memberId, List<Member> members, @Nullable TlsCredentials credentials, boolean isJoining) {
        this(memberId, members, credentials, isJoining, false);
    }

    /** One of the first servers of a cluster, without TLS. */
    public static Cluster member(int memberId, List<Member> members) {
        return new Cluster(memberId, members, null, false);
    }

    /** A copy whose connections use TLS. */
    public Cluster tls(TlsCredentials newCredentials) {
        return new Cluster(memberId, members, Required.value("credentials", newCredentials), isJoining, isNonVoting);
    }

    /**
     * A copy for an engine that joins a cluster: {@code members} are then the present ones and itself. It waits until
     * one of them adds it ({@link Engine#addMember}).
     */
    public Cluster joining() {
        return new Cluster(memberId, members, credentials, true, isNonVoting);
    }

    /**
     * A copy for an engine that keeps a copy of the state but never votes, however far away it is. {@code members} are
     * the voters and itself. It adds itself to the cluster, plans nothing, and is never promoted.
     */
    public Cluster nonVoting() {
        return new Cluster(memberId, members, credentials, true, true);
    }
}
