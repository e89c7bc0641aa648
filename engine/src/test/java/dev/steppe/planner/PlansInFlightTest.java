package dev.steppe.planner;

import static dev.steppe.reconcile.JobFixture.group;
import static dev.steppe.reconcile.JobFixture.job;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.command.Command;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Plan;
import dev.steppe.planner.EvaluationRun.PlanOutcome;
import dev.steppe.planner.EvaluationRun.Step;
import dev.steppe.state.StateView;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A planner that continues before its last plan is committed. Each allocation takes half of a node. */
final class PlansInFlightTest {
    private static final Job FIRST = job("first", group("web", 1, Update.NONE, "a"));
    private static final Job SECOND = job("second", group("web", 1, Update.NONE, "a"));
    private static final Job THIRD = job("third", group("web", 1, Update.NONE, "a"));

    private final EngineWorld world = new EngineWorld();
    private final Planner planner = new Planner(PlannerConfig.DEFAULT);

    private EvaluationRun run(Job job) {
        return EvaluationRun.pipelined(planner, world.submit(job), 0);
    }

    private static Plan submitted(Step step) {
        return assertInstanceOf(Step.Submit.class, step).plan();
    }

    private void commit(EvaluationRun run, Plan plan) {
        assertEquals("", world.commit(plan).refusal());
        assertInstanceOf(
                Step.Conclude.class, run.answered(PlanOutcome.FULL, world.view().index()));
    }

    @Test
    void avoidsCapacityOfPlansInFlight() {
        world.nodes(EngineWorld.node("n1", 1_000), EngineWorld.node("n2", 1_000));
        EvaluationRun first = run(FIRST);
        EvaluationRun second = run(SECOND);
        EvaluationRun third = run(THIRD);
        StateView view = world.view();
        Plan left = submitted(first.plan(view));
        Plan right = submitted(second.plan(view));
        Plan three = submitted(third.plan(view));
        assertEquals(nodeOf(left), nodeOf(right), "fills the first node");
        assertTrue(!nodeOf(three).equals(nodeOf(left)), "and goes on with the next");
        commit(first, left);
        commit(second, right);
        commit(third, three);
    }

    private static String nodeOf(Plan plan) {
        return plan.places().get(0).nodeId();
    }

    @Test
    void reportsMissingCapacityOnlyAfterItsPlansAreVisible() {
        world.nodes(EngineWorld.node("n1", 1_000));
        EvaluationRun first = run(FIRST);
        EvaluationRun second = run(SECOND);
        EvaluationRun third = run(THIRD);
        StateView view = world.view();
        Plan left = submitted(first.plan(view));
        Plan right = submitted(second.plan(view));
        assertInstanceOf(Step.Await.class, third.plan(view));
        assertInstanceOf(Step.Await.class, third.plan(view), "as long as one of them may be refused");
        commit(first, left);
        assertInstanceOf(Step.Await.class, third.plan(world.view()));
        commit(second, right);
        Step.Conclude end = assertInstanceOf(Step.Conclude.class, third.plan(world.view()));
        assertEquals(1, end.failures().get(0).unplacedCount());
    }

    @Test
    void reusesCapacityOfARefusedPlan() {
        world.nodes(EngineWorld.node("n1", 500));
        EvaluationRun first = run(FIRST);
        EvaluationRun second = run(SECOND);
        StateView view = world.view();
        submitted(first.plan(view));
        assertInstanceOf(Step.Await.class, second.plan(view));
        first.answered(PlanOutcome.REFUSED, 0);
        submitted(second.plan(view));
        assertInstanceOf(Step.Await.class, first.plan(view), "the other one uses the capacity now");
        second.abandoned();
        submitted(first.plan(view));
    }

    /**
     * Only the deployment of its plan was accepted, and the planner saw a view without the allocation before the
     * outcome.
     */
    @Test
    void reusesCapacityOfARefusedRow() {
        world.nodes(EngineWorld.node("n1", 500));
        EvaluationRun third = run(job("third", group("web", 1, new Update(1, 10_000, 300_000, 600_000, false), "a")));
        commit(third, submitted(third.plan(world.view())));
        world.heal(THIRD.key());
        EvaluationRun ending = EvaluationRun.pipelined(planner, world.requestEvaluation(THIRD.key()), 0);
        world.nodes(EngineWorld.node("n2", 500));
        EvaluationRun first = run(FIRST);
        EvaluationRun second = run(SECOND);
        StateView view = world.view();
        submitted(first.plan(view));
        assertEquals(List.of(), submitted(ending.plan(view)).places(), "it only ends a deployment");
        first.answered(PlanOutcome.PARTIAL, view.index());
        assertEquals("n2", nodeOf(submitted(second.plan(view))));
    }

    @Test
    void preemptsOnlyCommittedAllocations() {
        allowPreemption();
        world.nodes(EngineWorld.node("n1", 1_000));
        EvaluationRun first = run(job("first", group("web", 2, Update.NONE, "a")));
        EvaluationRun second =
                run(job("important", group("web", 3, Update.NONE, "a")).withPriority(90));
        StateView view = world.view();
        Plan plan = submitted(first.plan(view));
        assertInstanceOf(Step.Await.class, second.plan(view));
        commit(first, plan);
        assertEquals(2, submitted(second.plan(world.view())).evictions().size());
    }

