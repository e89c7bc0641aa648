package dev.steppe.planner;

import static dev.steppe.reconcile.JobFixture.group;
import static dev.steppe.reconcile.JobFixture.job;
import static dev.steppe.reconcile.JobFixture.rolling;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Waiting;
import dev.steppe.planner.EvaluationRun.PlanOutcome;
import dev.steppe.planner.EvaluationRun.Step;
import dev.steppe.rank.Shard;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class EvaluationRunTest {
    private static final Job WEB = job("web", group("web", 6, rolling(1), "a"));

    private final EngineWorld world = new EngineWorld();
    private final Planner planner = new Planner(PlannerConfig.DEFAULT);

    @Test
    void waitsForTheRequiredView() {
        world.nodes(EngineWorld.node("n1", 20_000));
        Evaluation evaluation = world.submit(WEB);
        EvaluationRun run = new EvaluationRun(planner, evaluation, 3);
        assertEquals(new Step.Await(3), run.plan(world.view()));
        world.requestEvaluation(WEB.key());
        assertInstanceOf(Step.Submit.class, run.plan(world.view()));
    }

    @Test
    void concludesAfterAFullCommit() {
        world.nodes(EngineWorld.node("n1", 20_000));
        EvaluationRun run = run(planner);
        assertInstanceOf(Step.Submit.class, run.plan(world.view()));
        Step end = run.answered(PlanOutcome.FULL, 9);
        assertEquals(new Step.Conclude(Evaluation.Status.COMPLETE, 2, List.of(), Waiting.NONE), end);
    }

    @Test
    void leavesABlockedEvaluationIfANodeIsMissing() {
        world.nodes(EngineWorld.node("n1", 1_000));
        EvaluationRun run = run(planner);
        assertInstanceOf(Step.Submit.class, run.plan(world.view()));
        Step.Conclude end = assertInstanceOf(Step.Conclude.class, run.answered(PlanOutcome.FULL, 9));
        assertEquals(Evaluation.Status.COMPLETE, end.status());
        assertEquals(Evaluation.Trigger.QUEUED_ALLOCS, end.waiting().trigger());
        assertEquals(500, end.waiting().blockage().least().cpuMhz());
        assertEquals(4, end.failures().get(0).unplacedCount());
    }

    @Test
    void concludesAtOnceIfNothingIsToDo() {
        EvaluationRun run = new EvaluationRun(planner, world.submit(job("none", group("web", 0, rolling(1), "a"))), 0);
        assertInstanceOf(Step.Conclude.class, run.plan(world.view()));
    }

    @Test
    void plansAgainOnANewerViewAfterARefusal() {
        world.nodes(EngineWorld.node("n1", 20_000));
        EvaluationRun run = run(planner);
        run.plan(world.view());
        assertEquals(new Step.Await(7), run.answered(PlanOutcome.PARTIAL, 7));
        assertEquals(new Step.Await(7), run.plan(world.view()));
    }

    @Test
    void continuesIfOnePlanWasNotEnough() {
        world.nodes(EngineWorld.node("n1", 20_000));
        EvaluationRun run = run(new Planner(new PlannerConfig(Shard.WHOLE, 4, 10)));
        for (int expected : new int[] {4, 2}) {
            Step.Submit submit = assertInstanceOf(Step.Submit.class, run.plan(world.view()));
            assertEquals(expected, submit.plan().places().size());
            assertEquals("", world.commit(submit.plan()).refusal());
            Step next = run.answered(PlanOutcome.FULL, world.view().index());
            assertEquals(expected == 4, next instanceof Step.Await);
        }
    }

    /** Case V06. */
    @Test
    void givesUpAfterFiveAttemptsWithoutProgress() {
        world.nodes(EngineWorld.node("n1", 20_000));
        EvaluationRun run = run(planner);
        for (int attempt = 1; attempt <= 4; attempt++) {
            run.plan(world.view());
            assertEquals(new Step.Await(0), run.answered(PlanOutcome.REFUSED, 0));
        }
        run.plan(world.view());
        assertEquals(new Step.Await(0), run.answered(PlanOutcome.PARTIAL, 0), "progress resets the number of attempts");
        for (int attempt = 1; attempt <= 4; attempt++) {
            run.plan(world.view());
            assertEquals(new Step.Await(0), run.answered(PlanOutcome.REFUSED, 0));
        }
        run.plan(world.view());
        assertEquals(
                new Step.Conclude(Evaluation.Status.FAILED, 2, List.of(), Waiting.FOR_CALM),
                run.answered(PlanOutcome.REFUSED, 0));
    }

    /** Case Y21. */
    @ParameterizedTest
    @CsvSource({"SERVICE,5", "BATCH,2", "SYSTEM,5", "SYSBATCH,2"})
    void limitsAttemptsByJobType(JobType type, int attemptCount) {
        world.nodes(EngineWorld.node("n1", 20_000));
        Job job = job("typed", group("web", 1, Update.NONE, "a")).withType(type);
        EvaluationRun run = new EvaluationRun(planner, world.submit(job), 0);
        for (int attempt = 1; attempt < attemptCount; attempt++) {
            assertInstanceOf(Step.Submit.class, run.plan(world.view()));
            assertEquals(new Step.Await(0), run.answered(PlanOutcome.REFUSED, 0));
        }
        assertInstanceOf(Step.Submit.class, run.plan(world.view()));
        assertEquals(
                new Step.Conclude(Evaluation.Status.FAILED, 2, List.of(), Waiting.FOR_CALM),
                run.answered(PlanOutcome.REFUSED, 0));
    }

    private EvaluationRun run(Planner with) {
        return new EvaluationRun(with, world.submit(WEB), 0);
    }
}
