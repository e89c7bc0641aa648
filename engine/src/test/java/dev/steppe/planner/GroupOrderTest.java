package dev.steppe.planner;

import static dev.steppe.planner.PlannerFixture.node;
import static dev.steppe.planner.PlannerFixture.nodesOf;
import static dev.steppe.planner.PlannerFixture.onNode;
import static dev.steppe.planner.PlannerFixture.placesOf;
import static dev.steppe.planner.PlannerFixture.planOf;
import static dev.steppe.planner.PlannerFixture.withTask;
import static dev.steppe.planner.SteppedFleet.gang;
import static dev.steppe.planner.SteppedFleet.gpus;
import static dev.steppe.planner.SteppedFleet.group;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.steppe.keyvalue.RegionLimits;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.quota.QuotaLimit;
import java.util.List;
import org.junit.jupiter.api.Test;

/** In which order, and with how many tries, the groups of a gang are placed. */
final class GroupOrderTest {
    /** Fits on two nodes of eight cores only if both large allocations share a node. */
    private static final Job TIGHT = gang(Job.batch("gang", group("small", 5, 2), group("large", 2, 3)));

    private final PlannerFixture region = new PlannerFixture();

    private static List<String> groupsOf(PlanAttempt attempt) {
        return planOf(attempt).places().stream().map(Plan.Place::group).toList();
    }

    @Test
    void theGroupWithTheFewestNodesGoesFirstAndThenTheLargest() {
        region.nodes(16, 16);
        TaskGroup bound = group("bound", 1, 1).withConstraints(onNode("=", "n1"));
        Job job = Job.batch("gang", group("small", 1, 2), group("large", 1, 3), bound);

        assertEquals(List.of("small", "large", "bound"), groupsOf(region.attempt(job)));
        assertEquals(List.of("bound", "large", "small"), groupsOf(region.attempt(gang(job))));
    }

    @Test
    void replacementsGoBeforeNewAllocations() {
        region.nodes(16);
        region.run(gang(Job.of("gang", group("small", 1, 2))));

        assertEquals(
                List.of("small", "large"),
                groupsOf(region.attempt(gang(Job.of("gang", group("large", 1, 3), group("small", 1, 1))))));
    }

    @Test
    void aGroupWithoutANodeGoesFirstInAnotherTry() {
        region.nodes(4, 8, 1, 1);
        TaskGroup few = group("few", 1, 4).withConstraints(onNode("<", "n2"));
        TaskGroup many = group("many", 1, 4).withConstraints(onNode("!=", "n1"));
        Evaluation evaluation = region.world.submit(gang(Job.batch("gang", few, many)));

        assertEquals(
                List.of("many0 n0", "few0 n1"), placesOf(EngineWorld.attemptWithoutPacking(evaluation, region.view())));
    }

    @Test
    void theLastTryPacksTheGroupsAndKeepsTheirNames() {
        region.nodes(8, 8);
        Evaluation evaluation = region.world.submit(TIGHT);
        PlanAttempt attempt = region.planner.attempt(evaluation, region.view());

        assertNull(EngineWorld.attemptWithoutPacking(evaluation, region.view()).plan());
        assertEquals(
                List.of("large0 n0", "large1 n0", "small0 n0", "small1 n1", "small2 n1", "small3 n1", "small4 n1"),
                placesOf(attempt).stream().sorted().toList());
        region.commit(attempt);
    }

    @Test
    void aPackingCountsDevices() {
        region.world.nodes(node("n0", 64, 8), node("n1", 64, 8));
        TaskGroup large = gpus(Job.of("a", group("large", 2, 1)), 3, 0).groups().get(0);
        TaskGroup small = gpus(Job.of("b", group("small", 5, 1)), 2, 0).groups().get(0);

        assertEquals(
                7,
                nodesOf(region.attempt(gang(Job.batch("gang", large, small)))).size());
    }

    @Test
    void aPackingKeepsDistinctHostsApart() {
        region.nodes(9, 9);
        Constraint distinct = new Constraint("", Constraint.Operator.DISTINCT_HOSTS, "true");
        TaskGroup apart = group("apart", 2, 1).withConstraints(List.of(distinct));
        PlanAttempt attempt =
                region.attempt(gang(Job.batch("gang", apart, group("large", 2, 3), group("small", 5, 2))));

        assertEquals(9, nodesOf(attempt).size());
        region.commit(attempt);
    }

    @Test
    void aPackingThatFailsReportsTheReasonsOfAllNodes() {
        Equipment threeSlots = Equipment.PLAIN.toBuilder().allocationsMax(3).build();
        for (String id : List.of("n0", "n1")) {
            region.world.nodes(node(id, 8).toBuilder().equipment(threeSlots).build());
        }
        PlanAttempt attempt = region.attempt(TIGHT);

        assertNull(attempt.plan());
        assertEquals("", attempt.waiting().nodeId());
        assertEquals(2, attempt.failures().get(0).nodesExhausted());
    }

    @Test
    void eachTryBeginsWithTheWholeQuotaAndAllLimits() {
        region.nodes(8, 8);
        region.quota(QuotaLimit.of(16_000, 0));
        region.write(RegionLimits.put("seats", 7));

        assertEquals(
                7,
                nodesOf(region.attempt(withTask(TIGHT, task -> task.withLimit("seats", 1))))
                        .size());
    }
}
