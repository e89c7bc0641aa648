package dev.steppe.gate.report;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.gate.compare.StudentT;
import dev.steppe.gate.run.JmhResults;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The forks of one build as one JSON document of JMH, as if JMH itself had run them. Tools that read such files accept
 * it. Owned by one thread.
 */
final class JmhFile {
    private static final double[] PERCENTILES = {0, 50, 90, 95, 99, 99.9, 99.99, 99.999, 99.9999, 100};
    private static final double LEVEL = 0.999; // JMH's own
    private static final String PERCENTILES_FIELD = "scorePercentiles";
    private static final String RAW = "rawData";
    private static final String HISTOGRAM = "rawDataHistogram";

    private final ArrayNode results = JsonNodeFactory.instance.arrayNode();

    /** Adds the results of one fork. */
    void add(JsonNode fork) {
        for (JsonNode result : fork) {
            ObjectNode known = known(result);
            if (known == null) {
                results.add(result.deepCopy());
                continue;
            }
            int forkCount = known.path("forks").asInt() + 1;
            known.put("forks", forkCount);
            merge(known.path("primaryMetric"), result.path("primaryMetric"), forkCount);
            boolean isSampled = known.path("primaryMetric").has(HISTOGRAM);
            JsonNode others = known.path("secondaryMetrics");
            result.path("secondaryMetrics").properties().forEach(entry -> {
                JsonNode metric = others.path(entry.getKey());
                JsonNode before = metric.path(PERCENTILES_FIELD);
                merge(metric, entry.getValue(), forkCount);
                if (isSampled && JmhResults.isMethodOfGroup(others, entry.getKey())) {
                    average(before, entry.getValue(), forkCount, metric);
                }
            });
        }
    }

    private @Nullable ObjectNode known(JsonNode result) {
        for (JsonNode known : results) {
            if (JmhResults.benchmark(known).equals(JmhResults.benchmark(result))
                    && known.path("mode").equals(result.path("mode"))) {
                return (ObjectNode) known;
            }
        }
        return null;
    }

    private static void merge(JsonNode metric, JsonNode fork, int forkCount) {
        if (!(metric instanceof ObjectNode known)) {
            return; // A counter that only some forks have.
        }
        String rawName = known.has(HISTOGRAM) ? HISTOGRAM : RAW;
        if (known.path(rawName) instanceof ArrayNode raw && fork.path(rawName) instanceof ArrayNode more) {
            raw.addAll(more);
        }
        double before = known.path("score").asDouble();
        double score = before + (fork.path("score").asDouble() - before) / forkCount;
        SortedMap<Double, Long> counts = counts(known, rawName);
        double error = known.path("scoreError").isNumber() ? error(counts) : Double.NaN;
        known.put("score", score);
        known.set("scoreError", number(error));
        known.putArray("scoreConfidence")
                .add(number(Double.isNaN(error) ? score : score - error))
                .add(number(Double.isNaN(error) ? score : score + error));
        ObjectNode percentiles = known.putObject(PERCENTILES_FIELD);
        for (double percentile : PERCENTILES) {
            percentiles.set(String.valueOf(percentile), number(percentile(counts, percentile)));
        }
    }

    /** The raw data of a group's method are means of iterations, so its percentiles are averaged over the forks. */
    private static void average(JsonNode before, JsonNode fork, int forkCount, JsonNode metric) {
        ObjectNode percentiles = metric.withObjectProperty(PERCENTILES_FIELD);
        for (Map.Entry<String, JsonNode> percentile : before.properties()) {
            double known = percentile.getValue().asDouble();
            double added =
                    fork.path(PERCENTILES_FIELD).path(percentile.getKey()).asDouble(known);
            percentiles.set(percentile.getKey(), number(known + (added - known) / forkCount));
        }
    }

    /** JSON has no infinite numbers; JMH writes them as texts. */
    private static JsonNode number(double value) {
        return Double.isFinite(value)
                ? JsonNodeFactory.instance.numberNode(value)
                : JsonNodeFactory.instance.textNode(String.valueOf(value));
    }

    /** How often each value occurs. */
    private static SortedMap<Double, Long> counts(JsonNode metric, String rawName) {
        SortedMap<Double, Long> counts = new TreeMap<>();
        boolean isHistogram = rawName.equals(HISTOGRAM);
        for (JsonNode fork : metric.path(rawName)) {
            for (JsonNode iteration : fork) {
                if (isHistogram) {
                    iteration.forEach(bucket -> counts.merge(
                            bucket.path(0).asDouble(), bucket.path(1).asLong(), Long::sum));
                } else {
                    counts.merge(iteration.asDouble(), 1L, Long::sum);
                }
            }
        }
        return counts;
    }

    private static long total(SortedMap<Double, Long> counts) {
        return counts.values().stream().mapToLong(count -> count).sum();
    }

    private static double error(SortedMap<Double, Long> counts) {
        long total = total(counts);
        if (total < 3) {
            return Double.NaN;
        }
        double sum = 0;
        for (var entry : counts.entrySet()) {
            sum += entry.getKey() * entry.getValue();
        }
        double squares = 0;
        for (var entry : counts.entrySet()) {
            squares += (entry.getKey() - sum / total) * (entry.getKey() - sum / total) * entry.getValue();
        }
        // Beyond this, the quantile hardly changes.
        int freedom = (int) Math.min(1_000, total - 1);
        return StudentT.quantile(LEVEL, freedom) * Math.sqrt(squares / (total - 1) / total);
    }

    private static double percentile(SortedMap<Double, Long> counts, double percentile) {
        long rank = Math.max(1, (long) Math.ceil(total(counts) * percentile / 100));
        double last = Double.NaN;
        for (var entry : counts.entrySet()) {
            last = entry.getKey();
            rank -= entry.getValue();
            if (rank <= 0) {
                break;
            }
        }
        return last;
    }

    /** The document. */
    ArrayNode document() {
        return results;
    }
}
