package dev.steppe.agent.routes;

import static dev.steppe.agent.http.HttpStatus.OK;

import dev.steppe.agent.health.HealthSources;
import dev.steppe.agent.health.Problem;
import dev.steppe.agent.http.Content;
import dev.steppe.agent.http.HttpServer;
import dev.steppe.agent.metrics.HttpMetrics;
import dev.steppe.agent.metrics.JvmMetrics;
import dev.steppe.agent.metrics.NomadClientMetrics;
import dev.steppe.agent.metrics.NomadServerMetrics;
import dev.steppe.agent.metrics.PrometheusText;
import dev.steppe.agent.metrics.Scrape;
import dev.steppe.agent.metrics.WarmUpMeter;
import dev.steppe.agent.object.Metrics;
import dev.steppe.agent.routing.Call;
import dev.steppe.agent.routing.Responses;
import dev.steppe.agent.routing.Route;
import dev.steppe.agent.routing.Rule;
import dev.steppe.agent.state.NodeClient;
import dev.steppe.agent.state.Region;
import dev.steppe.agent.state.RegionAccess;
import dev.steppe.agent.state.StatusCounts;
import dev.steppe.agent.tls.CertificateWatch;
import dev.steppe.api.Gauge;
import dev.steppe.client.ClientUsage;
import dev.steppe.metrics.ServerMeter;
import dev.steppe.model.acl.Capability;
import dev.steppe.model.placement.QueueStatus;
import dev.steppe.raft.api.RaftStatus;
import dev.steppe.state.StateView;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * The metrics of this agent, or of the server {@code server_id}. {@code scope=process} reads no rows; neither does
 * {@code scope=stages}, which has the finest buckets, for benchmarks.
 */
public final class MetricsRoute {
    public static final String PATH = "/v1/metrics";

    /** Longer than a client waits for a driver, and well within the 10 s for which Prometheus waits by default. */
    private static final long CLIENT_WAIT_MS = 4_000;

    private final LongSupplier wallClock;
    private final CertificateWatch certificates;
    private final HealthSources health;
    private final HttpMetrics http;
    private final WarmUpMeter warmUp;

    MetricsRoute(LongSupplier wallClock, CertificateWatch certificates, ApiRoutes.Monitoring monitoring) {
        health = monitoring.health();
        http = monitoring.http();
        warmUp = monitoring.warmUp();
        this.wallClock = wallClock;
        this.certificates = certificates;
    }

    Route route() {
        return new Route(
                        "GET",
                        PATH,
                        "shows numbers about a region; as text with format=prometheus",
                        List.of("format", "scope", "server_id"),
                        Metrics.class,
                        new Route.Later(this::response))
                .needs(Rule.ANYONE);
    }

    private CompletionStage<HttpServer.Response> response(Call call) {
        boolean isText = call.query().choice("format", "json", "prometheus").equals("prometheus");
        String scope = call.query().choice("scope", "all", "process", "stages");
        Scrape scrape =
                ofProcess(call.region(), scope.equals("stages") ? Scrape.Resolution.FINE : Scrape.Resolution.COARSE);
        if (!scope.isEmpty() && !scope.equals("all")) {
            return CompletableFuture.completedFuture(written(scrape, isText, call));
        }
        addRows(scrape, call);
        return addClients(scrape, call).thenApply(_ -> written(scrape, isText, call));
    }

    /** The metrics whose cost does not depend on the size of the region. */
    private Scrape ofProcess(Region region, Scrape.Resolution resolution) {
        Scrape scrape = new Scrape(region.name());
        JvmMetrics.addTo(scrape);
        warmUp.addTo(scrape);
        http.addTo(scrape);
        for (CertificateWatch.Term term : certificates.terms()) {
            Map<String, String> file = Map.of("file", String.valueOf(term.file().getFileName()));
            scrape.gauges().add("steppe_certificate_end_seconds", file, term.endMs() / 1_000.0);
        }
        health.withServer(region.name()).forEach((part, problems) -> {
            for (Problem.Severity severity : Problem.Severity.values()) {
                double count = (double) problems.stream()
                        .filter(problem -> problem.severity() == severity)
                        .count();
                scrape.gauges()
                        .add("steppe_health_problems", Map.of("part", part, "severity", severity.label()), count);
            }
        });
        ServerMeter meter = region.access().meter();
        if (meter != null) {
            scrape.gauges().addServer(region.access().status(), meter);
            RegionAccess access = region.access();
            access.buildOf(access.status().memberId())
                    .ifPresent(own -> scrape.gauges().addLevels(own, access.view()));
            scrape.addStages(meter, resolution);
        }
        return scrape;
    }

