package dev.steppe.load.report;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** A part in a document of {@code bench}. Its figures describe themselves, so other versions' parts can be read. */
record SuitePart(JsonNode node) {
    /**
     * A figure of the part.
     *
     * @param value the median of the runs; not a number if it is missing
     */
    record Measured(JsonNode node, double value) {
        static Measured of(JsonNode node) {
            return new Measured(node, Run.number(node, "value"));
        }

        String name() {
            return node.path("name").asText();
        }

        String label() {
            return node.path("label").asText();
        }

        /** Main figures decide a comparison, and the first sums up its part. */
        boolean isMain() {
            return node.path("main").asBoolean();
        }

        /** The figure's value in each run. */
        List<Double> values() {
            List<Double> values = new ArrayList<>();
            node.path("values").forEach(each -> values.add(each.asDouble()));
            return values;
        }

        /**
         * Whether all runs of one figure lie beyond all runs of the other. The error of a score widens its runs. A
         * single run without an error has no known spread, so it is apart from nothing.
         */
        boolean isApartFrom(Measured other) {
            return hasSpread() && other.hasSpread() && (isBelow(other) || other.isBelow(this));
        }

        private boolean hasSpread() {
            return values().size() > (node.has("scoreError") ? 0 : 1);
        }

        private boolean isBelow(Measured other) {
            return Collections.max(values()) + node.path("scoreError").asDouble()
                    < Collections.min(other.values())
                            - other.node.path("scoreError").asDouble();
        }

        String format(double number) {
            return name().endsWith("Us") ? Quantity.time(number) : Quantity.number(number);
        }
    }

    static List<SuitePart> allOf(Run run) {
        List<SuitePart> parts = new ArrayList<>();
        run.document().path("parts").forEach(part -> parts.add(new SuitePart(part)));
        return parts;
    }

    /** The same after the parts that stand for the answers. */
    static List<SuitePart> comparedOf(Run run) {
        List<SuitePart> parts = new Answers(run.document()).parts();
        parts.addAll(allOf(run));
        return parts;
    }

    /** An empty part if the run has none of this name. */
    static SuitePart named(Run run, String name) {
        return comparedOf(run).stream()
                .filter(part -> part.name().equals(name))
                .findFirst()
                .orElse(new SuitePart(MissingNode.getInstance()));
    }

    String name() {
        return node.path("name").asText();
    }

    String title() {
        return node.path("title").asText();
    }

    boolean isFailed() {
        return node.path("error").isTextual();
    }

    String error() {
        return node.path("error").asText();
    }

    /** The highest share of the processors that others used during a run; not a number if it is unknown. */
    double othersPct() {
        return Run.number(node, "othersPct");
    }

    /** The document of the run whose first main figure is the median. */
    Run details() {
        return new Run("", node.path("details"));
    }

    List<String> commands() {
        List<String> commands = new ArrayList<>();
        node.path("commands").forEach(command -> commands.add(command.asText()));
        return commands;
    }

    List<Measured> figures() {
        List<Measured> figures = new ArrayList<>();
        node.path("figures").forEach(figure -> figures.add(Measured.of(figure)));
        return figures;
    }

    /** A figure without values if the part has none of this name. */
    Measured figure(String name) {
        return figures().stream()
                .filter(figure -> figure.name().equals(name))
                .findFirst()
                .orElse(Measured.of(MissingNode.getInstance()));
    }

    Table table(String title) {
        boolean hasRanges =
                figures().stream().anyMatch(figure -> figure.values().size() > 1);
        boolean hasErrors = figures().stream().anyMatch(figure -> figure.node().has("scoreError"));
        List<String> fields = new ArrayList<>(hasRanges ? List.of("value", "min", "max") : List.of("value"));
        List<String> header = new ArrayList<>(hasRanges ? List.of("median", "lowest", "highest") : List.of("result"));
        if (hasErrors) {
            fields.add("scoreError");
            header.add("± at 99.9 %");
        }
        List<List<String>> rows = new ArrayList<>();
        for (Measured figure : figures()) {
            rows.add(Table.row(
                    figure.label(),
                    fields.stream()
                            .map(field -> figure.format(Run.number(figure.node(), field)))
                            .toList()));
        }
        return new Table(title, Table.row("", header), rows);
    }
}
