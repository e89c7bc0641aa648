package dev.steppe.agent.routes;

import static dev.steppe.agent.http.HttpStatus.BAD_REQUEST;
import static dev.steppe.agent.http.HttpStatus.ERROR;
import static dev.steppe.agent.http.HttpStatus.UNAVAILABLE;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.http.Destination;
import dev.steppe.agent.http.HttpServer.Exchange;
import dev.steppe.agent.http.HttpServer.Response;
import dev.steppe.agent.http.Query;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.http.ServedElsewhere;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.routing.Call;
import dev.steppe.agent.routing.Responses;
import dev.steppe.agent.routing.Route;
import dev.steppe.agent.routing.Rule;
import dev.steppe.client.AssignedAllocation;
import dev.steppe.client.ExposedTaskException;
import dev.steppe.client.driver.ExecCommand;
import dev.steppe.jobspec.TaskAction;
import dev.steppe.model.acl.Capability;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.runtime.HaltSwitch;
import dev.steppe.runtime.NamedThreads;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** The routes that run commands beside tasks: any command, or an action of the job. */
public final class ExecRoute {
    /** The only route of a job that a client serves. */
    public static final String ACTION_PATH = "/v1/job/{job}/action";

    /** Commands that may run at once. */
    private static final int COMMANDS_MAX = 256;

    private static final int THREAD_IDLE_SECONDS = 10;

    private static final Set<String> CONTAINER_DRIVERS = Set.of("docker", "podman");

    /**
     * These confine a task only on a node that can isolate. With any other driver, a command sees the whole machine.
     */
    private static final Set<String> ISOLATING_DRIVERS = Set.of("exec", "java", "qemu");

    private final Semaphore free = new Semaphore(COMMANDS_MAX);
    /** A thread for each command that is being written to. */
    private final ThreadPoolExecutor writers = new ThreadPoolExecutor(
            0,
            COMMANDS_MAX,
            THREAD_IDLE_SECONDS,
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            new NamedThreads("exec-input", HaltSwitch.log()));

    List<Route> routes() {
        return List.of(
                new Route(
                                "GET",
                                "/v1/client/allocation/{id}/exec",
                                "runs a command beside a task, over a WebSocket",
                                List.of("task", "command", "tty"),
                                void.class,
                                new Route.Streaming((call, exchange) -> begin(
                                        call,
                                        TaskRoutes.target(call),
                                        words(call.query().text("command")),
                                        exchange)))
                        .needs(rule(call -> call.path("id"))),
                new Route(
                                "GET",
                                ACTION_PATH,
                                "runs an action of a job beside a task, over a WebSocket",
                                List.of("action", "allocID", "group", "task", "command", "tty"),
                                void.class,
                                new Route.Streaming(this::beginAction))
                        .needs(rule(call -> call.query().text("allocID"))));
    }

    /** {@code allocation} reads the id from a request. */
    private static Rule rule(Function<Call, String> allocation) {
        Rule.Lookup lookup = (call, view) -> TaskRoutes.namespace(call, allocation.apply(call));
        Rule isConfined = (call, view) -> isConfined(call, allocation.apply(call));
        return Rule.described(
                "`alloc-exec`; for a task that is not isolated, also `alloc-node-exec`",
                Rule.of(Capability.ALLOC_EXEC, lookup).and(isConfined.or(Rule.of(Capability.ALLOC_NODE_EXEC, lookup))));
    }

    /** Whether the task that the request names is confined; all tasks must be if it names none. */
    private static boolean isConfined(Call call, String allocation) {
        AllocationId id = call.region().ids().allocation(allocation);
        if (id == null) {
            return false;
        }
        TaskGroup group = call.region().access().groupOf(id);
        Node node = call.region().access().nodeOf(id);
        String name = call.query().text("task");
        return group != null
                && node != null
                && group.tasks().stream()
                        .filter(task -> name.isEmpty() || name.equals(task.name()))
                        .allMatch(task -> confines(task.driver(), node));
    }

