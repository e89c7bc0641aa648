package dev.steppe.agent.routes;

import static dev.steppe.agent.http.HttpStatus.BAD_GATEWAY;
import static dev.steppe.agent.http.HttpStatus.BAD_REQUEST;
import static dev.steppe.agent.http.HttpStatus.GATEWAY_TIMEOUT;
import static dev.steppe.agent.http.HttpStatus.NOT_FOUND;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.http.ApiPaths;
import dev.steppe.agent.http.Destination;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.object.ApiVolume;
import dev.steppe.agent.routing.Call;
import dev.steppe.agent.routing.Route;
import dev.steppe.agent.routing.Route.Written;
import dev.steppe.agent.routing.Rule;
import dev.steppe.agent.state.NodeClient;
import dev.steppe.agent.state.RegionState;
import dev.steppe.base.OperatingFault;
import dev.steppe.client.ClientRuntime;
import dev.steppe.model.acl.Capability;
import dev.steppe.model.node.NodeRow;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * The directories of host volumes, which the clients of their nodes keep: in this process, or behind the API of another
 * agent.
 */
final class VolumeDirectories {
    private static final String PATH = ApiPaths.CLIENT + "volume/";

    private VolumeDirectories() {}

    /** The requests of servers to the client of a node. */
    static List<Route> routes() {
        return List.of(
                Route.write(
                                "PUT",
                                PATH + "{volume}",
                                "lets jobs use a directory of this node; for servers",
                                ApiVolume.Directory.class,
                                call -> add(
                                                client(call),
                                                call.path("volume"),
                                                call.query().text("name"),
                                                path(call))
                                        .thenApply(VolumeDirectories::written))
                        .needs(rule(call ->
                                path(call).isEmpty() ? Capability.HOST_VOLUME_CREATE : Capability.HOST_VOLUME_REGISTER))
                        .with("node_id", "name", "path"),
                Route.write(
                                "DELETE",
                                PATH + "{volume}",
                                "ends the use of a directory of this node; for servers",
                                ApiVolume.Directory.class,
                                call -> remove(client(call), call.path("volume"))
                                        .thenApply(_ -> written("")))
                        .needs(rule(call -> Capability.HOST_VOLUME_DELETE))
                        .with("node_id"));
    }

    /**
     * Only a server knows the namespace of a volume, and has checked it. Without TLS, which is possible on loopback
     * only, a server cannot be told from a user, and the token that it passes on must do.
     */
    private static Rule rule(Function<Call, Capability> capability) {
        return Rule.described(
                "a server's certificate; without TLS, the capability to create, register or" + " delete a host volume",
                (call, view) -> call.regions().isSecured()
                        ? call.caller().isServer()
                        : call.rights().allowsAnywhere(capability.apply(call)));
    }

    private static String path(Call call) {
        return call.query().text("path");
    }

    private static Written written(String path) {
        return new Written(0, new ApiVolume.Directory(path));
    }

    private static ClientRuntime client(Call call) {
        NodeClient client = call.region().access().client(call.query().text("node_id"));
        if (client == null) {
            throw new RequestRefused(NOT_FOUND, "the node is not on the machine of this agent");
        }
        return client.runtime();
    }

    private static CompletionStage<String> add(ClientRuntime client, String id, String name, String path) {
        return client.addVolume(id, name, path).exceptionally(fault -> {
            throw refusal(fault);
        });
    }

    private static CompletionStage<Void> remove(ClientRuntime client, String id) {
        return client.removeVolume(id).exceptionally(fault -> {
            throw refusal(fault);
        });
    }

    private static RuntimeException refusal(Throwable fault) {
        Throwable cause = fault instanceof CompletionException && fault.getCause() != null ? fault.getCause() : fault;
        return cause instanceof OperatingFault known
                ? new RequestRefused(BAD_REQUEST, String.valueOf(known.getMessage()))
                : new CompletionException(cause);
    }

    /** Whether a client can keep directories for the node; simulated nodes have none. */
    static boolean hasClient(Call call, NodeRow node) {
        return call.region().access().client(node.node().id()) != null
                || !address(node).isEmpty();
    }

    static String address(NodeRow node) {
        return node.node().attributes().getOrDefault(NodeClient.ADDRESS_ATTRIBUTE, "");
    }

    /** The node in a pool that has the fewest volumes, and none called {@code name}. */
    static Optional<NodeRow> choose(Call call, RegionState state, String pool, String name) {
        return IntStream.range(0, state.view().nodeCount())
                .mapToObj(state.view()::nodeAt)
                .filter(node -> node.isReady()
                        && hasClient(call, node)
                        && (pool.isEmpty() || pool.equals(node.node().nodePool()))
                        && !node.node().equipment().volumes().containsKey(name))
                .min(Comparator.comparingInt(
                        node -> node.node().equipment().volumes().size()));
    }

    /**
     * Lets the node's client offer a directory to jobs.
     *
     * @param path empty to make one
     * @return where it is
     */
    static CompletionStage<String> add(Call call, NodeRow node, String id, String name, String path) {
        NodeClient own = call.region().access().client(node.node().id());
        if (own != null) {
            return add(own.runtime(), id, name, path);
        }
        String query = "&name=" + encoded(name) + "&path=" + encoded(path);
        Destination agent = call.region().client(node.node());
        if (agent == null) {
            throw new RequestRefused(BAD_REQUEST, "node " + node.node().name() + " has no agent: name another node");
        }
        return call.regions()
                .call(agent, "PUT", remotePath(node, id) + query, call.caller().secret())
                .handle((response, fault) -> {
                    if (fault != null) {
                        throw unreached(node, fault);
                    }
                    return response.path("HostPath").asText(path);
                });
    }

    /** Ends {@link #add}. */
    static CompletionStage<Void> remove(Call call, NodeRow node, String id) {
        NodeClient own = call.region().access().client(node.node().id());
        if (own != null) {
            return remove(own.runtime(), id);
        }
        Destination agent = call.region().client(node.node());
        if (agent == null) {
            return CompletableFuture.completedFuture(null);
        }
        CompletionStage<JsonNode> changed = call.regions()
                .call(agent, "DELETE", remotePath(node, id), call.caller().secret());
        return changed.handle((response, fault) -> {
            if (fault != null) {
                throw unreached(node, fault);
            }
            return null;
        });
    }

    private static RuntimeException unreached(NodeRow node, Throwable fault) {
        Throwable cause = fault instanceof CompletionException && fault.getCause() != null ? fault.getCause() : fault;
        return cause instanceof RequestRefused refused
                        && refused.status() != BAD_GATEWAY
                        && refused.status() != GATEWAY_TIMEOUT
                ? refused
                : new RequestRefused(
                        BAD_REQUEST,
                        "node " + node.node().name() + " does not answer (" + cause.getMessage()
                                + "): start its agent, and try again");
    }

    private static String remotePath(NodeRow node, String id) {
        return PATH + encoded(id) + "?node_id=" + encoded(node.node().id());
    }

    private static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }
}
