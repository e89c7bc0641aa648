package dev.steppe.agent.routes;

import static dev.steppe.agent.http.HttpStatus.OK;

import dev.steppe.agent.api.ReportedTasks;
import dev.steppe.agent.http.Content;
import dev.steppe.agent.http.HttpServer;
import dev.steppe.agent.metrics.HttpMetrics;
import dev.steppe.agent.metrics.JvmMetrics;
import dev.steppe.agent.metrics.PrometheusText;
import dev.steppe.agent.metrics.Scrape;
import dev.steppe.agent.object.Metrics;
import dev.steppe.agent.routing.Call;
import dev.steppe.agent.routing.Responses;
import dev.steppe.agent.routing.Route;
import dev.steppe.agent.routing.Rule;
import dev.steppe.agent.state.Region;
import dev.steppe.agent.tls.CertificateWatch;
import dev.steppe.api.Gauge;
import dev.steppe.metrics.ServerMeter;
import dev.steppe.state.StateView;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/** The metrics of this agent. {@code scope=stages} is for benchmarks: it reads no rows, and has the finest buckets. */
final class MetricsRoute {
    private final LongSupplier wallClock;
    private final CertificateWatch certificates;
    private final HttpMetrics http;

    MetricsRoute(LongSupplier wallClock, CertificateWatch certificates, HttpMetrics http) {
        this.http = http;
        this.wallClock = wallClock;
        this.certificates = certificates;
    }

    Route route() {
        return new Route(
                        "GET",
                        "/v1/metrics",
                        "shows numbers about a region; as text with format=prometheus",
                        List.of("format", "scope"),
                        Metrics.class,
                        new Route.Whole(this::response))
                .needs(Rule.ANYONE);
    }

    private HttpServer.Response response(Call call) {
        boolean isText = call.query().choice("format", "json", "prometheus").equals("prometheus");
        boolean isOfStages = call.query().choice("scope", "all", "stages").equals("stages");
        Region region = call.region();
        Scrape scrape = new Scrape(region.name());
        JvmMetrics.addTo(scrape);
        http.addTo(scrape);
        for (CertificateWatch.Term term : certificates.terms()) {
            Map<String, String> file = Map.of("file", String.valueOf(term.file().getFileName()));
            scrape.gauges().add("steppe_certificate_end_seconds", file, term.endMs() / 1_000.0);
        }
        ServerMeter meter = region.access().meter();
        if (meter != null) {
            scrape.gauges().addServer(region.access().status(), meter);
            scrape.addStages(meter, isOfStages ? Scrape.Resolution.FINE : Scrape.Resolution.COARSE);
        }
        if (region.access().isServer() && !isOfStages) {
            StateView view = region.feed().state().view();
            scrape.gauges()
                    .addRows(view, allocation -> ReportedTasks.status(view, allocation))
                    .addReplication(region.access().authority(), view)
                    .addQueue(region.access().queue(), wallClock.getAsLong());
        }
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
