package dev.steppe.agent.routes;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.http.Content;
import dev.steppe.agent.http.HttpServer;
import dev.steppe.agent.routing.Call;
import dev.steppe.agent.routing.Route;
import dev.steppe.agent.routing.Rule;
import dev.steppe.agent.state.Region;
import dev.steppe.remote.WorkerProtocol;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** The call of workers ({@code engine/docs/embed/protocol.md}). The protocol checks the body, and the node's owner. */
final class WorkerRoute {
    private WorkerRoute() {}

    static Route route() {
        return new Route(
                        "PUT",
                        WorkerProtocol.PATH,
                        "renews a worker's lease, stores its reports, and gives it work",
                        List.of(),
                        JsonNode.class,
                        new Route.Later(WorkerRoute::serve))
                .needs(Rule.described(
                        "`worker` run, for its node",
                        (call, view) -> call.rights().allowsSomeWorker()));
    }

    private static CompletionStage<HttpServer.Response> serve(Call call) {
        Region region = call.region();
        return WorkerProtocol.serve(
                        call.body().bytes(),
                        request -> region.access().exchange(request, () -> call.rightsIn(region), region.workers()))
                .thenApply(reply -> new HttpServer.Response(
                        reply.httpStatus(), WorkerProtocol.CONTENT_TYPE, Map.of(), Content.of(reply.body())));
    }
}
