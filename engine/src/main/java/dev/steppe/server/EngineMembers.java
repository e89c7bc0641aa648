package dev.steppe.server;

import dev.steppe.api.ClusterMember;
import dev.steppe.gateway.GatewayMessage;
import java.util.List;
import java.util.Optional;

/** The members of a Raft group as an engine shows them. Stateless, any thread. */
final class EngineMembers {
    private EngineMembers() {}

    /** Empty if the response is not a list of members. */
    static Optional<List<ClusterMember>> of(GatewayMessage.Answer response) {
        return response instanceof GatewayMessage.Members members
                ? Optional.of(
                        members.members().stream().map(EngineMembers::member).toList())
                : Optional.empty();
    }

    private static ClusterMember member(GatewayMessage.MemberState state) {
        return new ClusterMember(
                state.memberId(),
                state.address(),
                state.isVoter(),
                state.isLeader(),
                state.missingCount(),
                state.silentMs());
    }
}
