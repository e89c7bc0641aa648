package dev.steppe.agent.routes;

import dev.steppe.agent.health.HealthSources;
import dev.steppe.agent.http.ApiPaths;
import dev.steppe.agent.metrics.HttpMetrics;
import dev.steppe.agent.metrics.WarmUpMeter;
import dev.steppe.agent.object.ApiEvent;
import dev.steppe.agent.routes.acl.AclLoginRoutes;
import dev.steppe.agent.routes.acl.AclPolicyRoutes;
import dev.steppe.agent.routes.acl.AclRoleRoutes;
import dev.steppe.agent.routes.acl.AclTokenRoutes;
import dev.steppe.agent.routes.acl.ReplicationHealth;
import dev.steppe.agent.routes.acl.ReplicationRoutes;
import dev.steppe.agent.routes.acl.RevocationCheck;
import dev.steppe.agent.routes.job.ConditionRoutes;
import dev.steppe.agent.routes.job.DeploymentRoutes;
import dev.steppe.agent.routes.job.JobReads;
import dev.steppe.agent.routes.job.JobWrites;
import dev.steppe.agent.routes.job.ParseRoute;
import dev.steppe.agent.routes.job.RehearsalRoutes;
import dev.steppe.agent.routes.job.Rehearser;
import dev.steppe.agent.routes.job.RolloutRoutes;
import dev.steppe.agent.routes.job.ScalingPolicyRoutes;
import dev.steppe.agent.routes.job.ScalingRoutes;
import dev.steppe.agent.routes.job.SubmissionRoutes;
import dev.steppe.agent.routes.job.TemplateReadRoutes;
import dev.steppe.agent.routing.OpenApi;
import dev.steppe.agent.routing.Route;
import dev.steppe.agent.routing.RouteTable;
import dev.steppe.agent.state.Regions;
import dev.steppe.agent.state.StatePoller;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.LongSupplier;

/** All routes of the API. */
public final class ApiRoutes {
    private static final Set<String> OF_AGENT =
            Set.of("/v1/agent/health", "/v1/agent/self", MetricsRoute.PATH, "/v1/openapi.json", ApiPaths.MONITOR);

    private ApiRoutes() {}

    /** Whether the route is about the agent itself, so that a client answers as well. */
    public static boolean isOfAgent(Route route) {
        return OF_AGENT.contains(route.path());
    }

    /** {@code feeds} follows the regions, and {@code files} reads the files of tasks. */
    public record Threads(ScheduledExecutorService feeds, ScheduledExecutorService files) {}

    /** What the agent knows about itself. */
    public record Monitoring(HttpMetrics http, HealthSources health, WarmUpMeter warmUp) {}

    /** The routes over {@code regions}. */
    public static RouteTable table(
            Regions regions,
            Map<String, EventStreams> streams,
            Threads threads,
            LongSupplier wallClock,
            ApiOptions options,
            Monitoring monitoring,
            IdentityServices identities) {
        HealthSources health = monitoring.health();
        ScheduledExecutorService executor = threads.feeds();
        List<Route> routes = new ArrayList<>();
        routes.addAll(JobReads.routes());
        routes.addAll(new ConditionRoutes(wallClock).routes());
        routes.addAll(new JobWrites(wallClock, options.strategyDefaults()).routes());
        routes.add(ParseRoute.route());
        Rehearser rehearser = ServiceLoader.load(Rehearser.class).findFirst().orElse(null);
        routes.addAll(new RehearsalRoutes(rehearser, options.strategyDefaults()).routes());
        routes.addAll(DeploymentRoutes.routes());
        routes.addAll(new RolloutRoutes(wallClock).routes());
        routes.addAll(EvaluationRoutes.routes());
        routes.addAll(QueueRoutes.routes());
        routes.addAll(AllocationRoutes.routes());
        routes.addAll(ServiceRoutes.routes());
        routes.addAll(new TaskRoutes(threads.files()).routes());
        routes.addAll(new FileRoutes(threads.files()).routes());
        routes.addAll(new DiskRoutes().routes());
        routes.addAll(new ExecRoute().routes());
        routes.addAll(NodeRoutes.routes());
        routes.addAll(NodeMetaRoutes.routes());
        routes.add(WorkerRoute.route());
        routes.addAll(UsageRoutes.routes());
        routes.addAll(NodePoolRoutes.routes());
        routes.addAll(NamespaceRoutes.routes());
        routes.addAll(QuotaRoutes.routes());
        routes.addAll(AmountRoutes.routes());
        routes.addAll(LimitRoutes.routes());
        routes.addAll(TemplateReadRoutes.routes());
        routes.addAll(new RebalanceRoutes().routes());
        RevocationCheck revocations = new RevocationCheck(new StatePoller(executor));
        routes.addAll(new AclPolicyRoutes(wallClock, revocations).routes());
        routes.addAll(new AclRoleRoutes(wallClock, revocations).routes());
        routes.addAll(new AclLoginRoutes(options.acl(), wallClock).routes());
        routes.addAll(new AclTokenRoutes(options.acl(), wallClock, revocations).routes());
        routes.addAll(new IdentityRoutes(identities, options.identities()).routes());
        routes.addAll(new ReplicationRoutes(new StatePoller(executor)).routes());
        ReplicationHealth.addTo(health, regions);
        routes.addAll(VolumeRoutes.routes());
        routes.addAll(VolumeDirectories.routes());
        routes.addAll(SearchRoutes.routes());
        routes.add(FuzzySearch.route());
        routes.addAll(new ServerRoutes(new HealthRoute(regions, health, executor), options.ui()).routes());
        routes.add(new MonitorRoute(executor).route());
        routes.addAll(JoinRoutes.routes());
        routes.addAll(OperatorRoutes.routes());
        routes.addAll(new VariableRoutes(wallClock).routes());
        routes.addAll(new VariablesKeyRoutes(wallClock).routes());
        routes.addAll(new ScalingRoutes(wallClock).routes());
        routes.addAll(ScalingPolicyRoutes.routes());
        routes.add(SubmissionRoutes.route());
        routes.addAll(new SnapshotRoutes(wallClock, new StatePoller(executor)).routes());
        routes.add(new MetricsRoute(wallClock, options.certificates(), monitoring).route());
        routes.add(events(streams));
        OpenApi openApi = new OpenApi(routes);
        routes.add(openApi.route());
        routes.addAll(UnservedRoutes.routes());
        return new RouteTable(routes);
    }

    private static Route events(Map<String, EventStreams> streams) {
        return new Route(
                        "GET",
                        ApiPaths.EVENTS,
                        "follows changes, one line of JSON for each log entry",
                        List.of("topic", "index"),
                        ApiEvent.Line.class,
                        new Route.Streaming((call, exchange) -> Objects.requireNonNull(
                                        streams.get(call.region().name()))
                                .subscribe(call, exchange)))
                .needs(EventStreams.RULE);
    }
}
