package dev.steppe.benchmarks.place;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.bench.place.BestFitLoop;
import dev.steppe.bench.place.Churn;
import dev.steppe.bench.place.FleetColumns;
import dev.steppe.bench.place.MixedWork;
import dev.steppe.bench.place.MixedWork.Shape;
import dev.steppe.bench.place.PlaceWorld;
import dev.steppe.bench.place.Preference;
import dev.steppe.feasible.FeasibilityMemo;
import dev.steppe.model.job.Resources;
import dev.steppe.model.placement.Plan;
import dev.steppe.planner.Planner;
import dev.steppe.planner.PlannerConfig;
import org.junit.jupiter.api.Test;

final class PlaceWorldTest {
    private static final int JOB_SIZE = 4;

    @Test
    void placesWholeJobs() {
        PlaceWorld world = new PlaceWorld(300, JOB_SIZE);
        assertEquals(PlaceWorld.ROUND, world.plan());
        assertTrue(world.loop(true) > 0);
    }

    @Test
    void plannerAndLoopsFindSimilarNodes() {
        Churn churn = new Churn(1, 1_000, 75, 1, new MixedWork(1, Preference.NONE, Shape.of(JOB_SIZE)));
        Planner planner = new Planner(PlannerConfig.DEFAULT);
        for (Churn.Step step : churn.steps(new MixedWork(2, Preference.NONE, Shape.of(1)), 100)) {
            BestFitLoop.Columns columns = FleetColumns.of(step.view());
            boolean[] usable = FleetColumns.usableClasses(new FeasibilityMemo(1), step.job(), step.view(), columns);
            BestFitLoop loop = new BestFitLoop(columns);
            Resources demand = step.job().groups().get(0).resources();
            Plan plan = planner.attempt(step.evaluation(), step.view()).plan();
            int planned = step.view().node(plan.places().get(0).nodeId()).ordinal();
            double byPlanner = loop.scoreByPower(planned, demand.cpuMhz(), demand.memoryMb());
            int exact = loop.bestByPower(demand.cpuMhz(), demand.memoryMb(), demand.diskMb(), usable);
            double byLoop = loop.scoreByPower(exact, demand.cpuMhz(), demand.memoryMb());
            int byTable = loop.bestByTable(demand.cpuMhz(), demand.memoryMb(), demand.diskMb(), usable);
            assertEquals(byLoop, loop.scoreByPower(byTable, demand.cpuMhz(), demand.memoryMb()), 0.02);
            assertTrue(byPlanner <= byLoop + 0.000_1, () -> byPlanner + " is better than the best, " + byLoop);
            assertTrue(byPlanner >= byLoop - 1, () -> byPlanner + " is far below " + byLoop + " of 18");
        }
    }
}
