package dev.steppe.benchmarks.place;

import com.sun.management.ThreadMXBean;
import dev.steppe.applier.PlanAnswer;
import dev.steppe.bench.place.CommandWriter;
import dev.steppe.bench.place.MixedWork;
import dev.steppe.benchmarks.fixture.BenchmarkProgram;
import dev.steppe.benchmarks.fixture.Positional;
import dev.steppe.console.Range;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.GroupNeeds;
import dev.steppe.model.job.need.NetworkAsk;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Plan;
import dev.steppe.planner.PlanAttempt;
import dev.steppe.planner.Planner;
import dev.steppe.planner.PlannerConfig;
import dev.steppe.replay.UnloggedRegion;
import dev.steppe.state.StateView;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * What it costs to update a service of 1,000 running allocations, for each allocation: the CPU time and the allocated
 * bytes of the planner, and of the applier and apply together. The reports of clients are not counted.
 */
@Command(
        description = {
            "What it costs to update a service of 1,000 allocations, for each allocation: the CPU time"
                    + " and the allocated bytes of the planner, and of the applier and apply.",
            "Baseline: another build, through fixture.PairedMain."
        },
        footer = "Generated from a fixed seed: nodes of 32, 64 and 96 cores, and two new services of 1,000"
                + " allocations for each round, which all keep running.")
@Positional({"--rounds", "--nodes"})
public final class UpdateMain extends BenchmarkProgram {
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private static final long SEED = 20_261_226;
    private static final int JOB_SIZE = 1_000;
    private static final Update IN_TEN_STEPS =
            Update.DEFAULT.toBuilder().maxParallel(JOB_SIZE / 10).build();
    private static final GroupNeeds PORTS = new GroupNeeds(
            new NetworkAsk(
                    "",
                    List.of(
                            new NetworkAsk.Port("http", 0, 0, "", false),
                            new NetworkAsk.Port("admin", 0, 0, "", false))),
            List.of(),
            false,
            false);

    @Option(names = "--rounds", paramLabel = "N", description = ROUNDS)
    @Range(to = SIZE_MAX)
    private int rounds = 40;

    @Option(names = "--nodes", paramLabel = "N", description = "Nodes of the fleet.")
    @Range(to = SIZE_MAX)
    private int nodeCount = 5_000;

    private enum Kind {
        UNCHANGED("nothing changed", Update.NONE),
        IN_PLACE("in place", Update.NONE),
        AT_ONCE("destructive, at once", Update.NONE),
        ROLLING("destructive, in ten steps", IN_TEN_STEPS),
        WITH_PORTS("the same with two ports", IN_TEN_STEPS);

        private final String text;

        @SuppressWarnings("ImmutableEnumChecker") // A record of numbers.
        private final Update policy;

        Kind(String text, Update policy) {
            this.text = text;
            this.policy = policy;
        }

        Job first(String id) {
            return job(id, 256);
        }

        Job second(String id) {
            return switch (this) {
                case UNCHANGED -> first(id);
                case IN_PLACE -> first(id).withPriority(60);
                case AT_ONCE, ROLLING, WITH_PORTS -> job(id, 320);
            };
        }

        private Job job(String id, int memoryMb) {
            Task task = Task.of("run", "exec", 250, memoryMb);
            TaskGroup group = TaskGroup.of("work", JOB_SIZE, task).withUpdate(policy);
            return Job.of(
                    id, this == WITH_PORTS ? group.toBuilder().needs(PORTS).build() : group);
        }
    }

    /** CPU time and allocated bytes of the calling thread. */
    private static final class Cost {
        private long ns;
        private long bytes;

        <T> T add(Supplier<T> work) {
            long startBytes = THREADS.getCurrentThreadAllocatedBytes();
            long startNs = THREADS.getCurrentThreadCpuTime();
            T result = work.get();
            ns += THREADS.getCurrentThreadCpuTime() - startNs;
            bytes += THREADS.getCurrentThreadAllocatedBytes() - startBytes;
            return result;
        }
    }

