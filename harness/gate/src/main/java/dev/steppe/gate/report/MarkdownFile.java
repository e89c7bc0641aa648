package dev.steppe.gate.report;

import dev.steppe.gate.compare.GateReport;
import dev.steppe.gate.compare.GateText;
import dev.steppe.gate.compare.Verdict;
import java.util.List;
import java.util.Locale;

/** A report as Markdown, for instance for the summary of a workflow. */
final class MarkdownFile {
    private static final String SPECIAL = "\\`*_{}[]()#+-!|~$";
    /** GitHub makes a mention or a link of a word with one of these, even if it is escaped, except in a code span. */
    private static final List<String> LINKING = List.of("@", "#", "://", "www.");
    /** A word ends at a blank, and at the characters that a code span in a table cannot hold. */
    private static final String WORD_ENDS = " `|\\";

    private MarkdownFile() {}

    /** The content of the file. */
    static String text(GateReport report) {
        StringBuilder text = new StringBuilder("## Gate: ")
                .append(escaped(GateText.verdict(report)))
                .append("\n\n");
        report.reasons()
                .forEach(reason -> text.append("- ").append(escaped(reason)).append('\n'));
        if (!report.reasons().isEmpty()) {
            text.append('\n');
        }
        if (!report.metrics().isEmpty()) {
            appendMetrics(report, text);
        }
        if (!report.details().growth().isEmpty()) {
            text.append("\n| benchmark | method that grew | bytecodes for an operation |\n|---|---|---|\n");
        }
        for (GateReport.Growth growth : report.details().growth()) {
            text.append("| " + escaped(growth.benchmark()) + " | " + escaped(GateText.method(growth)) + " | "
                    + GateText.growth(growth) + " |\n");
        }
        report.details()
                .limits()
                .forEach(limit -> text.append('\n').append(escaped(limit)).append('\n'));
        return text.toString();
    }

    private static void appendMetrics(GateReport report, StringBuilder text) {
        text.append("| metric | unit | base | head | change | allowed | |\n|---|---|--:|--:|---|--:|---|\n");
        for (GateReport.Metric metric : report.metrics()) {
            text.append(String.format(
                    Locale.ROOT,
                    "| %s | %s | %s | %s | %s | %.1f %% | %s |\n",
                    escaped(metric.name().toString()),
                    escaped(metric.unit()),
                    GateText.amount(metric.base()),
                    GateText.amount(metric.head()),
                    GateText.change(metric),
                    100 * metric.allowed(),
                    metric.verdict() == Verdict.PASS
                            ? ""
                            : "**" + metric.verdict().text() + "**"));
        }
    }

    /** Names of benchmarks may contain anything, and stay text. */
    static String escaped(String text) {
        StringBuilder escaped = new StringBuilder();
        int wordAt = 0;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (WORD_ENDS.indexOf(c) >= 0 || Character.isISOControl(c)) {
                escaped.append(word(text.substring(wordAt, i))).append(literal(String.valueOf(c)));
                wordAt = i + 1;
            }
        }
        return escaped.append(word(text.substring(wordAt))).toString();
    }

    private static String word(String word) {
        return LINKING.stream().anyMatch(word.toLowerCase(Locale.ROOT)::contains) ? "`" + word + "`" : literal(word);
    }

    private static String literal(String text) {
        StringBuilder escaped = new StringBuilder();
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (SPECIAL.indexOf(c) >= 0) {
                escaped.append('\\').append(c);
            } else {
                escaped.append(
                        switch (c) {
                            case '<' -> "&lt;";
                            case '>' -> "&gt;";
                            case '&' -> "&amp;";
                            default -> Character.isISOControl(c) ? " " : String.valueOf(c);
                        });
            }
        }
        return escaped.toString();
    }
}
