package dev.steppe.applier;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.cases.CaseLine;
import dev.steppe.command.Command;
import dev.steppe.command.ReportItem;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.DrainSpec;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeRow.Eligibility;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.server.SteppedRegion;
import dev.steppe.state.StateView;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Many nodes drain while new versions are rolled out, nodes are lost, and other servers take the lead. */
final class DrainStormTest {
    private static final int JOBS = 4;
    /** These nodes are drained; the others have room for everything. */
    private static final int DRAINED = 7;

    private static final int ROUNDS_MAX = 300;

    @AutoClose
    private final CheckedRegion region =
            new CheckedRegion(SteppedRegion.builder().racingPlanners(2));

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19, 20})
    @Tag("campaign")
    void emptiesAllNodesAndSparesEveryGroup(long seed) {
        Random random = new Random(seed);
        region.checkEntries(DrainStormTest::checkMarks);
        region.apply(new Command.RegisterNodes(CaseRows.nodes(CaseLine.of("nodes 0..11 cpu=3000"))));
        for (int i = 0; i < JOBS; i++) {
            submit(i, "a");
        }
        turn(true);
        turn(true);
        region.apply(new Command.DrainNodes(
                IntStream.range(0, DRAINED).mapToObj(i -> "n" + i).toList(), DrainSpec.withoutDeadline()));
        for (int i = 0; i < 30; i++) {
            switch (random.nextInt(8)) {
                case 0 -> submit(random.nextInt(JOBS), "r" + random.nextInt(3));
                case 1 -> region.apply(new Command.SetNodeStatus(List.of("n" + i % 8), NodeStatus.DOWN));
                case 2 -> region.apply(new Command.SetNodeStatus(List.of("n" + i % 8), NodeStatus.READY));
                case 3 -> region.restart();
                default -> turn(random.nextBoolean());
            }
        }
        region.apply(new Command.SetNodeStatus(List.of("n7"), NodeStatus.READY));
        int rounds = 0;
        do {
            turn(true);
            assertTrue(rounds++ < ROUNDS_MAX, "the drains never end");
        } while (isDraining());
        turn(true);
        for (int i = 0; i < JOBS; i++) {
            List<Allocation> live = live(JobKey.of("j" + i));
            assertEquals(6, live.size(), () -> "live: " + live);
            assertTrue(
                    live.stream().allMatch(row -> Integer.parseInt(row.nodeId().substring(1)) >= DRAINED));
        }
    }

    private void submit(int number, String release) {
        CaseLine line = CaseLine.of("job j count=6 mp=2 release=" + release + " migrate=" + (1 + number % 3));
        region.apply(new Command.Submit(CaseRows.job(line, "j" + number), Command.ANY_INDEX, 0));
    }

    /** Planners work until nothing is open, clients may report, and two seconds pass. */
    private void turn(boolean doClientsReport) {
        region.settle();
        if (doClientsReport) {
            region.view()
                    .forEachJob(job -> region.view().allocationsOfJob(job.key()).forEach(this::report));
        }
        region.pass(2_000);
        region.settleWithoutPlanners();
    }

    private void report(Allocation row) {
        NodeRow node = region.view().node(row.nodeId());
        if (!row.status().client().isTerminal() && node != null && node.status() == NodeStatus.READY) {
            ClientStatus client = row.isServerTerminal() ? ClientStatus.COMPLETE : ClientStatus.RUNNING;
            region.append(Command.Report.of(row.nodeId(), List.of(new ReportItem(row.id(), client, Health.HEALTHY))));
        }
    }

    /** Whoever is marked can be spared: without them, enough allocations of the group serve. */
    private static void checkMarks(StateView before, StateView after) {
        for (Allocation row : after.journal().allocationRows()) {
            Allocation old = before.allocation(row.id());
            if (old != null && isMarked(row) && !isMarked(old)) {
                JobKey key = row.slot().job();
                TaskGroup group = after.job(key).spec().groups().get(0);
                long servingCount = after.allocationsOfJob(key).stream()
                        .filter(other -> isServing(other, after))
                        .count();
                int keptCount = group.count() - group.policies().migrate().maxParallel();
                assertTrue(servingCount >= keptCount, () -> key + ": " + servingCount + " serve of " + keptCount);
            }
        }
    }

    private static boolean isMarked(Allocation row) {
        return row.history().transition().migrate();
    }

    private static boolean isServing(Allocation row, StateView view) {
        return !row.isTerminal()
                && row.status().health() == Health.HEALTHY
                && !isMarked(row)
                && view.node(row.nodeId()).status() == NodeStatus.READY;
    }

    private List<Allocation> live(JobKey key) {
        return region.view().allocationsOfJob(key).stream()
                .filter(row -> !row.isTerminal())
                .toList();
    }

    private boolean isDraining() {
        return IntStream.range(0, DRAINED)
                .anyMatch(i -> region.view().node("n" + i).eligibility() == Eligibility.DRAINING);
    }
}
