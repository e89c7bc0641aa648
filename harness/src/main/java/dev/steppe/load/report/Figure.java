package dev.steppe.load.report;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.load.report.LoadTables.Part;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.DoubleFunction;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A number that each part of a run has.
 *
 * @param name for people
 * @param member for programs
 * @param value not a number if the part does not tell
 */
record Figure(String name, String member, ToDoubleFunction<Part> value, DoubleFunction<String> format) {
    static final List<String> PERCENTILES = List.of("meanUs", "p50Us", "p90Us", "p99Us", "p999Us", "maxUs");
    static final List<String> PERCENTILE_NAMES = List.of("mean", "p50", "p90", "p99", "p99.9", "longest");

    /** Rates are better when higher; times and costs when lower. */
    boolean isHigherBetter() {
        return member.endsWith("PerSecond");
    }

    /** Throughput, latency and processor time of {@code parts}. */
    static List<Figure> of(List<Part> parts) {
        List<Figure> figures = new ArrayList<>();
        if (parts.stream().anyMatch(part -> part.node().has("ramp"))) {
            figures.add(new Figure("knee, placements per second", "kneePerSecond", Figure::knee, Quantity::number));
        }
        figures.addAll(faults(parts));
        figures.addAll(operations(parts));
        figures.addAll(submissions(parts));
        figures.add(new Figure(
                "placements per second",
                "placementsPerSecond",
                part -> Run.number(part.node(), "placementsPerSecond"),
                Quantity::number));
        for (int i = 0; i < PERCENTILES.size(); i++) {
            String member = PERCENTILES.get(i);
            figures.add(new Figure(
                    "time to place, " + PERCENTILE_NAMES.get(i),
                    "total." + member,
                    part -> Run.number(part.run().stage(part.phase(), "total"), member),
                    Quantity::time));
        }
        figures.add(new Figure(
                "processor time per placement", "cpuUsPerPlacement", Figure::processorTimeSum, Quantity::time));
        Set<String> roles = new LinkedHashSet<>();
        parts.forEach(part -> roles.addAll(processorTime(part).keySet()));
        for (String role : roles) {
            figures.add(new Figure(
                    "– " + role,
                    "cpuUsPerPlacement." + role,
                    part -> processorTime(part).getOrDefault(role, Double.NaN),
                    Quantity::time));
        }
        return figures;
    }

    /** 0 if no rate met the objective. */
    private static double knee(Part part) {
        JsonNode ramp = part.node().path("ramp");
        return ramp.path("kneePerSecond").isNull() ? 0 : Run.number(ramp, "kneePerSecond");
    }

    /** The counts that are 0 in a good run, if a part has any. */
    private static List<Figure> faults(List<Part> parts) {
        return Stream.of(
                        new Figure(
                                "allocations without a node",
                                "unplaced",
                                part -> Run.number(part.node(), "unplaced"),
                                Quantity::number),
                        new Figure(
                                "violated invariants",
                                "violations",
                                part -> Run.number(part.node(), "violations"),
                                Quantity::number))
                .filter(figure -> parts.stream().mapToDouble(figure.value()).anyMatch(count -> count > 0))
                .toList();
    }

    /** Only runs in a running region have these figures. */
    private static List<Figure> submissions(List<Part> parts) {
        if (parts.stream().noneMatch(part -> part.node().has("jobsPerSecond"))) {
            return List.of();
        }
        return List.of(
                new Figure(
                        "jobs accepted per second",
                        "jobsPerSecond",
                        part -> Run.number(part.node(), "jobsPerSecond"),
                        Quantity::number),
                submission("p50"),
                submission("p99"));
    }

    private static Figure submission(String percentile) {
        return new Figure(
                "time to accept, " + percentile,
                "submit." + percentile + "Us",
                part -> Run.number(part.run().stage(part.phase(), "submit"), percentile + "Us"),
                Quantity::time);
    }

    /** What one operation of the profile costs; only whole runs have these figures. */
    private static List<Figure> operations(List<Part> parts) {
        String each = parts.stream()
                .map(part -> part.node().path("operation").path("name").asText())
                .filter(name -> !name.isEmpty())
                .distinct()
                .collect(Collectors.joining(" or ", " per ", ""));
        List<Figure> figures = new ArrayList<>(List.of(
                operation("log entries" + each, "logEntries", Quantity::number),
                operation("leader's processor time" + each, "leaderCpuUs", Quantity::time),
                operation("leader's allocated bytes" + each, "leaderBytes", Quantity::number),
                operation("API's processor time" + each, "apiCpuUs", Quantity::time),
                operation("API's allocated bytes" + each, "apiBytes", Quantity::number)));
        if (parts.stream().anyMatch(part -> part.run().hasRounds())) {
            figures.add(0, operation("elapsed time" + each, "elapsedUs", Quantity::time));
        }
        figures.removeIf(figure -> parts.stream().mapToDouble(figure.value()).allMatch(Double::isNaN));
        return figures;
    }

    private static Figure operation(String name, String member, DoubleFunction<String> format) {
        return new Figure(
                name, "operation." + member, part -> Run.number(part.node().path("operation"), member), format);
    }

    /** The mean time in each stage of {@code parts}. */
    static List<Figure> stages(List<Part> parts) {
        Set<String> stages = new LinkedHashSet<>();
        parts.forEach(part -> stages.addAll(LoadTables.stageMeans(part).keySet()));
        return stages.stream()
                .map(stage -> new Figure(
                        "mean time in " + stage,
                        stage + ".meanUs",
                        part -> LoadTables.stageMeans(part).getOrDefault(stage, Double.NaN),
                        Quantity::time))
                .toList();
    }

    static double processorTimeSum(Part part) {
        return processorTime(part).values().stream().reduce(Double::sum).orElse(Double.NaN);
    }

    /** Microseconds of processor time for each placement, by role. */
    static Map<String, Double> processorTime(Part part) {
        Map<String, Double> roles = new LinkedHashMap<>();
        part.node()
                .path("cpuUsPerPlacement")
                .properties()
                .forEach(role -> roles.put(role.getKey(), role.getValue().asDouble()));
        return roles;
    }
}
