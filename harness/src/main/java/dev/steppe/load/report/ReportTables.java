package dev.steppe.load.report;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.DoubleFunction;
import java.util.function.ToDoubleFunction;

/** The tables of a report: of one run by phase, or of two runs side by side with their ratio. */
final class ReportTables {
    private static final List<String> OPTIONS = List.of(
            "profile",
            "via",
            "waiting",
            "deployments",
            "arrivals",
            "submitted",
            "durability",
            "replicas",
            "nodes",
            "planners",
            "layout",
            "prefillPct",
            "warmUpJobs",
            "seed");

    private final List<Run> runs;

    /** A part of a run, which has a column. */
    record Part(Run run, String phase, String label) {
        JsonNode node() {
            return run.phase(phase);
        }
    }

    /** A figure of two runs. */
    record Compared(String phase, String member, double first, double second) {}

    ReportTables(List<Run> runs) {
        this.runs = List.copyOf(runs);
    }

    boolean isComparison() {
        return runs.size() > 1;
    }

    /** Phases of the only run; of several runs, the warm phase where all have one, else the whole run. */
    List<Part> parts() {
        if (!isComparison()) {
            return Run.PHASES.stream()
                    .filter(runs.get(0)::has)
                    .map(phase -> new Part(runs.get(0), phase, phase.equals("whole") ? "whole run" : phase))
                    .toList();
        }
        boolean isWarm = runs.stream().allMatch(run -> run.has("warm"));
        return parts(isWarm ? "warm" : "whole");
    }

    private List<Part> parts(String phase) {
        return runs.stream()
                .filter(run -> run.has(phase))
                .map(run -> new Part(run, phase, run.name()))
                .toList();
    }

    /** Throughput, latency and processor time. */
    List<Table> figures() {
        return phases().entrySet().stream()
                .map(phase -> new Table(
                        phase.getKey(),
                        header(phase.getValue()),
                        figures(phase.getValue()).stream()
                                .map(figure -> row(figure.name(), phase.getValue(), figure.value(), figure.format()))
                                .toList()))
                .toList();
    }

    /** Two runs are also compared by stage; a single one has a table of its stages. */
    private List<Figure> figures(List<Part> parts) {
        List<Figure> figures = new ArrayList<>(Figure.of(parts));
        figures.addAll(isComparison() ? Figure.stages(parts) : List.of());
        return figures;
    }

    /** The parts that share a table, by its title: of two runs, those of each phase that both have. */
    private Map<String, List<Part>> phases() {
        if (!isComparison()) {
            return Map.of("", parts());
        }
        Map<String, List<Part>> phases = new LinkedHashMap<>();
        for (String phase : List.of("warm", "cold", "whole")) {
            List<Part> parts = parts(phase);
            if (parts.size() == runs.size()) {
                phases.put(phase.equals("whole") ? "whole run" : phase, parts);
            }
        }
        return phases;
    }

    /** The figures of two runs. */
    List<Compared> compared() {
        List<Compared> compared = new ArrayList<>();
        phases().forEach((phase, parts) -> Figure.of(parts)
                .forEach(figure -> compared.add(new Compared(
                        parts.get(0).phase(),
                        figure.member(),
                        figure.value().applyAsDouble(parts.get(0)),
                        figure.value().applyAsDouble(parts.get(1))))));
        return compared;
    }

    private List<String> header(List<Part> parts) {
        List<String> labels = new ArrayList<>(parts.stream().map(Part::label).toList());
        if (isComparison()) {
            labels.add("ratio");
        }
        return Table.row("", labels);
    }

    private List<String> row(
            String name, List<Part> parts, ToDoubleFunction<Part> value, DoubleFunction<String> format) {
        double[] values = parts.stream().mapToDouble(value).toArray();
        List<String> cells = new ArrayList<>();
        for (double each : values) {
            cells.add(format.apply(each));
        }
        if (isComparison()) {
            double ratio = values.length < 2 || values[0] == 0 ? Double.NaN : values[1] / values[0];
            cells.add(Double.isNaN(ratio) ? "–" : String.format(Locale.ROOT, "%.2f", ratio));
        }
        return Table.row(name, cells);
    }

    /** Mean microseconds of a job in each stage; without those that are not a part of the total. */
    static Map<String, Double> stageMeans(Part part) {
        Map<String, Double> means = new LinkedHashMap<>();
        for (JsonNode stage : part.node().path("stages")) {
            String name = stage.path("name").asText();
            if (!name.equals("total") && !name.equals("force")) {
                means.put(name, Run.number(stage, "meanUs"));
            }
        }
        return means;
    }

