package dev.steppe.agent.routes;

import static dev.steppe.agent.http.HttpStatus.ERROR;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.api.AllocationWriter;
import dev.steppe.agent.api.FleetWriter;
import dev.steppe.agent.api.IdPrefix;
import dev.steppe.agent.api.NodeWriter;
import dev.steppe.agent.api.ReportedTasks;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.object.ApiAllocation;
import dev.steppe.agent.object.ApiDrainObstacle;
import dev.steppe.agent.object.ApiFleet;
import dev.steppe.agent.object.ApiNode;
import dev.steppe.agent.routing.Call;
import dev.steppe.agent.routing.Field;
import dev.steppe.agent.routing.JsonList;
import dev.steppe.agent.routing.Listing;
import dev.steppe.agent.routing.Prefixes;
import dev.steppe.agent.routing.Route;
import dev.steppe.agent.routing.Route.Written;
import dev.steppe.agent.routing.Rule;
import dev.steppe.agent.state.Found;
import dev.steppe.agent.state.Region;
import dev.steppe.agent.state.RegionState;
import dev.steppe.agent.state.RegionState.Table;
import dev.steppe.command.Command;
import dev.steppe.command.EntryEffect;
import dev.steppe.jobspec.Times;
import dev.steppe.model.acl.Capability;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.node.DrainSpec;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeRow.Eligibility;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.move.DrainReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Routes of nodes. */
final class NodeRoutes {
    private static final String NO_NODE = "node not found";

    private NodeRoutes() {}

    static List<Route> routes() {
        return List.of(
                Route.read("/v1/nodes", "lists nodes", ApiNode.Stub[].class, NodeRoutes::list)
                        .needs(Capability.NODE_READ)
                        .sharedWhile(Table.NODES)
                        .with("prefix", "os", "resources", "filter", "per_page", "next_token", "reverse"),
                Route.read(
                                "/v1/node/pool/{pool}/nodes",
                                "lists the nodes of a pool",
                                ApiNode.Stub[].class,
                                NodeRoutes::list)
                        .needs(Rule.of(Capability.NODE_READ).and(Rule.of(Capability.NODE_POOL_READ)))
                        .sharedWhile(Table.NODES)
                        .with("prefix", "os", "resources", "filter", "per_page", "next_token", "reverse"),
                Route.read("/v1/fleet", "shows what is allocated on every node", ApiFleet.class, NodeRoutes::fleet)
                        .needs(Capability.NODE_READ)
                        .sharedWhile(Table.NODES, Table.ALLOCATIONS)
                        .with("nodes_index", "node_id"),
                Route.read("/v1/node/{id}", "shows a node", ApiNode.class, NodeRoutes::show)
                        .needs(Capability.NODE_READ),
                Route.read(
                                "/v1/node/{id}/allocations",
                                "lists the allocations of a node, whole",
                                ApiAllocation[].class,
                                NodeRoutes::allocations)
                        .needs(Capability.NODE_READ)
                        .shared(),
                Route.read(
                                "/v1/node/{id}/drain/obstacles",
                                "lists what the drain of a node waits for",
                                ApiDrainObstacle[].class,
                                NodeRoutes::obstacles)
                        .needs(Capability.NODE_READ),
                Route.write(
                                "PUT",
                                "/v1/node/{id}/drain",
                                "drains a node, or ends that",
                                ApiNode.Changed.class,
                                NodeRoutes::drain)
                        .needs(Capability.NODE_WRITE)
                        .reading(
                                Field.ofPath("NodeID", "id"),
                                Field.object("DrainSpec", Field.number("Deadline"), Field.flag("IgnoreSystemJobs")),
                                Field.flag("MarkEligible"),
                                Field.object("Meta"))
                        .with("enable"),
                Route.write(
                                "PUT",
                                "/v1/node/{id}/eligibility",
                                "sets whether a node takes new allocations",
                                ApiNode.Changed.class,
                                NodeRoutes::setEligibility)
                        .needs(Capability.NODE_WRITE)
                        .reading(Field.ofPath("NodeID", "id"), Field.text("Eligibility")),
                action("evaluate", "evaluates every job that runs on a node", NodeRoutes::evaluate),
                action("purge", "removes a node without live allocations", NodeRoutes::purge));
    }

    /** A change of a node that takes no arguments. */
    private static Route action(String verb, String summary, Function<Call, CompletionStage<Written>> handler) {
        return Route.write("PUT", "/v1/node/{id}/" + verb, summary, ApiNode.Changed.class, handler)
                .needs(Capability.NODE_WRITE)
                .reading(Field.ofPath("NodeID", "id"));
    }

