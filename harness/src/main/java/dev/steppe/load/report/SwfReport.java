package dev.steppe.load.report;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.load.report.Axis.Kind;
import dev.steppe.load.report.Run.Point;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/** The report of {@code replay swf}: the waits under each setting of the queue, and the commands that apply them. */
public final class SwfReport {
    /** The style has so many colours for curves. */
    public static final int RUNS_MAX = 9;

    private static final double MINUTE_S = 60;
    private static final double HOUR_S = 3_600;
    private static final int BUSIEST_USERS = 6;

    private static final String LEGEND = "Slowdown: the mean of wait plus run time, divided by the run time or 10 s."
            + " Wide: the mean wait of jobs that need more than half of the nodes."
            + " Use: busy nodes, up to the last submission."
            + " CPU: the engine's processor time for a job; the first row includes cold code.";

    private final JsonNode document;
    private final List<JsonNode> runs;

    /** Creates the report of a document with the schema {@code steppe/replay-swf/v1}. */
    public SwfReport(JsonNode document) {
        this.document = document;
        runs = elements(document.path("runs"));
    }

    /** For a terminal. */
    public String text() {
        StringBuilder text = new StringBuilder(Markup.line(input())).append('\n');
        warnings().forEach(line -> text.append(line).append('\n'));
        text.append('\n').append(figures().text());
        if (hasUsers()) {
            text.append('\n').append(users().text());
        }
        text.append('\n').append(LEGEND.replace(". ", ".\n")).append("\n\n");
        commands().forEach(line -> text.append(Markup.line(line)).append('\n'));
        return text.toString();
    }

    /** One page that needs no other file and no network. */
    public String html() {
        return page().html();
    }

    /** The page without its charts. */
    public String markdown() {
        return page().markdown();
    }

    private Page page() {
        Page page = new Page("Steppe replay: settings of the queue").note(input());
        page.warnings(warnings()).add(figures()).note(LEGEND);
        LineChart percentiles = new LineChart(
                "Wait in hours, by percentile", new Axis("percentile of the jobs", Kind.PERCENTILE), hours());
        LineChart widths = new LineChart(
                "Mean wait in hours, by the width of a job",
                new Axis("nodes, rounded up to a power of two or to the fleet", Kind.COUNT),
                hours());
        for (JsonNode run : runs) {
            percentiles.line(nameOf(run), curve(run.path("percentiles"), "pct", "waitS"));
            widths.markedLine(nameOf(run), curve(run.path("widths"), "nodes", "meanWaitS"));
        }
        page.add(percentiles).add(widths);
        if (hasUsers()) {
            page.add(users());
        }
        return page.section("To apply a setting").commands(commands());
    }

    private static Axis hours() {
        return new Axis("hours", Kind.LINEAR);
    }

    private static List<Point> curve(JsonNode points, String x, String seconds) {
        return elements(points).stream()
                .map(point -> new Point(Run.number(point, x), Run.number(point, seconds) / HOUR_S))
                .toList();
    }

    private String input() {
        long first = document.path("first").asLong();
        long nodeCount = document.path("nodes").asLong();
        long perNode = document.path("processorsPerNode").asLong();
        return String.format(
                Locale.ROOT,
                "%s: jobs %,d to %,d of %,d usable, on %,d node%s of %,d processor%s%s%s",
                document.path("log").asText(),
                first,
                first + document.path("jobs").asLong() - 1,
                document.path("usableJobs").asLong(),
                nodeCount,
                nodeCount == 1 ? "" : "s",
                perNode,
                perNode == 1 ? "" : "s",
                document.path("exactEstimates").asBoolean() ? ", with exact estimates" : "",
                hasUsers() ? ", with a namespace for each user" : "");
    }

    private List<String> warnings() {
        List<String> lines = new ArrayList<>();
        if (document.path("splitsNodes").asBoolean()) {
            lines.add("the jobs of this log share nodes, so each processor is played as a node");
        }
        long addedLoadPct = document.path("addedLoadPct").asLong();
        if (addedLoadPct > 0) {
            lines.add(String.format(
                    Locale.ROOT,
                    "whole nodes raise the load by %,d%%; if jobs share nodes, play each processor as a node, with"
                            + " --processors-per-node 1",
                    addedLoadPct));
        }
        for (JsonNode omission : document.path("leftOut")) {
            long jobCount = omission.path("jobs").asLong();
            lines.add(String.format(
                    Locale.ROOT,
                    jobCount == 1
                            ? "%,d job is left out, in line %d: %s"
                            : "%,d jobs are left out, the first in line %d: %s",
                    jobCount,
                    omission.path("firstLine").asLong(),
                    omission.path("text").asText()));
        }
        return lines;
    }

    private Table figures() {
        List<JsonNode> shown = new ArrayList<>(runs);
        shown.addAll(runs.size() - 1, elements(document.path("sameOrderRuns")));
        List<List<String>> rows = new ArrayList<>();
        for (JsonNode run : shown) {
            rows.add(List.of(
                    nameOf(run),
                    tenths(Run.number(run, "meanWaitS") / MINUTE_S),
                    tenths(Run.number(run, "meanBoundedSlowdown")),
                    tenths(Run.number(run, "maxWaitS") / HOUR_S),
                    tenths(Run.number(run, "meanWideWaitS") / HOUR_S),
                    tenths(Run.number(run, "usedPct")),
                    Quantity.time(Run.number(run, "cpuUsPerJob"))));
        }
        return new Table(
                "", List.of("setting", "mean wait, min", "slowdown", "longest, h", "wide, h", "use, %", "CPU"), rows);
    }

    private boolean hasUsers() {
        return document.has("weights");
    }

    /** The users with a weight, then those with the most jobs. All runs list the same users in the same order. */
    private Table users() {
        List<JsonNode> users = elements(runs.get(0).path("users"));
        List<String> weighted = document.path("weights").findValuesAsText("user");
        List<Integer> shown = IntStream.range(0, users.size())
                .boxed()
                .sorted(Comparator.comparing((Integer position) -> !weighted.contains(
                                users.get(position).path("user").asText()))
                        .thenComparingLong(
                                position -> -users.get(position).path("jobs").asLong()))
                .limit(Math.max(BUSIEST_USERS, weighted.size()))
                .toList();
        List<List<String>> rows = new ArrayList<>();
        for (JsonNode run : runs) {
            rows.add(Table.row(
                    nameOf(run),
                    shown.stream()
                            .map(position ->
                                    tenths(Run.number(run.path("users").path(position), "meanWaitS") / MINUTE_S))
                            .toList()));
        }
        List<String> names = shown.stream()
                .map(position -> users.get(position).path("user"))
                .map(user -> user.asLong() < 0 ? "unknown" : user.asText())
                .toList();
        return new Table("mean wait of user, min", Table.row("", names), rows);
    }

    private List<String> commands() {
        List<String> lines = new ArrayList<>();
        for (JsonNode run : runs) {
            if (run.has("command")) {
                lines.add("# " + nameOf(run));
                lines.add(run.path("command").asText());
            }
        }
        if (hasUsers()) {
            lines.add("# and for the namespace of each user");
            lines.add("steppe namespace apply -weight WEIGHT NAMESPACE");
        }
        return lines;
    }

    private static String nameOf(JsonNode run) {
        return run.path("name").asText();
    }

    static String tenths(double value) {
        return Double.isNaN(value) ? Run.ABSENT : String.format(Locale.ROOT, "%,.1f", value);
    }

    static List<JsonNode> elements(JsonNode array) {
        List<JsonNode> elements = new ArrayList<>();
        array.forEach(elements::add);
        return elements;
    }
}
