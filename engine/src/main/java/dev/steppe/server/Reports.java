package dev.steppe.server;

import dev.steppe.api.AllocationReport;
import dev.steppe.command.NodeReport;
import dev.steppe.command.ReportItem;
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
}
