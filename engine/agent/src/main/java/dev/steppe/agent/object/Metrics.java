package dev.steppe.agent.object;

import java.util.List;
import java.util.Map;

/** The metrics of an agent. Every number is listed as a gauge; the other lists are empty. */
@Schema("Metrics")
@ConstantFields("'PrecisionGauges': []")
public record Metrics(
        String timestamp, List<Gauge> gauges, List<Object> points, List<Object> counters, List<Object> samples) {
    /** The current value of a metric. */
    public record Gauge(String name, double value, Map<String, String> labels) {}
}
