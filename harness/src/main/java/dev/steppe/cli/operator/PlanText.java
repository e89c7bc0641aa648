package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A plan as text: the differences of the job, line by line, then what happens to the allocations of each group. */
final class PlanText {
    private static final String INDENT = "  ";

    private PlanText() {}

    static void print(JsonNode plan, ReportText text) {
        JsonNode difference = plan.path("Diff");
        if (difference.path("Type").asText("None").equals("None")) {
            text.line("the job would stay as it is");
        } else {
            part("job", "ID", difference, "", text);
        }
        plan.at("/Annotations/DesiredTGUpdates").properties().forEach(group -> {
            List<String> counts = new ArrayList<>();
            for (Map.Entry<String, JsonNode> count : group.getValue().properties()) {
                if (count.getValue().asLong() > 0) {
                    counts.add(count.getValue().asLong() + " " + words(count.getKey()));
                }
            }
            text.line("group " + group.getKey() + ": "
                    + (counts.isEmpty() ? "no allocations" : String.join(", ", counts)));
        });
        PlacementFailures.print(plan.path("FailedTGAllocs"), text);
        if (plan.has("Queue")) {
            text.line("the job would wait as " + QueueCommand.place(plan.path("Queue")));
        }
    }

    private static String words(String change) {
        return switch (change) {
            case "Ignore" -> "unchanged";
            case "Place" -> "to start";
            case "Stop" -> "to stop";
            case "Migrate" -> "to move";
            case "InPlaceUpdate" -> "to update in place";
            case "DestructiveUpdate" -> "to replace";
            case "Canary" -> "to start as canaries";
            case "Preemptions" -> "to preempt";
            case "RescheduleNow" -> "to start elsewhere";
            case "RescheduleLater" -> "to start elsewhere later";
            default -> change;
        };
    }

    /** A part of the job that differs, with the parts inside it; of a new one only the name. */
    private static void part(String kind, String name, JsonNode part, String indent, ReportText text) {
        String type = part.path("Type").asText();
        if (type.equals("None")) {
            return;
        }
        text.line(indent + sign(type) + " " + kind + " \"" + part.path(name).asText() + "\"");
        String inner = indent + INDENT;
        if (type.equals("Edited")) {
            content(part, inner, text);
        }
        part.path("TaskGroups").forEach(group -> part("group", "Name", group, inner, text));
        part.path("Tasks").forEach(task -> part("task", "Name", task, inner, text));
    }

    private static void content(JsonNode part, String indent, ReportText text) {
        for (JsonNode field : part.path("Fields")) {
            String type = field.path("Type").asText();
            String old = "\"" + field.path("Old").asText() + "\"";
            String now = "\"" + field.path("New").asText() + "\"";
            if (!type.equals("None")) {
                text.line(indent + sign(type) + " " + field.path("Name").asText() + ": "
                        + switch (type) {
                            case "Added" -> now;
                            case "Deleted" -> old;
                            default -> old + " -> " + now;
                        });
            }
        }
        for (JsonNode object : part.path("Objects")) {
            String type = object.path("Type").asText();
            if (!type.equals("None")) {
                text.line(indent + sign(type) + " " + object.path("Name").asText());
                content(object, indent + INDENT, text);
            }
        }
    }

    private static String sign(String type) {
        return switch (type) {
            case "Added" -> "+";
            case "Deleted" -> "-";
            default -> "~";
        };
    }
}
