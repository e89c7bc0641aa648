package dev.steppe.gate.report;

import dev.steppe.gate.compare.GateReport;
import dev.steppe.gate.compare.GateText;
import dev.steppe.gate.compare.Verdict;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;

/**
 * The report of a gate as text: the verdict with its reasons, a line for each metric, the methods that grew, and the
 * limits.
 */
public final class GateScreen {
    private final PrintWriter out;

    /** Prints to {@code out}; the caller flushes it. */
    public GateScreen(PrintWriter out) {
        this.out = out;
    }

    /** For a dry run, prints the noise and proposes thresholds. */
    public void print(GateReport report, boolean isDryRun) {
        if (isDryRun) {
            printNoise(report);
            return;
        }
        out.println(GateText.verdict(report));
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
        printGrowth(report.details().growth());
        report.details().limits().forEach(out::println);
    }

    private void printGrowth(List<GateReport.Growth> methods) {
        String benchmark = "";
        for (GateReport.Growth growth : methods) {
            if (!growth.benchmark().equals(benchmark)) {
                benchmark = growth.benchmark();
                out.println("Methods with more bytecodes for an operation of " + benchmark + ":");
            }
            out.println("  " + GateText.method(growth) + " " + GateText.growth(growth));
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
            String noise = hasUnknownNoise(metric)
                    ? "unknown: " + GateText.tooFewPairs(metric)
                    : String.format(Locale.ROOT, "%6.1f %%", 100 * metric.noise());
            out.println(String.format(Locale.ROOT, "%-" + width + "s %s", metric.name(), noise));
        }
        if (report.metrics().stream().anyMatch(GateScreen::hasUnknownNoise)) {
            out.println("For a proposal of thresholds, " + GateText.morePairs() + ".");
            return;
        }
        out.println("A configuration file for this machine, with twice as much:");
        out.println(ThresholdProposal.of(report).toPrettyString());
    }

    /** A metric that passes has little noise, however wide the interval of its tiny figures is. */
    private static boolean hasUnknownNoise(GateReport.Metric metric) {
        return metric.lacksPairs() && metric.verdict() != Verdict.PASS;
    }

    private static int width(GateReport report) {
        return report.metrics().stream()
                .mapToInt(metric -> metric.name().toString().length())
                .max()
                .orElse(1);
    }
}
