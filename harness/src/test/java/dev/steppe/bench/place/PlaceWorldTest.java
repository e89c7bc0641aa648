package dev.steppe.bench.place;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.feasible.FeasibilityMemo;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.placement.Plan;
import dev.steppe.planner.Planner;
import dev.steppe.planner.PlannerConfig;
import dev.steppe.server.SteppedRegion;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class PlaceWorldTest {
    @Test
    void placesWholeJobsInAFleetWithItsLoad() {
        PlaceWorld world = new PlaceWorld(Fleet.named("fleet300"), 64);
        BestFitLoop.Columns nodes = FleetColumns.of(world.steps().get(0).view());

        assertEquals(64, world.plan(new Planner(PlannerConfig.DEFAULT), 0));
        assertTrue(world.searchLoop(true).applyAsLong(0) > 0);
        assertEquals(
                0.25,
                (double) IntStream.of(nodes.freeMemory).sum()
                        / IntStream.of(nodes.capacityMemory).sum(),
                0.05);
        assertThrows(IllegalStateException.class, () -> world.requireAll(0, 63));
    }

    @Test
    void placesWholeGroupsOrNothing() {
        try (CommandWriter writer = CommandWriter.open(SteppedRegion.builder(), Fleet.named("same10"))) {
            TaskGroup group = TaskGroup.of("large", 11, Task.of("run", "exec", 30_000, 1_024));
            writer.region().submit(Job.of("whole", group).withAllAtOnce(true));
            assertEquals(0, writer.region().settle().content().allocationCount());
            writer.region().submit(Job.of("in-parts", group));
            assertEquals(10, writer.region().settle().content().allocationCount());
        }
    }

    @Test
    void plannerAndLoopsFindSimilarNodes() {
        Planner planner = new Planner(PlannerConfig.DEFAULT);
        for (Churn.Step step : new PlaceWorld(Fleet.named("fleet1k"), 1).steps().subList(0, 100)) {
            BestFitLoop.Columns columns = FleetColumns.of(step.view());
            boolean[] usable = FleetColumns.usableClasses(new FeasibilityMemo(1), step.job(), step.view(), columns);
            BestFitLoop loop = new BestFitLoop(columns);
            Resources demand = step.demand();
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
