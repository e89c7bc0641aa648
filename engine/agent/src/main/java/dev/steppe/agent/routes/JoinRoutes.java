package dev.steppe.agent.routes;

import static dev.steppe.agent.http.HttpStatus.BAD_REQUEST;
import static dev.steppe.agent.http.HttpStatus.FORBIDDEN;
import static dev.steppe.agent.http.HttpStatus.NOT_FOUND;

import dev.steppe.agent.config.HostAddress;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.object.JoinResult;
import dev.steppe.agent.routing.Call;
import dev.steppe.agent.routing.Route;
import dev.steppe.agent.routing.Route.Written;
import dev.steppe.agent.state.Region;
import dev.steppe.agent.state.RegionAccess.OtherRegion;
import dev.steppe.fsm.TokenRules;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.ChangeMembers;
import dev.steppe.gateway.GatewayMessage.MemberChange;
import dev.steppe.gateway.GatewayMessage.MemberState;
import dev.steppe.gateway.GatewayMessage.Members;
import dev.steppe.model.acl.Capability;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Routes by which regions join a federation and leave it. */
final class JoinRoutes {
    private static final int ADDRESSES_MAX = 32;

    private JoinRoutes() {}

    static List<Route> routes() {
        return List.of(
                Route.write("PUT", "/v1/agent/join", "joins other regions", JoinResult.class, JoinRoutes::join)
                        .with("address")
                        .needs(Capability.AGENT_WRITE),
                Route.write(
                                "PUT",
                                "/v1/agent/force-leave",
                                "removes a region, or a failed server",
                                void.class,
                                JoinRoutes::forceLeave)
                        .with("node", "prune")
                        .needs(Capability.AGENT_WRITE));
    }

    /** As in Nomad, a join that fails is reported in the body of a response with status 200. */
    private static CompletionStage<Written> join(Call call) {
        List<String> addresses =
                call.query().texts("address").stream().map(JoinRoutes::address).toList();
        if (addresses.isEmpty() || addresses.size() > ADDRESSES_MAX) {
            throw new RequestRefused(BAD_REQUEST, "missing address to join: name 1 to " + ADDRESSES_MAX + " servers");
        }
        if (!TokenRules.isGlobal(call.rights())) {
            throw needsGlobalToken();
        }
        List<CompletableFuture<String>> errors =
                addresses.stream().map(address -> join(call.region(), address)).toList();
        return CompletableFuture.allOf(errors.toArray(CompletableFuture<?>[]::new))
                .thenApply(done -> {
                    List<String> failures = errors.stream()
                            .map(CompletableFuture::join)
                            .filter(error -> !error.isEmpty())
                            .toList();
                    return new Written(
                            0, new JoinResult(addresses.size() - failures.size(), String.join("\n", failures)));
                });
    }

    private static String address(String text) {
        HostAddress address = HostAddress.parse(text, HostAddress.JOIN_PORT);
        if (address == null) {
            throw new RequestRefused(BAD_REQUEST, "the address to join is \"" + text + "\"; write HOST or HOST:PORT");
        }
        return address.toString();
    }

    /** Yields the reason of a failure; empty after a success. */
    private static CompletableFuture<String> join(Region region, String address) {
        return region.accepted(region.access().joinRegion(address))
                .handle((done, fault) ->
                        fault == null ? "" : String.valueOf(causeOf(fault).getMessage()))
                .toCompletableFuture();
    }

    private static Throwable causeOf(Throwable fault) {
        return fault instanceof CompletionException && fault.getCause() != null ? fault.getCause() : fault;
    }

    /** {@code node} is a region, or a name that {@code /v1/agent/members} lists. */
    private static CompletionStage<Written> forceLeave(Call call) {
        String node = call.query().text("node");
        if (node.isEmpty()) {
            throw new RequestRefused(BAD_REQUEST, "missing node to force leave: name a region, or server-ID.REGION");
        }
        // Only validated: a member that leaves is never listed as left, so every request prunes.
        var _ = call.query().flag("prune");
        Region own = call.region();
        String region = node.substring(node.lastIndexOf('.') + 1);
        if (!region.equals(node)) {
            if (region.equals(own.name())) {
                return removeFailedServer(own, node);
            }
            requireOnlyServer(own.access().places().regions().get(region), region, node);
        }
        if (!TokenRules.isGlobal(call.rights())) {
            throw call.regions().allNames().contains(region) ? needsGlobalToken() : unknown(node);
        }
        return own.accepted(own.access().removeRegion(region)).thenApply(done -> new Written(0, null));
    }

    /** A region alone decides which servers it has, and leaves with its last one. */
    private static void requireOnlyServer(@Nullable OtherRegion other, String region, String node) {
        if (other == null
                || other.servers().keySet().stream()
                        .noneMatch(id -> ServerRoutes.nameOf(region, id).equals(node))) {
            throw unknown(node);
        }
        if (other.servers().size() > 1) {
            throw new RequestRefused(
                    BAD_REQUEST,
                    node + " is one of several servers of another region: add -region=" + region
                            + " to remove this server, or name " + region + " alone to remove the whole region");
        }
    }

    private static CompletionStage<Written> removeFailedServer(Region region, String node) {
        return region.read(GatewayMessage.DescribeMembers::new, Members.class)
                .thenCompose(members -> {
                    MemberState member = members.members().stream()
                            .filter(server -> ServerRoutes.nameOf(region, server.memberId())
                                    .equals(node))
                            .findFirst()
                            .orElseThrow(() -> unknown(node));
                    if (ServerHealth.isAlive(
                            member, AutopilotRules.of(region.access().view()))) {
                        throw new RequestRefused(
                                BAD_REQUEST, node + " is alive: stop it first, or use operator raft remove-peer");
                    }
                    return region.request(id -> new ChangeMembers(id, MemberChange.REMOVE, member.memberId()));
                })
                .thenApply(done -> new Written(0, null));
    }

    /** A join or a departure changes every region, and starts or ends the replication of tokens. */
    private static RequestRefused needsGlobalToken() {
        return new RequestRefused(
                FORBIDDEN, Refusal.of(RefusalCode.FEDERATION_NEEDS_GLOBAL_TOKEN).message());
    }

    private static RequestRefused unknown(String node) {
        return new RequestRefused(NOT_FOUND, "no server is called " + node + ": server members lists the names");
    }
}
