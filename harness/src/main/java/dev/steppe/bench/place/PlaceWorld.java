package dev.steppe.bench.place;

import dev.steppe.bench.place.MixedWork.Shape;
import dev.steppe.feasible.FeasibilityMemo;
import dev.steppe.model.job.Resources;
import dev.steppe.planner.Planner;
import dev.steppe.planner.PlannerConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * A fleet with 75 % of its memory allocated, and jobs recorded while as many allocations ended ({@link Churn}). Their
 * evaluations are planned repeatedly and never committed, so every round uses the same views; the loop uses the last
 * one. Owned by one thread.
 */
public final class PlaceWorld {
    /** Allocations in a round of the planner, and nodes found in a round of the loop. */
    public static final int ROUND = 1_024;

    private static final int LOAD_PERCENT = 75;
    private static final long SEED = 20_260_102;

    private final List<Churn.Step> steps;
    private final List<boolean[]> usableClasses = new ArrayList<>();
    private final Planner planner = new Planner(PlannerConfig.DEFAULT);
    private final BestFitLoop loop;

    /** {@code nodeCount} nodes and jobs of {@code jobSize} allocations. */
    public PlaceWorld(int nodeCount, int jobSize) {
        Churn churn = new Churn(SEED, nodeCount, LOAD_PERCENT, 1, new MixedWork(SEED, Preference.NONE, Shape.of(64)));
        steps = churn.steps(new MixedWork(SEED + 1, Preference.NONE, Shape.of(jobSize)), ROUND / jobSize);
        BestFitLoop.Columns columns = FleetColumns.of(churn.region().view());
        loop = new BestFitLoop(columns);
        FeasibilityMemo memo = new FeasibilityMemo(64);
        for (Churn.Step step : steps) {
            usableClasses.add(
                    FleetColumns.usableClasses(memo, step.job(), churn.region().view(), columns));
        }
    }

    /** The recorded evaluations, one for each job. */
    public List<Churn.Step> steps() {
        return steps;
    }

    /** Plans every job on its view; returns the number of placed allocations. */
    public int plan() {
        int placed = 0;
        for (Churn.Step step : steps) {
            placed += Objects.requireNonNull(
                            planner.attempt(step.evaluation(), step.view()).plan())
                    .places()
                    .size();
        }
        return placed;
    }

    /**
     * Searches the best node {@link #ROUND} times, {@code byTable} or by the formula, without placing anything; returns
     * the sum of the nodes found.
     */
    public long loop(boolean byTable) {
        long sum = 0;
        for (int i = 0; i < ROUND; i++) {
            int job = i % steps.size();
            Resources demand = steps.get(job).job().groups().get(0).resources();
            sum += byTable
                    ? loop.bestByTable(demand.cpuMhz(), demand.memoryMb(), demand.diskMb(), usableClasses.get(job))
                    : loop.bestByPower(demand.cpuMhz(), demand.memoryMb(), demand.diskMb(), usableClasses.get(job));
        }
        return sum;
    }
}
