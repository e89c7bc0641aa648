package dev.steppe.applier;

import dev.steppe.cases.CaseFile;
import dev.steppe.cases.CaseLine;
import dev.steppe.command.Command;
import dev.steppe.command.ReportItem;
import dev.steppe.leader.node.HeartbeatConfig;
import dev.steppe.leader.node.HeartbeatMonitor;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** Runs the cases about heartbeats; the header of {@code cases/nodes.txt} explains the syntax. */
final class NodeCasesTest {
    @TestFactory
    Stream<DynamicTest> cases() throws IOException {
        return CaseFile.tests("nodes.txt", lines -> {
            Play play = new Play();
            lines.forEach(line -> line.check(play.say(line)));
        });
    }

    /** A region with the default interval between heartbeats. */
    private static final class Play {
        private final LoadRegion region = new LoadRegion(ApplierConfig.DEFAULT);
        private final CaseStorm planners = new CaseStorm(region, 1);
        private final HeartbeatMonitor monitor = new HeartbeatMonitor(HeartbeatConfig.every(10_000));

        private Play() {
            monitor.start(region.view(), 0);
        }

        private String say(CaseLine line) {
            String response = "";
            switch (line.word(0)) {
                case "nodes" -> region.write(new Command.RegisterNodes(CaseRows.nodes(line)));
                case "job" -> region.write(new Command.Submit(CaseRows.job(line, line.word(1)), Command.ANY_INDEX, 0));
                case "settle" -> planners.settle();
                case "leader" -> {
                    region.changeTerm(false);
                    monitor.start(region.view(), region.nowMs());
                }
                case "at" -> region.pass(Long.parseLong(line.word(1)) * 1_000 - region.nowMs());
                case "beats" -> response = beats(CaseRows.nodeIds(line.word(1)));
                case "reports" -> report("n" + line.word(1));
                case "runs" -> response = runs(JobKey.of(line.word(1)));
                case "status" -> response = status(CaseRows.nodeIds(line.word(1)));
                default -> throw new IllegalArgumentException(line.text());
            }
            do {
                region.applyUpToPlans();
                monitor.published(region.view(), region.nowMs());
                monitor.onTime(region.nowMs(), region::write);
            } while (!region.isLogEmpty());
            return response;
        }

        /** Returns the shortest and the longest time until the next heartbeat that clients are told, in seconds. */
        private String beats(List<String> nodeIds) {
            long minMs = Long.MAX_VALUE;
            long maxMs = 0;
            for (String nodeId : nodeIds) {
                long ttlMs = monitor.onRenewal(List.of(nodeId), region.nowMs(), region::write);
                minMs = Math.min(minMs, ttlMs);
                maxMs = Math.max(maxMs, ttlMs);
            }
            return Math.round(minMs / 1e3) + ".." + Math.round(maxMs / 1e3) + " s";
        }

        private void report(String nodeId) {
            List<ReportItem> reports = region
                    .view()
                    .liveAllocationsOn(region.view().node(nodeId).ordinal())
                    .stream()
                    .map(row -> new ReportItem(row.id(), ClientStatus.RUNNING, Health.HEALTHY))
                    .toList();
            region.write(Command.Report.of(nodeId, reports));
            monitor.afterReport(nodeId, region.nowMs(), region::write);
        }

        private String runs(JobKey job) {
            return region.view().allocationsOfJob(job).stream()
                    .filter(row -> !row.isTerminal())
                    .map(Allocation::nodeId)
                    .sorted()
                    .collect(Collectors.joining(" "));
        }

        private String status(List<String> nodeIds) {
            return nodeIds.stream()
                    .map(nodeId -> region.view().node(nodeId).status().name().toLowerCase(Locale.ROOT))
                    .distinct()
                    .sorted()
                    .collect(Collectors.joining(" "));
        }
    }
}
