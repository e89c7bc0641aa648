package dev.steppe.server;

import dev.steppe.api.ClusterMember;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.raft.node.MemberBuild;
import java.util.List;
import java.util.Optional;

/** The members of a Raft group as an engine shows them. Stateless, any thread. */
final class EngineMembers {
    private static final MemberBuild UNKNOWN = new MemberBuild("", -1);

    private EngineMembers() {}

    /** The members in the response; empty if it is not a list of members. */
    static Optional<List<ClusterMember>> of(GatewayMessage.Answer response, RegionServer server) {
        return response instanceof GatewayMessage.Members members
                ? Optional.of(members.members().stream()
                        .map(state -> member(state, server))
                        .toList())
                : Optional.empty();
    }

    private static ClusterMember member(GatewayMessage.MemberState state, RegionServer server) {
        MemberBuild build = server.buildOf(state.memberId()).orElse(UNKNOWN);
        return new ClusterMember(
                state.memberId(),
                state.address(),
                state.isVoter(),
                state.isLeader(),
                state.missingCount(),
                state.silentMs(),
                build.name(),
                build.level(),
                server.view().level());
    }
}
