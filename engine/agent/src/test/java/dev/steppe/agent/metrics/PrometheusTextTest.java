package dev.steppe.agent.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.metrics.DurationHistogram;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class PrometheusTextTest {
    private final Scrape scrape = new Scrape("east");

    private String text() {
        return new String(PrometheusText.of(scrape), StandardCharsets.UTF_8);
    }

    @Test
    void typesTotalsAsCountersEscapesLabelsAndWritesEachSeriesOnce() {
        scrape.gauges().add("steppe_raft_elections_total", Map.of(), 3);
        scrape.gauges().add("steppe_certificate_end_seconds", Map.of("file", "a\"\n.pem"), 20);
        scrape.gauges().add("steppe_certificate_end_seconds", Map.of("file", "a\"\n.pem"), 10.5);

        assertEquals("""
            # HELP steppe_certificate_end_seconds Unix time at which the certificate expires.
            # TYPE steppe_certificate_end_seconds gauge
            steppe_certificate_end_seconds{file="a\\"\\n.pem",region="east"} 10.5
            # HELP steppe_raft_elections_total Elections that this server started.
            # TYPE steppe_raft_elections_total counter
            steppe_raft_elections_total{region="east"} 3.0
            """, text());
    }

    @Test
    void keepsTheNameOfAGaugeThatEndsLikeACounter() {
        scrape.gauges().add("nomad_memory_total", Map.of(), 3);

        assertEquals("# TYPE nomad_memory_total gauge\nnomad_memory_total{region=\"east\"} 3.0\n", text());
    }

    @Test
    void coarseBucketsAreCumulativeAndCountWhatTheFineOnesDo() {
        DurationHistogram histogram = new DurationHistogram();
        List.of(3_000L, 5_000L, 6_001L, 2_000_000_000_000L).forEach(histogram::record);
        scrape.addHistogram("coarse", Map.of(), histogram, Scrape.Resolution.COARSE);
        scrape.addHistogram("fine", Map.of(), histogram, Scrape.Resolution.FINE);

        List<String> coarse =
                text().lines().filter(line -> line.startsWith("coarse_")).toList();
        assertEquals(
                List.of(
                        "coarse_bucket{region=\"east\",le=\"2.0E-6\"} 0",
                        "coarse_bucket{region=\"east\",le=\"3.0E-6\"} 1",
                        "coarse_bucket{region=\"east\",le=\"4.0E-6\"} 1",
                        "coarse_bucket{region=\"east\",le=\"6.0E-6\"} 2",
                        "coarse_bucket{region=\"east\",le=\"8.0E-6\"} 3"),
                coarse.subList(1, 6));
        assertEquals(
                List.of(
                        "coarse_bucket{region=\"east\",le=\"1073.741824\"} 3",
                        "coarse_bucket{region=\"east\",le=\"+Inf\"} 4",
                        "coarse_count{region=\"east\"} 4",
                        "coarse_sum{region=\"east\"} 2000.000014001"),
                coarse.subList(59, coarse.size()));
        assertEquals(
                433,
                text().lines().filter(line -> line.startsWith("fine_bucket")).count());
    }
}
