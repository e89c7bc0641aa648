package dev.steppe.load.report;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.util.ArrayList;
import java.util.List;

/**
 * The document of one run.
 *
 * @param name of the run, as the user wrote it; empty if there is only one
 */
public record Run(String name, JsonNode document) {
    /** The parts of a run, in the order in which they are shown; {@code whole} is the document itself. */
    static final List<String> PHASES = List.of("cold", "warm", "whole");

    /** A point of a curve. */
    record Point(double x, double y) {}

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
