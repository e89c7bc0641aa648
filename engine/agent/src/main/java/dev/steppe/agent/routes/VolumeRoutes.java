package dev.steppe.agent.routes;

import static dev.steppe.agent.http.HttpStatus.ERROR;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.agent.api.AllocationWriter;
import dev.steppe.agent.http.Query;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.routing.Call;
import dev.steppe.agent.routing.Description;
import dev.steppe.agent.routing.Field;
import dev.steppe.agent.routing.Listing;
import dev.steppe.agent.routing.Route;
import dev.steppe.agent.routing.Route.Written;
import dev.steppe.agent.state.Found;
import dev.steppe.agent.state.RefusalResponses;
import dev.steppe.agent.state.Region;
import dev.steppe.agent.state.RegionState;
import dev.steppe.agent.state.RegionState.Table;
import dev.steppe.command.Command;
import dev.steppe.fsm.Namespaces;
import dev.steppe.jobspec.Times;
import dev.steppe.keyvalue.NamespacedName;
import dev.steppe.keyvalue.VolumeDetails;
import dev.steppe.model.job.Job;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.model.volume.Volume;
import dev.steppe.model.volume.Volume.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Routes of registered volumes. The engine stores what it needs of a volume; the directory and whatever else a request
 * said are a key-value.
 */
final class VolumeRoutes {
    private static final String NO_VOLUME = "volume not found";
    /** The one plugin for host volumes that clients have: it makes a directory. */
    private static final String PLUGIN = "mkdir";

    private static final Volume.Mode USUAL_MODE = new Volume.Mode("single-node-writer", "file-system");

    private static final String UNLIMITED = "nothing limits the size of a host volume";
    private static final List<Field> FIELDS = List.of(
            Field.object(
                    "Volume",
                    Field.text("ID"),
                    Field.text("Name"),
                    Field.text("Namespace"),
                    Field.text("PluginID"),
                    Field.text("NodeID"),
                    Field.text("NodePool"),
                    Field.text("HostPath"),
                    Field.number("CapacityBytes"),
                    Field.object("Parameters"),
                    Field.list("Constraints"),
                    Field.list("RequestedCapabilities", Field.text("AccessMode"), Field.text("AttachmentMode")),
                    Field.warned("RequestedCapacityMinBytes", UNLIMITED),
                    Field.warned("RequestedCapacityMaxBytes", UNLIMITED),
                    Field.computed("Type"),
                    Field.computed("State"),
                    Field.computed("Schedulable"),
                    Field.computed("AccessMode"),
                    Field.computed("AttachmentMode"),
                    Field.computed("Allocations"),
                    Field.computed("CreateIndex"),
                    Field.computed("ModifyIndex"),
                    Field.computed("CreateTime"),
                    Field.computed("ModifyTime")),
            JobWrites.POLICY_OVERRIDE);

    private VolumeRoutes() {}

    static List<Route> routes() {
        return List.of(
                Route.read("/v1/volumes", "lists registered volumes", "VolumeStub[]", VolumeRoutes::list)
                        .with(
                                "type",
                                "prefix",
                                "node_id",
                                "node_pool",
                                "plugin_id",
                                "filter",
                                "per_page",
                                "next_token",
                                "reverse"),
                Route.read("/v1/plugins", "lists the CSI plugins of nodes", "PluginStub[]", VolumeRoutes::plugins)
                        .with("type", "prefix"),
                Route.read("/v1/volume/host/{id}", "shows a host volume", "Volume", show(Kind.HOST)),
                Route.read("/v1/volume/csi/{id}", "shows a CSI volume", "Volume", show(Kind.CSI)),
                Route.write(
                                "PUT",
                                "/v1/volume/host/register",
                                "registers a directory of a node, or changes it",
                                "VolumeWritten",
                                VolumeRoutes::register)
                        .reading(FIELDS),
                Route.write(
                                "PUT",
                                "/v1/volume/host/create",
                                "makes a directory on a node, and registers it",
                                "VolumeWritten",
                                VolumeRoutes::create)
                        .reading(FIELDS),
                Route.write(
                                "DELETE",
                                "/v1/volume/host/{id}",
                                "removes an unused host volume, and the directory that was created for it",
                                "VolumeDeleted",
                                delete(Kind.HOST))
                        .with("force"),
                Route.write(
                        "DELETE",
                        "/v1/volume/csi/{id}",
                        "removes an unused CSI volume; its data stay",
                        "VolumeDeleted",
                        delete(Kind.CSI)));
    }

