package dev.steppe.agent.routes;

import static dev.steppe.agent.http.HttpStatus.OK;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.agent.http.HttpServer;
import dev.steppe.agent.routing.Answers;
import dev.steppe.agent.routing.Call;
import dev.steppe.agent.state.Region;
import dev.steppe.agent.state.Regions;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.MemberState;
import dev.steppe.gateway.GatewayMessage.Members;
import dev.steppe.jobspec.NomadVersion;
import dev.steppe.jobspec.PublicIds;
import dev.steppe.raft.quorum.Membership;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Lists the servers of all regions, and which of them are alive. The leader of a region knows whom it hears. Where no
 * leader answers, each server is probed. Thread-safe.
 */
final class ServerMembers {
    /** Lists only the servers of the region that is requested; regions use it to query each other. */
    static final String LOCAL = "local";

    private static final long LEADER_TIMEOUT_MS = 1_000;
    private static final Members NO_LEADER = new Members(0, List.of());

    private final ServerProbe probe = new ServerProbe();

    /** A server, with the address of its log. */
    private record Server(String region, int memberId, String host, int port) {
        static Server of(Region region, Membership.Server server) {
            return new Server(region.name(), server.memberId(), server.host(), server.port());
        }

        static Server at(String region, int memberId, String address) {
            int colon = address.lastIndexOf(':');
            return new Server(
                    region, memberId, address.substring(0, colon), Integer.parseInt(address.substring(colon + 1)));
        }

        ObjectNode write(boolean isAlive) {
            ObjectNode node = JsonNodeFactory.instance.objectNode();
            node.put("Name", ServerRoutes.nameOf(region, memberId));
            node.put("Addr", host);
            node.put("Port", port);
            node.putObject("Tags")
                    .put("role", "nomad")
                    .put("region", region)
                    .put("port", Integer.toString(port))
                    .put("rpc_addr", host)
                    .put("id", new PublicIds(region).serverText(memberId))
                    .put("raft_vsn", ServerRoutes.RAFT_PROTOCOL);
            return node.put("Status", isAlive ? "alive" : "failed");
        }
    }

    /** The server of this process; null if it is no member. */
    static @Nullable ObjectNode own(Region region) {
        int ownId = region.access().status().memberId();
        return ServerRoutes.servers(region).stream()
                .filter(server -> server.memberId() == ownId)
                .findFirst()
                .map(server -> own(region, Server.of(region, server)))
                .orElse(null);
    }

    private static ObjectNode own(Region region, Server server) {
        ObjectNode member = server.write(true);
        member.withObjectProperty("Tags")
                .put("dc", region.access().places().datacenter())
                .put("build", NomadVersion.API_VERSION);
        return member;
    }

    CompletionStage<HttpServer.Answer> answer(Call call) {
        Region own = call.region();
        Regions regions = call.regions();
        List<CompletableFuture<List<JsonNode>>> parts = new ArrayList<>();
        for (String name : call.query().flag(LOCAL) ? List.of(own.name()) : regions.allNames()) {
            parts.add(regions.has(name) ? here(regions, regions.named(name)) : elsewhere(regions, name));
        }
        return all(parts).thenApply(byRegion -> {
            ObjectNode node = JsonNodeFactory.instance.objectNode();
            node.put("ServerName", "server-" + own.access().status().memberId());
            node.put("ServerRegion", own.name());
            node.put("ServerDC", own.access().places().datacenter());
            ArrayNode members = node.putArray("Members");
            byRegion.forEach(members::addAll);
            return Answers.json(OK, node, call.query(), Map.of());
        });
    }

    private CompletableFuture<List<JsonNode>> here(Regions regions, Region region) {
        CompletableFuture<Members> ofLeader = region.access().status().leaderId() < 0
                ? CompletableFuture.completedFuture(NO_LEADER)
                : region.read(GatewayMessage.DescribeMembers::new, Members.class)
                        .toCompletableFuture()
                        .completeOnTimeout(NO_LEADER, LEADER_TIMEOUT_MS, TimeUnit.MILLISECONDS)
                        .exceptionally(fault -> NO_LEADER);
        return ofLeader.thenCompose(members -> all(ServerRoutes.servers(region).stream()
                .map(server -> member(regions, region, Server.of(region, server), members))
                .toList()));
    }

    private CompletableFuture<JsonNode> member(Regions regions, Region region, Server server, Members ofLeader) {
        if (server.memberId() == region.access().status().memberId()) {
            return CompletableFuture.completedFuture(own(region, server));
        }
        return isAlive(region, server, ofLeader)
                .thenCompose(isAlive -> isAlive
                        ? regions.selfOf(region, server.memberId()).thenApply(self -> withOwnTags(server, self))
                        : CompletableFuture.completedFuture(server.write(false)));
    }

    private CompletableFuture<Boolean> isAlive(Region region, Server server, Members ofLeader) {
        for (MemberState member : ofLeader.members()) {
            if (member.memberId() == server.memberId()) {
                AutopilotRules rules = AutopilotRules.of(region.feed().state().view());
                return CompletableFuture.completedFuture(ServerHealth.isAlive(member, rules));
            }
        }
        return probe.isAlive(server.host(), server.port());
    }

    /** Only a server itself knows its datacenter and its build. */
    private static JsonNode withOwnTags(Server server, JsonNode self) {
        ObjectNode member = server.write(true);
        self.at("/member/Tags")
                .properties()
                .forEach(tag -> member.withObjectProperty("Tags").putIfAbsent(tag.getKey(), tag.getValue()));
        return member;
    }

    /** As an agent of the region lists them; if it does not answer, those of the configuration. */
    private CompletableFuture<List<JsonNode>> elsewhere(Regions regions, String name) {
        return regions.read(name, "/v1/agent/members?" + LOCAL + "=true")
                .thenCompose(answer -> answer == null
                        ? configured(regions, name)
                        : CompletableFuture.completedFuture(of(name, answer)))
                .toCompletableFuture();
    }

    /** Agents of earlier releases list the servers of all regions. */
    private static List<JsonNode> of(String region, JsonNode answer) {
        return answer.path("Members")
                .valueStream()
                .filter(member -> member.at("/Tags/region").asText().equals(region))
                .toList();
    }

    private CompletableFuture<List<JsonNode>> configured(Regions regions, String name) {
        List<CompletableFuture<JsonNode>> members = new ArrayList<>();
        regions.remoteServers(name).forEach((memberId, address) -> {
            Server server = Server.at(name, memberId, address);
            members.add(probe.isAlive(server.host(), server.port()).thenApply(server::write));
        });
        return all(members);
    }

    private static <T> CompletableFuture<List<T>> all(List<CompletableFuture<T>> parts) {
        return CompletableFuture.allOf(parts.toArray(CompletableFuture<?>[]::new))
                .thenApply(done -> parts.stream().map(CompletableFuture::join).toList());
    }
}
