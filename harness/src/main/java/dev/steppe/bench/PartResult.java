package dev.steppe.bench;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.base.OperatingFault;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.stream.DoubleStream;
import org.jspecify.annotations.Nullable;

/** What the runs of a part have measured so far. A part that has failed reports no figures. */
final class PartResult {
    private final PartPlan plan;
    /** For each run, the document of each fork. */
    private final List<List<JsonNode>> runs = new ArrayList<>();

    private OptionalDouble othersPct = OptionalDouble.empty();
    private @Nullable String error;

    PartResult(PartPlan plan) {
        this.plan = plan;
    }

    PartPlan plan() {
        return plan;
    }

    /** Adds the documents of a run's forks; rejects them if a figure was not measured. */
    void add(List<JsonNode> documents) throws OperatingFault {
        for (int i = 0; i < documents.size(); i++) {
            List<Metric> metrics = plan.forks().get(i).metricsOf(documents.get(i));
            if (metrics.isEmpty()) {
                throw new OperatingFault("it measured nothing");
            }
            for (Metric metric : metrics) {
                if (!metric.isMeasured(documents.get(i))) {
                    throw new OperatingFault("it measured nothing for \"" + metric.label() + "\"");
                }
            }
        }
        runs.add(documents);
    }

    /** Records the load of other processes during a run. */
    void observe(OptionalDouble pct) {
        othersPct = DoubleStream.concat(othersPct.stream(), pct.stream()).max();
    }

    /** The highest load of other processes during a run. */
    OptionalDouble othersPct() {
        return othersPct;
    }

    void fail(String reason) {
        error = "The part " + plan.name() + " failed: " + reason;
    }

    @Nullable
    String error() {
        return error;
    }

    private Metric leading() {
        return plan.forks().get(0).metricsOf(runs.get(0).get(0)).stream()
                .filter(metric -> metric.role() != Metric.Role.DETAIL)
                .findFirst()
                .orElseThrow();
    }

    /** The leading figure of the last run, for a line of progress. */
    String lastFigure() {
        JsonNode last = runs.get(runs.size() - 1).get(0);
        double value = leading().value(last);
        String number = String.format(Locale.ROOT, value >= 100 || value == 0 ? "%,.0f" : "%.2f", value);
        return number
                + (leading().name().endsWith("Us") ? " µs " : " ")
                + leading().labelOfRuns().apply(List.of(last));
    }

    /** Whether the runs found that there is no leading figure, as in a ramp whose lowest rate misses its objective. */
    boolean isWithoutValue() {
        return error == null && Median.of(runs, run -> leading().value(run.get(0))) == 0;
    }

    /** The facts of machine and JVM as a fork saw them. */
    Optional<JsonNode> environment() {
        return runs.stream()
                .map(run -> run.get(0).path("environment"))
                .filter(JsonNode::isObject)
                .findFirst();
    }

    void write(ObjectNode node) {
        node.put("name", plan.name());
        node.put("title", plan.title());
        node.put("description", plan.description());
        ArrayNode commands = node.putArray("commands");
        plan.forks().forEach(fork -> fork.command().ifPresent(commands::add));
        node.put("othersPct", othersPct.isPresent() ? (Double) rounded(othersPct.getAsDouble()) : null);
        node.put("error", error);
        ArrayNode figures = node.putArray("figures");
        if (error != null) {
            return;
        }
        for (int i = 0; i < plan.forks().size(); i++) {
            int fork = i;
            List<JsonNode> documents = runs.stream().map(run -> run.get(fork)).toList();
            plan.forks()
                    .get(i)
                    .metricsOf(documents.get(0))
                    .forEach(metric -> write(figures.addObject(), metric, documents));
        }
        List<JsonNode> sorted = runs.stream()
                .map(run -> run.get(0))
                .sorted(Comparator.comparingDouble(leading()::value))
                .toList();
        node.set("details", sorted.get((sorted.size() - 1) / 2));
    }

    private static void write(ObjectNode node, Metric metric, List<JsonNode> documents) {
        node.put("name", metric.name());
        node.put("label", metric.labelOfRuns().apply(documents));
        node.put("better", metric.isHigherBetter() ? "higher" : "lower");
        node.put("main", metric.role() != Metric.Role.DETAIL);
        List<Double> values =
                documents.stream().map(metric::value).map(PartResult::rounded).toList();
        node.put("value", rounded(Median.of(values, Double::doubleValue)));
        node.put("min", values.stream().min(Double::compare).orElseThrow());
        node.put("max", values.stream().max(Double::compare).orElseThrow());
        values.forEach(node.putArray("values")::add);
        documents.stream()
                .map(metric.error())
                .filter(JsonNode::isNumber)
                .mapToDouble(JsonNode::asDouble)
                .max()
                .ifPresent(error -> node.put("scoreError", rounded(error)));
    }

    private static double rounded(double value) {
        return Math.round(value * 1_000) / 1_000.0;
    }
}
