package dev.steppe.gate.report;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.gate.compare.GateReport;

/** Thresholds for a machine, from the differences that it showed between equal builds. */
final class ThresholdProposal {
    /** Noise varies as well, so a threshold is twice what was seen, in whole percent. */
    private static final double MARGIN = 2;

    private ThresholdProposal() {}

    /** The content of a configuration file with a threshold for each metric. */
    static ObjectNode of(GateReport report) {
        ObjectNode root = JsonNodeFactory.instance.objectNode();
        ObjectNode thresholds = root.putObject("thresholds");
        report.metrics().forEach(metric -> thresholds.put(metric.name().toString(), threshold(metric)));
        return root;
    }

    /** At least one percent; below 1, since a file accepts no more. */
    static double threshold(GateReport.Metric metric) {
        long percent = (long) Math.ceil(100 * MARGIN * metric.noise());
        return Math.max(1, Math.min(99, percent)) / 100.0;
    }
}