    @Test
    void systemJobEvictsAGangOnlyOnceItIsCommitted() {
        world.nodes(EngineWorld.node("n1", 1_000));
        EvaluationRun first = run(job("gang", group("web", 2, Update.NONE, "a")).withAllAtOnce(true));
        EvaluationRun second = run(job("agent", group("web", 1, Update.NONE, "a"))
                .withType(JobType.SYSTEM)
                .withPriority(90));
        StateView view = world.view();
        Plan plan = submitted(first.plan(view));
        assertInstanceOf(Step.Await.class, second.plan(view));
        commit(first, plan);
        assertEquals(2, submitted(second.plan(world.view())).evictions().size());
    }

    @Test
    void stopsAJobWhilePlansAreInFlight() {
        world.nodes(EngineWorld.node("n1", 2_000));
        place(FIRST);
        EvaluationRun stopping = stop(FIRST);
        submitted(run(SECOND).plan(world.view()));

        assertEquals(1, submitted(stopping.plan(world.view())).stops().size());
    }

    private void place(Job job) {
        EvaluationRun run = run(job);
        commit(run, submitted(run.plan(world.view())));
    }

    private EvaluationRun stop(Job job) {
        world.apply(new Command.StopJob(job.key()));
        return EvaluationRun.pipelined(planner, world.requestEvaluation(job.key()), 0);
    }

    private void allowPreemption() {
        world.apply(new Command.SetSchedulerConfig(new SchedulerConfig(
                SchedulerConfig.Algorithm.BINPACK,
                new SchedulerConfig.Preemption(true, true, true, true),
                false,
                false,
                false)));
    }

    @ParameterizedTest
    @CsvSource({"false, false", "true, false", "true, true"})
    void neitherFailsNorEvictsForCapacityThatAStopInFlightFrees(boolean mayPreempt, boolean isPurged) {
        if (mayPreempt) {
            allowPreemption();
        }
        world.nodes(EngineWorld.node("n1", 1_000));
        place(SECOND.withPriority(10));
        place(FIRST);
        EvaluationRun stopping = stop(FIRST);
        if (isPurged) {
            world.apply(new Command.PurgeJob(FIRST.key(), 0));
        }
        Plan stop = submitted(stopping.plan(world.view()));
        EvaluationRun third = run(THIRD.withPriority(90));
        assertInstanceOf(Step.Await.class, third.plan(world.view()));
        assertFalse(third.mayBePassedBy(world.submit(job("later", group("web", 1, Update.NONE, "a"))), world.view()));

        commit(stopping, stop);

        assertEquals(List.of(), submitted(third.plan(world.view())).evictions());
    }

    @Test
    void stopsNothingWhileAnEvictionIsInFlight() {
        allowPreemption();
        world.nodes(EngineWorld.node("n1", 500));
        place(FIRST);
        assertEquals(
                1,
                submitted(run(SECOND.withPriority(90)).plan(world.view()))
                        .evictions()
                        .size());

        assertInstanceOf(Step.Await.class, stop(FIRST).plan(world.view()));
    }

    @Test
    void replacesAnAllocationThatCannotStayOnlyWithoutPlansInFlight() {
        world.nodes(EngineWorld.node("n1", 2_000));
        place(FIRST);
        world.nodes(EngineWorld.node("n2", 2_000));
        EvaluationRun second = run(SECOND);
        Plan plan = submitted(second.plan(world.view()));
        EvaluationRun moving = run(FIRST.withConstraints(List.of(new Constraint("${node.unique.id}", "=", "n2"))));
        assertInstanceOf(Step.Await.class, moving.plan(world.view()));

        commit(second, plan);

        assertEquals("n2", nodeOf(submitted(moving.plan(world.view()))));
    }

    @ParameterizedTest
    @CsvSource({
        // free slots, preemption, pool and priority of the later job
        "0, false, default, 50, true",
        "1, false, default, 50, false",
        "0, true,  default, 50, false",
        "1, false, default, 51, true",
        "1, false, other,   50, true",
        "1, false, all,     50, false"
    })
    void letsOnlyJobsPassThatTakeNothingFromAWaitingOne(
            int freeCount, boolean mayPreempt, String pool, int priority, boolean passes) {
        if (mayPreempt) {
            allowPreemption();
        }
        world.nodes(EngineWorld.node("n1", 500 + 500 * freeCount));
        submitted(run(FIRST).plan(world.view()));
        Evaluation later = world.submit(THIRD.withNodePool(pool).withPriority(priority));
        EvaluationRun large = run(job("large", group("web", 2, Update.NONE, "a")));
        assertInstanceOf(Step.Await.class, large.plan(world.view()));

        assertEquals(passes, large.mayBePassedBy(later, world.view()));
        assertTrue(large.mayBePassedBy(stop(THIRD).evaluation(), world.view()));
    }

    @Test
    void choosesAnotherNodeIfAnotherPlannerTookTheCapacity() {
        world.nodes(EngineWorld.node("n1", 500), EngineWorld.node("n2", 500));
        EvaluationRun first = run(FIRST);
        EvaluationRun second = EvaluationRun.pipelined(new Planner(PlannerConfig.DEFAULT), world.submit(SECOND), 0);
        submitted(first.plan(world.view()));
        commit(second, submitted(second.plan(world.view())));
        EvaluationRun third = run(THIRD);
        assertEquals(List.of("n2"), List.of(nodeOf(submitted(third.plan(world.view())))));
    }
}
