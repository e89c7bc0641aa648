package dev.steppe.load.report;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.load.report.Axis.Kind;
import dev.steppe.load.report.LoadTables.Part;
import dev.steppe.load.report.Run.Point;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** The charts of load runs. A chart is empty if the document lacks its data. */
final class LoadCharts {
    private static final Axis PERCENTILE = new Axis("percent of the jobs", Kind.PERCENTILE);
    private static final Axis TIME = new Axis("time", Kind.TIME);
    private static final Axis SECONDS = new Axis("seconds since the first submission", Kind.LINEAR);
    private static final Axis RATE = new Axis("placements submitted per second", Kind.LINEAR);

    private LoadCharts() {}

    /** Latency by rate: of one run its median and the objective's percentile, of two only that percentile. */
    static LineChart knee(List<Part> parts) {
        LineChart chart = new LineChart("Latency of a job, as the rate grows", RATE, TIME);
        for (Part part : parts) {
            JsonNode ramp = part.run().document().path("ramp");
            String percentile = "p" + Quantity.exact(Run.number(ramp, "percentile"));
            chart.markedLine(
                    parts.size() == 1 ? percentile : percentile + ", " + part.label(), steps(ramp, "objectiveUs"));
        }
        JsonNode last = parts.get(parts.size() - 1).run().document().path("ramp");
        double limitUs = Run.number(last, "limitMs") * 1_000;
        if (parts.size() == 1) {
            double knee = Run.number(last, "kneePerSecond");
            chart.markedLine("p50", Run.number(last, "percentile") == 50 ? List.of() : steps(last, "p50Us"))
                    .pointer("knee " + Quantity.number(knee), knee);
        }
        return chart.limit("objective " + Quantity.time(limitUs), limitUs);
    }

    private static List<Point> steps(JsonNode ramp, String field) {
        List<Point> points = points(ramp.path("steps"), "ratePerSecond", field, 1);
        points.sort(Comparator.comparingDouble(Point::x));
        return points;
    }

    static LineChart latency(List<Part> parts) {
        String end = parts.stream().allMatch(part -> part.run().isSubmitOnly()) ? "response" : "placement";
        LineChart chart = new LineChart("Time from the intended submission to the " + end, PERCENTILE, TIME);
        parts.forEach(part -> chart.line(
                part.label(), part.run().curve(part.phase(), part.run().totalStage())));
        return chart;
    }

    static LineChart stageLatencies(Part whole) {
        LineChart chart = new LineChart("Time in each stage, whole run", PERCENTILE, TIME);
        LoadTables.stageMeans(whole)
                .keySet()
                .forEach(stage -> chart.line(stage, whole.run().curve("whole", stage)));
        return chart;
    }

    static ShareBars stages(List<Part> parts) {
        ShareBars bars = new ShareBars("Mean time to place, by stage");
        parts.forEach(part -> bars.add(part.label(), LoadTables.stageMeans(part)));
        return bars;
    }

    static ShareBars processorTime(List<Part> parts) {
        ShareBars bars = new ShareBars("Processor time of a placement, by role");
        parts.forEach(part -> bars.add(part.label(), Figure.processorTime(part)));
        return bars;
    }

    static LineChart throughput(Run run) {
        List<Point> rates = new ArrayList<>();
        for (JsonNode interval : run.document().path("intervals")) {
            rates.add(new Point(Run.number(interval, "toSeconds"), Run.number(interval, "placementsPerSecond")));
        }
        return new LineChart("Placements per second", SECONDS, new Axis("placements", Kind.LINEAR))
                .line("placements/s", rates)
                .coldUntil(coldUntil(run));
    }

    static LineChart latencyOverTime(Run run) {
        JsonNode intervals = run.document().path("intervals");
        return new LineChart("Time to place, and pauses for garbage collection", SECONDS, TIME)
                .line("p99", points(intervals, "toSeconds", "p99Us", 1))
                .line("p50", points(intervals, "toSeconds", "p50Us", 1))
                .marks("longest pause", points(intervals, "toSeconds", "pauseMs", 1_000))
                .coldUntil(coldUntil(run));
    }

    private static double coldUntil(Run run) {
        double seconds = 0;
        for (JsonNode interval : run.document().path("intervals")) {
            seconds = interval.path("warm").asBoolean() ? seconds : Run.number(interval, "toSeconds");
        }
        return seconds;
    }

    /** Times in microseconds; a time of 0 means that nothing was recorded. */
    private static List<Point> points(JsonNode rows, String xField, String timeField, double usPerUnit) {
        List<Point> points = new ArrayList<>();
        rows.forEach(row -> points.add(new Point(Run.number(row, xField), Run.number(row, timeField) * usPerUnit)));
        points.removeIf(point -> point.y() <= 0);
        return points;
    }
}
