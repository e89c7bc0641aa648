package dev.steppe.benchmarks.place;

import dev.steppe.applier.PlanAnswer;
import dev.steppe.benchmarks.fixture.BenchmarkProgram;
import dev.steppe.benchmarks.fixture.Positional;
import dev.steppe.command.Command;
import dev.steppe.console.Range;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobRules;
import dev.steppe.model.node.Node;
import dev.steppe.server.planning.ServerWatch;
import dev.steppe.workload.BatchJobGenerator;
import dev.steppe.workload.FleetGenerator;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/**
 * What a server with a core for each agent would place, with 1 to 56 planners: the agents of a real server run on
 * {@link SimulatedCores}. The counters, visited and copied nodes and rejected plans, depend little on the machine. An
 * allocation is left if the fleet is full, or if its job has lost too many races and waits.
 */
@CommandLine.Command(
        description = {
            "What a server with a core for each agent would place with several planners, on simulated"
                    + " cores. Baseline: one planner.",
            "Give java -Xmx6g -Xmn4g: the large young generation keeps pauses out of the duty cycles."
        },
        footer = "Generated from a fixed seed: the nodes and batch jobs of steppe load.")
@Positional({"--nodes", "--job-size", "--allocations"})
public final class ManyPlannersMain extends BenchmarkProgram {
    private static final long SEED = 20_261_225;
    /** The warm-up takes turns with this many numbers of planners; runs with more planners are slow. */
    private static final int WARMED_MAX = 4;

    private static final int NODES_AT_ONCE = 250;
    private static final int UNANSWERED_MAX = 1_024;

    @Option(names = "--nodes", paramLabel = "N", description = "Nodes of the fleet.")
    @Range(to = SIZE_MAX)
    private int nodeCount = 10_000;

    @Option(names = "--job-size", paramLabel = "N", description = "Allocations of a job.")
    @Range(to = JobRules.COUNT_MAX)
    private int jobSize = 64;

    @Option(
            names = "--allocations",
            paramLabel = "N",
            description = "Measured allocations, after as many unmeasured ones.")
    @Range
    private int allocationCount = 256_000;

    @Option(
            names = "--planners",
            paramLabel = "N",
            split = ",",
            description = "Planners of the server; a row for each. With its other agents, 56 fill 64 cores.")
    @Range(to = 56)
    private List<Integer> plannerCounts = List.of(1, 2, 4, 8, 16, 56);

    @Option(names = "--warm-ups", paramLabel = "N", description = "Unmeasured runs of a whole server.")
    @Range(from = 0)
    private int warmUpCount = 8;

    ManyPlannersMain() {}

    /** Counts what became of plans. */
    private static final class PlanCounts implements ServerWatch {
        private long planCount;
        private long rejectedCount;
        private long placedCount;

        @Override
        public void answered(JobKey job, PlanAnswer response) {
            planCount++;
            rejectedCount += response instanceof PlanAnswer.Committed ? 0 : 1;
            if (response instanceof PlanAnswer.Committed committed) {
                placedCount += committed.placedCount();
            } else if (response instanceof PlanAnswer.Partial partial) {
                placedCount += partial.placedCount();
            }
        }
    }

    /** See {@code --help}. */
    public static void main(String[] arguments) {
        new ManyPlannersMain().launch(arguments);
    }

    @Override
    protected void checkOptions() {
        if (allocationCount < jobSize) {
            throw usageError(
                    "--allocations must be at least the --job-size of " + jobSize + ", not " + allocationCount);
        }
    }

    @Override
    protected void measure() throws Exception {
        List<Node> nodes = new FleetGenerator(SEED, FleetGenerator.DENSE).nodes(nodeCount);
        for (int i = 0; i < warmUpCount; i++) {
            run(nodes, plannerCounts.get(i % Math.min(WARMED_MAX, plannerCounts.size())));
        }
        println("| planners | placements/s | planner, ns each | visited nodes each | copied nodes each"
                + " | rejected plans | left | busy: planners | applier | apply | leader |"
                + "\n|--:|--:|--:|--:|--:|--:|--:|--:|--:|--:|--:|");
        for (int plannerCount : plannerCounts) {
            println(run(nodes, plannerCount));
        }
    }

    private int jobCount() {
        return allocationCount / jobSize;
    }

    /** Returns a row of the table. */
    private String run(List<Node> nodes, int plannerCount) throws Exception {
        PlanCounts counts = new PlanCounts();
        try (SimulatedServer server = SimulatedServer.open(plannerCount, counts)) {
            for (int from = 0; from < nodes.size(); from += NODES_AT_ONCE) {
                List<Node> some = nodes.subList(from, Math.min(nodes.size(), from + NODES_AT_ONCE));
                server.request(new GatewayMessage.Propose(from, new Command.RegisterNodes(some)));
            }
            server.cores().runUntil(() -> server.unansweredCount() == 0);
            place(server, counts, "first"); // Each planner builds its index once.
            System.gc();
            long visitedCount = server.visitedNodeCount();
            long copiedCount = server.copiedNodeCount();
            long planCount = counts.planCount;
            long rejectedCount = counts.rejectedCount;
            long placedBefore = server.allocationCount();
            double tookNs = place(server, counts, "measured");
            double placedCount = server.allocationCount() - placedBefore;
            if (placedCount == 0) {
                throw measuredNothing("the unmeasured jobs filled the fleet; raise --nodes, or lower --allocations");
            }
            SimulatedCores cores = server.cores();
            return format(
                    "| %d | %,.0f | %,.0f | %.1f | %.1f | %.1f %% | %,.0f | %.0f %% | %.0f %% | %.0f %% | %.0f %% |",
                    plannerCount,
                    placedCount * 1e9 / tookNs,
                    cores.busyNs("planner") / placedCount,
                    (server.visitedNodeCount() - visitedCount) / placedCount,
                    (server.copiedNodeCount() - copiedCount) / placedCount,
                    100.0 * (counts.rejectedCount - rejectedCount) / (counts.planCount - planCount),
                    (double) jobCount() * jobSize - placedCount,
                    100 * cores.busyNs("planner") / tookNs / plannerCount,
                    100 * cores.busyNs("applier") / tookNs,
                    100 * cores.busyNs("apply") / tookNs,
                    100 * cores.busyNs("leader") / tookNs);
        }
    }

    /** Submits jobs as fast as they are accepted; returns the simulated time until the last plan has its response. */
    private long place(SimulatedServer server, PlanCounts counts, String name) throws Exception {
        BatchJobGenerator jobs = new BatchJobGenerator(name, SEED);
        int[] submittedCount = {0};
        return server.cores().runUntil(() -> {
            while (submittedCount[0] < jobCount() && server.unansweredCount() < UNANSWERED_MAX) {
                server.request(
                        new GatewayMessage.Submit(++submittedCount[0], jobs.next(jobSize), Command.ANY_INDEX, 0));
            }
            return server.unansweredCount() == 0
                    && !server.hasPendingEvaluations()
                    && counts.placedCount >= server.allocationCount();
        });
    }
}