    private static Found list(Call call, RegionState state) {
        String type = call.query().choice("type", "host", "csi");
        return Found.list(
                state,
                () -> {
                    Query query = call.query();
                    List<Volume> rows = new ArrayList<>(state.view().volumes());
                    rows.removeIf(volume -> !isNamed(volume, query.namespace())
                            || !volume.id().startsWith(query.text("prefix"))
                            || !isAsked(type, words(volume.kind()))
                            || !isAsked(query.text("node_pool"), nodePool(volume, state))
                            || !isAsked(query.text("node_id"), nodeId(volume, state))
                            || !isAsked(query.text("plugin_id"), pluginId(volume, state)));
                    return Listing.<Volume>of(
                                    "VolumeStub",
                                    volume -> volume.namespace() + " " + volume.id(),
                                    volume -> stub(volume, state))
                            .write(rows.stream(), query);
                },
                Table.SETTINGS,
                Table.KEY_VALUES);
    }

    private static Found plugins(Call call, RegionState state) {
        boolean isWanted = isAsked(call.query().text("type"), words(Kind.CSI));
        return Found.of(
                state,
                () -> {
                    TreeMap<String, int[]> counts = new TreeMap<>(); // nodes on which it is healthy, and all
                    for (int ordinal = 0; isWanted && ordinal < state.view().nodeCount(); ordinal++) {
                        Equipment equipment =
                                state.view().nodeAt(ordinal).node().equipment();
                        equipment.plugins().forEach((id, plugin) -> {
                            int[] count = counts.computeIfAbsent(id, unused -> new int[2]);
                            count[0] += plugin.healthy() ? 1 : 0;
                            count[1]++;
                        });
                    }
                    counts.keySet().removeIf(id -> !id.startsWith(call.query().text("prefix")));
                    ArrayNode list = JsonNodeFactory.instance.arrayNode();
                    counts.forEach((id, count) -> list.addObject()
                            .put("ID", id)
                            .put("Provider", "")
                            .put("ControllerRequired", false)
                            .put("ControllersHealthy", 0)
                            .put("ControllersExpected", 0)
                            .put("NodesHealthy", count[0])
                            .put("NodesExpected", count[1]));
                    return list;
                },
                Table.NODES);
    }

    private static boolean isNamed(Volume volume, String namespace) {
        return namespace.equals("*") || namespace.equals(volume.namespace());
    }

    private static boolean isAsked(String wanted, String value) {
        return wanted.isEmpty() || wanted.equals(value);
    }

    private static String words(Kind kind) {
        return kind.name().toLowerCase(Locale.ROOT);
    }

    private static NamespacedName keyOf(Volume volume) {
        return new NamespacedName(volume.namespace(), volume.id());
    }

    private static VolumeDetails details(Volume volume, RegionState state) {
        return VolumeDetails.TABLE.valueOr(state.view(), keyOf(volume), VolumeDetails.NONE);
    }

    private static String nodeId(Volume volume, RegionState state) {
        return volume.kind() == Kind.HOST ? state.rows().ids().nodeText(volume.where()) : "";
    }

    private static String nodePool(Volume volume, RegionState state) {
        NodeRow node = volume.kind() == Kind.HOST ? state.view().node(volume.where()) : null;
        return node == null ? "" : node.node().nodePool();
    }

    private static String pluginId(Volume volume, RegionState state) {
        return volume.kind() == Kind.CSI
                ? volume.where()
                : details(volume, state).pluginId();
    }

    private static BiFunction<Call, RegionState, Found> show(Kind kind) {
        return (call, state) -> {
            Volume volume = find(call, state, kind);
            return volume == null
                    ? Found.nothing(state, Table.SETTINGS, NO_VOLUME)
                    : Found.of(
                            state,
                            () -> whole(volume, state),
                            Table.SETTINGS,
                            Table.KEY_VALUES,
                            Table.ALLOCATIONS,
                            Table.NODES);
        };
    }

    private static @Nullable Volume find(Call call, RegionState state, Kind kind) {
        Volume volume = state.view().volume(call.query().namespace(), call.path("id"));
        return volume != null && volume.kind() == kind ? volume : null;
    }

