package dev.steppe.load.report;

import static dev.steppe.load.report.SwfReport.elements;
import static dev.steppe.load.report.SwfReport.tenths;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** The text of {@code replay gpus}, for a terminal. */
public final class GpuJobReport {
    private static final double HOUR_S = 3_600;

    private final JsonNode document;
    private final List<JsonNode> runs;

    /** Takes a document with the schema {@code steppe/replay-gpus/v1}. */
    public GpuJobReport(JsonNode document) {
        this.document = document;
        runs = elements(document.path("runs"));
    }

    /** The input, two tables, and the command that applies each setting. */
    public String text() {
        StringBuilder text = new StringBuilder(Markup.line(input())).append('\n');
        long tooWideCount = document.path("tooWideJobs").asLong();
        if (tooWideCount > 0) {
            text.append("left out, as wider than the fleet or a gang may be: ")
                    .append(counted(tooWideCount, "job"))
                    .append('\n');
        }
        text.append('\n')
                .append(figures().text())
                .append('\n')
                .append(widths().text())
                .append('\n');
        for (JsonNode run : runs) {
            text.append(Markup.line("# " + run.path("name").asText())).append('\n');
            text.append(run.path("command").asText()).append('\n');
        }
        return text.toString();
    }

    private String input() {
        return document.path("trace").asText() + ": "
                + counted(document.path("jobs").asLong(), "job") + " on "
                + counted(document.path("nodes").asLong(), "node") + " of "
                + counted(document.path("gpusPerNode").asLong(), "GPU")
                + (document.path("limits").asBoolean() ? ", with time limits" : ", without time limits")
                + (document.path("shares").asBoolean() ? ", with a namespace for each tenant" : "")
                + (document.has("failures") ? ", with failures of seed " + document.at("/failures/seed") : "");
    }

    private static String counted(long count, String noun) {
        return String.format(Locale.ROOT, "%,d %s%s", count, noun, count == 1 ? "" : "s");
    }

    private Table figures() {
        List<String> header = new ArrayList<>(List.of("setting", "mean wait, h", "longest, h", "GPUs used, %"));
        if (document.has("failures")) {
            header.addAll(List.of("interrupted runs", "lost GPU hours"));
        }
        List<List<String>> rows = new ArrayList<>();
        for (JsonNode run : runs) {
            List<String> cells = List.of(
                    run.path("name").asText(),
                    hours(run, "meanWaitS"),
                    hours(run, "maxWaitS"),
                    tenths(Run.number(run, "usedPct")),
                    run.path("interruptedRuns").asText(),
                    hours(run, "lostGpuS"));
            rows.add(cells.subList(0, header.size()));
        }
        return new Table("", header, rows);
    }

    /** All runs list the same widths in the same order. */
    private Table widths() {
        List<String> names = elements(runs.get(0).path("widths")).stream()
                .map(width -> width.path("gpus").asText())
                .toList();
        List<List<String>> rows = new ArrayList<>();
        for (JsonNode run : runs) {
            List<String> waits = elements(run.path("widths")).stream()
                    .map(width -> hours(width, "meanWaitS"))
                    .toList();
            rows.add(Table.row(run.path("name").asText(), waits));
        }
        return new Table("mean wait by GPUs, h", Table.row("", names), rows);
    }

    private static String hours(JsonNode figures, String secondsField) {
        return tenths(Run.number(figures, secondsField) / HOUR_S);
    }
}
