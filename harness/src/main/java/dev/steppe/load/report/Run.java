package dev.steppe.load.report;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The document of one run.
 *
 * @param name of the run, as the user wrote it; empty if there is only one
 */
public record Run(String name, JsonNode document) {
    /** The parts of a run, in the order in which they are shown; {@code whole} is the document itself. */
    static final List<String> PHASES = List.of("cold", "warm", "whole");

    /** Stands for a setting or a fact that a document lacks. */
    static final String ABSENT = "–";

    /** The names of two compared runs in columns and legends, where their paths would not fit. */
    static final List<String> COMPARED_LABELS = List.of("before", "after");

    /** A point of a curve. */
    record Point(double x, double y) {}

    /** Whether the document is a result of {@code load} or of {@code bench}. */
    public static boolean isResult(JsonNode document) {
        return document.path("schema").asText().startsWith("steppe/load/") || new Run("", document).isSuite();
    }

    boolean isSuite() {
        return document.path("schema").asText().startsWith("steppe/bench/");
    }

    boolean isRamp() {
        return document.path("ramp").isObject();
    }

    /** Whether jobs were only submitted to a running region, which had no nodes for them. */
    boolean isSubmitOnly() {
        return document.has("jobsPerSecond") && !document.has("placed");
    }

    /** The stage that spans all that a submitter waits for. */
    String totalStage() {
        return isSubmitOnly() ? "submit" : "total";
    }

    /** Whether operations ran one at a time, with jobs submitted between their rounds. */
    boolean hasRounds() {
        return document.has("waiting") || document.has("deployments");
    }

    /** Whether jobs were submitted as fast as they were accepted. */
    boolean isSaturated() {
        return !hasRounds() && document.path("arrivals").path("shape").asText().equals("accepted");
    }

    /** The name, with the build if the document tells it. */
    String origin() {
        return fact("build").equals(ABSENT) ? name : name + ", " + fact("build");
    }

    /** A field of the document as text; {@code path} may name a nested field as {@code ramp.objective}. */
    String setting(String path) {
        return text(document.at("/" + path.replace('.', '/')));
    }

    /** A fact of the machine or the JVM. */
    String fact(String factName) {
        return text(document.path("environment").path(factName));
    }

    static Set<String> factNames(List<Run> runs) {
        Set<String> names = new TreeSet<>();
        runs.forEach(run -> run.document().path("environment").fieldNames().forEachRemaining(names::add));
        return names;
    }

    /** An object as its fields, such as {@code shape steady, ratePerSecond 1000}. */
    private static String text(JsonNode value) {
        if (!value.isObject()) {
            return value.isMissingNode() || value.isNull() ? ABSENT : value.asText();
        }
        List<String> fields = new ArrayList<>();
        value.properties()
                .forEach(field ->
                        fields.add(field.getKey() + " " + field.getValue().asText()));
        return String.join(", ", fields);
    }

    /** The sums of a phase; missing if the run has no such phase. */
    JsonNode phase(String phase) {
        JsonNode found = phase.equals("whole") ? document : document.path(phase);
        return found.isObject() ? found : MissingNode.getInstance();
    }

    boolean has(String phase) {
        return phase(phase).isObject();
    }

    /** A number of {@code node}; not a number if it is missing. */
    static double number(JsonNode node, String member) {
        JsonNode value = node.path(member);
        return value.isNumber() ? value.asDouble() : Double.NaN;
    }

    /** What {@code phase} says of a stage; missing if it does not. */
    JsonNode stage(String phase, String stage) {
        for (JsonNode entry : phase(phase).path("stages")) {
            if (entry.path("name").asText().equals(stage)) {
                return entry;
            }
        }
        return MissingNode.getInstance();
    }

    /** How long the jobs took: percentiles in percent, and microseconds; empty if the document has no curves. */
    List<Point> curve(String phase, String stage) {
        List<Point> points = new ArrayList<>();
        for (JsonNode curve : document.path("curves")) {
            if (curve.path("phase").asText().equals(phase)
                    && curve.path("stage").asText().equals(stage)) {
                curve.path("points")
                        .forEach(point -> points.add(new Point(
                                point.path(0).asDouble(), point.path(1).asDouble())));
            }
        }
        return points;
    }
}
