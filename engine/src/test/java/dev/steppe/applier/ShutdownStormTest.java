package dev.steppe.applier;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.cases.CaseLine;
import dev.steppe.command.Command;
import dev.steppe.effort.Effort;
import dev.steppe.feasible.StartOrder;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.node.NodeRow.Eligibility;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.volume.Volume;
import dev.steppe.server.SteppedRegion;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Jobs that need the same ports, cores, devices and a volume are updated, stopped, preempted and moved on a full fleet,
 * while clients take their time. {@link CaseClients} fails if two that exclude each other ever run at once.
 */
final class ShutdownStormTest {
    private static final int NODES = 4;
    private static final int STEPS = 150;
    private static final List<String> JOBS = List.of(
            "j0 count=3 static=80 prio=50",
            "j1 count=1 static=80 prio=70",
            "j2 count=3 gpu prio=50",
            "j3 count=1 gpu prio=30",
            "j4 count=4 cores=2 prio=50",
            "j5 count=1 writes=disk prio=50",
            "j6 count=2 port cpu=10 prio=20");

    @AutoClose
    private final CheckedRegion region =
            new CheckedRegion(SteppedRegion.builder().racingPlanners(2));

    private final CaseClients clients = new CaseClients(region);

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Effort.times(2));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    @Tag("effort")
    void neverRunsTwoThatExcludeEachOther(long seed) {
        Random random = new Random(seed);
        region.append(new Command.RegisterNodes(CaseRows.nodes(
                CaseLine.of("nodes 0.." + (NODES - 1) + " cpu=10000 memory=3000 gpus=1 cores=2 plugin"))));
        region.append(new Command.PutVolume(new Volume(
                "default", "disk", Volume.Kind.CSI, "disk", "csi", true, true, true, List.of(), List.of(), List.of())));
        region.append(new Command.SetSchedulerConfig(new SchedulerConfig(
                seed % 2 == 0 ? SchedulerConfig.Algorithm.BINPACK : SchedulerConfig.Algorithm.FGD,
                new SchedulerConfig.Preemption(true, true, true, true),
                false,
                false,
                false)));
        JOBS.forEach(job -> submit(job, 0));
        int waitingCount = 0;
        for (int i = 0; i < STEPS; i++) {
            disturb(random, i);
            region.settle();
            waitingCount += waiting();
            String node = "n" + random.nextInt(NODES);
            clients.start(nodeId -> !nodeId.equals(node));
            for (Allocation row : clients.shuttingDown()) {
                if (random.nextInt(4) == 0) {
                    clients.end(row, random.nextBoolean() ? ClientStatus.COMPLETE : ClientStatus.FAILED);
                }
            }
        }
        assertTrue(waitingCount > 0, "nothing ever waited");
        finish();
    }

    private void disturb(Random random, int step) {
        int number = random.nextInt(JOBS.size());
        List<String> node = List.of("n" + random.nextInt(NODES));
        switch (random.nextInt(10)) {
            case 0 -> region.append(new Command.StopJob(JobKey.of("j" + number)));
            case 1 -> region.append(new Command.PurgeJob(JobKey.of("j" + number), 0));
            case 2 -> region.append(new Command.SetEligibility(node, Eligibility.INELIGIBLE));
            case 3 -> region.append(new Command.SetEligibility(node, Eligibility.ELIGIBLE));
            case 4 -> {
                region.append(new Command.SetNodeStatus(node, NodeStatus.DOWN));
                clients.lose(node.get(0));
            }
            case 5 -> region.append(new Command.SetNodeStatus(node, NodeStatus.READY));
            case 6 -> region.changeLeader();
            default -> submit(JOBS.get(number), step);
        }
    }

    private void submit(String job, int release) {
        CaseLine line = CaseLine.of("job " + job + " release=r" + release);
        region.append(new Command.Submit(CaseRows.job(line, line.word(1)), Command.ANY_INDEX, 0));
    }

    private int waiting() {
        int count = 0;
        for (int ordinal = 0; ordinal < region.view().nodeCount(); ordinal++) {
            for (Allocation row : region.view().liveAllocationsOn(ordinal)) {
                count += new StartOrder(region.view()).before(row).isEmpty() ? 0 : 1;
            }
        }
        return count;
    }

    /** Once all clients have ended what they should, everything that is wanted runs, without another command. */
    private void finish() {
        for (int i = 0; i < NODES; i++) {
            region.append(new Command.SetNodeStatus(List.of("n" + i), NodeStatus.READY));
            region.append(new Command.SetEligibility(List.of("n" + i), Eligibility.ELIGIBLE));
        }
        JOBS.forEach(job -> submit(job, STEPS));
        for (int i = 0; i < 10; i++) {
            region.settle();
            clients.start(nodeId -> true);
            clients.shuttingDown().forEach(row -> clients.end(row, ClientStatus.COMPLETE));
        }
        assertEquals(0, waiting());
        assertEquals(List.of(), clients.shuttingDown());
        for (String job : JOBS) {
            CaseLine line = CaseLine.of(job);
            long runningCount = region.view().allocationsOfJob(JobKey.of(line.word(0))).stream()
                    .filter(row -> !row.isTerminal() && row.status().client() == ClientStatus.RUNNING)
                    .count();
            assertEquals(line.number("count", 0), runningCount, job);
        }
    }
}
