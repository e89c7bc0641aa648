package dev.steppe.load.report;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.gate.compare.Change;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * The verdict on two runs. What makes the comparison unfair comes before the verdict, in every form.
 *
 * <p>{@code engine/docs/reference/reports.md#a-comparison} lists the fields of the document.
 *
 * @param mainFigures decide the verdict
 * @param figures all of them, for the document
 */
record Comparison(
        Run before,
        Run after,
        List<Difference> differences,
        List<ComparedFigure> mainFigures,
        List<ComparedFigure> figures)
        implements Block {
    /** The second run, compared with the first. */
    enum Verdict {
        BETTER("Better"),
        WORSE("Worse"),
        MIXED("Mixed"),
        SAME("No difference"),
        UNKNOWN("Cannot tell");

        private final String heading;

        Verdict(String heading) {
            this.heading = heading;
        }

        String text() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    Verdict verdict() {
        if (count(Change.WORSE) > 0) {
            return count(Change.BETTER) > 0 ? Verdict.MIXED : Verdict.WORSE;
        }
        if (count(Change.BETTER) > 0) {
            return Verdict.BETTER;
        }
        return count(Change.SAME) > 0 && unclearCount() == 0 ? Verdict.SAME : Verdict.UNKNOWN;
    }

    private long count(Change change) {
        return mainFigures.stream().filter(figure -> figure.change() == change).count();
    }

    private long unclearCount() {
        return mainFigures.stream().filter(ComparedFigure::isUnclear).count();
    }

    private String reason() {
        long knownCount = mainFigures.size() - count(Change.UNKNOWN) + unclearCount();
        if (knownCount == 0) {
            return "the runs have no main figure in common.";
        }
        return "of " + knownCount + (knownCount == 1 ? " main figure, " : " main figures, ") + count(Change.WORSE)
                + " worse and " + count(Change.BETTER) + " better"
                + (unclearCount() == 0
                        ? "."
                        : "; " + unclearCount() + " unclear, which more runs or the gate can decide.");
    }

    private String caveat() {
        return differences.stream()
                .map(difference -> difference.kind().text())
                .distinct()
                .collect(Collectors.joining(" and ", "Not like for like: the runs differ in ", "."));
    }

    /** For a terminal. */
    String text() {
        StringBuilder text = new StringBuilder();
        if (!differences.isEmpty()) {
            text.append(caveat()).append('\n');
            differences.forEach(difference ->
                    text.append("  ").append(Markup.line(difference.text())).append('\n'));
        }
        text.append(verdict().heading).append(": ").append(reason()).append('\n');
        mainFigures.stream()
                .filter(figure -> !figure.mark().isEmpty())
                .forEach(figure -> text.append(String.format(
                        Locale.ROOT, "  %-7s  %s: %s\n", figure.mark(), Markup.line(figure.name()), figure.values())));
        return text + "\nbefore: " + Markup.line(before.origin()) + "\nafter:  " + Markup.line(after.origin()) + "\n";
    }

    @Override
    public String html() {
        String caveat = differences.stream()
                .map(difference -> "<li>" + Markup.html(difference.text()) + "</li>")
                .collect(Collectors.joining("", "<div class=\"warning\"><b>" + caveat() + "</b><ul>", "</ul></div>\n"));
        return (differences.isEmpty() ? "" : caveat)
                + "<p class=\"verdict " + verdict().text() + "\"><b>" + verdict().heading + "</b>: " + reason()
                + "</p>\n" + new ChangeBars(mainFigures).html()
                + "<p class=\"note\">before: " + Markup.html(before.origin()) + "<br>after: "
                + Markup.html(after.origin()) + "</p>\n";
    }

    @Override
    public String markdown() {
        String caveat = differences.stream()
                .map(difference -> "- " + Markup.markdown(difference.text()) + "\n")
                .collect(Collectors.joining("", "**" + caveat() + "**\n\n", "\n"));
        return (differences.isEmpty() ? "" : caveat)
                + "**" + verdict().heading + "**: " + reason() + "\n\n"
                + ComparedFigure.table("", mainFigures).markdown()
                + "- before: " + Markup.markdown(before.origin()) + "\n- after: " + Markup.markdown(after.origin())
                + "\n\n";
    }

    /** As JSON; {@code groupField} names the field with each figure's group. */
    String document(String schema, String groupField) {
        ObjectNode root = JsonNodeFactory.instance.objectNode();
        root.put("schema", schema);
        root.put("comparable", differences.isEmpty());
        root.put("verdict", verdict().text());
        ArrayNode differing = root.putArray("differences");
        differences.forEach(difference -> differing
                .addObject()
                .put("kind", difference.kind().text())
                .put("name", difference.name())
                .put("first", difference.before())
                .put("second", difference.after()));
        root.putArray("runs").add(before.name()).add(after.name());
        ArrayNode rows = root.putArray("figures");
        for (ComparedFigure figure : figures) {
            ObjectNode row = rows.addObject().put(groupField, figure.group()).put("name", figure.field());
            put(row, "first", figure.before());
            put(row, "second", figure.after());
            put(row, "ratio", figure.ratio());
            row.put("change", figure.change().text());
        }
        return root.toPrettyString();
    }

    private static void put(ObjectNode row, String name, double value) {
        if (Double.isFinite(value)) {
            row.put(name, Math.round(value * 1_000) / 1_000.0);
        } else {
            row.putNull(name);
        }
    }
}
