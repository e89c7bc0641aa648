package dev.steppe.planner;

import static dev.steppe.planner.SteppedFleet.batch;
import static dev.steppe.planner.SteppedFleet.each;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.base.OperatingFault;
import dev.steppe.command.Command;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.History;
import dev.steppe.model.rollout.StatusReason;
import dev.steppe.reconcile.JobFixture;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** An update that found no room goes on after each event that lets it, without the leader's sweep. */
final class HeldUpdateTest {
    private final SteppedFleet fleet = new SteppedFleet(1);

    HeldUpdateTest() throws OperatingFault {}

    @AfterEach
    void close() {
        fleet.close();
    }

    @Test
    void passesOverAnAllocationWhoseNodeCloses() {
        fleet.nodes(1, 2, 0);
        fleet.submit(web(2, 2));
        fleet.nodes(1, 4, 0);
        fleet.submit(web(2, 3));
        assertEquals(List.of(0L, 0L), versions(), "the first allocation can grow on no node");

        fleet.write(new Command.SetEligibility(List.of("n0"), NodeRow.Eligibility.INELIGIBLE));

        assertEquals(List.of(0L, 1L), versions());
    }

    @ParameterizedTest
    @EnumSource(
            value = JobType.class,
            names = {"SYSTEM", "BATCH"})
    void isEvaluatedWhenAnOutdatedAllocationCompletes(JobType type) {
        fleet.nodes(1, 2, 0);
        Job job = batch("web", 50, 1, 2).withType(type);
        fleet.submit(job);
        fleet.submit(batch("web", 50, 1, 3).withType(type));
        assertEquals(List.of(0L), versions());

        fleet.beforePlanning(() -> {
            fleet.end(fleet.live("web").get(0), ClientStatus.COMPLETE);

            assertTrue(fleet.view().evaluationsOfJob(job.key()).stream()
                    .anyMatch(evaluation -> evaluation.status() == Evaluation.Status.PENDING));
        });
    }

    @Test
    void plansAgainWhenAStopMakesRoomForAnUpdateInPlace() {
        fleet.nodes(1, 8, 0);
        fleet.submit(web(2, 1));
        Job apart = web(2, 1).withConstraints(List.of(new Constraint("", Constraint.Operator.DISTINCT_HOSTS, "true")));
        fleet.submit(apart);
        fleet.view()
                .forEachOpenDeployment(
                        open -> fleet.write(new Command.FailDeployment(open.id(), StatusReason.OPERATOR, "")));
        assertEquals(List.of(0L, 0L), versions());
        Allocation sibling = fleet.live("web").get(1);
        History.Transition migrate = new History.Transition(true, false, false, false);

        fleet.beforePlanning(() -> {
            fleet.write(new Command.MarkAllocations(List.of(sibling.id()), migrate, Evaluation.Trigger.ALLOC_STOP));

            List<Evaluation> evaluations = fleet.view().evaluationsOfJob(apart.key());
            Evaluation last = evaluations.get(evaluations.size() - 1);
            assertTrue(new Planner(PlannerConfig.DEFAULT)
                    .attempt(last, fleet.view())
                    .hasMore());
        });

        assertEquals(List.of(1L), versions());
    }

    private static Job web(int count, int cores) {
        Update oneByOne = JobFixture.rolling(1);
        return each(batch("web", 50, count, cores).withType(JobType.SERVICE), group -> group.withUpdate(oneByOne));
    }

    private List<Long> versions() {
        return fleet.live("web").stream().map(row -> row.origin().jobVersion()).toList();
    }
}
