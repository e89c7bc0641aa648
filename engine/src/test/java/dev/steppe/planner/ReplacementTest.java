package dev.steppe.planner;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.command.Command;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Plan;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** An update in which the first replacement finds no node. Small nodes score best, and so are used first. */
final class ReplacementTest {
    private static final Constraint ONE_PER_RACK =
            new Constraint("${meta.rack}", Constraint.Operator.DISTINCT_PROPERTY, "1");

    private final EngineWorld world = new EngineWorld();
    private final Planner planner = new Planner(PlannerConfig.DEFAULT);

    @Test
    void aLaterReplacementTakesTheNodeOfItsPredecessor() {
        world.nodes(EngineWorld.node("small", 600), EngineWorld.node("large", 900));
        assertEquals(List.of("small", "large"), run(job(2, 500)));
        assertEquals(List.of("large"), run(job(2, 800)));
    }

    @Test
    void aLaterReplacementTakesAnotherNodeInTheRackOfItsPredecessor() {
        world.nodes(inRack("a", "r1", 500), inRack("b", "r2", 600), inRack("c", "r2", 900));
        assertEquals(List.of("a", "b"), run(job(2, 500, ONE_PER_RACK)));
        assertEquals(List.of("c"), run(job(2, 800, ONE_PER_RACK)));
    }

    @Test
    void aLaterReplacementDoesNotTakeAnIneligibleNode() {
        world.nodes(EngineWorld.node("small", 600), EngineWorld.node("large", 900));
        run(job(2, 500));
        world.apply(new Command.SetEligibility(List.of("large"), NodeRow.Eligibility.INELIGIBLE));
        assertEquals(List.of(), run(job(2, 800)));
    }

    @Test
    void theFleetIsNotSearchedForEachReplacement() {
        int count = 200;
        world.nodes(IntStream.range(0, count)
                .mapToObj(i -> EngineWorld.node("n" + i, 600))
                .toArray(Node[]::new));
        run(job(count, 500));
        long visitedBefore = planner.visitedNodeCount();
        assertEquals(List.of(), run(job(count, 800)));
        long visitedCount = planner.visitedNodeCount() - visitedBefore;
        assertTrue(visitedCount <= 4 * count, () -> visitedCount + " visits");
    }

    @Test
    void keepsAllocationsOfAnEarlierIncarnationWhoseVersionIsStoredAndEqual() {
        PlannerFixture fixture = new PlannerFixture();
        Job job = PlannerFixture.service("again", 1, 1);
        fixture.nodes(4);
        fixture.run(job);
        Evaluation evaluation = fixture.world.requestEvaluation(job.key());
        long index = fixture.view().index() + 1;
        JobVersion.Indexes anew = new JobVersion.Indexes(index, index, index, 0);
        JobVersion again = new JobVersion(job, 0, 0, fixture.version(job).specHash(), false, false, 0, anew);

        PlanAttempt attempt = fixture.planner.attempt(evaluation, fixture.viewWith(tx -> tx.putJob(again)));

        assertEquals(List.of(), PlannerFixture.nodesOf(attempt));
    }

    /** Submits the job, commits its plan, and returns the nodes of its placements. */
    private List<String> run(Job job) {
        Plan plan = planner.attempt(world.submit(job), world.view()).plan();
        if (plan == null) {
            return List.of();
        }
        assertEquals(plan.places().size(), world.commit(plan).placedCount());
        return plan.places().stream().map(Plan.Place::nodeId).toList();
    }

    private static Job job(int count, int amount, Constraint... constraints) {
        Task task = Task.of("t", "exec", new Resources(amount, amount, 0));
        return Job.batch("work", TaskGroup.of("g", count, task).withConstraints(List.of(constraints)));
    }

    private static Node inRack(String id, String rack, int amount) {
        return EngineWorld.node(id, amount).toBuilder()
                .meta(new TreeMap<>(Map.of("rack", rack)))
                .build();
    }
}
