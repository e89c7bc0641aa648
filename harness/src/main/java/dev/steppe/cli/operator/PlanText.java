package dev.steppe.cli.operator;

import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.object.JobDiff;
import dev.steppe.agent.object.JobPlan;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A plan as text: the differences of the job, line by line, then what happens to the allocations of each group. */
final class PlanText {
    private static final String INDENT = "  ";

    private PlanText() {}

    static void print(JobPlan plan, ReportText text) {
        JobDiff diff = plan.diff();
        if (diff == null || diff.type().equals(JobDiff.NONE)) {
            text.line("the job would stay as it is");
        } else {
            part("job \"" + diff.id() + "\"", diff.type(), diff.content(), "", text);
            for (JobDiff.OfGroup group : diff.taskGroups()) {
                part("group \"" + group.name() + "\"", group.type(), group.content(), INDENT, text);
                for (JobDiff.OfTask task : group.tasks()) {
                    part("task \"" + task.name() + "\"", task.type(), task.content(), INDENT + INDENT, text);
                }
            }
        }
        plan.annotations().desiredTgUpdates().forEach((group, updates) -> {
            String counts = Stream.concat(count(updates.ignore(), "unchanged"), changes(updates))
                    .collect(Collectors.joining(", "));
            text.line("group " + group + ": " + (counts.isEmpty() ? "no allocations" : counts));
        });
        PlacementFailures.print(Objects.requireNonNullElse(plan.failedTgAllocs(), Map.of()), text);
        if (plan.queue() != null) {
            text.line("the job would wait as " + plan.queue().text());
        }
    }

    static boolean changesSomething(JobPlan plan) {
        return (plan.diff() != null && !plan.diff().type().equals(JobDiff.NONE))
                || plan.annotations().desiredTgUpdates().values().stream()
                        .flatMap(PlanText::changes)
                        .findAny()
                        .isPresent();
    }

    private static Stream<String> changes(JobPlan.Updates updates) {
        return Stream.of(
                        count(updates.place(), "to start"),
                        count(updates.migrate(), "to move"),
                        count(updates.stop(), "to stop"),
                        count(updates.inPlaceUpdate(), "to update in place"),
                        count(updates.destructiveUpdate(), "to replace"),
                        count(updates.canary(), "to start as canaries"),
                        count(updates.preemptions(), "to preempt"),
                        count(updates.disconnect(), "Disconnect"),
                        count(updates.reconnect(), "Reconnect"),
                        count(updates.rescheduleNow(), "to start elsewhere"),
                        count(updates.rescheduleLater(), "to start elsewhere later"))
                .flatMap(Function.identity());
    }

    private static Stream<String> count(int count, String change) {
        return count > 0 ? Stream.of(count + " " + change) : Stream.empty();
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
