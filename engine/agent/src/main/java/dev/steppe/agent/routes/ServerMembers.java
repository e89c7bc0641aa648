package dev.steppe.agent.routes;

import static dev.steppe.agent.http.HttpStatus.OK;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.http.HttpServer;
import dev.steppe.agent.object.AgentSelf;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.object.Member;
import dev.steppe.agent.routing.Call;
import dev.steppe.agent.routing.Responses;
import dev.steppe.agent.state.Region;
import dev.steppe.agent.state.Regions;
import dev.steppe.fsm.TokenRules;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.MemberState;
import dev.steppe.gateway.GatewayMessage.Members;
import dev.steppe.jobspec.NomadVersion;
import dev.steppe.jobspec.PublicIds;
import dev.steppe.keyvalue.Tables;
import dev.steppe.raft.node.MemberBuild;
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
    private record Server(
            String region,
            int memberId,
            String host,
            int port,
            boolean isNonVoting,
            @Nullable MemberBuild announced,
            @Nullable String regionLevel) {
        static Server of(Region region, Membership.Server server) {
            boolean isNonVoting = Tables.NON_VOTERS.stored(region.access().view(), server.memberId()) != null;
            return new Server(
                    region.name(),
                    server.memberId(),
                    server.host(),
                    server.port(),
                    isNonVoting,
                    region.access().buildOf(server.memberId()).orElse(null),
                    Integer.toString(region.access().view().level()));
        }

        static Server at(String region, int memberId, String address) {
            int colon = address.lastIndexOf(':');
            return new Server(
                    region,
                    memberId,
                    address.substring(0, colon),
                    Integer.parseInt(address.substring(colon + 1)),
                    false,
                    null,
                    null);
        }

        Member write(boolean isAlive) {
            return write(isAlive, null, null);
        }

        Member write(boolean isAlive, @Nullable String datacenter, @Nullable String build) {
            String id = new PublicIds(region).serverText(memberId);
            var tags = new Member.Tags(
                    "nomad",
                    region,
                    Integer.toString(port),
                    host,
                    id,
                    ServerRoutes.RAFT_PROTOCOL,
                    datacenter,
                    build,
                    isNonVoting ? "1" : null,
                    announced == null || announced.name().isEmpty() ? null : announced.name(),
                    announced == null ? null : Integer.toString(announced.level()),
                    regionLevel);
            return new Member(ServerRoutes.nameOf(region, memberId), host, port, tags, isAlive ? "alive" : "failed");
        }
    }

    /** The server of this process; null if it is no member. */
    static @Nullable Member own(Region region) {
        int ownId = region.access().status().memberId();
        return ServerRoutes.servers(region).stream()
                .filter(server -> server.memberId() == ownId)
                .findFirst()
                .map(server -> own(region, Server.of(region, server)))
                .orElse(null);
    }

    private static Member own(Region region, Server server) {
        return server.write(true, region.access().places().datacenter(), NomadVersion.API_VERSION);
    }

    CompletionStage<HttpServer.Response> response(Call call) {
        Region own = call.region();
        Regions regions = call.regions();
        List<CompletableFuture<List<JsonNode>>> parts = new ArrayList<>();
        for (String name : call.query().flag(LOCAL) ? List.of(own.name()) : regions.allNames()) {
            parts.add(regions.has(name) ? here(call, regions.named(name)) : elsewhere(call, name));
        }
        return all(parts).thenApply(byRegion -> {
            var members = new Member.All(
                    "server-" + own.access().status().memberId(),
                    own.name(),
                    own.access().places().datacenter(),
                    byRegion.stream().flatMap(List::stream).toList());
            return Responses.json(OK, members, call.query(), Map.of());
        });
    }

    private CompletableFuture<List<JsonNode>> here(Call call, Region region) {
        CompletableFuture<Members> ofLeader = region.access().status().leaderId() < 0
                ? CompletableFuture.completedFuture(NO_LEADER)
                : region.read(GatewayMessage.DescribeMembers::new, Members.class)
                        .toCompletableFuture()
                        .completeOnTimeout(NO_LEADER, LEADER_TIMEOUT_MS, TimeUnit.MILLISECONDS)
                        .exceptionally(fault -> NO_LEADER);
        return ofLeader.thenCompose(members -> trees(ServerRoutes.servers(region).stream()
                .map(server -> member(call, region, Server.of(region, server), members))
                .toList()));
    }

    private CompletableFuture<Member> member(Call call, Region region, Server server, Members ofLeader) {
        if (server.memberId() == region.access().status().memberId()) {
            return CompletableFuture.completedFuture(own(region, server));
        }
        return isAlive(region, server, ofLeader)
                .thenCompose(isAlive -> isAlive
                        ? call.regions()
                                .selfOf(region, server.memberId(), call.caller().secret())
                                .thenApply(self -> withOwnTags(server, self))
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
    private static Member withOwnTags(Server server, JsonNode self) {
        Member own = ApiJson.read(self, AgentSelf.class).member();
        return own == null
                ? server.write(true)
                : server.write(true, own.tags().datacenter(), own.tags().build());
    }

    /** As an agent of the region lists them; if it does not answer, those of the configuration. */
    private CompletableFuture<List<JsonNode>> elsewhere(Call call, String name) {
        Regions regions = call.regions();
        return regions.read(
                        regions.destination(name),
                        "/v1/agent/members?" + LOCAL + "=true",
                        // The secret of a local token is of no use there, and must not leave its region.
                        TokenRules.isGlobal(call.rights()) ? call.caller().secret() : "")
                .thenCompose(response -> response.isMissingNode()
                        ? configured(regions, name)
                        : CompletableFuture.completedFuture(of(name, response)))
                .toCompletableFuture();
    }

    /** Agents of earlier releases list the servers of all regions. */
    private static List<JsonNode> of(String region, JsonNode response) {
        return ApiJson.read(response, Member.All.class).members().stream()
                .filter(member ->
                        ApiJson.read(member, Member.class).tags().region().equals(region))
                .toList();
    }

    private CompletableFuture<List<JsonNode>> configured(Regions regions, String name) {
        List<CompletableFuture<Member>> members = new ArrayList<>();
        regions.remoteServers(name).forEach((memberId, address) -> {
            Server server = Server.at(name, memberId, address);
            members.add(probe.isAlive(server.host(), server.port()).thenApply(server::write));
        });
        return trees(members);
    }

    private static CompletableFuture<List<JsonNode>> trees(List<CompletableFuture<Member>> members) {
        return all(members).thenApply(known -> known.stream().map(ApiJson::tree).toList());
    }

    private static <T> CompletableFuture<List<T>> all(List<CompletableFuture<T>> parts) {
        return CompletableFuture.allOf(parts.toArray(CompletableFuture<?>[]::new))
                .thenApply(done -> parts.stream().map(CompletableFuture::join).toList());
    }
}
