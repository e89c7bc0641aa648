package dev.steppe.agent.routes;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.object.ApiNodePool;
import dev.steppe.agent.routes.acl.ReplicationRoutes;
import dev.steppe.agent.routing.Call;
import dev.steppe.agent.routing.Description;
import dev.steppe.agent.routing.Field;
import dev.steppe.agent.routing.Listing;
import dev.steppe.agent.routing.Route;
import dev.steppe.agent.routing.Route.Written;
import dev.steppe.agent.routing.Rule;
import dev.steppe.agent.state.Found;
import dev.steppe.agent.state.RefusalResponses;
import dev.steppe.agent.state.Region;
import dev.steppe.agent.state.RegionState;
import dev.steppe.agent.state.RegionState.Table;
import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.keyvalue.NodePoolDetails;
import dev.steppe.model.acl.Capability;
import dev.steppe.model.config.NodePool;
import dev.steppe.model.config.SchedulerConfig.Algorithm;
import dev.steppe.model.job.Job;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.replication.ReplicatedKind;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Routes of node pools: {@code default} and {@code all}, those that were created, and those that nodes are in. The
 * engine stores what it needs of a pool; its metadata are a key-value.
 */
final class NodePoolRoutes {
    private static final String NO_POOL = "node pool not found";

    private static final List<Field> FIELDS = List.of(
            Field.text("Name"),
            Field.text("Description"),
            Field.object("Meta"),
            Field.object(
                    "SchedulerConfiguration",
                    Field.text("SchedulerAlgorithm"),
                    Field.flag("MemoryOversubscriptionEnabled")),
            QueueSettingsJson.RESERVATION_FIELD,
            QueueSettingsJson.TIME_LIMITS_FIELD,
            Field.warned("NodeIdentityTTL", "nodes are identified by their certificates"),
            Field.computed("CreateIndex"),
            Field.computed("ModifyIndex"),
            Field.computed("Hash"));

    private static final Rule WRITE = Rule.described(
            Rule.words(Capability.NODE_POOL_WRITE),
            Rule.anywhere(Capability.NODE_POOL_WRITE)
                    .and((call, view) -> call.rights()
                            .allows(Capability.NODE_POOL_WRITE, new Description(call.json()).name(call.path("pool")))));

    private NodePoolRoutes() {}

    static List<Route> routes() {
        return List.of(
                Route.read("/v1/node/pools", "lists node pools", ApiNodePool[].class, NodePoolRoutes::list)
                        .needs(Rule.FILTERED)
                        .with("prefix", "filter", "per_page", "next_token", "reverse"),
                Route.read("/v1/node/pool/{pool}", "shows a node pool", ApiNodePool.class, NodePoolRoutes::show)
                        .needs(Capability.NODE_POOL_READ),
                Route.write("PUT", "/v1/node/pools", "creates or changes a node pool", void.class, NodePoolRoutes::put)
                        .needs(WRITE)
                        .reading(FIELDS),
                Route.write(
                                "PUT",
                                "/v1/node/pool/{pool}",
                                "creates or changes a node pool",
                                void.class,
                                NodePoolRoutes::put)
                        .needs(WRITE)
                        .reading(FIELDS),
                Route.write(
                                "DELETE",
                                "/v1/node/pool/{pool}",
                                "deletes an unused node pool",
                                void.class,
                                NodePoolRoutes::delete)
                        .needs(Capability.NODE_POOL_DELETE));
    }

    static SortedMap<String, NodePool> pools(StateView view) {
        TreeMap<String, NodePool> pools = new TreeMap<>();
        for (int ordinal = 0; ordinal < view.nodeCount(); ordinal++) {
            pools.computeIfAbsent(view.nodeAt(ordinal).node().nodePool(), NodePool::of);
        }
        pools.put(Job.ALL_POOL, new NodePool(Job.ALL_POOL, "Node pool with all nodes in the cluster.", null, null));
        pools.put(Job.DEFAULT_POOL, new NodePool(Job.DEFAULT_POOL, "Default node pool.", null, null));
        view.pools().forEach(pool -> pools.put(pool.name(), pool));
        return pools;
    }

    private static Found list(Call call, RegionState state) {
        return Found.list(
                state,
                () -> {
                    List<NodePool> rows = new ArrayList<>(pools(state.view()).values());
                    rows.removeIf(pool -> !pool.name().startsWith(call.query().text("prefix"))
                            || !call.rights().allows(Capability.NODE_POOL_READ, pool.name()));
                    return Listing.<NodePool>of(
                                    ApiNodePool.class, NodePool::name, pool -> ApiNodePool.of(pool, state.view()))
                            .write(rows.stream(), call.query());
                },
                Table.SETTINGS,
                Table.KEY_VALUES,
                Table.NODES);
    }

    private static Found show(Call call, RegionState state) {
        NodePool pool = pools(state.view()).get(call.path("pool"));
        return pool == null
                ? Found.nothing(state, Table.SETTINGS, NO_POOL)
                : Found.of(state, () -> ApiNodePool.of(pool, state.view()), Table.SETTINGS, Table.KEY_VALUES);
    }

    private static CompletionStage<Written> put(Call call) {
        Description wanted = new Description(call.json());
        String name = wanted.name(call.path("pool"));
        if (isBuiltIn(name)) {
            // Apply refuses it too, but where the pool has an entry of its own, its row would be written first.
            throw call.region()
                    .refused(Refusal.of(RefusalCode.POOL_NOT_WRITABLE, name), RefusalResponses.Operation.OTHER);
        }
        ReplicationRoutes.requireWritableHere(call, ReplicatedKind.NODE_POOL, name);
        JsonNode scheduler = wanted.json().path("SchedulerConfiguration");
        JsonNode oversubscription = scheduler.path("MemoryOversubscriptionEnabled");
        NodePool pool = new NodePool(
                name,
                wanted.remark("Description"),
                algorithm(new Description(scheduler).text("SchedulerAlgorithm")),
                oversubscription.isBoolean() ? (Boolean) oversubscription.booleanValue() : null);
        NodePoolDetails details = new NodePoolDetails(wanted.textMap("Meta"));
        return propose(
                        call.region(),
                        new Command.PutNodePool(pool),
                        NodePoolDetails.TABLE.put(name, details, Command.ANY_INDEX),
                        QueueSettingsJson.ofPool(
                                name, wanted.json(), call.region().access().view()))
                .thenApply(written -> written.withWarnings(QueueSettingsJson.warningsOf(wanted.json())));
    }

    private static CompletionStage<Written> propose(
            Region region, Command.Combinable command, Write details, List<Write> settings) {
        CompletionStage<Region.Done> done = settings.isEmpty()
                ? region.propose(command, details)
                : region.propose(new Command.WithKeyValues(command, QueueSettingsJson.together(details, settings)));
        return done.thenApply(committed -> new Written(committed.index(), null));
    }

    private static @Nullable Algorithm algorithm(String text) {
        return text.isEmpty() ? null : OperatorRoutes.algorithm(text);
    }

    private static boolean isBuiltIn(String name) {
        return name.equals(Job.ALL_POOL) || name.equals(Job.DEFAULT_POOL);
    }

    private static CompletionStage<Written> delete(Call call) {
        String name = call.path("pool");
        ReplicationRoutes.requireWritableHere(call, ReplicatedKind.NODE_POOL, name);
        return propose(
                call.region(),
                new Command.DropNodePool(name),
                NodePoolDetails.TABLE.delete(name, Command.ANY_INDEX),
                QueueSettingsJson.ofDeletedPool(name, call.region().access().view()));
    }
}
