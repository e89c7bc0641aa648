package dev.steppe.gate;

import java.io.PrintWriter;
import java.util.Locale;

/** The report of a gate as text: the verdict with its reasons, then a line for each metric. */
final class GateScreen {
    private final PrintWriter out;

    /** Prints to {@code out}; the caller flushes it. */
    GateScreen(PrintWriter out) {
        this.out = out;
    }

    void print(GateReport report, boolean isDryRun) {
        if (isDryRun) {
            printNoise(report);
            return;
        }
        out.println(GateText.verdict(report.verdict()));
        report.reasons().forEach(reason -> out.println("  " + reason));
        int width = width(report);
        for (GateReport.Metric metric : report.metrics()) {
            out.println(String.format(
                    Locale.ROOT,
                    "%-" + width + "s %12s %12s %-8s %s%s",
                    metric.name(),
                    GateText.amount(metric.base()),
                    GateText.amount(metric.head()),
                    metric.unit(),
                    GateText.change(metric),
                    metric.verdict() == Verdict.PASS
                            ? ""
                            : ", " + metric.verdict().text()));
        }
    }

    private void printNoise(GateReport report) {
        report.reasons().forEach(out::println);
        if (report.metrics().isEmpty()) {
            return;
        }
        out.println("Between equal builds, this machine shows differences of up to");
        int width = width(report);
        for (GateReport.Metric metric : report.metrics()) {
            out.println(String.format(Locale.ROOT, "%-" + width + "s %6.1f %%", metric.name(), 100 * metric.noise()));
        }
        out.println("A configuration file for this machine, with twice as much:");
        out.println(ThresholdProposal.of(report).toPrettyString());
    }

    private static int width(GateReport report) {
        return report.metrics().stream()
                .mapToInt(metric -> metric.name().toString().length())
                .max()
                .orElse(1);
    }
}
