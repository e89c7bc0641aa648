package dev.steppe.agent.routes;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.agent.state.Region;
import dev.steppe.gateway.GatewayMessage.MemberState;
import dev.steppe.gateway.GatewayMessage.Members;
import dev.steppe.jobspec.NomadVersion;
import dev.steppe.raft.api.RaftStatus;

/** The health of the servers of a region, as their leader sees it. */
final class ServerHealth {
    private ServerHealth() {}

    static boolean isAlive(MemberState member, AutopilotRules rules) {
        return member.silentMs() >= 0 && member.silentMs() <= rules.silentMaxMs();
    }

    static ObjectNode of(Region region, Members members) {
        RaftStatus status = region.access().status();
        AutopilotRules rules = AutopilotRules.of(region.feed().state().view());
        ObjectNode node = JsonNodeFactory.instance.objectNode();
        ArrayNode voters = JsonNodeFactory.instance.arrayNode();
        ArrayNode servers = JsonNodeFactory.instance.arrayNode();
        int healthyVoterCount = 0;
        boolean isHealthy = true;
        String leader = "";
        for (MemberState member : members.members()) {
            String id = ServerRoutes.idOf(region, member.memberId());
            boolean isAlive = isAlive(member, rules);
            boolean isWell = isAlive && member.missingCount() <= rules.missingMax();
            isHealthy &= isWell;
            if (member.isVoter()) {
                voters.add(id);
                healthyVoterCount += isWell ? 1 : 0;
            }
            leader = member.isLeader() ? id : leader;
            ObjectNode server = servers.addObject()
                    .put("ID", id)
                    .put("Name", ServerRoutes.nameOf(region, member.memberId()))
                    .put("Address", member.address())
                    .put("SerfStatus", isAlive ? "alive" : "failed")
                    .put("Leader", member.isLeader())
                    .put("Voter", member.isVoter())
                    .put("Healthy", isWell);
            progress(server, member, members, status);
        }
        node.put("Healthy", isHealthy);
        node.put("FailureTolerance", Math.max(0, healthyVoterCount - voters.size() / 2 - 1));
        node.put("Leader", leader);
        node.set("Voters", voters);
        node.set("Servers", servers);
        return node;
    }

    /** The leader reports how far each server is behind it, and this server knows where it stands itself. */
    private static void progress(ObjectNode server, MemberState member, Members members, RaftStatus own) {
        if (member.memberId() == own.memberId()) {
            server.put("Version", NomadVersion.API_VERSION);
        }
        if (member.silentMs() < 0) {
            return;
        }
        server.put("LastContact", member.silentMs() + "ms");
        long ownMissingCount = members.members().stream()
                .filter(other -> other.memberId() == own.memberId())
                .mapToLong(MemberState::missingCount)
                .sum();
        long lastIndex = own.indexes().lastIndex() + ownMissingCount - member.missingCount();
        if (lastIndex > 0) {
            server.put("LastIndex", lastIndex);
        }
        if (member.missingCount() == 0) { // The log of a leader ends with an entry of its own term.
            server.put("LastTerm", own.term());
        }
    }
}
