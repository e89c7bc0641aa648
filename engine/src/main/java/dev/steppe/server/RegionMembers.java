package dev.steppe.server;

import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.LeaderRequests;
import dev.steppe.leader.MemberLinks;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.raft.api.Member;
import dev.steppe.raft.api.RaftServer;
import dev.steppe.raft.quorum.Membership;
import dev.steppe.server.ServerConfig.RegionLane;
import dev.steppe.server.ServerConfig.ServerLane;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;

/**
 * The other servers of the region, and where they accept requests. Used by the leader agent.
 *
 * @param links null if this server has no lane for requests
 * @param isAlone without a network: requests wait until this server leads
 */
record RegionMembers(
        ServerConfig config,
        NanoClock clock,
        RaftServer<?> raft,
        @Nullable ExternalLinks links,
        boolean isAlone) implements MemberLinks {
    private static final LeaderRequests.Timeouts UNLIMITED = new LeaderRequests.Timeouts(
            LeaderRequests.Timeouts.WITHOUT_LIMIT, LeaderRequests.Timeouts.WITHOUT_LIMIT, false);
    private static final LeaderRequests.Timeouts TIMEOUT = new LeaderRequests.Timeouts(10_000, 30_000, false);

    @Override
    public LeaderRequests.Timeouts timeout() {
        return isAlone ? UNLIMITED : TIMEOUT;
    }

    @Override
    public long clockMs() {
        return TimeUnit.NANOSECONDS.toMillis(clock.nanoTime());
    }

    @Override
    public void connect(int memberId) {
        List<String> addresses = addressesOf(memberId);
        if (links != null && !addresses.isEmpty()) {
            links.dialMember(memberId, addresses);
        }
    }

    @Override
    public List<GatewayMessage.ServerPlace> places() {
        return raft.status().group().membership().servers().stream()
                .map(member -> placeOf(member.memberId()))
                .filter(place -> !place.addresses().isEmpty())
                .toList();
    }

    @Override
    public GatewayMessage.ServerPlace placeOf(int memberId) {
        return new GatewayMessage.ServerPlace(memberId, addressesOf(memberId));
    }

    /**
     * The addresses at which a member accepts requests, as configured in the lanes. Without such a setting, the port
     * after its Raft port, both as the log has it and as the server was configured: the member may have moved. Empty
     * for an unknown member.
     */
    private List<String> addressesOf(int memberId) {
        for (RegionLane region : config.lanes().regions()) {
            for (ServerLane server : region.servers()) {
                if (region.region().equals(config.region()) && server.memberId() == memberId) {
                    return List.of(server.address());
                }
            }
        }
        Set<String> addresses = new LinkedHashSet<>();
        Membership.Server member = raft.status().group().membership().find(memberId);
        if (member != null && member.port() > 0) {
            addresses.add(member.host() + ":" + (member.port() + 1));
        }
        for (Member configured : config.raft().members()) {
            if (configured.id() == memberId && configured.port() > 0) {
                addresses.add(configured.host() + ":" + (configured.port() + 1));
            }
        }
        return List.copyOf(addresses);
    }

    @Override
    public GatewayMessage.Answer unreachable(long requestId) {
        return links == null
                ? new GatewayMessage.Refused(requestId, Refusal.of(RefusalCode.NO_LANES))
                : new GatewayMessage.Busy(requestId);
    }
}