    private static Found list(Call call, RegionState state) {
        IdPrefix prefix = Prefixes.of(call);
        return Found.list(
                state,
                () -> {
                    String pool = call.path("pool");
                    boolean isAll = pool.isEmpty() || pool.equals(Job.ALL_POOL);
                    List<NodeRow> rows = new ArrayList<>();
                    for (int ordinal = 0; ordinal < state.view().nodeCount(); ordinal++) {
                        NodeRow row = state.view().nodeAt(ordinal);
                        boolean isNamed = isAll || row.node().nodePool().equals(pool);
                        if (isNamed && prefix.matchesNode(row.node().id())) {
                            rows.add(row);
                        }
                    }
                    NodeWriter writer = new NodeWriter(state.rows());

                    return new Listing<NodeRow>(
                                    ApiNode.class,
                                    row -> Listing.place(row.ordinal()),
                                    row -> writer.stub(
                                            row,
                                            call.query().flag("os"),
                                            call.query().flag("resources")),
                                    writer::fields)
                            .write(rows.stream(), call.query());
                },
                Table.NODES);
    }

    private static Found fleet(Call call, RegionState state) {
        long nodesIndex = state.changes().of(Table.NODES);
        boolean isKnown = call.query().number("nodes_index", 0, "nodes_index must be a log index") == nodesIndex;
        return Found.of(
                state,
                () -> new FleetWriter(state.rows(), nodes(call.query().text("node_id"), state))
                        .fleet(nodesIndex, !isKnown),
                Table.NODES,
                Table.ALLOCATIONS);
    }

    /** The node with this public id, if any; all nodes if the id is empty. */
    private static List<NodeRow> nodes(String id, RegionState state) {
        return id.isEmpty()
                ? IntStream.range(0, state.view().nodeCount())
                        .mapToObj(state.view()::nodeAt)
                        .toList()
                : Stream.ofNullable(named(id, state)).toList();
    }

    /** The node with this public id; null if there is none. */
    static @Nullable NodeRow named(String id, RegionState state) {
        NodeRow own = state.view().node(id);
        for (int ordinal = 0; own == null && ordinal < state.view().nodeCount(); ordinal++) {
            NodeRow row = state.view().nodeAt(ordinal);
            own = state.rows().ids().nodeText(row.node().id()).equals(id) ? row : null;
        }
        return own;
    }

    private static Found show(Call call, RegionState state) {
        NodeRow row = named(call.path("id"), state);
        return row == null
                ? Found.nothing(state, Table.NODES, NO_NODE)
                : Found.ofNode(
                        row.node().id(),
                        row.modifyIndex(),
                        () -> new NodeWriter(state.rows())
                                .node(row, call.regions().isSecured()));
    }

    private static Found allocations(Call call, RegionState state) {
        NodeRow node = named(call.path("id"), state);
        if (node == null) {
            return Found.of(state, List::of, Table.ALLOCATIONS);
        }
        String nodeId = node.node().id();
        List<Allocation> rows = call.region().feed().allocationsOn(nodeId, state);
        long index = node.createIndex();
        for (Allocation row : rows) {
            index = Math.max(index, ReportedTasks.modifyIndex(state.view(), row));
        }
        return Found.ofNode(nodeId, index, () -> {
            AllocationWriter writer = new AllocationWriter(state.rows());
            return JsonList.of(
                    rows.stream()
                            .filter(row -> call.rights()
                                    .allows(
                                            Capability.READ_JOB,
                                            row.slot().job().namespace()))
                            .map(writer::allocation),
                    call.query());
        });
    }

    private static Found obstacles(Call call, RegionState state) {
        NodeRow node = named(call.path("id"), state);
        if (node == null) {
            return Found.nothing(state, Table.NODES, NO_NODE);
        }
        return Found.of(
                state,
                () -> DrainReport.of(state.view(), node.node().id()).stream()
                        .filter(obstacle -> call.rights()
                                .allows(
                                        Capability.READ_JOB,
                                        obstacle.slot().job().namespace()))
                        .map(obstacle ->
                                ApiDrainObstacle.of(obstacle, call.region().ids()))
                        .toList(),
                Table.NODES,
                Table.KEY_VALUES,
                Table.ALLOCATIONS);
    }

    private static NodeRow existing(Call call) {
        NodeRow row = named(call.path("id"), call.region().feed().state());
        if (row == null) {
            throw new RequestRefused(ERROR, NO_NODE);
        }
        return row;
    }

