package dev.steppe.benchmarks.place;

import dev.steppe.applier.PlanAnswer;
import dev.steppe.bench.place.CommandWriter;
import dev.steppe.bench.place.Fleet;
import dev.steppe.benchmarks.fixture.BenchmarkProgram;
import dev.steppe.benchmarks.fixture.Positional;
import dev.steppe.command.Command;
import dev.steppe.console.Range;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobRules;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.planner.Planner;
import dev.steppe.server.SteppedRegion;
import dev.steppe.server.planning.ServerWatch;
import dev.steppe.state.StateView;
import dev.steppe.workload.BatchJobGenerator;
import java.util.List;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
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

    private int unansweredCount;
    private GatewayMessage.@Nullable Answer refusal;
    private long seenIndex;
    private boolean hasPending;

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
        for (int i = 0; i < warmUpCount; i++) {
            run(plannerCounts.get(i % Math.min(WARMED_MAX, plannerCounts.size())));
        }
        println("| planners | placements/s | planner, ns each | visited nodes each | copied nodes each"
                + " | rejected plans | left | busy: planners | applier | apply | leader |"
                + "\n|--:|--:|--:|--:|--:|--:|--:|--:|--:|--:|--:|");
        for (int plannerCount : plannerCounts) {
            println(run(plannerCount));
        }
    }

    private int jobCount() {
        return allocationCount / jobSize;
    }

    /** Returns a row of the table. */
    private String run(int plannerCount) throws Exception {
        PlanCounts counts = new PlanCounts();
        SteppedRegion.Builder builder =
                SteppedRegion.builder().racingPlanners(plannerCount).watch(counts);
        try (SteppedRegion region = CommandWriter.open(builder, new Fleet(Fleet.Kind.DENSE, nodeCount, SEED))
                .region()) {
            SimulatedCores cores = new SimulatedCores(region.agents());
            place(region, cores, counts, "first"); // Each planner builds its index once.
            System.gc();
            long visitedCount = sum(region, Planner::visitedNodeCount);
            long copiedCount = sum(region, Planner::copiedNodeCount);
            long planCount = counts.planCount;
            long rejectedCount = counts.rejectedCount;
            long placedBefore = region.view().content().allocationCount();
            double tookNs = place(region, cores, counts, "measured");
            double placedCount = region.view().content().allocationCount() - placedBefore;
            if (placedCount == 0) {
                throw measuredNothing("the unmeasured jobs filled the fleet; raise --nodes, or lower --allocations");
            }
            return format(
                    "| %d | %,.0f | %,.0f | %.1f | %.1f | %.1f %% | %,.0f | %.0f %% | %.0f %% | %.0f %% | %.0f %% |",
                    plannerCount,
                    placedCount * 1e9 / tookNs,
                    cores.busyNs("planner") / placedCount,
                    (sum(region, Planner::visitedNodeCount) - visitedCount) / placedCount,
                    (sum(region, Planner::copiedNodeCount) - copiedCount) / placedCount,
                    100.0 * (counts.rejectedCount - rejectedCount) / (counts.planCount - planCount),
                    (double) jobCount() * jobSize - placedCount,
                    100 * cores.busyNs("planner") / tookNs / plannerCount,
                    100 * cores.busyNs("applier") / tookNs,
                    100 * cores.busyNs("apply") / tookNs,
                    100 * cores.busyNs("leader") / tookNs);
        }
    }

    /** Submits jobs as fast as they are accepted; returns the simulated time until the last plan has its response. */
    private long place(SteppedRegion region, SimulatedCores cores, PlanCounts counts, String name) throws Exception {
        BatchJobGenerator jobs = new BatchJobGenerator(name, SEED);
        int[] submittedCount = {0};
        seenIndex = -1;
        return cores.runUntil(() -> {
            while (submittedCount[0] < jobCount() && unansweredCount < UNANSWERED_MAX) {
                unansweredCount++;
                var request = new GatewayMessage.Submit(++submittedCount[0], jobs.next(jobSize), Command.ANY_INDEX, 0);
                if (!region.server().ask(request, this::answered)) {
                    throw new IllegalStateException("too many requests are waiting: " + unansweredCount);
                }
            }
            if (refusal != null) {
                throw new IllegalStateException("a job was not accepted: " + refusal);
            }
            return unansweredCount == 0
                    && !hasPendingEvaluations(region.view())
                    && counts.placedCount >= region.view().content().allocationCount();
        });
    }

    private void answered(GatewayMessage.Answer response) {
        unansweredCount--;
        refusal = response instanceof GatewayMessage.Accepted ? refusal : response;
    }

    /** Whether an evaluation waits for a planner or has one. Looks once at each view. */
    private boolean hasPendingEvaluations(StateView view) {
        if (view.index() != seenIndex) {
            seenIndex = view.index();
            hasPending = false;
            view.forEachOpenEvaluation(evaluation -> hasPending |= evaluation.status() == Evaluation.Status.PENDING);
        }
        return hasPending;
    }

    private static long sum(SteppedRegion region, ToLongFunction<Planner> counter) {
        return region.planners().stream().mapToLong(counter).sum();
    }
}
