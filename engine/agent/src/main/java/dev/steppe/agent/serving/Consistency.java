package dev.steppe.agent.serving;

import dev.steppe.agent.http.ApiPaths;
import dev.steppe.agent.routes.ExecRoute;
import dev.steppe.agent.routes.IdentityRoutes;
import dev.steppe.agent.routes.MetricsRoute;
import dev.steppe.agent.routes.job.ParseRoute;
import dev.steppe.agent.routing.Call;
import dev.steppe.agent.routing.Route;
import java.util.Set;

/** What a request needs of a server's state. A route that is not named here needs a current server. */
enum Consistency {
    /** Concerns the agent, and must work during an outage. */
    NONE,
    /** Concerns a node, and must work during an outage; only "not found" needs a current server. */
    OF_NODE,
    /** Needs a server that has replayed its log. */
    STALE,
    /** A frequent or urgent write that the leader decides; only a local refusal needs a current server. */
    DECIDED_BY_LEADER,
    /** Needs all that was committed when the request arrived. */
    CURRENT;

    private static final String RAFT = "/v1/operator/raft/";

    private static final Set<String> WITHOUT_STATE = Set.of(
            MetricsRoute.PATH,
            ParseRoute.PATH,
            IdentityRoutes.DISCOVERY,
            "/v1/openapi.json",
            "/v1/regions",
            "/v1/status/leader",
            "/v1/status/peers",
            "/v1/operator/autopilot/health",
            // Checks each region by itself, and names those that fail.
            "/v1/service/{name}/regions");

    private static final Set<String> FREQUENT_WRITES =
            Set.of("/v1/jobs", "/v1/job/{job}", "/v1/job/{job}/dispatch", "/v1/var/{variable}");

    static Consistency of(Route route, Call call) {
        String path = route.path();
        if (!call.region().access().isServer() || path.startsWith("/v1/agent/") || WITHOUT_STATE.contains(path)) {
            return NONE;
        } else if (path.startsWith(ApiPaths.CLIENT) || path.equals(ExecRoute.ACTION_PATH)) {
            return OF_NODE;
        } else if (route.isOfWorkers()) {
            return DECIDED_BY_LEADER;
        } else if (route.isChange()) {
            boolean isFrequent = route.method().equals("PUT") && FREQUENT_WRITES.contains(path);
            return isFrequent || path.startsWith(RAFT) ? DECIDED_BY_LEADER : CURRENT;
        } else if (call.query().flag("stale")) {
            return path.startsWith(RAFT) ? NONE : STALE; // The members are known without a replay.
        }
        // Running tasks log in elsewhere with identities that were signed before an outage.
        return path.equals(IdentityRoutes.JWKS) && !call.region().barrier().knowsLeader() ? STALE : CURRENT;
    }
}