    private static boolean confines(String driver, Node node) {
        return CONTAINER_DRIVERS.contains(driver)
                || (ISOLATING_DRIVERS.contains(driver)
                        && "true".equals(node.attributes().get("driver." + driver + ".isolated")));
    }

    /** The action is that of the version which the allocation runs, so only its client looks it up. */
    private void beginAction(Call ofJob, Exchange exchange) {
        Query query = ofJob.query();
        for (String name : List.of("action", "allocID", "task")) {
            if (query.text(name).isEmpty()) {
                throw new RequestRefused(BAD_REQUEST, "the parameter " + name + " is missing");
            }
        }
        if (!List.of("", "[]", "null").contains(query.text("command"))) {
            throw new RequestRefused(BAD_REQUEST, "an action runs the command of its job: leave out command");
        }
        Call call = new Call(
                ofJob.region(),
                ofJob.regions(),
                Map.of("id", query.text("allocID")),
                query,
                ofJob.body(),
                ofJob.inputs(),
                ofJob.options(),
                ofJob.caller());
        Destination client = TaskRoutes.destination(call);
        if (client != null) {
            throw new ServedElsewhere(client);
        }
        TaskRoutes.Target target = TaskRoutes.target(call);
        target.runtime()
                .assigned(target.id())
                .thenAccept(allocation ->
                        begin(call, target, action(ofJob, allocation).words(), exchange))
                .exceptionally(fault -> {
                    exchange.respond(
                            fault.getCause() instanceof RequestRefused refused
                                    ? Responses.refusal(refused)
                                    : Response.text(ERROR, TaskRoutes.message(fault)));
                    return null;
                });
    }

    /** Nomad's command sends no namespace; the id of the allocation decides it. */
    private static TaskAction action(Call call, AssignedAllocation allocation) {
        String group = call.query().text("group");
        if (!allocation.job().key().id().equals(call.path("job"))
                || !(group.isEmpty() || group.equals(allocation.slot().group()))) {
            throw new RequestRefused(
                    BAD_REQUEST, "the allocation is " + allocation.slot().name() + ", of another job or group");
        }
        String task = call.query().text("task");
        String name = call.query().text("action");
        return allocation.group().tasks().stream()
                .filter(candidate -> candidate.name().equals(task))
                .flatMap(found -> TaskAction.of(found).stream())
                .filter(action -> action.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new RequestRefused(BAD_REQUEST, "action " + name + " not found in task " + task));
    }

    private void begin(Call call, TaskRoutes.Target target, List<String> words, Exchange exchange) {
        ExecCommand command = new ExecCommand(words, call.query().flag("tty"));
        if (!exchange.isUpgrade()) {
            throw new RequestRefused(BAD_REQUEST, "commands need a WebSocket: ask for an upgrade of the connection");
        }
        // The route's rule knows only what the node can do now. The task may have started before that.
        boolean maySeeMachine =
                call.rights().allows(Capability.ALLOC_NODE_EXEC, TaskRoutes.namespace(call, call.path("id")));
        if (!free.tryAcquire()) {
            throw new RequestRefused(UNAVAILABLE, COMMANDS_MAX + " commands run beside tasks already: end one first");
        }
        TaskExec exec = new TaskExec(command, writers, free::release);
        target.runtime()
                .exec(target.id(), call.query().text("task"), command, exec, maySeeMachine)
                .whenComplete((session, fault) -> {
                    if (fault == null) {
                        exec.connect(session, exchange);
                    } else {
                        free.release();
                        exchange.respond(
                                fault.getCause() instanceof ExposedTaskException
                                        ? Responses.refusal(Call.denied())
                                        : Response.text(ERROR, TaskRoutes.message(fault)));
                    }
                });
    }

    private static List<String> words(String json) {
        List<String> words = new ArrayList<>();
        try {
            JsonNode list = ApiJson.MAPPER.readTree(json);
            list.forEach(word -> words.add(word.asText()));
        } catch (JsonProcessingException malformed) {
            words.clear();
        }
        if (words.isEmpty() || words.get(0).isEmpty()) {
            throw new RequestRefused(BAD_REQUEST, "command must be a JSON list of words, the first of them a program");
        }
        return words;
    }
}
