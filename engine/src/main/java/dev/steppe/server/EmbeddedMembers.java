package dev.steppe.server;

import dev.steppe.api.ClusterMember;
import dev.steppe.api.EngineAnswer;
import dev.steppe.api.RegionMember;
import dev.steppe.base.Required;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.MemberChange;
import dev.steppe.model.acl.Capability;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.raft.api.Member;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;

/** The methods of {@link EmbeddedEngine} that list and change the servers of the region, and the other regions. */
record EmbeddedMembers(RegionServer server, EngineSender sender, LeaderClient leader) {
    CompletableFuture<List<ClusterMember>> members() {
        if (!sender.allows(GatewayMessage.DescribeMembers::new)) {
            return CompletableFuture.failedFuture(new SecurityException(EngineSender.DENIED));
        }
        return leader.read(GatewayMessage.DescribeMembers::new, EngineMembers::of);
    }

    CompletableFuture<EngineAnswer> add(Member member, boolean isAlone) {
        Required.value("member", member);
        return isAlone && sender.rights(server.view()).isManagement()
                ? CompletableFuture.completedFuture(new EngineAnswer.Refused(
                        Refusal.of(RefusalCode.ENGINE_IS_ALONE).message()))
                : sender.send(requestId -> new GatewayMessage.ChangeMembers(
                        requestId, MemberChange.ADD, member.id(), member.host(), member.port()));
    }

    CompletableFuture<EngineAnswer> change(MemberChange change, int memberId) {
        return sender.send(requestId -> new GatewayMessage.ChangeMembers(requestId, change, memberId));
    }

    SortedMap<String, List<RegionMember>> otherRegions() {
        sender.viewIf(rights -> rights.allows(Capability.NODE_READ));
        return server.otherRegions();
    }

    CompletableFuture<EngineAnswer> joinRegion(Member other) {
        String address = EmbeddedEngineProvider.requestAddress(other);
        return sender.onceCurrentIf(
                rights -> rights.allows(Capability.AGENT_WRITE), view -> leader.await(server.joinRegion(address)));
    }

    CompletableFuture<EngineAnswer> removeRegion(String name) {
        return sender.onceCurrentIf(
                rights -> rights.allows(Capability.AGENT_WRITE), view -> leader.await(server.removeRegion(name)));
    }
}