    private static ObjectNode stub(Volume volume, RegionState state) {
        KeyValue row = VolumeDetails.TABLE.stored(state.view(), keyOf(volume));
        NodeRow node = volume.kind() == Kind.HOST ? state.view().node(volume.where()) : null;
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        json.put("ID", volume.id()).put("Name", volume.name()).put("Namespace", volume.namespace());
        json.put("Type", words(volume.kind()));
        json.put("PluginID", pluginId(volume, state));
        json.put("NodeID", nodeId(volume, state));
        json.put("NodePool", nodePool(volume, state));
        boolean isPending = node != null && !VolumeDirectories.address(node).isEmpty() && !isPublished(volume, node);
        json.put("State", !volume.ready() ? "unavailable" : isPending ? "pending" : "ready");
        json.put("Schedulable", volume.ready());
        Volume.Mode mode =
                volume.modes().isEmpty() ? USUAL_MODE : volume.modes().get(0);
        json.put("AccessMode", mode.access()).put("AttachmentMode", mode.attachment());
        json.put("CapacityBytes", details(volume, state).capacityBytes());
        json.put("CreateIndex", row == null ? 1 : row.createIndex());
        json.put("ModifyIndex", row == null ? 1 : row.modifyIndex());
        json.put("CreateTime", row == null ? 0 : nanos(state, row.createIndex()));
        return json.put("ModifyTime", row == null ? 0 : nanos(state, row.modifyIndex()));
    }

    private static long nanos(RegionState state, long index) {
        return state.rows().times().appliedMs(index) * Times.NANOS_PER_MILLI;
    }

    private static ObjectNode whole(Volume volume, RegionState state) {
        ObjectNode json = stub(volume, state);
        VolumeDetails details = details(volume, state);
        json.put("HostPath", details.hostPath());
        json.set("Parameters", Description.objectOf(details.parameters()));
        ArrayNode modes = json.putArray("RequestedCapabilities");
        volume.modes()
                .forEach(mode ->
                        modes.addObject().put("AccessMode", mode.access()).put("AttachmentMode", mode.attachment()));
        AllocationWriter writer = new AllocationWriter(state.rows());
        ArrayNode allocations = json.putArray("Allocations");
        for (Volume.Claim claim : volume.claims()) {
            Allocation row = state.view().allocation(claim.allocation());
            if (row != null && !row.isTerminal()) {
                allocations.add(writer.stub(row));
            }
        }
        return json;
    }

    /** Makes a directory on the node that the request names, or on a suitable one. */
    private static CompletionStage<Written> create(Call call) {
        Description wanted = wanted(call);
        String plugin = wanted.text("PluginID");
        if (!plugin.isEmpty() && !plugin.equals(PLUGIN)) {
            throw Description.refusal("PluginID is " + plugin + "; clients have only the plugin " + PLUGIN);
        }

        RegionState state = call.region().feed().state();
        String name = wanted.name("");
        NodeRow node = wanted.text("NodeID").isEmpty()
                ? VolumeDirectories.choose(call, state, wanted.text("NodePool"), name)
                        .orElseThrow(() -> Description.refusal(
                                "no client is ready that could have a new volume " + name + "; start one"))
                : named(wanted, state);
        if (!VolumeDirectories.hasClient(call, node)) {
            throw Description.refusal("the node is simulated, and has no directories");
        }
        wanted.refuseIfSet("Parameters", "the plugin " + PLUGIN + " takes none; every task may write the directory");
        if (wanted.text("ID").isEmpty()) {
            wanted.refuseIfSet("HostPath", "the client chooses the directory; register one that exists");
        }
        return store(call, wanted, node, "");
    }

    private static CompletionStage<Written> register(Call call) {
        Description wanted = wanted(call);
        NodeRow node = named(wanted, call.region().feed().state());
        String path = wanted.text("HostPath");
        if (!path.startsWith("/")) {
            throw Description.refusal("HostPath must name a directory of the node, from / on");
        }
        return store(call, wanted, node, path);
    }

    private static Description wanted(Call call) {
        Description wanted = new Description(call.json().path("Volume"));
        if (!wanted.json().isObject()) {
            throw Description.refusal("Volume is missing: describe the volume");
        }
        wanted.refuseIfSet("Constraints", "name the node by NodeID, or its pool by NodePool, instead");
        return wanted;
    }

    private static NodeRow named(Description wanted, RegionState state) {
        NodeRow node = NodeRoutes.named(wanted.text("NodeID"), state);
        if (node == null) {
            throw Description.refusal("NodeID must be the id of a registered node");
        }
        String pool = wanted.text("NodePool");
        if (!pool.isEmpty()
                && !pool.equals(Job.ALL_POOL)
                && !pool.equals(node.node().nodePool())) {
            throw Description.refusal("NodePool is " + pool + ", but the node is in pool "
                    + node.node().nodePool());
        }
        return node;
    }

