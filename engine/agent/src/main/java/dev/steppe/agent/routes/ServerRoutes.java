package dev.steppe.agent.routes;

import dev.steppe.agent.config.UiConfig;
import dev.steppe.agent.object.AgentSelf;
import dev.steppe.agent.object.Member;
import dev.steppe.agent.routing.Call;
import dev.steppe.agent.routing.Route;
import dev.steppe.agent.routing.Rule;
import dev.steppe.agent.state.NodeClient;
import dev.steppe.agent.state.Region;
import dev.steppe.agent.state.RegionAccess;
import dev.steppe.jobspec.NomadVersion;
import dev.steppe.model.acl.Capability;
import dev.steppe.model.acl.Rights;
import dev.steppe.model.job.JobType;
import dev.steppe.raft.api.RaftStatus;
import dev.steppe.raft.quorum.Membership;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Routes about the servers: who they are, and who leads. */
final class ServerRoutes {
    /** To tools, version 3 means that servers have ids and may be learners. */
    static final String RAFT_PROTOCOL = "3";

    private static final List<String> PLANNED_TYPES = Stream.of(JobType.values())
            .map(type -> type.name().toLowerCase(Locale.ROOT))
            .toList();

    private final HealthRoute health;
    private final UiConfig ui;
    private final ServerMembers members = new ServerMembers();
    private final Instant started;

    ServerRoutes(HealthRoute health, UiConfig ui) {
        this.health = health;
        this.ui = ui;
        started = Instant.ofEpochMilli(ProcessHandle.current()
                .info()
                .startInstant()
                .map(Instant::toEpochMilli)
                .orElse(0L));
    }

    List<Route> routes() {
        return List.of(
                Route.report(
                                "/v1/regions",
                                "lists the regions",
                                String[].class,
                                call -> call.regions().allNames())
                        .needs(Rule.ANYONE),
                Route.report("/v1/status/leader", "names the address of the leader", String.class, ServerRoutes::leader)
                        .needs(Rule.ANYONE),
                Route.report(
                                "/v1/status/peers",
                                "lists the addresses of the servers",
                                String[].class,
                                ServerRoutes::peers)
                        .needs(Rule.ANYONE),
                new Route(
                                "GET",
                                "/v1/agent/members",
                                "lists the servers of all regions",
                                List.of(ServerMembers.LOCAL),
                                Member.All.class,
                                new Route.Later(members::response))
                        .needs(Capability.NODE_READ),
                Route.report("/v1/agent/self", "shows this agent", AgentSelf.class, this::self)
                        .needs(Capability.AGENT_READ),
                Route.report("/v1/agent/servers", "lists addresses for clients", String[].class, ServerRoutes::peers)
                        .needs(Capability.AGENT_READ),
                health.route(),
                Route.report(
                                "/v1/agent/schedulers",
                                "shows the planners of this server",
                                AgentSelf.Planners.class,
                                this::planners)
                        .needs(Capability.AGENT_READ),
                Route.report(
                                "/v1/agent/schedulers/config",
                                "shows how many planners this server has",
                                AgentSelf.PlannerSettings.class,
                                ServerRoutes::plannerSettings)
                        .needs(Capability.AGENT_READ));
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

    private static String leader(Call call) {
        int leaderId = call.region().access().status().leaderId();
        return servers(call.region()).stream()
                .filter(server -> server.memberId() == leaderId)
                .findFirst()
                .filter(_ -> call.region().barrier().knowsLeader())
                .map(ServerRoutes::address)
                .orElseThrow(Region::noLeader);
    }

    private static List<String> peers(Call call) {
        return servers(call.region()).stream().map(ServerRoutes::address).toList();
    }

    private AgentSelf self(Call call) {
        Region region = call.region();
        boolean isServer = region.access().isServer();
        RegionAccess.Places places = region.access().places();
        List<NodeClient> clients = region.access().clients();
        var config = new AgentSelf.Config(
                region.name(),
                places.datacenter(),
                places.name().isEmpty() ? "server-" + region.access().status().memberId() : places.name(),
                new AgentSelf.Version(NomadVersion.API_VERSION),
                /* acl= */ new AgentSelf.Feature(call.rights().status() != Rights.Status.DISABLED),
                new AgentSelf.Ui(ui.isEnabled(), ui.showsHints()),
                new AgentSelf.Server(
                        isServer, region.access().planners(), region.access().expiry()),
                /* client= */ new AgentSelf.Feature(!clients.isEmpty()));
        AgentSelf.ClientStats client = clients.isEmpty()
                ? null
                : new AgentSelf.ClientStats(
                        region.ids().nodeText(clients.get(0).runtime().node().id()));
        if (!isServer) {
            return new AgentSelf(config, null, new AgentSelf.Stats(null, client, null));
        }
        RaftStatus status = region.access().status();
        var stats = new AgentSelf.Stats(
                new AgentSelf.ServerStats(
                        "true",
                        Boolean.toString(status.role() == RaftStatus.Role.LEADER),
                        Integer.toString(call.regions().allNames().size())),
                client,
                AgentSelf.RaftStats.of(status, health.writeFault(region)));
        return new AgentSelf(config, ServerMembers.own(region), stats);
    }

    private AgentSelf.Planners planners(Call call) {
        Region region = call.region();
        RaftStatus status = region.access().status();
        boolean isPaused = region.feed().state().view().config().pausesPlanning();
        boolean isPlanning = status.role() == RaftStatus.Role.LEADER && !isPaused;
        String server = nameOf(region, status.memberId());
        List<AgentSelf.Planner> planners = IntStream.range(0, region.access().planners())
                .mapToObj(i -> new AgentSelf.Planner(
                        server + "-planner-" + i,
                        PLANNED_TYPES,
                        started.toString(),
                        isPlanning ? "Started" : "Paused",
                        /* workloadStatus= */ isPlanning ? "" : "Paused"))
                .toList();
        return new AgentSelf.Planners(server, planners);
    }

    private static AgentSelf.PlannerSettings plannerSettings(Call call) {
        Region region = call.region();
        return new AgentSelf.PlannerSettings(
                nameOf(region, region.access().status().memberId()),
                region.access().planners(),
                PLANNED_TYPES);
    }
}
