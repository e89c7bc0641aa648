package dev.steppe.load.report;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.load.report.Axis.Kind;
import dev.steppe.load.report.ReportTables.Part;
import dev.steppe.load.report.Run.Point;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;

/** The report as a page of HTML with charts. */
final class ReportPage {
    private static final Axis PERCENTILE = new Axis("percent of the jobs", Kind.PERCENTILE);
    private static final Axis TIME = new Axis("time", Kind.TIME);
    private static final Axis SECONDS = new Axis("seconds since the first submission", Kind.LINEAR);

    private final List<Run> runs;
    private final ReportTables tables;
    private final String title;
    private final List<String> summary;
    private final StringBuilder html = new StringBuilder();

    ReportPage(List<Run> runs, ReportTables tables, String title, List<String> summary) {
        this.runs = runs;
        this.tables = tables;
        this.title = title;
        this.summary = summary;
    }

    /** To be called once. */
    String html() {
        html.append("<!DOCTYPE html>\n<html lang=\"en\"><head><meta charset=\"utf-8\">")
                .append("<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">")
                .append("<title>" + Markup.html(title) + "</title>\n<style>\n" + style()
                        + "</style></head><body><main>\n")
                .append("<h1>" + Markup.html(title) + "</h1>\n");
        summary.forEach(line -> html.append("<p>").append(Markup.html(line)).append("</p>\n"));
        section("Figures");
        tables.figures().forEach(table -> html.append(table.html()));
        ramps();
        latency();
        stages();
        runs.forEach(this::overTime);
        processorTime();
        section("Whole run");
        html.append(tables.health().html());
        section("Environment");
        html.append(tables.environment().html());
        return html.append("</main></body></html>\n").toString();
    }

    private static String style() {
        try (InputStream style = ReportPage.class.getResourceAsStream("report.css")) {
            return new String(Objects.requireNonNull(style).readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException damaged) {
            throw new UncheckedIOException(damaged);
        }
    }

    private void section(String name) {
        html.append("<h2>").append(Markup.html(name)).append("</h2>\n");
    }

    private void note(String message) {
        html.append("<p class=\"note\">").append(Markup.html(message)).append("</p>\n");
    }

    private void ramps() {
        for (Run run : runs) {
            JsonNode ramp = run.document().path("ramp");
            if (!ramp.isObject()) {
                continue;
            }
            section(run.name().isEmpty() ? "Knee" : "Knee of " + run.name());
            List<JsonNode> steps = new ArrayList<>();
            ramp.path("steps").forEach(steps::add);
            String objective = ramp.path("objective").asText();
            double limitUs = Run.number(ramp, "limitMs") * 1_000;
            String percentile = objective.substring(0, Math.max(0, objective.indexOf('=')));
            double most = steps.stream()
                    .mapToDouble(step -> Run.number(step, "ratePerSecond"))
                    .max()
                    .orElse(1);
            LineChart chart = new LineChart(
                            "Time to place by rate, " + percentile,
                            new Axis("placements submitted per second", Kind.LINEAR),
                            TIME)
                    .marks("kept", points(steps, true))
                    .marks("missed", points(steps, false))
                    .line("limit", List.of(new Point(0, limitUs), new Point(most, limitUs)));
            html.append(chart.html()).append(ReportTables.ramp(ramp).html());
        }
    }

    private static List<Point> points(List<JsonNode> steps, boolean isKept) {
        return steps.stream()
                .filter(step -> step.path("kept").asBoolean() == isKept)
                .map(step -> new Point(Run.number(step, "ratePerSecond"), Run.number(step, "objectiveUs")))
                .toList();
    }

    private void latency() {
        LineChart chart =
                new LineChart("Time from the intended submission of a job to its placement", PERCENTILE, TIME);
        tables.parts().forEach(part -> chart.line(part.label(), part.run().curve(part.phase(), "total")));
        if (!chart.isEmpty()) {
            section("Latency");
            html.append(chart.html());
        }
    }

    private void stages() {
        List<Part> parts = tables.parts();
        section("Stages");
        note("Each stage begins where the one before it ends, so their means add up to the mean total. Forces are"
                + " a part of append and quorum.");
        bars("What the mean time to place is made of", parts, ReportTables::stageMeans);
        for (Part part : parts) {
            html.append(ReportTables.stages(part, part.label()).html());
        }
        if (!tables.isComparison()) {
            LineChart chart = new LineChart("Time in each stage, whole run", PERCENTILE, TIME);
            ReportTables.stageMeans(parts.get(parts.size() - 1))
                    .keySet()
                    .forEach(stage -> chart.line(stage, runs.get(0).curve("whole", stage)));
            html.append(chart.isEmpty() ? "" : chart.html());
        }
    }

    private void bars(String name, List<Part> parts, Function<Part, Map<String, Double>> values) {
        Set<String> names = new LinkedHashSet<>();
        parts.forEach(part -> names.addAll(values.apply(part).keySet()));
        ShareBars bars = new ShareBars(name, List.copyOf(names));
        for (Part part : parts) {
            Map<String, Double> made = values.apply(part);
            double sum = made.values().stream().mapToDouble(Double::doubleValue).sum();
            bars.add(part.label() + ": " + Quantity.time(sum), made);
        }
        html.append(bars.isEmpty() ? "" : bars.html());
    }

    private void overTime(Run run) {
        List<Point> rate = new ArrayList<>();
        List<Point> median = new ArrayList<>();
        List<Point> slow = new ArrayList<>();
        List<Point> pauses = new ArrayList<>();
        double coldUntil = 0;
        for (JsonNode interval : run.document().path("intervals")) {
            double at = Run.number(interval, "toSeconds");
            rate.add(new Point(at, Run.number(interval, "placementsPerSecond")));
            add(median, at, Run.number(interval, "p50Us"));
            add(slow, at, Run.number(interval, "p99Us"));
            add(pauses, at, Run.number(interval, "pauseMs") * 1_000);
            coldUntil = interval.path("warm").asBoolean() ? coldUntil : at;
        }
        if (rate.isEmpty()) {
            return;
        }
        section(run.name().isEmpty() ? "Over time" : "Over time, " + run.name());
        LineChart throughput = new LineChart("Placements per second", SECONDS, new Axis("placements", Kind.LINEAR))
                .line("placements per second", rate)
                .coldUntil(coldUntil);
        LineChart latency = new LineChart("Time to place, and pauses for garbage collection", SECONDS, TIME)
                .line("p50", median)
                .line("p99", slow)
                .marks("longest pause", pauses)
                .coldUntil(coldUntil);
        html.append(throughput.html()).append(latency.isEmpty() ? "" : latency.html());
    }

    private static void add(List<Point> points, double at, double us) {
        if (us > 0) {
            points.add(new Point(at, us));
        }
    }

    private void processorTime() {
        section("Processor time");
        note("For each placement. All servers run in one process and share the threads of the network; clients are"
                + " simulated there as well.");
        bars("Who uses the processors", tables.parts(), Figure::processorTime);
    }
}
