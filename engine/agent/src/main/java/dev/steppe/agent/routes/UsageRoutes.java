package dev.steppe.agent.routes;

import static dev.steppe.agent.http.HttpStatus.NOT_FOUND;
import static dev.steppe.agent.http.HttpStatus.OK;
import static dev.steppe.agent.http.HttpStatus.UNAVAILABLE;

import dev.steppe.agent.api.NodeWriter;
import dev.steppe.agent.http.Destination;
import dev.steppe.agent.http.HttpServer.Response;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.http.ServedElsewhere;
import dev.steppe.agent.object.AllocationStats;
import dev.steppe.agent.object.NodeStats;
import dev.steppe.agent.routing.Call;
import dev.steppe.agent.routing.Responses;
import dev.steppe.agent.routing.Route;
import dev.steppe.agent.state.NodeClient;
import dev.steppe.agent.state.RegionState;
import dev.steppe.client.ClientRuntime;
import dev.steppe.jobspec.NomadVersion;
import dev.steppe.model.acl.Capability;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Routes that show what allocations and nodes use. The client of the node measures it. */
final class UsageRoutes {
    private UsageRoutes() {}

    static List<Route> routes() {
        return List.of(
                new Route(
                                "GET",
                                "/v1/client/allocation/{id}/stats",
                                "shows what an allocation uses",
                                List.of(),
                                AllocationStats.class,
                                new Route.Later(call -> response(call, allocation(call))))
                        .needs(TaskRoutes.rule(Capability.READ_JOB)),
                new Route(
                                "GET",
                                "/v1/client/stats",
                                "shows what a node uses",
                                List.of("node_id"),
                                NodeStats.class,
                                new Route.Later(call -> response(call, node(call))))
                        .needs(Capability.NODE_READ));
    }

    private static CompletionStage<Response> response(Call call, CompletionStage<?> usage) {
        return usage.thenApply(json -> Responses.json(OK, json, call.query(), Map.of()));
    }

    private static CompletionStage<AllocationStats> allocation(Call call) {
        AllocationId id = call.region().ids().allocation(call.path("id"));
        NodeClient client = id == null ? null : call.region().access().clientOf(id);
        if (id != null && client != null) {
            ClientRuntime runtime = client.runtime();
            return runtime.measureTasks(id).thenApply(tasks -> AllocationStats.of(tasks, coreMhz(runtime)));
        }
        Allocation row = TaskRoutes.row(call);
        NodeRow node = call.region().access().view().node(row.nodeId());
        if (node == null || !NodeWriter.isSimulated(node.node())) {
            throw unreachable();
        }
        return CompletableFuture.completedFuture(AllocationStats.simulated(row));
    }

    private static CompletionStage<NodeStats> node(Call call) {
        String wanted = call.query().text("node_id");
        for (NodeClient client : call.region().access().clients()) {
            ClientRuntime runtime = client.runtime();
            if (wanted.isEmpty()
                    || wanted.equals(call.region().ids().nodeText(runtime.node().id()))) {
                return runtime.measureMachine().thenApply(machine -> NodeStats.of(machine, coreMhz(runtime)));
            }
        }
        RegionState state = call.region().feed().state();
        NodeRow row = NodeRoutes.named(wanted, state);
        if (row == null) {
            throw new RequestRefused(NOT_FOUND, "Unknown node " + call.query().text("node_id"));
        }
        Destination agent = call.region().client(row.node());
        if (agent != null && !row.node().attributes().containsKey(NomadVersion.VERSION_ATTRIBUTE)) {
            throw new RequestRefused(UNAVAILABLE, "the client of the node is too old to measure that: upgrade it");
        } else if (agent != null) {
            throw new ServedElsewhere(agent);
        } else if (!NodeWriter.isSimulated(row.node())) {
            throw unreachable();
        }
        return CompletableFuture.completedFuture(NodeStats.simulated(row, state.view()));
    }

    private static RequestRefused unreachable() {
        return new RequestRefused(
                UNAVAILABLE, "only the client of the node can measure that, and it cannot be reached");
    }

    private static int coreMhz(ClientRuntime runtime) {
        return runtime.node().equipment().cores().coreMhz();
    }
}
