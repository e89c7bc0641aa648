package dev.steppe.server;

import dev.steppe.api.ClusterMember;
import dev.steppe.api.EngineAnswer;
import dev.steppe.api.RegionMember;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.model.acl.Capability;
import dev.steppe.raft.api.Member;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;

/** The methods of {@link EmbeddedEngine} that list the servers of all regions, and change the federation. */
record EmbeddedMembers(RegionServer server, EngineSender sender, LeaderClient leader) {
    CompletableFuture<List<ClusterMember>> members() {
        if (!sender.allows(GatewayMessage.DescribeMembers::new)) {
            return CompletableFuture.failedFuture(new SecurityException(EngineSender.DENIED));
        }
        return leader.read(GatewayMessage.DescribeMembers::new, EngineMembers::of);
    }

    SortedMap<String, List<RegionMember>> otherRegions() {
        sender.viewIf(rights -> rights.allows(Capability.NODE_READ));
        return server.otherRegions();
    }

    CompletableFuture<EngineAnswer> joinRegion(Member other) {
        String address = EmbeddedEngineProvider.requestAddress(other);
        return sender.onceCurrentIf(rights -> rights.allows(Capability.AGENT_WRITE), view -> leader.await(server.joinRegion(address)));
    }

    CompletableFuture<EngineAnswer> removeRegion(String name) {
        return sender.onceCurrentIf(rights -> rights.allows(Capability.AGENT_WRITE), view -> leader.await(server.removeRegion(name)));
    }
}
