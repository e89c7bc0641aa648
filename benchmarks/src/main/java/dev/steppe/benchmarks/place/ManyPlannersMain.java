package dev.steppe.benchmarks.place;

import dev.steppe.applier.PlanAnswer;
import dev.steppe.command.Command;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.node.Node;
import dev.steppe.server.planning.ServerWatch;
import dev.steppe.workload.BatchJobGenerator;
import dev.steppe.workload.FleetGenerator;
import java.util.List;
import java.util.Locale;

/**
 * What a server with a core for each agent would place, with 1 to 56 planners: the agents of a real server run on
 * {@link SimulatedCores}. The counters, visited and copied nodes and rejected plans, depend little on the machine. An
 * allocation is left if the fleet is full, or if its job has lost too many races and waits.
 *
 * <p>{@code java -Xmx6g -Xmn4g -cp benchmarks/target/benchmarks.jar dev.steppe.benchmarks.place.ManyPlannersMain [NODES
 * [JOB_SIZE [ALLOCATIONS]]]} with the exports of {@code steppe.jvm.flags}; the large young generation keeps pauses out
 * of the duty cycles. Default: 10,000 nodes, and 256,000 allocations in jobs of 64. Baseline: one planner.
 */
public final class ManyPlannersMain {
    private static final long SEED = 20_261_225;
    /** With the other agents of a server, the last fills 64 cores. */
    private static final int[] PLANNER_COUNTS = {1, 2, 4, 8, 16, 56};

    private static final int WARM_UPS = 8;
    private static final int NODES_AT_ONCE = 250;
    private static final int UNANSWERED_MAX = 1_024;

    private final List<Node> nodes;
    private final int jobSize;
    private final int jobCount;

    private ManyPlannersMain(int nodeCount, int jobSize, int allocationCount) {
        nodes = new FleetGenerator(SEED, FleetGenerator.DENSE).nodes(nodeCount);
        this.jobSize = jobSize;
        jobCount = allocationCount / jobSize;
    }

    /** Counts what became of plans. */
    private static final class PlanCounts implements ServerWatch {
        private long planCount;
        private long rejectedCount;

        @Override
        public void answered(JobKey job, PlanAnswer response) {
            planCount++;
            rejectedCount += response instanceof PlanAnswer.Committed ? 0 : 1;
        }
    }

    /** See the class. */
    public static void main(String[] arguments) throws Exception {
        ManyPlannersMain runs = new ManyPlannersMain(
                number(arguments, 0, 10_000), number(arguments, 1, 64), number(arguments, 2, 256_000));
        for (int i = 0; i < WARM_UPS; i++) {
            runs.run(PLANNER_COUNTS[i % 4]);
        }
        System.out.println("| planners | placements/s | planner, ns each | visited nodes each | copied nodes each"
                + " | rejected plans | left | busy: planners | applier | apply | leader |"
                + "\n|--:|--:|--:|--:|--:|--:|--:|--:|--:|--:|--:|");
        for (int plannerCount : PLANNER_COUNTS) {
            System.out.println(runs.run(plannerCount));
        }
    }

    private static int number(String[] arguments, int position, int defaultValue) {
        return position < arguments.length ? Integer.parseInt(arguments[position]) : defaultValue;
    }

    /** Returns a row of the table. */
    private String run(int plannerCount) throws Exception {
        PlanCounts counts = new PlanCounts();
        try (SimulatedServer server = SimulatedServer.open(plannerCount, counts)) {
            for (int from = 0; from < nodes.size(); from += NODES_AT_ONCE) {
                List<Node> some = nodes.subList(from, Math.min(nodes.size(), from + NODES_AT_ONCE));
                server.request(new GatewayMessage.Propose(from, new Command.RegisterNodes(some)));
            }
            server.cores().runUntil(() -> server.unansweredCount() == 0);
            place(server, "first"); // Each planner builds its index once.
            System.gc();
            long visitedCount = server.visitedNodeCount();
            long copiedCount = server.copiedNodeCount();
            long planCount = counts.planCount;
            long rejectedCount = counts.rejectedCount;
            long placedBefore = server.allocationCount();
            double tookNs = place(server, "measured");
            double placedCount = server.allocationCount() - placedBefore;
            SimulatedCores cores = server.cores();
            return String.format(
                    Locale.ROOT,
                    "| %d | %,.0f | %,.0f | %.1f | %.1f | %.1f %% | %,.0f | %.0f %% | %.0f %% | %.0f %% | %.0f %% |",
                    plannerCount,
                    placedCount * 1e9 / tookNs,
                    cores.busyNs("planner") / placedCount,
                    (server.visitedNodeCount() - visitedCount) / placedCount,
                    (server.copiedNodeCount() - copiedCount) / placedCount,
                    100.0 * (counts.rejectedCount - rejectedCount) / (counts.planCount - planCount),
                    (double) jobCount * jobSize - placedCount,
                    100 * cores.busyNs("planner") / tookNs / plannerCount,
                    100 * cores.busyNs("applier") / tookNs,
                    100 * cores.busyNs("apply") / tookNs,
                    100 * cores.busyNs("leader") / tookNs);
        }
    }

    /** Submits jobs as fast as they are accepted; returns the simulated time until no evaluation is pending. */
    private long place(SimulatedServer server, String name) throws Exception {
        BatchJobGenerator jobs = new BatchJobGenerator(name, SEED);
        int[] submittedCount = {0};
        return server.cores().runUntil(() -> {
            while (submittedCount[0] < jobCount && server.unansweredCount() < UNANSWERED_MAX) {
                server.request(
                        new GatewayMessage.Submit(++submittedCount[0], jobs.next(jobSize), Command.ANY_INDEX, 0));
            }
            return server.unansweredCount() == 0 && !server.hasPendingEvaluations();
        });
    }
}