    private static CompletionStage<Written> propose(Call call, Command command) {
        return call.region().propose(command).thenApply(done -> {
            List<String> evaluations = evaluationIds(done)
                    .mapToObj(call.region().ids()::evaluationText)
                    .toList();
            return new Written(done.index(), ApiNode.Changed.of(evaluations, done.index(), done.index()));
        });
    }

    /** A leader of an older build does not name the evaluations of the entry, which are then looked up. */
    private static LongStream evaluationIds(Region.Done done) {
        EntryEffect effect = done.effect();
        return effect != null
                ? LongStream.range(effect.firstEvalId(), effect.firstEvalId() + effect.evaluationCount())
                : LongStream.iterate(
                        Evaluation.idAt(done.index(), 0),
                        id -> done.state().view().evaluation(id) != null,
                        id -> id + 1);
    }

    private static CompletionStage<Written> evaluate(Call call) {
        NodeRow node = existing(call);
        RegionState state = call.region().feed().state();
        Set<JobKey> jobs = new TreeSet<>();
        state.view()
                .liveAllocationsOn(node.ordinal())
                .forEach(row -> jobs.add(row.slot().job()));
        List<String> evaluations = new ArrayList<>();
        CompletionStage<Long> last =
                CompletableFuture.completedFuture(Math.max(1, state.view().index()));
        for (JobKey job : jobs) {
            last = last.thenCombine(call.region().propose(new Command.EvaluateJob(job, false)), (index, done) -> {
                evaluations.add(call.region().ids().evaluationText(done.evaluationOf(job)));
                return Math.max(index, done.index());
            });
        }
        return last.thenApply(index -> new Written(index, ApiNode.Changed.of(evaluations, node.modifyIndex(), index)));
    }

    /** The level is checked first, so that a client can ask with any ID whether it could purge a node. */
    private static CompletionStage<Written> purge(Call call) {
        if (!call.region().feed().state().view().follows(ApplyRule.OPERATORS_PURGE_NODES)) {
            throw new RequestRefused(
                    ERROR, Refusal.of(RefusalCode.LEVEL_TOO_LOW, "purge nodes").message());
        }
        return propose(call, new Command.PurgeNode(existing(call).node().id()));
    }

    /** Older clients have no body, and say only whether to drain. */
    private static CompletionStage<Written> drain(Call call) {
        List<String> nodeIds = List.of(existing(call).node().id());
        JsonNode body = call.optionalJson();
        JsonNode wanted = body.path("DrainSpec");
        boolean isBegun = wanted.isObject() || call.query().flag("enable");
        SortedMap<String, String> meta = Call.texts(body, "Meta");
        if (!isBegun) {
            boolean isEligible = body.path("MarkEligible").asBoolean();
            Command.SetEligibility end =
                    new Command.SetEligibility(nodeIds, isEligible ? Eligibility.ELIGIBLE : Eligibility.INELIGIBLE);
            return propose(call, meta.isEmpty() ? end : new Command.CancelDrain(end, meta));
        }
        long deadlineNanos = wanted.path("Deadline").asLong();
        long deadlineMs = deadlineNanos < 0
                ? DrainSpec.AT_ONCE
                : (deadlineNanos + Times.NANOS_PER_MILLI - 1) / Times.NANOS_PER_MILLI;
        boolean ignoresSystemJobs = wanted.path("IgnoreSystemJobs").asBoolean();
        return propose(call, new Command.DrainNodes(nodeIds, new DrainSpec(deadlineMs, ignoresSystemJobs, meta)));
    }

    private static CompletionStage<Written> setEligibility(Call call) {
        NodeRow row = existing(call);
        String text = call.json().path("Eligibility").asText();
        Eligibility wanted = switch (text) {
            case "eligible" -> Eligibility.ELIGIBLE;
            case "ineligible" -> Eligibility.INELIGIBLE;
            default ->
                throw new RequestRefused(
                        ERROR, "invalid scheduling eligibility \"" + text + "\": write eligible or ineligible");
        };
        // The command would end a drain, which only the route of drains may do. A draining node is ineligible already.
        boolean isDraining = row.eligibility() == Eligibility.DRAINING;
        if (isDraining && wanted == Eligibility.ELIGIBLE) {
            throw new RequestRefused(
                    ERROR, "can not set node's scheduling eligibility to eligible while it is draining");
        }
        return propose(
                call,
                new Command.SetEligibility(
                        isDraining ? List.of() : List.of(row.node().id()), wanted));
    }
}
