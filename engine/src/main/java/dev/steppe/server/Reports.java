package dev.steppe.server;

import dev.steppe.api.AllocationReport;
import dev.steppe.api.WorkReport;
import dev.steppe.command.NodeReport;
import dev.steppe.command.ReportItem;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Outcome;
import dev.steppe.state.StateView;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Translates the reports of an embedder into those of a command. */
final class Reports {
    private Reports() {}

    static NodeReport of(String nodeId, List<AllocationReport> reports) {
        return new NodeReport(nodeId, reports.stream().map(Reports::itemOf).toList());
    }

    private static ReportItem itemOf(AllocationReport report) {
        return new ReportItem(report.id(), report.client(), report.health())
                .withEnding(report.ending())
                .withMessage(report.message());
    }

    /** The item for a worker's report, with only the fields that a region at the level of {@code view} stores. */
    static ReportItem itemOf(WorkReport report, StateView view) {
        Outcome outcome = report.outcome();
        ReportItem item = outcome != null
                ? ReportItem.ended(report.id(), outcome)
                : new ReportItem(report.id(), ClientStatus.RUNNING, report.health())
                        .withFailing(report.isFailing() && view.follows(ApplyRule.ALLOCATIONS_HAVE_FIELDS));
        item = item.withMessage(cut(report.message()));
        return view.follows(ApplyRule.ALLOCATIONS_HAVE_FIELDS)
                ? item.with(ReportItem.PROGRESS, progressOf(report))
                        .with(ReportItem.RESULT, report.result())
                        .with(ReportItem.PERMANENT, report.isPermanent())
                : item;
    }

    /** The part of the progress that is stored. */
    static String progressOf(WorkReport report) {
        String text = report.progress();
        if (report.hasEnded() || text.isEmpty()) {
            return "";
        }
        int end = Math.min(text.length(), ReportItem.PROGRESS_MAX_CHARS);
        end -= end < text.length() && Character.isSurrogatePair(text.charAt(end - 1), text.charAt(end)) ? 1 : 0;
        // The log has UTF-8, in which half of a surrogate pair would come back as another character, and so always
        // count as a change.
        return new String(text.substring(0, end).getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8);
    }

    /** The part of a message that is stored. */
    static String cut(String message) {
        int maxChars = ReportItem.MESSAGE_MAX_CHARS;
        return message.length() > maxChars ? message.substring(0, maxChars - 3) + "..." : message;
    }
}