    private void addRows(Scrape scrape, Call call) {
        RegionAccess access = call.region().access();
        ServerMeter meter = access.meter();
        if (meter == null) {
            return;
        }
        StatusCounts.Reading counts =
                call.region().feed().counts().read(readableNamespaces(call), NomadServerMetrics.GROUPS_MAX);
        StateView view = counts.view();
        QueueStatus queue = access.queueWithoutStarts();
        scrape.gauges()
                .addRows(view, counts.rows())
                .addReplication(access.authority(), view)
                .addQueue(queue, wallClock.getAsLong());
        RaftStatus status = access.status();
        NomadServerMetrics nomad = new NomadServerMetrics(scrape);
        nomad.addLog(status);
        if (status.role() == RaftStatus.Role.LEADER) { // Dashboards for Nomad add these up over all servers.
            nomad.addQueues(meter, queue);
            nomad.addJobs(counts);
        }
    }

    /** Completes on a worker. A client whose thread does not respond is left out. */
    private static CompletionStage<Void> addClients(Scrape scrape, Call call) {
        boolean maySeeNodes = call.rights().allows(Capability.NODE_READ);
        List<NodeClient> clients = call.region().access().clients();
        if (clients.isEmpty() || !(maySeeNodes || call.rights().allowsAnywhere(Capability.READ_JOB))) {
            return CompletableFuture.completedFuture(null);
        }
        List<CompletableFuture<Optional<ClientUsage>>> usages = clients.stream()
                .map(client -> client.runtime()
                        .measureAll()
                        .thenApply(Optional::of)
                        .toCompletableFuture()
                        .completeOnTimeout(Optional.empty(), CLIENT_WAIT_MS, TimeUnit.MILLISECONDS))
                .toList();
        Runnable adding = () -> {
            int omittedCount = 0;
            for (ClientUsage usage :
                    usages.stream().flatMap(done -> done.join().stream()).toList()) {
                NomadClientMetrics nomad =
                        new NomadClientMetrics(scrape, call.region().ids(), usage);
                if (maySeeNodes) {
                    nomad.addNode();
                }
                omittedCount += nomad.addTasks(readableNamespaces(call));
            }
            scrape.gauges().add("steppe_metrics_omitted", Map.of("kind", "tasks"), omittedCount);
        };
        return CompletableFuture.allOf(usages.toArray(CompletableFuture<?>[]::new))
                .thenRunAsync(adding, call.region().workers());
    }

    /** The route is open, so series that name a job are filtered. For one thread. */
    private static Predicate<String> readableNamespaces(Call call) {
        Map<String, Boolean> decided = new HashMap<>(); // look-up only
        return namespace ->
                decided.computeIfAbsent(namespace, name -> call.rights().allows(Capability.READ_JOB, name));
    }

    private HttpServer.Response written(Scrape scrape, boolean isText, Call call) {
        return isText
                ? new HttpServer.Response(
                        OK, PrometheusText.CONTENT_TYPE, Map.of(), Content.of(PrometheusText.of(scrape)))
                : Responses.json(OK, json(scrape.flattened()), call.query(), Map.of());
    }

    private Metrics json(List<Gauge> gauges) {
        Instant now = Instant.ofEpochMilli(wallClock.getAsLong()).truncatedTo(ChronoUnit.SECONDS);
        List<Metrics.Gauge> shown = gauges.stream()
                .map(gauge -> new Metrics.Gauge(gauge.name(), gauge.value(), gauge.labels()))
                .toList();
        return new Metrics(now.toString(), shown, List.of(), List.of(), List.of());
    }
}
