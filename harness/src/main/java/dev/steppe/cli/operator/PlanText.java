package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.object.JobDiff;
import dev.steppe.agent.object.JobPlan;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A plan as text: the differences of the job, line by line, then what happens to the allocations of each group. */
final class PlanText {
    private static final String INDENT = "  ";

    private PlanText() {}

    static void print(JobPlan plan, ReportText text) {
        if (!printDiff(plan.diff(), text)) {
            text.line("the job would stay as it is");
        }
        plan.annotations().desiredTgUpdates().forEach((group, updates) -> {
            String counts = counts(updates)
                    .map(count -> count.getValue().asLong() + " " + words(count.getKey()))
                    .collect(Collectors.joining(", "));
            text.line("group " + group + ": " + (counts.isEmpty() ? "no allocations" : counts));
        });
        PlacementFailures.print(Objects.requireNonNullElse(plan.failedTgAllocs(), Map.of()), text);
        if (plan.queue() != null) {
            List<String> waits = Objects.requireNonNullElse(plan.waitsFor(), List.of()); // An older agent names none.
            text.line("the job would wait as " + plan.queue().text()
                    + (waits.isEmpty() ? "" : ", for " + String.join(", ", waits)));
        }
    }

    /** Prints the differences of two versions; false if there are none. */
    static boolean printDiff(@Nullable JobDiff diff, ReportText text) {
        if (diff == null || diff.type().equals(JobDiff.NONE)) {
            return false;
        }
        part("job \"" + diff.id() + "\"", diff.type(), diff.content(), "", text);
        for (JobDiff.OfGroup group : diff.taskGroups()) {
            part("group \"" + group.name() + "\"", group.type(), group.content(), INDENT, text);
            for (JobDiff.OfTask task : group.tasks()) {
                part("task \"" + task.name() + "\"", task.type(), task.content(), INDENT + INDENT, text);
            }
        }
        return true;
    }

    static boolean changesSomething(JobPlan plan) {
        return (plan.diff() != null && !plan.diff().type().equals(JobDiff.NONE))
                || plan.annotations().desiredTgUpdates().values().stream()
                        .flatMap(PlanText::counts)
                        .anyMatch(count -> !count.getKey().equals("Ignore"));
    }

    /** The counts above zero, in the order of the response; Nomad's order differs from Steppe's. */
    private static Stream<Map.Entry<String, JsonNode>> counts(Object updates) {
        return ApiJson.tree(updates)
                .propertyStream()
                .filter(count -> count.getValue().asLong() > 0);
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

    /** A part of the job that differs; of a new or deleted part only the title. */
    private static void part(String title, String type, JobDiff.Content content, String indent, ReportText text) {
        if (!type.equals(JobDiff.NONE)) {
            text.line(indent + sign(type) + " " + title);
        }
        if (type.equals(JobDiff.EDITED)) {
            content(content, indent + INDENT, text);
        }
    }

    private static void content(JobDiff.Content content, String indent, ReportText text) {
        for (JobDiff.OfField field : content.fields()) {
            String old = "\"" + field.old() + "\"";
            String now = "\"" + field.now() + "\"";
            if (!field.type().equals(JobDiff.NONE)) {
                text.line(indent + sign(field.type()) + " " + field.name() + ": "
                        + switch (field.type()) {
                            case JobDiff.ADDED -> now;
                            case JobDiff.DELETED -> old;
                            default -> old + " -> " + now;
                        });
            }
        }
        for (Object json : content.objects()) {
            JobDiff.OfObject object = ApiJson.read(ApiJson.tree(json), JobDiff.OfObject.class);
            if (!object.type().equals(JobDiff.NONE)) {
                text.line(indent + sign(object.type()) + " " + object.name());
                content(object.content(), indent + INDENT, text);
            }
        }
    }

    private static String sign(String type) {
        return switch (type) {
            case JobDiff.ADDED -> "+";
            case JobDiff.DELETED -> "-";
            default -> "~";
        };
    }
}
