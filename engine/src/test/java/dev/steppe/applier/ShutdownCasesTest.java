package dev.steppe.applier;

import dev.steppe.cases.CaseFile;
import dev.steppe.cases.CaseLine;
import dev.steppe.command.Command;
import dev.steppe.command.ReportItem;
import dev.steppe.feasible.StartOrder;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.node.NodeRow.Eligibility;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.History;
import dev.steppe.model.retention.Cutoffs;
import dev.steppe.model.volume.Volume;
import dev.steppe.server.SteppedRegion;
import java.io.IOException;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/**
 * Runs the cases about allocations that are shutting down; the header of {@code cases/shutdowns.txt} explains the
 * syntax.
 */
final class ShutdownCasesTest {
    @TestFactory
    Stream<DynamicTest> cases() throws IOException {
        return CaseFile.tests("shutdowns.txt", lines -> {
            try (CheckedRegion region = new CheckedRegion(SteppedRegion.builder())) {
                Play play = new Play(region, new CaseClients(region));
                lines.forEach(line -> line.check(play.say(line)));
            }
        });
    }

    private record Play(CheckedRegion region, CaseClients clients) {
        private String say(CaseLine line) {
            String response = switch (line.word(0)) {
                case "settle" -> settle();
                case "runs" -> nodes(line, row -> true);
                case "waits" ->
                    nodes(
                            line,
                            row -> !new StartOrder(region.view()).before(row).isEmpty());
                case "rows" -> "" + region.view().allocationCountOf(JobKey.of(line.word(1)));
                case "why" -> why(JobKey.of(line.word(1)));
                default -> "";
            };
            if (!line.isExpectation() && response.isEmpty()) {
                act(line);
            }
            region.settleWithoutPlanners();
            return response;
        }

        private String settle() {
            int countBefore = region.view().content().allocationCount();
            region.settle();
            return "places " + (region.view().content().allocationCount() - countBefore);
        }

        private void act(CaseLine line) {
            switch (line.word(0)) {
                case "nodes" -> region.append(new Command.RegisterNodes(CaseRows.nodes(line)));
                case "job" -> region.append(new Command.Submit(CaseRows.job(line, line.word(1)), Command.ANY_INDEX, 0));
                case "volume" -> region.append(new Command.PutVolume(volume(line.word(1))));
                case "stop" -> region.append(new Command.StopJob(JobKey.of(line.word(1))));
                case "preemption" ->
                    region.append(new Command.SetSchedulerConfig(new SchedulerConfig(
                            SchedulerConfig.Algorithm.BINPACK,
                            new SchedulerConfig.Preemption(true, true, true, true),
                            false,
                            false,
                            false)));
                case "start" -> clients.start(nodeId -> true);
                case "purge" -> region.append(new Command.PurgeJob(JobKey.of(line.word(1)), 0));
                case "move" -> move(JobKey.of(line.word(1)));
                case "ended" ->
                    clients.shuttingDown().stream()
                            .filter(row -> row.nodeId().equals(line.text("on", row.nodeId())))
                            .filter(row -> row.slot()
                                    .job()
                                    .id()
                                    .equals(line.text("of", row.slot().job().id())))
                            .forEach(row -> clients.end(row, ClientStatus.COMPLETE));
                case "gc" -> collect(JobKey.of(line.word(1)), region.view().index());
                case "status-only" -> reportStatusOnly(JobKey.of(line.word(1)));
                case "collect" -> {
                    region.pass(60_000L * Integer.parseInt(line.word(2)));
                    collect(JobKey.of(line.word(1)), 0);
                }
                default -> changeNodes(line);
            }
        }

        private void changeNodes(CaseLine line) {
            List<String> nodeIds = CaseRows.nodeIds(line.word(1));
            region.append(
                    switch (line.word(0)) {
                        case "drain" -> new Command.SetEligibility(nodeIds, Eligibility.DRAINING);
                        case "eligible" -> new Command.SetEligibility(nodeIds, Eligibility.ELIGIBLE);
                        case "down" -> new Command.SetNodeStatus(nodeIds, NodeStatus.DOWN);
                        case "disconnected" -> new Command.SetNodeStatus(nodeIds, NodeStatus.DISCONNECTED);
                        case "ready" -> new Command.SetNodeStatus(nodeIds, NodeStatus.READY);
                        default -> throw new IllegalArgumentException(line.text());
                    });
            if (line.word(0).equals("down")) {
                nodeIds.forEach(clients::lose);
            }
        }

        private static Volume volume(String id) {
            return new Volume(
                    "default",
                    id,
                    Volume.Kind.CSI,
                    id,
                    "csi",
                    true,
                    true,
                    true,
                    List.of(new Volume.Mode("single-node-writer", "file-system")),
                    List.of(),
                    List.of());
        }

        private void reportStatusOnly(JobKey job) {
            for (Allocation row : region.view().allocationsOfJob(job)) {
                region.append(Command.Report.of(
                        row.nodeId(), List.of(new ReportItem(row.id(), ClientStatus.RUNNING, Health.HEALTHY))));
            }
        }

        private void move(JobKey job) {
            List<AllocationId> ids = region.view().allocationsOfJob(job).stream()
                    .filter(row -> !row.isTerminal())
                    .map(Allocation::id)
                    .toList();
            History.Transition migrate = new History.Transition(true, false, false, false);
            region.append(new Command.MarkAllocations(ids, migrate, Evaluation.Trigger.ALLOC_STOP));
        }

        private void collect(JobKey job, long cutoffIndex) {
            List<AllocationId> ids = region.view().allocationsOfJob(job).stream()
                    .map(Allocation::id)
                    .toList();
            Cutoffs cutoffs = new Cutoffs(cutoffIndex, cutoffIndex, 0, 0, 0);
            region.append(new Command.Collect(cutoffs, List.of(), ids, List.of(), List.of(), List.of()));
        }

        private String nodes(CaseLine line, Predicate<Allocation> isMeant) {
            return region.view().allocationsOfJob(JobKey.of(line.word(1))).stream()
                    .filter(row -> !row.isTerminal() && isMeant.test(row))
                    .map(Allocation::nodeId)
                    .sorted()
                    .collect(Collectors.joining(" "));
        }

        /** The reasons of the job's last evaluation that found no node. */
        private String why(JobKey job) {
            String reasons = "";
            for (Evaluation row : region.view().evaluationsOfJob(job)) {
                reasons = row.failures().isEmpty()
                        ? reasons
                        : String.join("; ", row.failures().get(0).reasons().keySet());
            }
            return reasons;
        }
    }
}
