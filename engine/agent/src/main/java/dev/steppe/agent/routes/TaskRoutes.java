package dev.steppe.agent.routes;

import static dev.steppe.agent.http.HttpStatus.BAD_REQUEST;
import static dev.steppe.agent.http.HttpStatus.ERROR;
import static dev.steppe.agent.http.HttpStatus.NOT_FOUND;
import static dev.steppe.agent.http.HttpStatus.NOT_IMPLEMENTED;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.http.ApiPaths;
import dev.steppe.agent.http.Destination;
import dev.steppe.agent.http.HttpServer;
import dev.steppe.agent.http.HttpServer.Response;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.object.ApiAllocation;
import dev.steppe.agent.object.ApiTaskState;
import dev.steppe.agent.object.LogFrame;
import dev.steppe.agent.routing.Call;
import dev.steppe.agent.routing.Field;
import dev.steppe.agent.routing.Route;
import dev.steppe.agent.routing.Route.Written;
import dev.steppe.agent.routing.Rule;
import dev.steppe.agent.state.NodeClient;
import dev.steppe.agent.state.RegionState;
import dev.steppe.client.AllocationUpdate;
import dev.steppe.client.CheckResult;
import dev.steppe.client.ClientRuntime;
import dev.steppe.client.TaskStates;
import dev.steppe.client.health.HealthProbe;
import dev.steppe.model.acl.Capability;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import org.jspecify.annotations.Nullable;

/** Requests to the client of an allocation's node: logs, signals, restarts and checks. */
public final class TaskRoutes {
    private final ScheduledExecutorService executor;

    /** {@code executor} sends logs piece by piece. */
    TaskRoutes(ScheduledExecutorService executor) {
        this.executor = executor;
    }

    /** An allocation whose client can be reached. */
    record Target(AllocationId id, NodeClient client) {
        ClientRuntime runtime() {
            return client.runtime();
        }
    }

    List<Route> routes() {
        List<Route> routes = new ArrayList<>(reports());
        Collections.addAll(
                routes,
                new Route(
                                "GET",
                                "/v1/client/fs/logs/{id}",
                                "shows or follows the output of a task",
                                List.of("task", "type", "follow", "offset", "origin", "plain"),
                                LogFrame.class,
                                new Route.Streaming(this::logs))
                        .needs(rule(Capability.READ_LOGS).or(rule(Capability.READ_FS))),
                Route.write(
                                "PUT",
                                "/v1/client/allocation/{id}/restart",
                                "starts tasks again",
                                ApiAllocation.Acknowledged.class,
                                TaskRoutes::restart)
                        .needs(rule(Capability.ALLOC_LIFECYCLE))
                        .reading(Field.text("TaskName"), Field.flag("AllTasks")),
                Route.write(
                                "PUT",
                                "/v1/client/allocation/{id}/signal",
                                "sends a signal to tasks",
                                ApiAllocation.Acknowledged.class,
                                TaskRoutes::signal)
                        .needs(rule(Capability.ALLOC_LIFECYCLE))
                        .reading(Field.text("Task"), Field.text("Signal")));
        return routes;
    }

    private static List<Route> reports() {
        return List.of(
                Route.fetch(
                                "/v1/client/allocation/{id}/checks",
                                "shows the checks of an allocation",
                                ApiAllocation.Checks.class,
                                TaskRoutes::checks)
                        .needs(rule(Capability.READ_JOB)),
                Route.fetch(
                                statesPath("{id}"),
                                "shows the states and events of the tasks of an allocation",
                                ApiTaskState.ByTask.class,
                                TaskRoutes::states)
                        .needs(rule(Capability.READ_JOB)));
    }

    /** Needs the capability in the namespace of the allocation that the path names. */
    static Rule rule(Capability capability) {
        return Rule.of(capability, (call, view) -> namespace(call, call.path("id")));
    }

    /** The namespace of the allocation with this public id. */
    static String namespace(Call call, String allocation) {
        AllocationId id = call.region().ids().allocation(allocation);
        String namespace = id == null ? null : call.region().access().namespaceOf(id);
        if (namespace == null) {
            throw unknown(allocation);
        }
        return namespace;
    }

    private static RequestRefused unknown(String allocation) {
        return new RequestRefused(NOT_FOUND, "Unknown allocation \"" + allocation + "\"");
    }

    static Allocation row(Call call) {
        RegionState state = call.region().feed().state();
        AllocationId id = state.rows().ids().allocation(call.path("id"));
        Allocation row = id == null ? null : state.view().allocation(id);
        if (row == null) {
            throw unknown(call.path("id"));
        }
        return row;
    }

    static Target target(Call call) {
        AllocationId id = call.region().ids().allocation(call.path("id"));
        NodeClient client = id == null ? null : call.region().access().clientOf(id);
        if (id == null || client == null) {
            row(call);
            throw new RequestRefused(
                    NOT_IMPLEMENTED, "the node of this allocation is simulated: there are no files, logs or processes");
        }
        return new Target(id, client);
    }