    UpdateMain() {}

    /** See {@code --help}. */
    public static void main(String[] arguments) {
        new UpdateMain().launch(arguments);
    }

    @Override
    protected void measure() {
        println("| update | all, ns | planner, ns | B | applier and apply, ns | B |");
        println("|---|--:|--:|--:|--:|--:|");
        for (Kind kind : Kind.values()) {
            print(kind);
        }
    }

    private void print(Kind kind) {
        Deployer deployer = new Deployer(nodeCount);
        List<Cost> planning = new ArrayList<>();
        List<Cost> committing = new ArrayList<>();
        for (int round = -rounds; round < rounds; round++) {
            String id = "service" + round;
            deployer.deploy(kind.first(id), new Cost(), new Cost());
            Cost planned = new Cost();
            Cost committed = new Cost();
            deployer.deploy(kind.second(id), planned, committed);
            if (round >= 0) {
                planning.add(planned);
                committing.add(committed);
            }
        }
        printf(
                "| %s | %,.0f | %,.0f | %,.0f | %,.0f | %,.0f |%n",
                kind.text,
                medianNs(planning) + medianNs(committing),
                medianNs(planning),
                leastBytes(planning),
                medianNs(committing),
                leastBytes(committing));
    }

    /** A region in which jobs are deployed. */
    private static final class Deployer {
        private final CommandWriter writer = new CommandWriter(new UnloggedRegion());
        private final PlannedRegion region;
        private final Planner planner = new Planner(PlannerConfig.DEFAULT);

        Deployer(int nodeCount) {
            region = new PlannedRegion(MixedWork.nodes(SEED, nodeCount), writer.log());
        }

        /** Submits the job, and plans it until all its allocations run this version and are healthy. */
        void deploy(Job job, Cost planning, Cost committing) {
            Evaluation evaluation = writer.submit(job);
            Supplier<PlanAttempt> attempt = () -> planner.attempt(evaluation, region.view());
            for (Plan plan = planning.add(attempt).plan();
                    plan != null;
                    plan = planning.add(attempt).plan()) {
                List<Plan> plans = List.of(plan);
                PlanAnswer response = committing.add(() -> region.commit(plans)).get(0);
                if (!(response instanceof PlanAnswer.Committed)) {
                    throw new IllegalStateException("a plan was not committed: " + response);
                }
                List<Allocation> rows = region.view().allocationsOfJob(job.key());
                writer.report(
                        rows.stream().filter(Allocation::isShuttingDown).toList(),
                        ClientStatus.COMPLETE,
                        Health.UNKNOWN);
                writer.report(
                        rows.stream()
                                .filter(row -> !row.isTerminal() && !row.isReported())
                                .toList(),
                        ClientStatus.RUNNING,
                        Health.HEALTHY);
            }
            checkUpdated(job, region.view());
        }
    }

    private static void checkUpdated(Job job, StateView view) {
        long version = Objects.requireNonNull(view.job(job.key())).version();
        long updatedCount = view.allocationsOfJob(job.key()).stream()
                .filter(row -> !row.isTerminal() && row.origin().jobVersion() == version)
                .count();
        if (updatedCount != JOB_SIZE) {
            throw new IllegalStateException("only " + updatedCount + " of " + JOB_SIZE
                    + " allocations run the new version: if the fleet is full, raise --nodes, or lower --rounds");
        }
    }

    private static double medianNs(List<Cost> costs) {
        long[] sorted = costs.stream().mapToLong(cost -> cost.ns).sorted().toArray();
        return (double) sorted[sorted.length / 2] / JOB_SIZE;
    }

    /** The compiler removes some allocations, so the minimum is the figure of compiled code. */
    private static double leastBytes(List<Cost> costs) {
        return (double) costs.stream().mapToLong(cost -> cost.bytes).min().orElseThrow() / JOB_SIZE;
    }
}
