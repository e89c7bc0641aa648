package dev.steppe.server;

import dev.steppe.access.Principal;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.FindServers;
import dev.steppe.gateway.LinkEvent;
import dev.steppe.leader.LeaderAgent;
import dev.steppe.leader.LeaderMessage;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.raft.api.RaftServer;
import dev.steppe.raft.api.RaftStatus;
import dev.steppe.raft.quorum.Membership;
import dev.steppe.transport.Link;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends the servers of the region to the connected clients when the members change, so that a client knows a new server
 * before the last one that it knew is gone. Only the leader and proxies do: a follower may be replaying the members of
 * long ago. Owned by the leader agent, except where a method says otherwise.
 */
final class ServerAnnouncements {
    private final RaftServer<?> raft;
    private final boolean isProxy;
    private final LeaderAgent leader;
    private final BiConsumer<Link, Answer> sender;
    private final Set<Link> clients = ConcurrentHashMap.newKeySet();
    private @Nullable Membership announced;

    ServerAnnouncements(RaftServer<?> raft, boolean isProxy, LeaderAgent leader, BiConsumer<Link, Answer> sender) {
        this.raft = raft;
        this.isProxy = isProxy;
        this.leader = leader;
        this.sender = sender;
    }

    /** A client has connected. Older clients expect no announcement, and only poll. On the transport's thread. */
    void onUp(Link client) {
        if (ApplyRule.KEEPS_NON_VOTERS.holdsAt(client.peerLevel())) {
            clients.add(client);
        }
    }

    /** Forgets a link that has ended. On the transport's thread. */
    void onDown(Link link) {
        clients.remove(link);
    }

    /** Called in every duty cycle; allocates nothing while the members stay the same. */
    void doWork() {
        RaftStatus status = raft.status();
        Membership members = status.group().membership();
        if ((!isProxy && status.leaderId() != status.memberId()) || Objects.equals(members, announced)) {
            return;
        }
        if (leader.post(new LeaderMessage.Request(
                new FindServers(LinkEvent.Answered.ANNOUNCEMENT_ID),
                Principal.SERVER,
                servers -> clients.forEach(client -> sender.accept(client, servers))))) {
            announced = members;
        }
    }
}