    /** {@code path} is empty if the node's client is to make the directory. */
    private static CompletionStage<Written> store(Call call, Description wanted, NodeRow node, String path) {
        String named = wanted.text("Namespace");
        String namespace = named.isEmpty() ? call.query().namespace() : named;
        // Apply checks it as well, but by then the directory has been made.
        if (!Namespaces.exists(call.region().feed().state().view(), namespace)) {
            throw call.region()
                    .refused(
                            Refusal.of(RefusalCode.VOLUME_NAMESPACE_MISSING, namespace),
                            RefusalResponses.Operation.OTHER);
        }
        String id = wanted.text("ID");
        Volume volume = new Volume(
                namespace,
                id.isEmpty() ? UUID.randomUUID().toString() : Description.plain("ID", id),
                Kind.HOST,
                wanted.name(""),
                node.node().id(),
                true,
                true,
                true,
                modes(wanted.json().path("RequestedCapabilities")),
                List.of(),
                List.of());
        String plugin = path.isEmpty() ? PLUGIN : wanted.text("PluginID");
        long capacityBytes = wanted.json().path("CapacityBytes").asLong();
        SortedMap<String, String> parameters = wanted.textMap("Parameters");
        Region region = call.region();
        CompletionStage<String> place = VolumeDirectories.hasClient(call, node)
                ? VolumeDirectories.add(call, node, volume.id(), volume.name(), path)
                : CompletableFuture.completedFuture(path);
        return place.thenCompose(
                        found -> put(region, volume, new VolumeDetails(plugin, capacityBytes, parameters, found)))
                .thenApply(done -> {
                    ObjectNode answer = JsonNodeFactory.instance.objectNode();
                    answer.set("Volume", whole(volume, done.state()));
                    answer.put("Warnings", VolumeDirectories.hasClient(call, node) ? "" : warning(volume, node));
                    return new Written(done.index(), answer.put("Index", done.index()));
                });
    }

    private static CompletionStage<Region.Done> put(Region region, Volume volume, VolumeDetails details) {
        return region.propose(
                new Command.PutVolume(volume), VolumeDetails.TABLE.put(keyOf(volume), details, Command.ANY_INDEX));
    }

    private static boolean isPublished(Volume volume, NodeRow node) {
        Equipment.HostVolume published = node.node().equipment().volumes().get(volume.name());
        return published != null && published.volumeId().equals(volume.id());
    }

    /** Empty if jobs can use the volume. */
    private static String warning(Volume volume, NodeRow node) {
        return isPublished(volume, node)
                ? ""
                : "no job can use the volume yet: its node does not publish " + volume.name() + " with this id";
    }

    private static List<Volume.Mode> modes(JsonNode capabilities) {
        List<Volume.Mode> modes = new ArrayList<>();
        for (JsonNode one : capabilities) {
            Description capability = new Description(one);
            modes.add(new Volume.Mode(capability.text("AccessMode"), capability.text("AttachmentMode")));
        }
        return modes.isEmpty() ? List.of(USUAL_MODE) : modes;
    }

    private static Function<Call, CompletionStage<Written>> delete(Kind kind) {
        return call -> {
            Region region = call.region();
            RegionState state = region.feed().state();
            Volume volume = find(call, state, kind);
            if (volume == null) {
                String words = kind == Kind.HOST ? "no such volume: " : "volume not found: ";
                throw new RequestRefused(ERROR, words + call.path("id"));
            }
            NodeRow node = kind == Kind.HOST ? state.view().node(volume.where()) : null;
            boolean isAbandoned = call.query().flag("force") && node != null && node.status() != NodeStatus.READY;
            Command.DropVolume drop = new Command.DropVolume(volume.namespace(), volume.id());
            // The directory is removed only after apply has found the volume unused.
            return region.propose(drop, VolumeDetails.TABLE.delete(keyOf(volume), Command.ANY_INDEX))
                    .thenCompose(done -> node == null || isAbandoned
                            ? CompletableFuture.completedFuture(done)
                            : removeDirectory(call, node, volume, details(volume, state))
                                    .thenApply(unused -> done))
                    .thenApply(done -> new Written(
                            done.index(), JsonNodeFactory.instance.objectNode().put("Index", done.index())));
        };
    }

    /**
     * If the node does not remove the directory, the volume is registered again, so that the request can be repeated.
     */
    private static CompletionStage<Void> removeDirectory(
            Call call, NodeRow node, Volume volume, VolumeDetails details) {
        return VolumeDirectories.remove(call, node, volume.id())
                .exceptionallyCompose(fault -> put(call.region(), volume, details)
                        .thenCompose(unused -> CompletableFuture.failedStage(fault)));
    }
}
