package dev.steppe.gate;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;

/** A report as a JSON document; see {@code engine/docs/measure/gate.md}. */
public final class GateDocument {
    private GateDocument() {}

    /** The document, with members in the documented order. */
    public static String text(GateReport report) {
        return of(report).toPrettyString();
    }

    private static ObjectNode of(GateReport report) {
        ObjectNode root = JsonNodeFactory.instance.objectNode();
        root.put("schema", "steppe/gate/v1");
        root.put("verdict", report.verdict().text());
        root.put("rounds", report.rounds());
        ArrayNode reasons = root.putArray("reasons");
        report.reasons().forEach(reasons::add);
        ArrayNode metrics = root.putArray("metrics");
        for (GateReport.Metric one : report.metrics()) {
            ObjectNode metric = metrics.addObject();
            metric.put("name", one.name().toString());
            metric.put("unit", one.unit());
            metric.put("better", one.isHigherBetter() ? "higher" : "lower");
            metric.put("base", one.base());
            metric.put("head", one.head());
            metric.set("ratio", number(one.change().ratio()));
            metric.set("ciLow", number(one.change().low()));
            metric.set("ciHigh", number(one.change().high()));
            metric.put("threshold", one.threshold());
            metric.put("verdict", one.verdict().text());
            metric.put("pairs", one.pairs());
        }
        return root;
    }

    /** The result of a run that compared a build with itself, with a configuration made of it. */
    public static String ofDryRun(GateReport report) {
        ObjectNode root = of(report);
        root.set("proposal", ThresholdProposal.of(report));
        return root.toPrettyString();
    }

    /** Null for a ratio to 0. */
    private static JsonNode number(double value) {
        return Double.isFinite(value)
                ? JsonNodeFactory.instance.numberNode(value)
                : JsonNodeFactory.instance.nullNode();
    }
}