    /** The stages of a part with their percentiles. */
    static Table stages(Part part, String title) {
        List<List<String>> rows = new ArrayList<>();
        for (JsonNode stage : part.node().path("stages")) {
            rows.add(Table.row(
                    stage.path("name").asText(),
                    Figure.PERCENTILES.stream()
                            .map(member -> Quantity.time(Run.number(stage, member)))
                            .toList()));
        }
        return new Table(title, Table.row("stage", Figure.PERCENTILE_NAMES), rows);
    }

    /** What is only known of the whole run. */
    Table health() {
        List<Part> parts = parts("whole");
        List<List<String>> rows = new ArrayList<>();
        rows.add(health("allocations placed", parts, "placed"));
        rows.add(health("allocations without a node", parts, "unplaced"));
        rows.add(health("plans rejected, %", parts, "conflictPct"));
        rows.add(health("bytes of log per placement", parts, "logBytesPerPlacement"));
        rows.add(health("forces per placement", parts, "forcePerPlacement"));
        rows.add(row(
                "broadcast, p99.9",
                parts,
                part -> Run.number(part.run().document(), "broadcastP999Us"),
                Quantity::time));
        rows.add(health("elections", parts, "elections"));
        for (String member : List.of("count", "totalMs", "maxMs")) {
            String name = Map.of("count", "pauses", "totalMs", "all pauses, ms", "maxMs", "longest pause, ms")
                    .getOrDefault(member, member);
            rows.add(row(
                    name, parts, part -> Run.number(part.run().document().path("pauses"), member), Quantity::number));
        }
        rows.add(health("heap at the end, MiB", parts, "heapUsedMb"));
        rows.add(health("JIT compiler quiet after, ms", parts, "compilerQuietAfterMs"));
        return new Table("", header(isComparison() ? parts : List.of(new Part(runs.get(0), "whole", "value"))), rows);
    }

    private List<String> health(String name, List<Part> parts, String member) {
        return row(name, parts, part -> Run.number(part.run().document(), member), Quantity::number);
    }

    /** The tests of a ramp. */
    static Table ramp(JsonNode ramp) {
        List<List<String>> rows = new ArrayList<>();
        for (JsonNode step : ramp.path("steps")) {
            rows.add(Table.row(
                    Quantity.number(Run.number(step, "ratePerSecond")),
                    List.of(
                            Quantity.number(Run.number(step, "placementsPerSecond")),
                            Quantity.time(Run.number(step, "p50Us")),
                            Quantity.time(Run.number(step, "p99Us")),
                            Quantity.time(Run.number(step, "p999Us")),
                            step.path("kept").asBoolean() ? "kept" : "missed")));
        }
        return new Table(
                "", List.of("submitted per second", "placed per second", "p50", "p99", "p99.9", "objective"), rows);
    }

    /** Options, machine and JVM; of two runs, what differs is marked. */
    Table environment() {
        TreeSet<String> names = new TreeSet<>();
        runs.forEach(run -> run.document().path("environment").fieldNames().forEachRemaining(names::add));
        List<List<String>> rows = new ArrayList<>();
        OPTIONS.stream()
                .filter(option -> runs.stream().anyMatch(run -> run.document().has(option)))
                .forEach(option -> rows.add(facts(
                        option,
                        runs.stream().map(run -> run.document().path(option)).toList())));
        names.forEach(name -> rows.add(facts(
                name,
                runs.stream()
                        .map(run -> run.document().path("environment").path(name))
                        .toList())));
        List<String> labels =
                new ArrayList<>(isComparison() ? runs.stream().map(Run::name).toList() : List.of("value"));
        if (isComparison()) {
            labels.add("");
        }
        return new Table("", Table.row("", labels), rows);
    }

    /** An object as its members, such as {@code shape steady, ratePerSecond 1000}. */
    private static String text(JsonNode value) {
        if (!value.isObject()) {
            return value.isMissingNode() ? "–" : value.asText();
        }
        List<String> members = new ArrayList<>();
        value.properties()
                .forEach(member ->
                        members.add(member.getKey() + " " + member.getValue().asText()));
        return String.join(", ", members);
    }

    private List<String> facts(String name, List<JsonNode> values) {
        List<String> cells =
                new ArrayList<>(values.stream().map(ReportTables::text).toList());
        if (isComparison()) {
            cells.add(cells.stream().distinct().count() == 1 ? "" : "differs");
        }
        return Table.row(name, cells);
    }
}
