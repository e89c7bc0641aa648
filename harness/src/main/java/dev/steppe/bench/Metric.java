package dev.steppe.bench;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.util.List;
import java.util.function.Function;

/**
 * A figure of a part.
 *
 * @param name for programs; it ends with its unit. A rate or a gain is better when higher, any other figure when lower
 * @param label for people
 * @param source finds the figure in the document of a fork
 * @param error finds half the width of its confidence interval, if the fork has one
 * @param labelOfRuns the label in a report, from the documents of all runs
 */
record Metric(
        String name,
        String label,
        Role role,
        Function<JsonNode, JsonNode> source,
        Function<JsonNode, JsonNode> error,
        Function<List<JsonNode>, String> labelOfRuns) {
    /** What depends on the figure. */
    enum Role {
        /** It decides the verdict of a comparison. A fork in which it is not above 0 has measured nothing. */
        MAIN,
        /** It decides the verdict, and is null if the fork has found that there is no such value. */
        MAIN_OR_NONE,
        /** It explains the others, and may be 0. */
        DETAIL
    }

    Metric(
            String name,
            String label,
            Role role,
            Function<JsonNode, JsonNode> source,
            Function<JsonNode, JsonNode> error) {
        this(name, label, role, source, error, documents -> label);
    }

    Metric(String name, String label, Role role, Function<JsonNode, JsonNode> source) {
        this(name, label, role, source, document -> MissingNode.getInstance());
    }

    static Metric main(String name, String label, String pointer) {
        return new Metric(name, label, Role.MAIN, document -> document.at(pointer));
    }

    static Metric detail(String name, String label, String pointer) {
        return new Metric(name, label, Role.DETAIL, document -> document.at(pointer));
    }

    /** The same with a label that depends on how the runs went. */
    Metric labelledBy(Function<List<JsonNode>, String> newLabelOfRuns) {
        return new Metric(name, label, role, source, error, newLabelOfRuns);
    }

    boolean isHigherBetter() {
        return name.endsWith("PerSecond") || name.endsWith("GainPct");
    }

    /** Whether {@code document} has a usable value. */
    boolean isMeasured(JsonNode document) {
        JsonNode value = source.apply(document);
        return switch (role) {
            case MAIN -> value.isNumber() && value.asDouble() > 0;
            case MAIN_OR_NONE -> value.isNull() || value.asDouble() > 0;
            case DETAIL -> value.isNumber();
        };
    }

    /** 0 for none. */
    double value(JsonNode document) {
        return source.apply(document).asDouble();
    }
}
