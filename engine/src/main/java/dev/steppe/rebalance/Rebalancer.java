package dev.steppe.rebalance;

import dev.steppe.feasible.PluginChecks;
import dev.steppe.feasible.SubmissionRules;
import dev.steppe.fsm.JobReferences;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Topology;
import dev.steppe.model.placement.MovePlan;
import dev.steppe.model.placement.RebalanceGoal;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.planner.NodeAmounts;
import dev.steppe.planner.PlacementTrial;
import dev.steppe.rank.Scorer;
import dev.steppe.state.StateView;
import java.util.List;

/**
 * Plans moves on a view, and changes nothing; see {@code engine/docs/operate/rebalancing.md}. Immutable, any thread.
 *
 * <p>Each move is checked against the state after the earlier moves.
 */
public record Rebalancer(List<Scorer> scorers, PluginChecks checks) {
    /**
     * At most {@code movesMax} moves towards the goal. Equal views give equal plans.
     *
     * @throws IllegalArgumentException if the goal names an unknown amount or an invalid job, or the number is negative
     */
    public MovePlan plan(StateView view, RebalanceGoal goal, int movesMax) {
        if (movesMax < 0) {
            throw new IllegalArgumentException("the greatest number of moves is " + movesMax + "; give 0 or more");
        }
        MoveDraft draft = new MoveDraft(view, new PlacementTrial(view, scorers, checks), movesMax);
        return switch (goal.kind()) {
            case EVEN -> new EvenSearch(draft, goal.measure()).plan();
            case COMPACT -> CompactSearch.plan(draft);
            case REPAIR -> new RepairSearch(draft, checks.seeNeighbours()).plan();
            case ROOM -> new RoomSearch(draft, versionOf(goal.job().orElseThrow(), view)).plan();
        };
    }

    private static JobVersion versionOf(Job job, StateView view) {
        JobVersion current = view.job(job.key());
        String violation = job.type().isOnEveryNode()
                ? "it runs on every node; let it preempt instead"
                : SubmissionRules.refusal(job, current == null ? null : current.spec());
        if (violation.isEmpty()
                && Topology.of(job).isRequired()
                && !view.cursorOfJob(job.key()).hasLive(row -> true)) {
            violation = "it requires a topology, and no member runs yet; let it reserve or preempt instead";
        }
        Refusal unknown = violation.isEmpty() ? JobReferences.check(view, job) : null;
        if (!violation.isEmpty() || unknown != null) {
            throw new IllegalArgumentException("no room can be made for job " + job.key() + ": "
                    + (unknown == null ? violation : unknown.message()));
        }
        if (current != null) {
            return current.spec().equals(job)
                    ? current
                    : current.toBuilder()
                            .spec(job)
                            .version(current.version() + 1)
                            .build();
        }
        long index = view.index() + 1;
        return new JobVersion(job, 0, 0, 0, false, false, 0, new JobVersion.Indexes(index, index, index, 0));
    }

    /** The sum of the parts, each at most 1, that {@code amounts} has of the positive amounts of {@code whole}. */
    static double partOf(NodeAmounts amounts, NodeAmounts whole) {
        double sum = 0;
        for (String dimension : NodeAmounts.dimensionsOf(List.of(whole))) {
            long all = whole.get(dimension);
            sum += all <= 0 ? 0 : Math.min(1, (double) amounts.get(dimension) / all);
        }
        return sum;
    }
}
