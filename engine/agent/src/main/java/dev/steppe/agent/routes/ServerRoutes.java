package dev.steppe.agent.routes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.steppe.agent.routing.Call;
import dev.steppe.agent.routing.Route;
import dev.steppe.agent.state.NodeClient;
import dev.steppe.agent.state.Region;
import dev.steppe.agent.state.RegionAccess;
import dev.steppe.jobspec.NomadVersion;
import dev.steppe.model.acl.Rights;
import dev.steppe.model.job.JobType;
import dev.steppe.raft.api.RaftStatus;
import dev.steppe.raft.quorum.Membership;
import java.time.Instant;
import java.util.List;
import java.util.Locale;

/** Routes about the servers: who they are, and who leads. */
final class ServerRoutes {
    /** To tools, version 3 means that servers have ids and may be learners. */
    static final String RAFT_PROTOCOL = "3";

    private final HealthRoute health;
    private final ServerMembers members = new ServerMembers();
    private final Instant started;

    ServerRoutes(HealthRoute health) {
        this.health = health;
        started = Instant.ofEpochMilli(ProcessHandle.current()
                .info()
                .startInstant()
                .map(Instant::toEpochMilli)
                .orElse(0L));
    }

    List<Route> routes() {
        return List.of(
                Route.report("/v1/regions", "lists the regions", "string[]", ServerRoutes::regions),
                Route.report("/v1/status/leader", "names the address of the leader", "string", ServerRoutes::leader),
                Route.report("/v1/status/peers", "lists the addresses of the servers", "string[]", ServerRoutes::peers),
                new Route(
                        "GET",
                        "/v1/agent/members",
                        "lists the servers of all regions",
                        List.of(ServerMembers.LOCAL),
                        "Members",
                        new Route.Later(members::answer)),
                Route.report("/v1/agent/self", "shows this agent", "Self", this::self),
                Route.report("/v1/agent/servers", "lists addresses for clients", "string[]", ServerRoutes::peers),
                health.route(),
                Route.report("/v1/agent/schedulers", "shows the planners of this server", "Planners", this::planners),
                Route.report(
                        "/v1/agent/schedulers/config",
                        "shows how many planners this server has",
                        "PlannerSettings",
                        ServerRoutes::plannerSettings));
    }

    static List<Membership.Server> servers(Region region) {
        return region.access().status().group().membership().servers();
    }

    /** The address at which a server reaches the others of its region. */
    static String address(Membership.Server server) {
        return server.host() + ":" + server.port();
    }

    /** The id of a server, in the form that clients expect. */
    static String idOf(Region region, int memberId) {
        return region.ids().serverText(memberId);
    }

    static String nameOf(Region region, int memberId) {
        return nameOf(region.name(), memberId);
    }

    static String nameOf(String region, int memberId) {
        return "server-" + memberId + "." + region;
    }

    private static JsonNode regions(Call call) {
        ArrayNode names = JsonNodeFactory.instance.arrayNode();
        call.regions().allNames().forEach(names::add);
        return names;
    }

    private static JsonNode leader(Call call) {
        int leaderId = call.region().access().status().leaderId();
        return servers(call.region()).stream()
                .filter(server -> server.memberId() == leaderId)
                .findFirst()
                .map(server -> TextNode.valueOf(address(server)))
                .orElseThrow(Region::noLeader);
    }

    private static JsonNode peers(Call call) {
        ArrayNode addresses = JsonNodeFactory.instance.arrayNode();
        servers(call.region()).forEach(server -> addresses.add(address(server)));
        return addresses;
    }

    private JsonNode self(Call call) {
        Region region = call.region();
        RaftStatus status = region.access().status();
        ObjectNode node = JsonNodeFactory.instance.objectNode();
        ObjectNode config = node.putObject("config");
        config.put("Region", region.name());
        RegionAccess.Places places = region.access().places();
        config.put("Datacenter", places.datacenter());
        config.put("NodeName", places.name().isEmpty() ? "server-" + status.memberId() : places.name());
        config.putObject("Version").put("Version", NomadVersion.API_VERSION);
        config.putObject("ACL").put("Enabled", call.rights().status() != Rights.Status.DISABLED);
        config.putObject("UI").put("Enabled", false).put("ShowCLIHints", false); // There is no web page to point to.
        config.putObject("Server")
                .put("Enabled", true)
                .put("NumSchedulers", region.access().planners());
        List<NodeClient> clients = region.access().clients();
        config.putObject("Client").put("Enabled", !clients.isEmpty());
        node.set("member", ServerMembers.own(region));
        ObjectNode stats = node.putObject("stats");
        stats.putObject("nomad")
                .put("server", "true")
                .put("leader", Boolean.toString(status.role() == RaftStatus.Role.LEADER))
                .put("known_regions", Integer.toString(call.regions().allNames().size()));
        if (!clients.isEmpty()) {
            String nodeId = clients.get(0).runtime().node().id();
            stats.putObject("client").put("node_id", region.ids().nodeText(nodeId));
        }
        ObjectNode raft = stats.putObject("raft")
                .put("state", status.role().name())
                .put("term", Long.toString(status.term()))
                .put("last_log_index", Long.toString(status.indexes().lastIndex()))
                .put("commit_index", Long.toString(status.indexes().commitIndex()))
                .put("applied_index", Long.toString(status.indexes().appliedIndex()));
        String writeFault = health.writeFault(region);
        if (!writeFault.isEmpty()) {
            raft.put(HealthRoute.WRITE_FAULT, writeFault);
        }
        return node;
    }

    private JsonNode planners(Call call) {
        Region region = call.region();
        RaftStatus status = region.access().status();
        boolean isPaused = region.feed().state().view().config().pausesPlanning();
        boolean isPlanning = status.role() == RaftStatus.Role.LEADER && !isPaused;
        ObjectNode node = JsonNodeFactory.instance.objectNode();
        node.put("server_id", nameOf(region, status.memberId()));
        ArrayNode list = node.putArray("schedulers");
        for (int i = 0; i < region.access().planners(); i++) {
            ObjectNode planner = list.addObject();
            planner.put("id", nameOf(region, status.memberId()) + "-planner-" + i);
            plannedTypes(planner);
            planner.put("started", started.toString());
            planner.put("status", isPlanning ? "Started" : "Paused");
            if (!isPlanning) { // What a working planner does at this moment is not published.
                planner.put("workload_status", "Paused");
            }
        }
        return node;
    }

    private static JsonNode plannerSettings(Call call) {
        Region region = call.region();
        ObjectNode node = JsonNodeFactory.instance.objectNode();
        node.put("server_id", nameOf(region, region.access().status().memberId()));
        node.put("num_schedulers", region.access().planners());
        plannedTypes(node);
        return node;
    }

    private static void plannedTypes(ObjectNode node) {
        ArrayNode types = node.putArray("enabled_schedulers");
        for (JobType type : JobType.values()) {
            types.add(type.name().toLowerCase(Locale.ROOT));
        }
    }
}
