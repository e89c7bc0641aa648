package dev.steppe.planner;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.steppe.command.Command;
import dev.steppe.command.Command.ConcludeEvaluations.Conclusion;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobType;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.placement.Waiting;
import dev.steppe.model.retention.Cutoffs;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The plans of a system job whose allocation has crashed depend on no row that may be collected. */
final class SystemJobCollectionTest {
    private static final Job AGENT = SteppedFleet.batch("agent", 50, 1, 1).withType(JobType.SYSTEM);

    private final EngineWorld world = new EngineWorld();
    private final Planner planner = new Planner(PlannerConfig.DEFAULT);

    @BeforeEach
    void crash() {
        world.nodes(EngineWorld.node("n", 4_000));
        world.commit(planOf(world.submit(AGENT)));
        world.report(world.live(AGENT.key()).get(0), ClientStatus.FAILED, Health.UNKNOWN);
    }

    @Test
    void keepsOnlyTheLatestRequestToTryAgain() {
        List<Long> requestIds = List.of(request().id(), request().id());
        List<Conclusion> conclusions = requestIds.stream()
                .map(id -> new Conclusion(id, Evaluation.Status.COMPLETE, 0, List.of(), Waiting.NONE))
                .toList();
        world.apply(new Command.ConcludeEvaluations(EngineWorld.TERM, conclusions));

        long index = world.view().index();
        Cutoffs all = new Cutoffs(index, index, index, index, index);
        world.apply(new Command.Collect(all, List.of(), List.of(), requestIds, List.of(), List.of()));

        assertNull(world.view().evaluation(requestIds.get(0)));
        assertNotNull(world.view().evaluation(requestIds.get(1)));
        assertEquals(1, planOf(world.requestEvaluation(AGENT.key())).places().size());
    }

    @Test
    void linksNothingToAnAllocationWhoseReplacementCannotStart() {
        world.commit(planOf(request()));
        world.apply(new Command.PurgeJob(AGENT.key(), 0));

        Plan plan = planOf(world.submit(AGENT));

        assertEquals(1, plan.stops().size(), "the client cannot read the purged job");
        assertNull(plan.places().get(0).previous());
    }

    private Evaluation request() {
        world.apply(new Command.EvaluateJob(AGENT.key(), false));
        return world.evaluation(Evaluation.idAt(world.view().index(), 0));
    }

    private Plan planOf(Evaluation evaluation) {
        return Objects.requireNonNull(planner.attempt(evaluation, world.view()).plan());
    }
}
