package dev.steppe.agent.routes;

import static dev.steppe.agent.http.HttpStatus.OK;

import dev.steppe.agent.api.ReportedTasks;
import dev.steppe.agent.http.Content;
import dev.steppe.agent.http.HttpServer;
import dev.steppe.agent.object.Metrics;
import dev.steppe.agent.routing.Call;
import dev.steppe.agent.routing.Responses;
import dev.steppe.agent.routing.Route;
import dev.steppe.agent.routing.Rule;
import dev.steppe.agent.state.Region;
import dev.steppe.agent.tls.CertificateWatch;
import dev.steppe.api.Gauge;
import dev.steppe.server.RegionGauges;
import dev.steppe.state.StateView;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/** Numbers about a region: those of its server's log, and how many rows are in each status. */
final class MetricsRoute {
    private final LongSupplier wallClock;

    private final CertificateWatch certificates;

    MetricsRoute(LongSupplier wallClock, CertificateWatch certificates) {
        this.wallClock = wallClock;
        this.certificates = certificates;
    }

    Route route() {
        return new Route(
                        "GET",
                        "/v1/metrics",
                        "shows numbers about a region; as text with format=prometheus",
                        List.of("format"),
                        Metrics.class,
                        new Route.Whole(this::response))
                .needs(Rule.ANYONE);
    }

    private HttpServer.Response response(Call call) {
        Region region = call.region();
        RegionGauges found = new RegionGauges(region.name());
        if (region.access().isServer()) {
            StateView view = region.feed().state().view();
            found.addLog(region.access().status())
                    .addRows(view, allocation -> ReportedTasks.status(view, allocation))
                    .addReplication(region.access().authority(), view)
                    .addQueue(region.access().queue(), wallClock.getAsLong());
        }
        for (CertificateWatch.Term term : certificates.terms()) {
            found.add(
                    "steppe_certificate_end_seconds",
                    Map.of("file", String.valueOf(term.file().getFileName())),
                    term.endMs() / 1_000.0);
        }
        List<Gauge> gauges = found.toList();
        return call.query().choice("format", "json", "prometheus").equals("prometheus")
                ? new HttpServer.Response(
                        OK, PrometheusText.CONTENT_TYPE, Map.of(), Content.of(PrometheusText.of(gauges)))
                : Responses.json(OK, json(gauges), call.query(), Map.of());
    }

    private Metrics json(List<Gauge> gauges) {

        Instant now = Instant.ofEpochMilli(wallClock.getAsLong()).truncatedTo(ChronoUnit.SECONDS);
        List<Metrics.Gauge> shown = gauges.stream()
                .map(gauge -> new Metrics.Gauge(gauge.name(), gauge.value(), gauge.labels()))
                .toList();
        return new Metrics(now.toString(), shown, List.of(), List.of(), List.of());
    }
}
