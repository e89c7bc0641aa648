package dev.steppe.agent.routes;

import static dev.steppe.agent.http.HttpStatus.NOT_FOUND;
import static dev.steppe.agent.http.HttpStatus.NOT_IMPLEMENTED;

import dev.steppe.agent.http.Content;
import dev.steppe.agent.http.HttpServer;
import dev.steppe.agent.http.HttpServer.Response;
import dev.steppe.agent.routing.Route;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The routes of Nomad's API that Steppe does not serve. They stand in the table of routes, behind those that are
 * served, so that none is mistaken for a job with a slash in its id or for a wrong method.
 */
public final class UnservedRoutes {
    /** Paths with a common beginning, and the feature behind those of them that have no route. */
    private record Family(String prefix, String feature) {}

    private static final String CSI = "the management of CSI volumes";

    private static final List<Family> FAMILIES = List.of(
            new Family("/v1/client/", "this request to a client"),
            new Family("/v1/allocation/", "this request for an allocation"),
            new Family("/v1/deployment/", "this request for a deployment"),
            new Family("/v1/job/", "this request for a job"),
            new Family("/v1/node/", "this request for a node"),
            new Family("/v1/volume", "this request for a volume"),
            new Family("/v1/plugin", "this request for a plugin"),
            new Family("/v1/service", "this request for a service"),
            new Family("/v1/acl/", "auth methods and binding rules"),
            new Family("/v1/sentinel/", "Sentinel policies"),
            new Family("/v1/recommendation", "recommendations"),
            new Family("/v1/agent/", "this request to an agent"),
            new Family("/v1/operator/", "this request of operators"));

    private UnservedRoutes() {}

    static List<Route> routes() {
        List<Route> routes = new ArrayList<>();
        add(routes, "the statuses of jobs; use /v1/jobs", "GET /v1/jobs/statuses", "PUT /v1/jobs/statuses");
        add(routes, "checks at this path; use /v1/client/allocation/ID/checks", "GET /v1/allocation/{id}/checks");
        add(routes, "changes of a client's servers; edit its configuration", "PUT /v1/agent/servers");
        add(routes, "changes of planners at run time; edit the configuration", "PUT /v1/agent/schedulers/config");
        add(routes, CSI, "PUT /v1/volume/csi/{id}", "PUT /v1/volumes");
        return routes;
    }

    private static void add(List<Route> routes, String feature, String... requests) {
        for (String request : requests) {
            int space = request.indexOf(' ');
            routes.add(new Route(
                    request.substring(0, space),
                    request.substring(space + 1),
                    feature,
                    List.of(),
                    void.class,
                    new Route.Unserved()));
        }
    }

    /** The response for one of {@link #routes}. */
    public static HttpServer.Response response(Route route) {
        return notServed(route.summary());
    }

    /** The response for a path that has no route at all. */
    public static HttpServer.Response response(String path) {
        for (Family family : FAMILIES) {
            if (path.startsWith(family.prefix())) {
                return notServed(family.feature());
            }
        }
        return new HttpServer.Response(NOT_FOUND, "", Map.of(), Content.NONE);
    }

    private static HttpServer.Response notServed(String feature) {
        return Response.text(NOT_IMPLEMENTED, "Steppe does not serve " + feature);
    }
}
