package dev.steppe.agent.serving;

import static dev.steppe.agent.http.HttpStatus.FORBIDDEN;

import dev.steppe.agent.http.ApiPaths;
import dev.steppe.agent.http.Destination;
import dev.steppe.agent.http.Forwarder;
import dev.steppe.agent.http.Forwarder.Effect;
import dev.steppe.agent.http.Forwarder.Terms;
import dev.steppe.agent.http.HttpServer.Exchange;
import dev.steppe.agent.http.HttpServer.Request;
import dev.steppe.agent.http.Query;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.http.ServedElsewhere;
import dev.steppe.agent.routes.ApiRoutes;
import dev.steppe.agent.routes.ExecRoute;
import dev.steppe.agent.routes.MetricsRoute;
import dev.steppe.agent.routes.MonitorRoute;
import dev.steppe.agent.routes.TaskRoutes;
import dev.steppe.agent.routing.Call;
import dev.steppe.agent.routing.Route;
import dev.steppe.agent.routing.RouteTable;
import dev.steppe.agent.state.Region;
import dev.steppe.agent.state.Regions;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.remote.WorkerProtocol;
import java.util.StringJoiner;

/** Decides which requests another agent serves, and on what terms they are forwarded. Any thread. */
final class Forwarding {
    private final Forwarder forwarder;
    private final boolean needsOperator;

    /** {@code needsOperator}: whether agents accept only the certificates of operators and servers. */
    Forwarding(Forwarder forwarder, boolean needsOperator) {
        this.forwarder = forwarder;
        this.needsOperator = needsOperator;
    }

    /**
     * Nomad's command reads logs and files straight from the agent of the node, and names the region {@code global} if
     * its user has named none. The id of an allocation of this agent says better which region is meant.
     */
    static Query withoutFilledInRegion(Region own, RouteTable.Match match, Query query) {
        Route route = match.route();
        if (route == null
                || !route.path().startsWith(ApiPaths.CLIENT)
                || !query.text("region").equals(Regions.DEFAULT_NAME)) {
            return query;
        }
        return hasAllocation(own, match.parameters().getOrDefault("id", "")) ? query.with("region", "") : query;
    }

    private static boolean hasAllocation(Region own, String allocation) {
        AllocationId id = own.ids().allocation(allocation);
        return id != null && own.access().clientOf(id) != null;
    }

    /** Whether the agent of a client serves the request itself: it concerns the agent, or its machine. */
    static boolean staysOnClient(Region own, RouteTable.Match match, Query query, Request request) {
        Route route = match.route();
        String region = query.text("region");
        if (route == null || !(region.isEmpty() || region.equals(own.name()))) {
            return false;
        }
        String node = query.text("node_id");
        boolean isOwnNode = node.isEmpty()
                || own.access().clients().stream()
                        .anyMatch(client -> node.equals(
                                own.ids().nodeText(client.runtime().node().id())));
        if (ApiRoutes.isOfAgent(route)) {
            return (isOwnNode && query.text("server_id").isEmpty()) || request.isForwarded();
        }
        boolean isAction = route.path().equals(ExecRoute.ACTION_PATH);
        if (!isAction && !route.path().startsWith(ApiPaths.CLIENT)) {
            return false;
        }
        // A server knows better where an allocation belongs: sending its request back would start a loop.
        if (request.isForwarded() || route.path().equals(ApiPaths.snapshotPath("{id}"))) {
            return true;
        }
        String allocation =
                isAction ? query.text("allocID") : match.parameters().get("id");
        if (allocation == null || !node.isEmpty()) {
            return isOwnNode;
        }
        return hasAllocation(own, allocation);
    }

    /** Throws {@link ServedElsewhere} if the call concerns another node or server of its region. */
    static void requireHere(Route route, Call call) {
        Destination other = route.path().startsWith(ApiPaths.CLIENT)
                ? TaskRoutes.destination(call)
                : route.path().equals(ApiPaths.MONITOR) || route.path().equals(MetricsRoute.PATH)
                        ? MonitorRoute.destination(call)
                        : null;
        if (other != null) {
            throw new ServedElsewhere(other);
        }
    }

    /** Forwards from the agent of a client to any server of its region. */
    void toServers(Region own, Route route, Query query, Request request, Exchange exchange) {
        if (needsOperator) {
            throw new RequestRefused(
                    FORBIDDEN,
                    "this agent is a client, whose certificate speaks for its machine only:"
                            + " send the request to a server, or enable ACLs");
        }
        Destination servers = Destination.region(own.name(), own.access().findServers());
        Terms terms = terms(route, query, exchange);
        String region = query.text("region");
        if (!region.isEmpty() && !region.equals(own.name())) {
            // These requests have limits of their own. A server keeps no receipt of a write to another region.
            servers = new Destination(
                    "region " + region + " by way of " + servers.name(), servers.identity(), servers.addresses());
            terms = terms.effect() == Effect.RECEIPTED ? new Terms(terms.waitMs(), Effect.UNREPEATABLE) : terms;
        }
        forwarder.forward(servers, request, terms, exchange);
    }

    /** Forwards from a server of region {@code own}. */
    void to(Destination destination, Region own, Route route, Request request, Exchange exchange) {
        String region = destination.identity().region();
        forwarder.forward(
                destination,
                region.equals(own.name()) ? request : request.withQuery(naming(region, request.query())),
                terms(route, Query.of(request.query()), exchange),
                exchange);
    }

    /** The query with {@code region} as its only region, so that the receiver does not send the request back. */
    private static String naming(String region, String query) {
        StringJoiner parts = new StringJoiner("&");
        for (String part : query.split("&", -1)) {
            if (!part.isEmpty() && !Query.of(part).has("region")) {
                parts.add(part);
            }
        }
        return parts.add("region=" + region).toString();
    }

    private static Terms terms(Route route, Query query, Exchange exchange) {
        if (exchange.isUpgrade() || exchange.upload() != null) {
            return new Terms(Terms.UNBOUNDED, Effect.UNREPEATABLE);
        } else if (route.isOfWorkers()) {
            return new Terms(WorkerProtocol.WAIT_MAX_MS, Effect.NONE);
        } else if (!route.method().equals("GET")) {
            return new Terms(0, route.isChange() ? Effect.RECEIPTED : Effect.NONE);
        } else if (route.endpoint() instanceof Route.Streaming) {
            return new Terms(Terms.UNBOUNDED, Effect.NONE);
        }
        return new Terms(query.index() > 0 ? query.waitMs() : 0, Effect.NONE);
    }
}
