package dev.steppe.place;

import dev.steppe.base.OperatingFault;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Plan;
import dev.steppe.place.world.World;
import dev.steppe.planner.Explanation;
import dev.steppe.planner.PlanAttempt;
import dev.steppe.planner.Planner;
import dev.steppe.planner.PlannerConfig;
import dev.steppe.rank.Shard;
import dev.steppe.state.StateView;
import java.util.List;

/** Answers the evaluation of a world as a region does, in a {@link ScratchRegion}. Stateless. */
public final class WorldPlanning {
    private static final int CONDITION_SETS_MAX = 1_024;

    private WorldPlanning() {}

    /**
     * What the evaluation changes, with a single plan of any size; {@code explains} adds the verdict of every node. An
     * operating fault if the world contradicts itself, so that a region would refuse the plan.
     */
    public static PlaceResult result(World world, boolean explains) throws OperatingFault {
        ScratchRegion region = new ScratchRegion(world);
        StateView before = region.view();
        Evaluation evaluation = region.evaluation();
        Planner planner = new Planner(new PlannerConfig(Shard.WHOLE, AllocationId.ROWS_MAX - 1, CONDITION_SETS_MAX));
        Explanation explanation = explains ? planner.explain(evaluation, before) : planner.account(evaluation, before);
        PlanAttempt attempt = explanation.attempt();
        Plan plan = attempt.plan() == null ? nothing(evaluation) : attempt.plan();
        if (!plan.isEmpty()) {
            region.commit(plan);
        }
        region.conclude(attempt.end());
        return new StateChanges(plan, before, region.view()).of(explanation);
    }

    private static Plan nothing(Evaluation evaluation) {
        return new Plan(
                evaluation.id(),
                evaluation.job(),
                new Plan.Basis(0, 0, 0, 0, 0),
                false,
                List.of(),
                List.of(),
                List.of(),
                Plan.DeploymentChange.NONE);
    }
}