    /** The agent of the client that must serve the call; null if that is this one, or there is none. */
    public static @Nullable Destination destination(Call call) {
        AllocationId id = call.region().ids().allocation(call.path("id"));
        Allocation row = id == null ? null : call.region().access().view().allocation(id);
        if (row == null || call.region().access().client(row.nodeId()) != null) {
            return null;
        }
        NodeRow node = call.region().access().view().node(row.nodeId());
        return node == null ? null : call.region().client(node.node());
    }

    private void logs(Call call, HttpServer.Exchange exchange) {
        Target target = target(call);
        boolean isError = call.query().choice("type", "stdout", "stderr").equals("stderr");
        boolean isPlain = call.query().flag("plain");
        boolean isFromEnd = call.query().choice("origin", "start", "end").equals("end");
        long offset = call.query().number("offset", 0, "Invalid offset");
        boolean isFollowed = call.query().flag("follow");
        target.runtime()
                .log(target.id(), call.query().text("task"), isError)
                .whenCompleteAsync(
                        (log, fault) -> {
                            if (fault != null) {
                                exchange.respond(Response.text(NOT_FOUND, message(fault)));
                                return;
                            }
                            try {
                                long startOffset = isFromEnd
                                        ? Math.max(0, log.endOffset() - offset)
                                        : log.startOffset() + Math.min(offset, log.endOffset());
                                executor.execute(new FileStream(log, startOffset, isFollowed, exchange, executor)
                                        .plain(isPlain)
                                        .until(() -> hasEnded(call, target)));
                            } catch (IOException e) {
                                exchange.respond(Response.text(ERROR, message(e)));
                            }
                        },
                        executor);
    }

    /** The servers' state decides only for an allocation that its client has not reported yet, or has forgotten. */
    private static boolean hasEnded(Call call, Target target) {
        AllocationUpdate latest = target.client().latest(target.id());
        if (latest != null) {
            return latest.status().isTerminal();
        }
        Allocation row = call.region().access().view().allocation(target.id());
        return row == null || row.isTerminal();
    }

    static String message(Throwable fault) {
        Throwable cause = fault.getCause() == null ? fault : fault.getCause();
        return cause.getMessage() == null ? cause.toString() : cause.getMessage();
    }

    private static CompletionStage<Written> restart(Call call) {
        Target target = target(call);
        JsonNode body = call.optionalJson();
        String task = body.path("TaskName").asText("");
        if (!body.path("AllTasks").asBoolean()) {
            return target.runtime().restart(target.id(), task).thenApply(done -> done());
        }
        if (!task.isEmpty()) {
            throw new RequestRefused(BAD_REQUEST, "TaskName and AllTasks exclude each other: leave one out");
        }
        return target.runtime().restartAll(target.id()).thenApply(done -> done());
    }

    private static CompletionStage<Written> signal(Call call) {
        Target target = target(call);
        JsonNode body = call.optionalJson();
        String signal = body.path("Signal").asText("SIGKILL");
        return target.runtime()
                .signal(target.id(), body.path("Task").asText(""), signal)
                .thenApply(done -> done());
    }

    private static Written done() {
        return new Written(0, new ApiAllocation.Acknowledged(0));
    }

    /** Where a client shows the states of the tasks of {@code allocation}. */
    static String statesPath(String allocation) {
        return ApiPaths.CLIENT + "allocation/" + allocation + "/states";
    }

    /** What the client last said about the allocation; null if that is simulated, or not known to it yet. */
    private static @Nullable AllocationUpdate latest(Call call) {
        AllocationId id = call.region().ids().allocation(call.path("id"));
        NodeClient client = id == null ? null : call.region().access().clientOf(id);
        if (id == null || client == null) {
            row(call); // Refuses an allocation that does not exist.
            return null;
        }
        return client.latest(id);
    }

    private static CompletionStage<?> states(Call call) {
        AllocationUpdate latest = latest(call);
        return CompletableFuture.completedFuture(
                ApiTaskState.ofClient(TaskStates.of(latest == null ? Map.of() : latest.tasks())));
    }

    private static CompletionStage<?> checks(Call call) {
        AllocationUpdate latest = latest(call); // Refuses an allocation that does not exist.
        NodeClient client = latest == null ? null : call.region().access().clientOf(latest.id());
        if (latest == null || client == null) {
            return CompletableFuture.completedFuture(Map.of());
        }
        Allocation row = call.region().access().view().allocation(latest.id());
        String group = row == null ? "" : row.slot().name();
        return client.runtime()
                .checks(latest.id())
                .handle((checks, fault) -> byName(checks == null ? latest.checks() : checks, group));
    }

    private static ApiAllocation.Checks byName(List<CheckResult> checks, String group) {
        Map<String, ApiAllocation.Check> all = new LinkedHashMap<>();
        for (CheckResult check : checks) {
            String name = check.service() + "/" + check.check();
            String mode = check.isIgnored() ? "readiness" : "healthiness";
            String status = check.timeMs() == 0 ? "pending" : check.passes() ? "success" : "failure";
            all.put(
                    name,
                    new ApiAllocation.Check(
                            name,
                            check.check(),
                            check.service(),
                            group,
                            mode,
                            status,
                            HealthProbe.httpStatusIn(check.output()),
                            check.output(),
                            check.timeMs() / 1_000));
        }
        return new ApiAllocation.Checks(all);
    }
}
