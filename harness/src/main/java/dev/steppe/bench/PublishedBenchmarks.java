package dev.steppe.bench;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.DoubleNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.steppe.base.OperatingFault;
import dev.steppe.gate.compare.Reading;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The JMH benchmarks that a jar selects for the report, each entry as a part, and the figures in JMH's results.
 *
 * <p>An entry of the jar's {@code published.json} has a {@code name}, a {@code title}, a {@code description} and JMH's
 * {@code arguments}. A figure names the parameters that the entry sets, and those that vary.
 */
final class PublishedBenchmarks {
    private static final String SELECTION = "published.json";

    private PublishedBenchmarks() {}

    /** The parts of {@code jar}; starts nothing. */
    static List<PartPlan> of(Path jar) throws OperatingFault, IOException {
        List<PartPlan> plans = new ArrayList<>();
        for (JsonNode entry : selection(jar)) {
            List<String> arguments = new ArrayList<>();
            entry.path("arguments").forEach(argument -> arguments.add(argument.asText()));
            if (arguments.isEmpty()
                    || !List.of("name", "title", "description").stream()
                            .allMatch(field -> entry.path(field).isTextual())) {
                throw new OperatingFault("entry " + (plans.size() + 1) + " of " + SELECTION + " in " + jar
                        + " is incomplete: give it a name, a title, a description and JMH's arguments");
            }
            plans.add(new PartPlan(
                    entry.path("name").asText(),
                    entry.path("title").asText(),
                    entry.path("description").asText(),
                    List.of(new Fork(false, arguments, List.of(), jar))));
        }
        return plans;
    }

    private static JsonNode selection(Path jar) throws OperatingFault, IOException {
        try (URLClassLoader loader = new URLClassLoader(new URL[] {jar.toUri().toURL()}, null);
                InputStream text = loader.getResourceAsStream(SELECTION)) {
            JsonNode entries = text == null ? MissingNode.getInstance() : new JsonMapper().readTree(text);
            if (!entries.isArray() || entries.isEmpty()) {
                throw new OperatingFault(jar + " is no jar with a list of benchmarks in " + SELECTION
                        + ": name the benchmarks.jar of Steppe's build");
            }
            return entries;
        } catch (JsonProcessingException fault) {
            throw new OperatingFault(SELECTION + " in " + jar + " is no JSON: " + fault.getOriginalMessage(), fault);
        }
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
