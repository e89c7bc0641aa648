package dev.steppe.load.report;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.stream.Collectors;

/** The report of a run, or of two runs side by side. */
public final class Report {
    private final List<Run> runs;
    private final ReportTables tables;

    /** Of one run, or of two with names. */
    public Report(List<Run> runs) {
        this.runs = List.copyOf(runs);
        tables = new ReportTables(runs);
    }

    /** One page that needs no other file and no network. */
    public String html() {
        return new ReportPage(runs, tables, title(), summary()).html();
    }

    /** The tables, for a review or an issue. */
    public String markdown() {
        StringBuilder text = new StringBuilder("# " + Markup.markdown(title()) + "\n\n");
        summary().forEach(line -> text.append(Markup.markdown(line)).append("\n\n"));
        tables.figures().forEach(table -> section(text, table.title().isEmpty() ? "Figures" : table.title(), table));
        for (Run run : runs) {
            JsonNode ramp = run.document().path("ramp");
            if (ramp.isObject()) {
                section(text, "Knee " + run.name(), ReportTables.ramp(ramp));
            }
        }
        tables.parts().forEach(part -> section(text, "Stages, " + part.label(), ReportTables.stages(part, "")));
        section(text, "Whole run", tables.health());
        section(text, "Environment", tables.environment());
        return text.toString();
    }

    /**
     * The figures as JSON: for each phase that all runs have, figures with a value of each run and the ratio of the
     * second to the first.
     */
    public String document() {
        ObjectNode root = JsonNodeFactory.instance.objectNode();
        root.put("schema", "steppe/load-comparison/v1");
        ArrayNode names = root.putArray("runs");
        runs.forEach(run -> names.add(run.name()));
        ArrayNode figures = root.putArray("figures");
        tables.compared().forEach(figure -> {
            ObjectNode row = figures.addObject();
            row.put("phase", figure.phase());
            row.put("name", figure.member());
            put(row, "first", figure.first());
            put(row, "second", figure.second());
            put(row, "ratio", figure.second() / figure.first());
        });
        return root.toPrettyString();
    }

    private static void put(ObjectNode row, String name, double value) {
        if (Double.isFinite(value)) {
            row.put(name, Math.round(value * 1_000) / 1_000.0);
        } else {
            row.putNull(name);
        }
    }

    /** The figures as plain text, for a terminal. */
    public String text() {
        return tables.figures().stream()
                .map(table -> (table.title().isEmpty() ? "" : table.title() + "\n") + table.text())
                .collect(Collectors.joining("\n"));
    }

    private static void section(StringBuilder text, String title, Table table) {
        text.append("## ").append(Markup.markdown(title.strip())).append("\n\n").append(table.markdown());
    }

    private String title() {
        return "Steppe load: "
                + runs.stream()
                        .map(run -> run.name().isEmpty()
                                ? run.document().path("profile").asText()
                                : run.name())
                        .collect(Collectors.joining(" and "));
    }

    private List<String> summary() {
        return runs.stream().map(Report::summary).toList();
    }

    /** What one operation cost; empty for a run that does not tell. */
    private static String operation(JsonNode document) {
        JsonNode operation = document.path("operation");
        if (!operation.isObject()) {
            return "";
        }
        String setting = document.path("via").asText().equals("http") ? " through HTTP" : "";
        if (document.has("waiting")) {
            setting = " while " + Quantity.number(Run.number(document, "waiting")) + " wait";
        } else if (document.has("deployments")) {
            setting = " while " + Quantity.number(Run.number(document, "deployments")) + " deployments are open";
        }
        return " Each " + operation.path("name").asText() + setting + " costs "
                + Quantity.number(Run.number(operation, "logEntries")) + " log entries and "
                + Quantity.time(Run.number(operation, "leaderCpuUs")) + " of the leader's processor time.";
    }

    private static String summary(Run run) {
        JsonNode document = run.document();
        JsonNode total = run.stage("whole", "total");
        String name = run.name().isEmpty() ? "" : run.name() + ": ";
        String result = Quantity.number(Run.number(document, "placed")) + " of "
                + Quantity.number(Run.number(document, "submitted")) + " allocations placed, "
                + Quantity.number(Run.number(document, "placementsPerSecond")) + " a second; half of the jobs within "
                + Quantity.time(Run.number(total, "p50Us")) + ", 99 % within "
                + Quantity.time(Run.number(total, "p99Us")) + "; "
                + document.path("replicas").asText()
                + (document.path("replicas").asInt() == 1 ? " server, " : " servers, ")
                + document.path("durability").asText() + " log." + operation(document);
        JsonNode ramp = document.path("ramp");
        if (!ramp.isObject()) {
            return name + result;
        }
        String objective = ramp.path("objective").asText();
        double knee = Run.number(ramp, "kneePerSecond");
        return name
                + (Double.isNaN(knee)
                        ? "No rate kept " + objective + ". At the lowest one: "
                        : "Knee: " + Quantity.number(knee) + " placements a second keep " + objective
                                + ". At that rate: ")
                + result;
    }
}
