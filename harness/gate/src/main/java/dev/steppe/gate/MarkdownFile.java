package dev.steppe.gate;

import java.util.Locale;

/** A report as Markdown, for instance for the summary of a workflow. */
final class MarkdownFile {
    private static final String SPECIAL = "\\`*_{}[]()#+-!|~";

    private MarkdownFile() {}

    /** The content of the file. */
    static String text(GateReport report) {
        StringBuilder text = new StringBuilder("## Gate: ")
                .append(GateText.verdict(report.verdict()))
                .append("\n\n");
        report.reasons()
                .forEach(reason -> text.append("- ").append(escaped(reason)).append('\n'));
        if (!report.reasons().isEmpty()) {
            text.append('\n');
        }
        text.append("| metric | unit | base | head | change | allowed | |\n|---|---|--:|--:|---|--:|---|\n");
        for (GateReport.Metric one : report.metrics()) {
            text.append(String.format(
                    Locale.ROOT,
                    "| %s | %s | %s | %s | %s | %.1f %% | %s |\n",
                    escaped(one.name().toString()),
                    escaped(one.unit()),
                    GateText.amount(one.base()),
                    GateText.amount(one.head()),
                    GateText.change(one),
                    100 * one.threshold(),
                    one.verdict() == Verdict.PASS ? "" : "**" + one.verdict().text() + "**"));
        }
        return text.toString();
    }

    /** Names of benchmarks may contain anything, and stay text. */
    static String escaped(String text) {
        StringBuilder escaped = new StringBuilder();
        for (int i = 0; i < text.length(); i++) {
            char one = text.charAt(i);
            if (SPECIAL.indexOf(one) >= 0) {
                escaped.append('\\').append(one);
            } else {
                escaped.append(
                        switch (one) {
                            case '<' -> "&lt;";
                            case '>' -> "&gt;";
                            case '&' -> "&amp;";
                            default -> Character.isISOControl(one) ? " " : String.valueOf(one);
                        });
            }
        }
        return escaped.toString();
    }
}
