package dev.steppe.bench;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.DoubleNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.steppe.base.OperatingFault;
import dev.steppe.gate.compare.Reading;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The JMH benchmarks that a jar selects for the report, each entry as a part, and the figures in JMH's results.
 *
 * <p>Each {@link Selection} in the jar's {@code published.json} has JMH's arguments. A figure names the parameters that
 * the entry sets, and those that vary.
 */
final class PublishedBenchmarks {
    private static final String SELECTION = "published.json";

    private PublishedBenchmarks() {}

    /** The parts of {@code jar}; starts nothing. */
    static List<PartPlan> of(Path jar) throws OperatingFault, IOException {
        List<PartPlan> plans = new ArrayList<>();
        for (Selection entry : Selection.read(jar, SELECTION)) {
            plans.add(entry.plan(new Fork.Jmh(jar, entry.arguments())));
        }
        return plans;
    }

    /** The score of each benchmark and combination of parameters in {@code results}, in microseconds or per second. */
    static List<Metric> metrics(JsonNode results, List<String> arguments) {
        List<Metric> metrics = new ArrayList<>();
        for (JsonNode result : results) {
            String label = label(result, results, arguments);
            String unit = result.at("/primaryMetric/scoreUnit").asText();
            boolean isRate = Reading.isThroughput(unit);
            double factor = isRate ? 1e9 / Reading.unitNs(unit) : Reading.unitNs(unit) / 1e3;
            String metric = "/" + metrics.size() + "/primaryMetric/";
            metrics.add(new Metric(
                    label + (isRate ? ".opsPerSecond" : ".timeUs"),
                    label + (isRate ? ", operations/s" : ""),
                    Metric.Role.MAIN,
                    document -> scaled(document.at(metric + "score"), factor),
                    document -> scaled(document.at(metric + "scoreError"), factor)));
        }
        return metrics;
    }

    /** Class and method, with the parameters that are set or that vary: a benchmark may ignore the others. */
    private static String label(JsonNode result, JsonNode results, List<String> arguments) {
        String method = result.path("benchmark").asText();
        StringBuilder label =
                new StringBuilder(method.substring(method.lastIndexOf('.', method.lastIndexOf('.') - 1) + 1));
        for (Map.Entry<String, JsonNode> parameter : result.path("params").properties()) {
            String setting = parameter.getKey() + "=";
            if (arguments.stream().anyMatch(argument -> argument.startsWith(setting))
                    || Set.copyOf(results.findValuesAsText(parameter.getKey())).size() > 1) {
                label.append(", ").append(setting).append(parameter.getValue().asText());
            }
        }
        return label.toString();
    }

    /** JMH writes the text {@code NaN} where it has too few iterations. */
    private static JsonNode scaled(JsonNode value, double factor) {
        return value.isNumber() ? DoubleNode.valueOf(value.asDouble() * factor) : MissingNode.getInstance();
    }
}
