package dev.steppe.agent.routes;

import dev.steppe.agent.object.AutopilotHealth;
import dev.steppe.agent.state.Region;
import dev.steppe.gateway.GatewayMessage.MemberState;
import dev.steppe.gateway.GatewayMessage.Members;
import dev.steppe.jobspec.NomadVersion;
import dev.steppe.raft.api.RaftStatus;
import java.util.ArrayList;
import java.util.List;

/** The health of the servers of a region, as their leader sees it. */
final class ServerHealth {
    private ServerHealth() {}

    static boolean isAlive(MemberState member, AutopilotRules rules) {
        return member.silentMs() >= 0 && member.silentMs() <= rules.silentMaxMs();
    }

    static AutopilotHealth of(Region region, Members members) {
        RaftStatus own = region.access().status();
        AutopilotRules rules = AutopilotRules.of(region.feed().state().view());
        // The leader reports how far each server is behind it, and this server knows its own last index.
        long leaderLastIndex = own.indexes().lastIndex()
                + members.members().stream()
                        .filter(member -> member.memberId() == own.memberId())
                        .mapToLong(MemberState::missingCount)
                        .sum();
        List<AutopilotHealth.Server> servers = new ArrayList<>();
        for (MemberState member : members.members()) {
            boolean isAlive = isAlive(member, rules);
            boolean wasHeard = member.silentMs() >= 0;
            long lastIndex = leaderLastIndex - member.missingCount();
            servers.add(new AutopilotHealth.Server(
                    ServerRoutes.idOf(region, member.memberId()),
                    ServerRoutes.nameOf(region, member.memberId()),
                    member.address(),
                    isAlive ? "alive" : "failed",
                    member.isLeader(),
                    member.isVoter(),
                    /* healthy= */ isAlive && member.missingCount() <= rules.missingMax(),
                    member.memberId() == own.memberId() ? NomadVersion.API_VERSION : "",
                    wasHeard ? member.silentMs() + "ms" : "",
                    wasHeard && lastIndex > 0 ? lastIndex : 0,
                    // The log of a leader ends with an entry of its own term.
                    wasHeard && member.missingCount() == 0 ? own.term() : 0));
        }
        return AutopilotHealth.of(servers);
    }
}
