package dev.steppe.agent.routes;

import static dev.steppe.agent.http.HttpStatus.BAD_REQUEST;
import static dev.steppe.agent.http.HttpStatus.NOT_FOUND;
import static dev.steppe.agent.http.HttpStatus.NOT_IMPLEMENTED;
import static dev.steppe.agent.http.HttpStatus.UNAVAILABLE;

import dev.steppe.agent.http.ApiPaths;
import dev.steppe.agent.http.Content;
import dev.steppe.agent.http.Destination;
import dev.steppe.agent.http.HttpServer.Exchange;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.log.AgentLog;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.object.LogFrame;
import dev.steppe.agent.routing.Call;
import dev.steppe.agent.routing.Route;
import dev.steppe.agent.state.Region;
import dev.steppe.agent.state.RegionAccess;
import dev.steppe.model.acl.Capability;
import dev.steppe.model.node.NodeRow;
import dev.steppe.raft.api.RaftStatus;
import dev.steppe.raft.quorum.Membership;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/** The route that follows the log of an agent: this one, or that of a node or of another server. */
public final class MonitorRoute {
    private static final int READERS_MAX = 32;

    private final ScheduledExecutorService executor;
    private final Semaphore free = new Semaphore(READERS_MAX);

    /** {@code executor} sends the lines. */
    MonitorRoute(ScheduledExecutorService executor) {
        this.executor = executor;
    }

    Route route() {
        return new Route(
                        "GET",
                        ApiPaths.MONITOR,
                        "follows the log of an agent",
                        List.of("log_level", "log_json", "log_include_location", "plain", "node_id", "server_id"),
                        LogFrame.class,
                        new Route.Streaming(this::begin))
                .needs(Capability.AGENT_READ);
    }

    /** The agent of the wanted node or server; null if that is this one. */
    public static @Nullable Destination destination(Call call) {
        String nodeId = call.query().text("node_id");
        String server = call.query().text("server_id");
        if (!server.isEmpty()) {
            if (!nodeId.isEmpty()) {
                throw new RequestRefused(BAD_REQUEST, "node_id and server_id name two agents: leave one out");
            }
            return server(call.region(), server);
        }
        RegionAccess access = call.region().access();
        if (nodeId.isEmpty() || access.client(nodeId) != null) {
            return null;
        }
        NodeRow node = access.isServer() ? access.view().node(nodeId) : null;
        if (node == null) {
            throw new RequestRefused(NOT_FOUND, "node not found");
        }
        Destination agent = call.region().client(node.node());
        if (agent == null) {
            throw new RequestRefused(NOT_IMPLEMENTED, "the node is simulated: no agent runs there");
        }
        return agent;
    }

    /** {@code wanted} is an id, a name, or {@code leader}. */
    private static @Nullable Destination server(Region region, String wanted) {
        if (!region.access().isServer()) {
            throw new RequestRefused(NOT_IMPLEMENTED, "this agent is a client: ask a server for the log of servers");
        }
        RaftStatus status = region.access().status();
        int memberId = ServerRoutes.servers(region).stream()
                .map(Membership.Server::memberId)
                .filter(id -> wanted.equals("leader")
                        ? id == status.leaderId()
                        : wanted.equals(ServerRoutes.idOf(region, id))
                                || wanted.equals(ServerRoutes.nameOf(region, id)))
                .findFirst()
                .orElseThrow(() -> wanted.equals("leader")
                        ? Region.noLeader()
                        : new RequestRefused(NOT_FOUND, "region " + region.name() + " has no server " + wanted));
        Destination agent = memberId == status.memberId() ? null : region.server(memberId);
        if (memberId != status.memberId() && agent == null) {
            throw new RequestRefused(
                    UNAVAILABLE,
                    ServerRoutes.nameOf(region, memberId)
                            + " has not announced its HTTP address: start it, or try again");
        }
        return agent;
    }

    private void begin(Call call, Exchange exchange) {
        String word = call.query().text("log_level");
        Level level = word.isEmpty() ? Level.INFO : AgentLog.level(word);
        if (level == null) {
            throw new RequestRefused(
                    BAD_REQUEST, "log_level " + word + " is unknown: use trace, debug, info, warn or error");
        }
        boolean isJson = call.query().flag("log_json");
        boolean isPlain = call.query().flag("plain");
        boolean hasLocation = call.query().flag("log_include_location");
        if (!free.tryAcquire()) {
            throw new RequestRefused(UNAVAILABLE, READERS_MAX + " clients follow this log already: end one first");
        }
        LogStream stream = new LogStream(
                exchange.stream(isPlain ? "text/plain; charset=utf-8" : "application/json"), isPlain, executor);
        Runnable end =
                AgentLog.follow(level, line -> stream.add(isJson ? line.json(hasLocation) : line.text(hasLocation)));
        exchange.onClosed(() -> {
            end.run();
            stream.close();
            free.release();
        });
        stream.start();
    }

    /** A piece of the stream. */
    static Content frame(String lines, boolean isPlain) {
        return isPlain
                ? Content.of(lines)
                : Content.of(ApiJson.tree(LogFrame.of(lines.getBytes(StandardCharsets.UTF_8), null, null))
                        .toString());
    }
}
