package dev.steppe.agent.routes;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.server.RegionGauges;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class PrometheusTextTest {
    @Test
    void typesTotalsAsCountersEscapesLabelsAndWritesEachSeriesOnce() {
        RegionGauges gauges = new RegionGauges("east");
        gauges.add("steppe_raft_elections_total", Map.of(), 3);
        gauges.add("steppe_certificate_end_seconds", Map.of("file", "a\"\n.pem"), 20);
        gauges.add("steppe_certificate_end_seconds", Map.of("file", "a\"\n.pem"), 10.5);

        assertEquals("""
            # TYPE steppe_certificate_end_seconds gauge
            steppe_certificate_end_seconds{file="a\\"\\n.pem",region="east"} 10.5
            # TYPE steppe_raft_elections_total counter
            steppe_raft_elections_total{region="east"} 3.0
            """, PrometheusText.of(gauges.toList()));
    }
}
