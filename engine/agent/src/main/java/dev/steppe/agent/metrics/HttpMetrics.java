package dev.steppe.agent.metrics;

import dev.steppe.agent.http.HttpMeter;
import dev.steppe.agent.http.OpenConnections;
import dev.steppe.metrics.DurationHistogram;
import dev.steppe.server.RegionGauges;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.IntSupplier;

/**
 * The metrics of the HTTP API of this process.
 *
 * @param waitingCount requests that wait for a thread
 * @param blockedCount blocking queries that wait for a change
 */
public record HttpMetrics(OpenConnections connections, IntSupplier waitingCount, IntSupplier blockedCount) {
    /** Present from the start: a rate misses the first increase of a series that has just appeared. */
    private static final List<Integer> STATUSES_ALWAYS_SHOWN = List.of(200, 500, 503);

    /** Adds responses, their times, connections and waiting requests. */
    public void addTo(Scrape scrape) {
        RegionGauges gauges = scrape.gauges();
        for (HttpMeter.Kind kind : HttpMeter.Kind.values()) {
            String label = kind.name().toLowerCase(Locale.ROOT);
            SortedMap<Integer, Long> counts = connections.meter().counts(kind);
            STATUSES_ALWAYS_SHOWN.forEach(status -> counts.putIfAbsent(status, 0L));
            counts.forEach((status, count) -> gauges.add(
                    "steppe_http_responses_total",
                    Map.of("kind", label, "code", status.toString()),
                    count.doubleValue()));
            DurationHistogram times = connections.meter().times(kind);
            if (times != null) {
                scrape.addHistogram(
                        "steppe_http_request_seconds", Map.of("kind", label), times, Scrape.Resolution.COARSE);
            }
        }
        gauges.add("steppe_http_connections", Map.of(), connections.count());
        gauges.add("steppe_http_blocking_queries", Map.of(), blockedCount.getAsInt());
        gauges.add("steppe_backlog", Map.of("queue", "http"), waitingCount.getAsInt());
    }
}
