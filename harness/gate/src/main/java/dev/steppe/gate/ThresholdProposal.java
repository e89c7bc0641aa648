package dev.steppe.gate;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;

/** Thresholds for a machine, from the differences that it showed between equal builds. */
public final class ThresholdProposal {
    /** Noise varies as well, so a threshold is twice what was seen, in whole percent. */
    private static final double MARGIN = 2;

    private ThresholdProposal() {}

    /** The content of a configuration file with a threshold for each metric. */
    public static ObjectNode of(GateReport report) {
        ObjectNode root = JsonNodeFactory.instance.objectNode();
        ObjectNode thresholds = root.putObject("thresholds");
        report.metrics().forEach(metric -> thresholds.put(metric.name().toString(), threshold(metric)));
        return root;
    }

    /** At least one percent; below 1, since a file accepts no more. */
    public static double threshold(GateReport.Metric metric) {
        long percent = (long) Math.ceil(100 * MARGIN * metric.noise());
        return Math.max(1, Math.min(99, percent)) / 100.0;
    }
}
