package dev.steppe.gate.report;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.gate.compare.GateReport;
import java.util.Locale;
import java.util.Map;

/** The values of the head build for services that draw them over time. */
final class TrackerFiles {
    /** Bencher's own measures are in nanoseconds, and in operations a second. */
    private static final Map<String, Double> LATENCY = Map.of("ns/op", 1.0, "us/op", 1e3, "ms/op", 1e6, "s/op", 1e9);

    private static final Map<String, Double> THROUGHPUT =
            Map.of("ops/ns", 1e9, "ops/us", 1e6, "ops/ms", 1e3, "ops/s", 1.0);

    private TrackerFiles() {}

    /**
     * The input of {@code github-action-benchmark} for its tools {@code customSmallerIsBetter} and
     * {@code customBiggerIsBetter}.
     */
    static String gitHubAction(GateReport report, boolean isHigherBetter) {
        ArrayNode entries = JsonNodeFactory.instance.arrayNode();
        for (GateReport.Metric metric : report.metrics()) {
            if (metric.isHigherBetter() == isHigherBetter) {
                entries.addObject()
                        .put("name", metric.name().toString())
                        .put("unit", metric.unit())
                        .put("value", metric.head())
                        .put("range", String.format(Locale.ROOT, "± %.1f %%", 100 * metric.noise()))
                        .put("extra", metric.pairs() + " forks");
            }
        }
        return entries.toPrettyString();
    }

    /** The Bencher Metric Format. */
    static String bencher(GateReport report) {
        ObjectNode benchmarks = JsonNodeFactory.instance.objectNode();
        for (GateReport.Metric metric : report.metrics()) {
            boolean isPrimary = metric.name().isTypicalTime()
                    && (LATENCY.containsKey(metric.unit()) || THROUGHPUT.containsKey(metric.unit()));
            double factor = LATENCY.getOrDefault(metric.unit(), THROUGHPUT.getOrDefault(metric.unit(), 1.0));
            String measure = isPrimary
                    ? LATENCY.containsKey(metric.unit()) ? "latency" : "throughput"
                    : metric.name().part();
            double value = metric.head() * factor;
            benchmarks
                    .withObjectProperty(metric.name().benchmark())
                    .putObject(measure)
                    .put("value", value)
                    .put("lower_value", value / (1 + metric.noise()))
                    .put("upper_value", value * (1 + metric.noise()));
        }
        return benchmarks.toPrettyString();
    }
}
