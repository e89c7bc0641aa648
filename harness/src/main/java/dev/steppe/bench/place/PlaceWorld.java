package dev.steppe.bench.place;

import dev.steppe.feasible.FeasibilityMemo;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Resources;
import dev.steppe.model.placement.Plan;
import dev.steppe.planner.PlanAttempt;
import dev.steppe.planner.Planner;
import dev.steppe.planner.PlannerConfig;
import dev.steppe.server.SteppedRegion;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.IntToLongFunction;
import java.util.function.Supplier;
import org.agrona.collections.IntArrayList;

/**
 * Jobs that were recorded in a loaded fleet while as many allocations ended ({@link Churn}). Only jobs that one plan
 * placed wholly are kept. Their evaluations are planned repeatedly and never committed, so every round uses the same
 * views. Immutable; each thread brings its own planner.
 */
public final class PlaceWorld {
    /** The fewest allocations of all jobs together, unless they are mixed. */
    public static final int ROUND = 1_024;

    private static final int JOBS_MIN = 16;
    private static final int MIXED_JOBS = 256;
    /** Jobs in a row that do not fit, after which no job is expected to. */
    private static final int UNPLACED_MAX = 100;

    private final List<Churn.Step> steps = new ArrayList<>();
    private final IntArrayList placeCounts = new IntArrayList();

    /** A fleet with 75 % load, and {@link JobShape#BATCH} jobs for one planner. */
    public PlaceWorld(Fleet fleet, int jobSize) {
        this(fleet, 75, JobShape.BATCH, jobSize, 1);
    }

    /** Planner {@code i} of {@code plannerCount} is meant to plan the jobs {@code i}, {@code i + plannerCount}, ... */
    public PlaceWorld(Fleet fleet, int loadPercent, JobShape shape, int jobSize, int plannerCount) {
        Supplier<Job> jobs = shape.jobs(fleet, jobSize);
        int jobCount = plannerCount * (shape == JobShape.MIXED ? MIXED_JOBS : Math.max(JOBS_MIN, ROUND / jobSize));
        int loadingSize = Math.max(64, Math.min(1_024, fleet.nodeCount() / 160)); // Fills a large fleet sooner.
        BatchWork loading = new BatchWork(fleet.seed(), 1, loadingSize, fleet.hasPlatforms());
        try (CommandWriter writer = CommandWriter.open(SteppedRegion.builder().planners(0), fleet)) {
            Churn churn = new Churn(
                    fleet.seed(),
                    writer,
                    loadPercent,
                    plannerCount,
                    () -> loading.get().withNodePool(Job.ALL_POOL));
            Planner planner = new Planner(PlannerConfig.DEFAULT);
            for (int unplacedCount = 0; steps.size() < jobCount; unplacedCount++) {
                if (unplacedCount > UNPLACED_MAX) {
                    throw new IllegalStateException("a job " + shape + " of " + jobSize + " does not fit "
                            + fleet.nodeCount() + " nodes or one plan: choose more nodes, or smaller jobs");
                }
                for (Churn.Step step : churn.replaceSome(jobs)) {
                    PlanAttempt attempt = planner.attempt(step.evaluation(), step.view());
                    Plan plan = attempt.plan();
                    if (plan != null && attempt.failures().isEmpty() && !attempt.hasMore() && steps.size() < jobCount) {
                        steps.add(step);
                        placeCounts.addInt(plan.places().size());
                        unplacedCount = 0;
                    }
                }
            }
        }
    }

    /** The recorded evaluations, one for each job. */
    public List<Churn.Step> steps() {
        return Collections.unmodifiableList(steps);
    }

    /** The number of allocations of a job. */
    public int placeCount(int job) {
        return placeCounts.getInt(job);
    }

    /** Plans a job on its view; returns the number of its allocations, all of which must find a node. */
    public int plan(Planner planner, int job) {
        Churn.Step step = steps.get(job);
        Plan plan = planner.attempt(step.evaluation(), step.view()).plan();
        return requireAll(job, plan == null ? 0 : plan.places().size());
    }

    /** Returns {@code placedCount} if that is every allocation of the job, and throws otherwise. */
    public int requireAll(int job, int placedCount) {
        if (placedCount != placeCount(job)) {
            throw new IllegalStateException("only " + placedCount + " of " + placeCount(job)
                    + " allocations found a node: choose more nodes, or smaller jobs");
        }
        return placedCount;
    }

    /**
     * For one thread: searches all nodes of the last view once for each allocation of a job, {@code byTable} or by the
     * formula, without placing anything. The function returns the sum of the nodes found.
     */
    public IntToLongFunction searchLoop(boolean byTable) {
        StateView view = steps.get(steps.size() - 1).view();
        BestFitLoop.Columns columns = FleetColumns.of(view);
        BestFitLoop loop = new BestFitLoop(columns);
        FeasibilityMemo memo = new FeasibilityMemo(64);
        List<boolean[]> usable = steps.stream()
                .map(step -> FleetColumns.usableClasses(memo, step.job(), view, columns))
                .toList();
        List<Resources> demands = steps.stream().map(Churn.Step::demand).toList();
        return job -> {
            Resources demand = demands.get(job);
            long sum = 0;
            for (int i = 0; i < placeCount(job); i++) {
                sum += byTable
                        ? loop.bestByTable(demand.cpuMhz(), demand.memoryMb(), demand.diskMb(), usable.get(job))
                        : loop.bestByPower(demand.cpuMhz(), demand.memoryMb(), demand.diskMb(), usable.get(job));
            }
            return sum;
        };
    }
}
