package dev.steppe.applier;

import dev.steppe.cases.CaseFile;
import dev.steppe.cases.CaseLine;
import dev.steppe.command.Command;
import dev.steppe.command.ReportItem;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.node.DrainSpec;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeRow.Eligibility;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation.Trigger;
import dev.steppe.model.placement.History;
import dev.steppe.move.MovesUnderWay;
import dev.steppe.server.SteppedRegion;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** Runs the cases about drains; the header of {@code cases/drains.txt} explains the syntax. */
final class DrainCasesTest {
    @TestFactory
    Stream<DynamicTest> cases() throws IOException {
        return CaseFile.tests("drains.txt", lines -> {
            boolean hasLevel = lines.get(0).word(0).equals("level");
            int level = hasLevel ? Integer.parseInt(lines.get(0).word(1)) : ApplyRule.NEWEST_LEVEL;
            try (CheckedRegion region =
                    new CheckedRegion(SteppedRegion.builder().maxLevel(level))) {
                Play play = new Play(region);
                lines.stream().skip(hasLevel ? 1 : 0).forEach(line -> line.check(play.say(line)));
            }
        });
    }

    private record Play(CheckedRegion region) {
        private String say(CaseLine line) {
            String response = switch (line.word(0)) {
                case "marked" ->
                    Long.toString(liveOf(line).stream()
                            .filter(row -> row.history().transition().migrate())
                            .count());
                case "moving" ->
                    Integer.toString(MovesUnderWay.idsOf(region.view(), JobKey.of(line.word(1)))
                            .size());
                case "runs" -> runs(line);
                case "state" -> state("n" + line.word(1));
                default -> "";
            };
            if (!line.isExpectation()) {
                act(line);
                region.settleWithoutPlanners();
            }
            return response;
        }

        private void act(CaseLine line) {
            switch (line.word(0)) {
                case "nodes" -> region.append(new Command.RegisterNodes(CaseRows.nodes(line)));
                case "job" -> region.append(new Command.Submit(CaseRows.job(line, line.word(1)), Command.ANY_INDEX, 0));
                case "settle" -> region.settle();
                case "leader" -> region.changeLeader();
                case "pass" -> region.pass(1_000 * Long.parseLong(line.word(1)));
                case "healthy" -> report(line, row -> !row.isTerminal(), ClientStatus.RUNNING);
                case "ended" -> report(line, Allocation::isServerTerminal, ClientStatus.COMPLETE);
                case "completes" ->
                    liveOf(line).stream()
                            .limit(Integer.parseInt(line.word(2)))
                            .forEach(row -> report(row, ClientStatus.COMPLETE));
                case "moves" ->
                    region.append(new Command.MarkAllocations(
                            firstOf(line), new History.Transition(true, false, false, false), Trigger.ALLOC_STOP));
                default -> change(line, CaseRows.nodeIds(line.word(1)));
            }
        }

        private void change(CaseLine line, List<String> nodeIds) {
            region.append(
                    switch (line.word(0)) {
                        case "drain" -> new Command.DrainNodes(nodeIds, spec(line));
                        case "close" -> new Command.SetEligibility(nodeIds, Eligibility.INELIGIBLE);
                        case "cancel" -> new Command.SetEligibility(nodeIds, Eligibility.ELIGIBLE);
                        case "down" -> new Command.SetNodeStatus(nodeIds, NodeStatus.DOWN);
                        case "ready" -> new Command.SetNodeStatus(nodeIds, NodeStatus.READY);
                        default -> throw new IllegalArgumentException(line.text());
                    });
        }

        private static DrainSpec spec(CaseLine line) {
            long deadlineMs = line.has("at-once") ? DrainSpec.AT_ONCE : 1_000L * line.number("within", 0);
            return new DrainSpec(deadlineMs, line.has("ignore-system"), Collections.emptySortedMap());
        }

        private void report(CaseLine line, Predicate<Allocation> isMeant, ClientStatus client) {
            List<String> nodeIds = line.word(1).isEmpty() ? List.of() : CaseRows.nodeIds(line.word(1));
            region.view()
                    .forEachJob(job -> region.view().allocationsOfJob(job.key()).stream()
                            .filter(row -> nodeIds.isEmpty() || nodeIds.contains(row.nodeId()))
                            .filter(isMeant)
                            .forEach(row -> report(row, client)));
        }

        private void report(Allocation row, ClientStatus client) {
            region.append(Command.Report.of(row.nodeId(), List.of(new ReportItem(row.id(), client, Health.HEALTHY))));
        }

        private List<AllocationId> firstOf(CaseLine line) {
            return liveOf(line).stream()
                    .limit(Integer.parseInt(line.word(2)))
                    .map(Allocation::id)
                    .toList();
        }

        private List<Allocation> liveOf(CaseLine line) {
            return region.view().allocationsOfJob(JobKey.of(line.word(1))).stream()
                    .filter(row -> !row.isTerminal())
                    .toList();
        }

        private String runs(CaseLine line) {
            TreeMap<String, Integer> counts = new TreeMap<>();
            liveOf(line).forEach(row -> counts.merge(row.nodeId(), 1, Integer::sum));
            return counts.isEmpty()
                    ? "nothing"
                    : counts.entrySet().stream().map(Object::toString).collect(Collectors.joining(" "));
        }

        private String state(String nodeId) {
            NodeRow row = region.view().node(nodeId);
            String outcome =
                    row.drains().last() == null ? "" : " " + row.drains().last().outcome();
            return (row.eligibility() + outcome).toLowerCase(Locale.ROOT);
        }
    }
}
