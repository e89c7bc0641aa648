package dev.steppe.benchmarks.place;

import dev.steppe.bench.place.BatchWork;
import dev.steppe.bench.place.BestFitLoop;
import dev.steppe.bench.place.BestFitLoop.Columns;
import dev.steppe.bench.place.Churn;
import dev.steppe.bench.place.CommandWriter;
import dev.steppe.bench.place.Fleet;
import dev.steppe.bench.place.FleetColumns;
import dev.steppe.benchmarks.fixture.BenchmarkProgram;
import dev.steppe.benchmarks.fixture.Positional;
import dev.steppe.console.Range;
import dev.steppe.feasible.FeasibilityMemo;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.server.SteppedRegion;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * The share of nodes in use and of rejected rows, when one or eight planners keep a fleet at constant load until all
 * initial allocations have ended; compared with an exact best fit of the same work.
 */
@Command(
        description = "The share of nodes in use and of rejected rows when one or eight planners keep a fleet at"
                + " constant load. Baseline: an exact best fit.",
        footer = "Generated from a fixed seed: nodes of 32, 64 and 96 cores, and batch jobs with allocations"
                + " of 40 sizes. A job has 16 allocations.")
@Positional("--nodes")
public final class PackingMain extends BenchmarkProgram {
    private static final long SEED = 20_261_202;
    private static final int JOB_SIZE = 16;
    /** Jobs in a row of which nothing fits, after which a fleet counts as full. */
    private static final int UNPLACED_MAX = 100;

    private static final int[] LOADS_PERCENT = {75, 95};

    @Option(names = "--nodes", paramLabel = "N", description = "Nodes of the fleet.")
    @Range(from = 100, to = SIZE_MAX)
    private int nodeCount = 10_000;

    PackingMain() {}

    /** See {@code --help}. */
    public static void main(String[] arguments) {
        new PackingMain().launch(arguments);
    }

    @Override
    protected void measure() {
        println("| memory held | who | nodes in use | rows refused |\n|--:|---|--:|--:|");
        for (int loadPercent : LOADS_PERCENT) {
            print(loadPercent, "exact best fit", exactPercentInUse(loadPercent), 0);
            for (int plannerCount : new int[] {1, 8}) {
                printPlanned(loadPercent, plannerCount);
            }
        }
    }

    private void printPlanned(int loadPercent, int plannerCount) {
        try (CommandWriter writer = CommandWriter.open(SteppedRegion.builder().planners(0), fleet())) {
            Churn churn = new Churn(SEED, writer, loadPercent, plannerCount, work(SEED));
            churn.takeConflicts();
            BatchWork work = work(SEED + 1);
            for (int i = Math.max(1, churn.liveCount() / JOB_SIZE / plannerCount); i > 0; i--) {
                churn.replaceSome(work);
            }
            String who = plannerCount == 1 ? "1 planner" : plannerCount + " planners";
            print(loadPercent, who, percentInUse(FleetColumns.of(writer.view())), 100 * churn.takeConflicts());
        }
    }

    private Fleet fleet() {
        return new Fleet(Fleet.Kind.FLEET, nodeCount, SEED);
    }

    /** Jobs with one allocation of each size, equivalent to many small jobs planned on one view. */
    private static BatchWork work(long seed) {
        return new BatchWork(seed, JOB_SIZE, 1, false);
    }

    private void print(int loadPercent, String who, double inUsePercent, double refusedPercent) {
        printf("| %d %% | %s | %.2f %% | %.3f %% |%n", loadPercent, who, inUsePercent, refusedPercent);
    }

    private static double percentInUse(Columns columns) {
        int inUse = 0;
        for (int i = 0; i < columns.freeMemory.length; i++) {
            inUse += columns.freeMemory[i] < columns.capacityMemory[i] ? 1 : 0;
        }
        return 100.0 * inUse / columns.freeMemory.length;
    }

    /** The same work, with each allocation on the fullest node that has capacity for it. */
    private double exactPercentInUse(int loadPercent) {
        StateView view = new RecordedLog(fleet()).view();
        Columns columns = FleetColumns.of(view);
        BestFitLoop loop = new BestFitLoop(columns);
        SplittableRandom random = new SplittableRandom(SEED);
        List<int[]> live = new ArrayList<>(); // node, cpu, memory, disk
        long leftMb = IntStream.of(columns.capacityMemory).asLongStream().sum() / 100 * loadPercent;
        BatchWork work = work(SEED);
        FeasibilityMemo memo = new FeasibilityMemo(64);
        for (int unplacedCount = 0; leftMb > 0; ) {
            long placedMb = place(loop, columns, memo, view, work.get(), live);
            unplacedCount = placedMb == 0 ? unplacedCount + 1 : 0;
            if (unplacedCount == UNPLACED_MAX) {
                throw measuredNothing(nodeCount + " nodes run out of CPU before " + loadPercent
                        + " % of their memory is allocated; raise --nodes");
            }
            leftMb -= placedMb;
        }
        for (int i = live.size() / JOB_SIZE; i > 0; i--) {
            for (int j = 0; j < JOB_SIZE; j++) {
                int place = random.nextInt(live.size());
                int[] last = live.remove(live.size() - 1);
                change(columns, place == live.size() ? last : live.set(place, last), 1);
            }
            place(loop, columns, memo, view, work.get(), live);
        }
        return percentInUse(columns);
    }

    /** Places the allocations that fit; returns their memory. */
    private static long place(
            BestFitLoop loop, Columns columns, FeasibilityMemo memo, StateView view, Job job, List<int[]> live) {
        boolean[] isClassUsable = FleetColumns.usableClasses(memo, job, view, columns);
        long memoryMb = 0;
        for (TaskGroup group : job.groups()) {
            Resources demand = group.resources();
            int node = loop.bestByTable(demand.cpuMhz(), demand.memoryMb(), demand.diskMb(), isClassUsable);
            if (node < 0) {
                continue;
            }
            int[] placed = {node, demand.cpuMhz(), demand.memoryMb(), demand.diskMb()};
            change(columns, placed, -1);
            live.add(placed);
            memoryMb += demand.memoryMb();
        }
        return memoryMb;
    }

    private static void change(Columns columns, int[] placed, int sign) {
        columns.freeCpu[placed[0]] += sign * placed[1];
        columns.freeMemory[placed[0]] += sign * placed[2];
        columns.freeDisk[placed[0]] += sign * placed[3];
    }
}
