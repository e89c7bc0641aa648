package dev.steppe.agent.routes;

import static dev.steppe.agent.http.HttpStatus.ERROR;
import static dev.steppe.agent.http.HttpStatus.FORBIDDEN;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.api.AllocationWriter;
import dev.steppe.agent.http.Query;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.object.ApiAllocation;
import dev.steppe.agent.object.ApiVolume;
import dev.steppe.agent.object.Indexes;
import dev.steppe.agent.routes.job.JobWrites;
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
import dev.steppe.command.EntryEffect;
import dev.steppe.fsm.Namespaces;
import dev.steppe.keyvalue.Namespace;
import dev.steppe.keyvalue.NamespacedName;
import dev.steppe.keyvalue.VolumeDetails;
import dev.steppe.model.acl.Capability;
import dev.steppe.model.acl.Rights;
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

    private static final Volume.Mode DEFAULT_MODE = new Volume.Mode("single-node-writer", "file-system");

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

    private static final Rule LIST = Rule.described(
            "`host-volume-read`; for CSI, `csi-list-volume`, `csi-read-volume` or `list-jobs`",
            Rule.FILTERED.and((call, view) -> !call.query().text("type").equals(words(Kind.CSI))
                    || call.query().namespace().equals("*")
                    || isListed(call.rights(), Kind.CSI, call.query().namespace())));

    private VolumeRoutes() {}

    static List<Route> routes() {
        return List.of(
                Route.read("/v1/volumes", "lists registered volumes", ApiVolume.Stub[].class, VolumeRoutes::list)
                        .needs(LIST)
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
                Route.read(
                                "/v1/plugins",
                                "lists the CSI plugins of nodes",
                                ApiVolume.Plugin[].class,
                                VolumeRoutes::plugins)
                        .needs(Capability.PLUGIN_LIST)
                        .with("type", "prefix"),
                Route.read("/v1/volume/host/{id}", "shows a host volume", ApiVolume.class, show(Kind.HOST))
                        .needs(Capability.HOST_VOLUME_READ),
                Route.read("/v1/volume/csi/{id}", "shows a CSI volume", ApiVolume.class, show(Kind.CSI))
                        .needs(Capability.CSI_READ_VOLUME),
                Route.write(
                                "PUT",
                                "/v1/volume/host/register",
                                "registers a directory of a node, or changes it",
                                ApiVolume.Registered.class,
                                VolumeRoutes::register)
                        .needs(storing(Capability.HOST_VOLUME_REGISTER))
                        .reading(FIELDS),
                Route.write(
                                "PUT",
                                "/v1/volume/host/create",
                                "makes a directory on a node, and registers it",
                                ApiVolume.Registered.class,
                                VolumeRoutes::create)
                        .needs(storing(Capability.HOST_VOLUME_CREATE))
                        .reading(FIELDS),
                Route.write(
                                "DELETE",
                                "/v1/volume/host/{id}",
                                "removes an unused host volume, and the directory that was created for it",
                                ApiVolume.Deleted.class,
                                delete(Kind.HOST))
                        .needs(Capability.HOST_VOLUME_DELETE)
                        .with("force"),
                Route.write(
                                "DELETE",
                                "/v1/volume/csi/{id}",
                                "removes an unused CSI volume; its data stay",
                                ApiVolume.Deleted.class,
                                delete(Kind.CSI))
                        .needs(Capability.CSI_WRITE_VOLUME));
    }

    /** Whether lists and searches show the volumes of a namespace. */
    static boolean isListed(Rights rights, Kind kind, String namespace) {
        return kind == Kind.HOST
                ? rights.allows(Capability.HOST_VOLUME_READ, namespace)
                : rights.allows(Capability.CSI_LIST_VOLUME, namespace)
                        || rights.allows(Capability.CSI_READ_VOLUME, namespace)
                        || rights.allows(Capability.LIST_JOBS, namespace);
    }

    /** A client knows a directory by the id alone, so the capability is needed in every namespace that has the id. */
    private static Rule storing(Capability capability) {
        return Rule.described(
                Rule.words(capability) + "; to rename a volume, also `mount-readwrite` for its old name",
                Rule.anywhere(capability).and((call, view) -> {
                    Description wanted = wanted(call);
                    return call.rights().allows(capability, namespace(call, wanted))
                            && view.volumes().stream()
                                    .filter(volume -> volume.id().equals(wanted.text("ID")))
                                    .allMatch(volume ->
                                            mayReplace(call.rights(), capability, volume, wanted.text("Name")));
                }));
    }

    /** Policies grant mounts by name, so a new name must not open data that the token may not mount. */
    private static boolean mayReplace(Rights rights, Capability capability, Volume volume, String newName) {
        return volume.kind() == Kind.HOST
                && rights.allows(capability, volume.namespace())
                && (newName.equals(volume.name()) || rights.allows(Capability.MOUNT_READWRITE, volume.name()));
    }

    private static String namespace(Call call, Description wanted) {
        String named = wanted.text("Namespace");
        return named.isEmpty() ? call.query().namespace() : named;
    }

    private static Found list(Call call, RegionState state) {
        String type = call.query().choice("type", "host", "csi");
        return Found.list(
                state,
                () -> {
                    Query query = call.query();
                    List<Volume> rows = new ArrayList<>(state.view().volumes());
                    rows.removeIf(volume -> !isNamed(volume, query.namespace())
                            || !isListed(call.rights(), volume.kind(), volume.namespace())
                            || !volume.id().startsWith(query.text("prefix"))
                            || !isRequested(type, words(volume.kind()))
                            || !isRequested(query.text("node_pool"), nodePool(volume, state))
                            || !isRequested(query.text("node_id"), nodeId(volume, state))
                            || !isRequested(query.text("plugin_id"), pluginId(volume, detailsRow(volume, state))));
                    return Listing.<Volume>of(
                                    ApiVolume.Stub.class,
                                    volume -> volume.namespace() + " " + volume.id(),
                                    volume -> stub(volume, state))
                            .write(rows.stream(), query);
                },
                Table.SETTINGS,
                Table.KEY_VALUES);
    }

    private static Found plugins(Call call, RegionState state) {
        boolean isWanted = isRequested(call.query().text("type"), words(Kind.CSI));
        return Found.of(
                state,
                () -> {
                    TreeMap<String, int[]> counts = new TreeMap<>(); // nodes on which it is healthy, and all
                    for (int ordinal = 0; isWanted && ordinal < state.view().nodeCount(); ordinal++) {
                        Equipment equipment =
                                state.view().nodeAt(ordinal).node().equipment();
                        equipment.plugins().forEach((id, plugin) -> {
                            int[] count = counts.computeIfAbsent(id, _ -> new int[2]);
                            count[0] += plugin.healthy() ? 1 : 0;
                            count[1]++;
                        });
                    }
                    counts.keySet().removeIf(id -> !id.startsWith(call.query().text("prefix")));
                    List<ApiVolume.Plugin> plugins = new ArrayList<>();
                    counts.forEach((id, count) -> plugins.add(ApiVolume.Plugin.of(id, count[0], count[1])));
                    return plugins;
                },
                Table.NODES);
    }

    private static boolean isNamed(Volume volume, String namespace) {
        return namespace.equals("*") || namespace.equals(volume.namespace());
    }

    private static boolean isRequested(String wanted, String value) {
        return wanted.isEmpty() || wanted.equals(value);
    }

    private static String words(Kind kind) {
        return kind.name().toLowerCase(Locale.ROOT);
    }

    private static NamespacedName keyOf(Volume volume) {
        return new NamespacedName(volume.namespace(), volume.id());
    }

    private static VolumeDetails details(@Nullable KeyValue row) {
        return row == null ? VolumeDetails.NONE : VolumeDetails.TABLE.decode(row);
    }

    private static @Nullable KeyValue detailsRow(Volume volume, RegionState state) {
        return VolumeDetails.TABLE.stored(state.view(), keyOf(volume));
    }

    private static String nodeId(Volume volume, RegionState state) {
        return volume.kind() == Kind.HOST ? state.rows().ids().nodeText(volume.where()) : "";
    }

    private static String nodePool(Volume volume, RegionState state) {
        NodeRow node = volume.kind() == Kind.HOST ? state.view().node(volume.where()) : null;
        return node == null ? "" : node.node().nodePool();
    }

    private static String pluginId(Volume volume, @Nullable KeyValue row) {
        return volume.kind() == Kind.CSI ? volume.where() : details(row).pluginId();
    }

    private static BiFunction<Call, RegionState, Found> show(Kind kind) {
        return (call, state) -> {
            Volume volume = find(call, state, kind);
            return volume == null
                    ? Found.nothing(state, Table.SETTINGS, NO_VOLUME)
                    : Found.of(
                            state,
                            () -> whole(volume, detailsRow(volume, state), state),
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

    private static ApiVolume.Stub stub(Volume volume, RegionState state) {
        return stub(volume, detailsRow(volume, state), state);
    }

    private static ApiVolume.Stub stub(Volume volume, @Nullable KeyValue row, RegionState state) {
        NodeRow node = volume.kind() == Kind.HOST ? state.view().node(volume.where()) : null;
        boolean isPending = node != null && !VolumeDirectories.address(node).isEmpty() && !isPublished(volume, node);
        return new ApiVolume.Stub(
                volume.id(),
                volume.name(),
                volume.namespace(),
                words(volume.kind()),
                pluginId(volume, row),
                nodeId(volume, state),
                nodePool(volume, state),
                !volume.ready() ? "unavailable" : isPending ? "pending" : "ready",
                /* schedulable= */ volume.ready(),
                ApiVolume.Capability.of(
                        volume.modes().isEmpty() ? DEFAULT_MODE : volume.modes().get(0)),
                details(row).capacityBytes(),
                Indexes.of(row),
                row == null ? 0 : state.rows().times().appliedNanos(row.createIndex()),
                row == null ? 0 : state.rows().times().appliedNanos(row.modifyIndex()));
    }

    private static ApiVolume whole(Volume volume, @Nullable KeyValue detailsRow, RegionState state) {
        VolumeDetails details = details(detailsRow);

        AllocationWriter writer = new AllocationWriter(state.rows());
        List<ApiAllocation.Stub> allocations = new ArrayList<>();
        for (Volume.Claim claim : volume.claims()) {
            Allocation row = state.view().allocation(claim.allocation());
            if (row != null && !row.isTerminal()) {
                allocations.add(writer.stub(row));
            }
        }
        return new ApiVolume(
                stub(volume, detailsRow, state),
                details.hostPath(),
                details.parameters().isEmpty() ? null : details.parameters(),
                volume.modes().stream().map(ApiVolume.Capability::of).toList(),
                allocations);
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
        RegionState state = call.region().feed().state();
        NodeRow node = named(wanted, state);
        String path = wanted.text("HostPath");
        if (!path.startsWith("/")) {
            throw Description.refusal("HostPath must name a directory of the node, from / on");
        }
        String namespace = namespace(call, wanted);
        Volume known = state.view().volume(namespace, wanted.text("ID"));
        boolean keepsDirectory = known != null
                && known.where().equals(node.node().id())
                && details(detailsRow(known, state)).hostPath().equals(path);
        if (!call.rights().isManagement() && !keepsDirectory && !runsRawExec(namespace, node, state)) {
            throw new RequestRefused(
                    FORBIDDEN,
                    "Permission denied: namespace " + namespace + " cannot use raw_exec on node "
                            + node.node().name() + ", so only a management token may name a directory there;"
                            + " create the volume instead");
        }
        return store(call, wanted, node, path);
    }

    /**
     * Whether jobs of the namespace reach every file of the node anyway. No check of a path could keep a token from the
     * volumes of others, as a task can replace its own directories by links.
     */
    private static boolean runsRawExec(String namespace, NodeRow node, RegionState state) {
        Namespace rules = Namespace.TABLE.valueOr(state.view(), namespace, Namespace.UNRESTRICTED);
        return node.node().attributes().containsKey("driver.raw_exec")
                && rules.drivers().allows("raw_exec");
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
        String namespace = namespace(call, wanted);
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
                    String warning = VolumeDirectories.hasClient(call, node) ? "" : warning(volume, node);
                    return new Written(
                            done.index(), new ApiVolume.Registered(registered(volume, done), warning, done.index()));
                });
    }

    /** In a region with older servers, the row of details may not be part of the effect. */
    private static ApiVolume registered(Volume volume, Region.Done done) {
        EntryEffect effect = done.effect();
        KeyValue row = effect == null ? null : effect.row(VolumeDetails.TABLE.storedKey(keyOf(volume)));
        return whole(volume, row == null ? detailsRow(volume, done.state()) : row, done.state());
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
        for (JsonNode json : capabilities) {
            Description capability = new Description(json);
            modes.add(new Volume.Mode(capability.text("AccessMode"), capability.text("AttachmentMode")));
        }
        return modes.isEmpty() ? List.of(DEFAULT_MODE) : modes;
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
                            : removeDirectory(call, node, volume, details(detailsRow(volume, state)))
                                    .thenApply(_ -> done))
                    .thenApply(done -> new Written(done.index(), new ApiVolume.Deleted(done.index())));
        };
    }

    /**
     * If the node does not remove the directory, the volume is registered again, so that the request can be repeated.
     */
    private static CompletionStage<Void> removeDirectory(
            Call call, NodeRow node, Volume volume, VolumeDetails details) {
        return VolumeDirectories.remove(call, node, volume.id())
                .exceptionallyCompose(fault ->
                        put(call.region(), volume, details).thenCompose(_ -> CompletableFuture.failedStage(fault)));
    }
}
