package dev.steppe.server;

import dev.steppe.api.AllocationReport;
import dev.steppe.command.Command.ReportAllocations;
import dev.steppe.command.Command.ReportAllocations.Report;
import dev.steppe.command.Command.ReportWithMessages;
import java.util.List;

/** Translates the reports of an embedder into a command. */
final class Reports {
    private Reports() {}

    static ReportWithMessages withMessages(String nodeId, List<AllocationReport> reports) {
        return new ReportWithMessages(
                new ReportAllocations(nodeId, reports.stream().map(Reports::of).toList()),
                reports.stream().map(AllocationReport::message).toList());
    }

    private static Report of(AllocationReport report) {
        return new Report(report.id(), report.client(), report.health()).withEnding(report.ending());
    }
}
