package dev.steppe.cli.tools;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.load.Interval;
import dev.steppe.load.LoadOptions.Pace;
import dev.steppe.load.LoadReport;
import dev.steppe.load.Phase;
import dev.steppe.load.Ramp;
import java.util.List;
import java.util.Map;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/** The part of a load document that describes the run over time: phases, ramp, intervals and curves. */
final class LoadPhases {
    /** Points of a curve between two powers of ten, counted from the slowest job. */
    private static final int POINTS_PER_DECADE = 8;

    private LoadPhases() {}

    static void add(ObjectNode root, LoadReport report) {
        LoadReport.Course course = report.course();
        arrivals(root.putObject("arrivals"), report.options().pace());
        processorTime(root, course.cpuUsPerPlacement());
        if (course.quietAfterMs() == 0) {
            root.putNull("compilerQuietAfterMs");
        } else {
            root.put("compilerQuietAfterMs", course.quietAfterMs());
        }
        phase(root, "cold", course.cold());
        phase(root, "warm", course.warm());
        ObjectNode pauses = root.putObject("pauses");
        pauses.put("count", course.pauses().count());
        pauses.put("totalMs", course.pauses().totalMs());
        pauses.put("maxMs", course.pauses().maxMs());
        if (report.ramp() != null) {
            ramp(root.putObject("ramp"), report.ramp());
        }
    }

    static void arrivals(ObjectNode node, Pace pace) {
        switch (pace) {
            case Pace.Open open -> {
                node.put("shape", open.burst() > 1 ? "burst" : "steady");
                node.put("ratePerSecond", LoadDocument.rounded(open.placementsPerSecond()));
                node.put("burst", open.burst());
            }
            case Pace.Recorded recorded -> {
                node.put("shape", "trace");
                node.put("jobs", recorded.trace().arrivals().size());
                node.put("durationMs", recorded.trace().durationNs() / 1_000_000);
            }
            case Pace.Closed closed -> {
                node.put("shape", "closed");
                node.put("openJobs", closed.jobCount());
            }
            case null, default -> node.put("shape", "accepted");
        }
    }

    private static void processorTime(ObjectNode node, Map<String, Double> cpuUsPerPlacement) {
        ObjectNode roles = node.putObject("cpuUsPerPlacement");
        cpuUsPerPlacement.forEach((role, us) -> roles.put(role, LoadDocument.rounded(us)));
    }

    private static void phase(ObjectNode root, String name, @Nullable Phase phase) {
        if (phase == null || phase.placedCount() == 0) {
            root.putNull(name);
            return;
        }
        ObjectNode node = root.putObject(name);
        node.put("placed", phase.placedCount());
        node.put("elapsedMs", phase.elapsedNs() / 1_000_000);
        node.put("placementsPerSecond", LoadDocument.rounded(phase.placementsPerSecond()));
        processorTime(node, phase.cpuUsPerPlacement());
        ArrayNode stages = node.putArray("stages");
        phase.stages().forEach(stage -> LoadDocument.stage(stages.addObject(), stage));
    }

    static void ramp(ObjectNode node, Ramp ramp) {
        node.put("objective", ramp.objective().text());
        node.put("percentile", ramp.objective().percentile());
        node.put("limitMs", ramp.objective().limitMs());
        if (ramp.kneePerSecond() == 0) {
            node.putNull("kneePerSecond");
        } else {
            node.put("kneePerSecond", LoadDocument.rounded(ramp.kneePerSecond()));
        }
        ArrayNode steps = node.putArray("steps");
        for (Ramp.Step step : ramp.steps()) {
            ObjectNode row = steps.addObject();
            row.put("ratePerSecond", LoadDocument.rounded(step.rate()));
            row.put("placementsPerSecond", LoadDocument.rounded(step.placementsPerSecond()));
            row.put("unplaced", step.unplaced());
            row.put("p50Us", LoadDocument.rounded(step.p50Us()));
            row.put("p99Us", LoadDocument.rounded(step.p99Us()));
            row.put("p999Us", LoadDocument.rounded(step.p999Us()));
            row.put("objectiveUs", LoadDocument.rounded(step.objectiveUs()));
            row.put("kept", step.isKept());
        }
    }

    /** Adds what only charts need. */
    static void curves(ObjectNode root, LoadReport report) {
        ArrayNode intervals = root.putArray("intervals");
        for (Interval interval : report.course().intervals()) {
            ObjectNode row = intervals.addObject();
            row.put("toSeconds", LoadDocument.rounded(interval.toSeconds()));
            row.put("placementsPerSecond", LoadDocument.rounded(interval.placementsPerSecond()));
            row.put("p50Us", LoadDocument.rounded(interval.p50Us()));
            row.put("p99Us", LoadDocument.rounded(interval.p99Us()));
            row.put("maxUs", LoadDocument.rounded(interval.maxUs()));
            row.put("pauseMs", interval.pauseMs());
            row.put("compilerPct", LoadDocument.rounded(interval.compilerPct()));
            row.put("warm", interval.isWarm());
        }
        ArrayNode curves = root.putArray("curves");
        curves(curves, "whole", report.stages());
        curves(curves, "cold", report.course().cold().stages());
        Phase warm = report.course().warm();
        curves(curves, "warm", warm == null ? List.of() : warm.stages());
    }

    static void curves(ArrayNode curves, String phase, List<LoadReport.Stage> stages) {
        for (LoadReport.Stage stage : stages) {
            if (stage.nanoseconds().getTotalCount() > 0) {
                ObjectNode curve = curves.addObject();
                curve.put("phase", phase);
                curve.put("stage", stage.name());
                points(curve.putArray("points"), stage.nanoseconds());
            }
        }
    }

    /** Percentiles in percent, each with microseconds, up to the last that the number of jobs can tell. */
    private static void points(ArrayNode points, Histogram times) {
        double decades = Math.log10((double) times.getTotalCount());
        for (int i = 0; i <= decades * POINTS_PER_DECADE; i++) {
            double percentile = 100 - 100 / Math.pow(10, (double) i / POINTS_PER_DECADE);
            points.addArray().add(Math.round(percentile * 1e6) / 1e6).add(LoadDocument.us(times, percentile));
        }
    }
}
