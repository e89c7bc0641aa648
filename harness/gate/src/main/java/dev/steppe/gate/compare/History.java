package dev.steppe.gate.compare;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.base.OperatingFault;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The counts of earlier builds, in a file with one JSON object a line, oldest first. It shows a drift of which each
 * step stayed below the threshold. Counts include the JDK's code, so only entries of the same Java are compared.
 */
public final class History {
    private static final ObjectMapper JSON = new ObjectMapper();
    /** A build that adds less than this part of the threshold to a drift is not to blame for it. */
    private static final double BLAMED_MIN = 0.1;

    private final Path file;
    private final List<JsonNode> entries = new ArrayList<>();

    private History(Path file) {
        this.file = file;
    }

    /** The entries in {@code file}; none if it does not exist yet. */
    public static History read(Path file) throws IOException, OperatingFault {
        History history = new History(file);
        if (Files.isDirectory(file)) {
            throw new OperatingFault(file + " is a directory: name a file for the history");
        }
        List<String> lines = Files.exists(file) ? Files.readString(file).lines().toList() : List.of();
        for (int i = 0; i < lines.size(); i++) {
            if (!lines.get(i).isBlank()) {
                String place = file + ", line " + (i + 1);
                history.entries.add(entry(lines.get(i))
                        .orElseThrow(() -> new OperatingFault(
                                place + ", is no entry of a gate's history: remove the line, or name another file")));
            }
        }
        return history;
    }

    private static Optional<JsonNode> entry(String line) {
        try {
            return Optional.of(JSON.readTree(line))
                    .filter(entry -> entry.path("counts").isObject());
        } catch (JsonProcessingException malformed) {
            return Optional.empty();
        }
    }

    /** {@code report} with the counts that are worse by more than {@code drift} since their first entry. */
    public GateReport judge(GateReport report, double drift) {
        List<GateReport.Failure> failures = new ArrayList<>();
        List<String> notes = new ArrayList<>();
        boolean isKnown = false;
        for (GateReport.Metric metric : counts(report)) {
            Optional<JsonNode> first = first(metric.name(), report.details().java());
            isKnown |= first.isPresent();
            double then =
                    first.map(entry -> count(entry, metric.name()).asDouble()).orElse(metric.head());
            double worse = (metric.isHigherBetter() ? then / metric.head() : metric.head() / then) - 1;
            double allowed = Math.max(drift, metric.threshold());
            if (first.isPresent() && worse > allowed) {
                String text = metric.name() + " has drifted from " + GateText.amount(then) + " at "
                        + first.get().path("label").asText() + " to " + GateText.amount(metric.head()) + ", and "
                        + GateText.share(metric.lossAllowedBy(allowed))
                        + " is allowed: win that back, or remove the older lines of " + file;
                boolean isOverruled =
                        metric.verdict() == Verdict.PASS && metric.worsening().low() > 1 + metric.threshold();
                if (!isOverruled && metric.worsening().low() > 1 + BLAMED_MIN * metric.threshold()) {
                    failures.add(new GateReport.Failure(metric.name(), text));
                } else {
                    notes.add(text);
                }
            }
        }
        if (!isKnown) {
            notes.add(file + " has no counts of these benchmarks on this Java yet, so no drift can be seen");
        }
        return report.with(failures, notes);
    }

    private Optional<JsonNode> first(MetricName name, String java) {
        return entries.stream()
                .filter(entry -> entry.path("java").asText().equals(java))
                .filter(entry -> count(entry, name).isNumber())
                .findFirst();
    }

    private static JsonNode count(JsonNode entry, MetricName name) {
        return entry.path("counts").path(name.toString());
    }

    /** Appends the counts of the head build under {@code label}, if it has any. */
    public void record(GateReport report, String label) throws IOException {
        ObjectNode entry = JSON.createObjectNode()
                .put("label", label)
                .put("java", report.details().java());
        ObjectNode counts = entry.putObject("counts");
        counts(report).forEach(metric -> counts.put(metric.name().toString(), metric.head()));
        if (!counts.isEmpty()) {
            boolean isLineOpen = !entries.isEmpty() && !Files.readString(file).endsWith("\n");
            Files.writeString(
                    file,
                    (isLineOpen ? "\n" : "") + entry + "\n",
                    StandardOpenOption.CREATE,
                    StandardOpenOption.APPEND);
        }
    }

    /** Allocated bytes and calls are left out: amounts near 0 would seem to drift. */
    private static List<GateReport.Metric> counts(GateReport report) {
        return report.metrics().stream()
                .filter(metric -> metric.measure() == Measure.COUNTS && metric.verdict() != Verdict.UNCLEAR)
                .filter(metric -> !metric.name().part().equals(MetricName.ALLOCATED)
                        && !metric.name().isOfCalls())
                .toList();
    }
}
