package dev.steppe.server;

import dev.steppe.api.ClusterMember;
import dev.steppe.api.EngineAnswer;
import dev.steppe.api.RegionMember;
import dev.steppe.base.Required;
import dev.steppe.fsm.TokenRules;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.MemberChange;
import dev.steppe.model.acl.Capability;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.raft.api.Member;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The methods of {@link EmbeddedEngine} that list and change the servers of the region, and the other regions. */
record EmbeddedMembers(RegionServer server, EngineSender sender, LeaderClient leader) {
    CompletableFuture<List<ClusterMember>> members() {
        if (!sender.allows(GatewayMessage.DescribeMembers::new)) {
            return CompletableFuture.failedFuture(new SecurityException(EngineSender.DENIED));
        }
        return leader.read(GatewayMessage.DescribeMembers::new, response -> EngineMembers.of(response, server));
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
        return changeFederation(() -> server.joinRegion(address));
    }

    CompletableFuture<EngineAnswer> removeRegion(String name) {
        return changeFederation(() -> server.removeRegion(name));
    }

    private CompletableFuture<EngineAnswer> changeFederation(
            Supplier<CompletableFuture<GatewayMessage.Answer>> change) {
        return sender.onceCurrentIf(
                rights -> rights.allows(Capability.AGENT_WRITE),
                view -> TokenRules.isGlobal(sender.rights(view))
                        ? leader.await(change.get())
                        : CompletableFuture.completedFuture(
                                new EngineAnswer.Refused(Refusal.of(RefusalCode.FEDERATION_NEEDS_GLOBAL_TOKEN)
                                        .message())));
    }
}
