package dev.steppe.load.report;

import dev.steppe.gate.compare.Change;
import java.util.List;
import java.util.Locale;
import java.util.function.DoubleFunction;

/**
 * A figure of two runs.
 *
 * @param group the phase of a load run, or the part of the suite
 * @param field for programs
 * @param name for people
 * @param before not a number if the run lacks the figure; so is {@code after}
 */
record ComparedFigure(
        String group,
        String field,
        String name,
        double before,
        double after,
        DoubleFunction<String> format,
        Change change) {
    /** The figures side by side, without those that neither run has. */
    static Table table(String title, List<ComparedFigure> figures) {
        return new Table(
                title,
                List.of("", "before", "after", "ratio", ""),
                figures.stream()
                        .filter(figure -> !Double.isNaN(figure.before) || !Double.isNaN(figure.after))
                        .map(figure -> List.of(
                                figure.name,
                                figure.format.apply(figure.before),
                                figure.format.apply(figure.after),
                                figure.ratioText(),
                                figure.mark()))
                        .toList());
    }

    ComparedFigure named(String otherName) {
        return new ComparedFigure(group, field, otherName, before, after, format, change);
    }

    /** Whether both runs have the figure, but do not tell whether it changed. */
    boolean isUnclear() {
        return change == Change.UNKNOWN && !Double.isNaN(before) && !Double.isNaN(after);
    }

    /** The word in tables; empty for a figure that is the same or missing. */
    String mark() {
        if (isUnclear()) {
            return "unclear";
        }
        return change == Change.BETTER || change == Change.WORSE ? change.text() : "";
    }

    /** Not finite if a value is missing, or the first is 0. */
    double ratio() {
        return after / before;
    }

    String ratioText() {
        return Double.isFinite(ratio()) ? String.format(Locale.ROOT, "%.2f", ratio()) : "–";
    }

    /** Such as {@code 1.2 ms → 3.4 ms}. */
    String values() {
        return format.apply(before) + " → " + format.apply(after);
    }
}
