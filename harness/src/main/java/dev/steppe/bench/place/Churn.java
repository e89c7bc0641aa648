package dev.steppe.bench.place;

import dev.steppe.applier.PlanAnswer;
import dev.steppe.model.job.Job;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Plan;
import dev.steppe.planner.Planner;
import dev.steppe.planner.PlannerConfig;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * A region with constant load: as many random allocations end as are placed. Each planner plans one job on the same
 * view, and the plans are committed in order. Records the evaluations with their views, so that they can be planned
 * again without committing anything. Allocations that find no node, as happens in small fleets, stay unplaced. Owned by
 * one thread.
 */
public final class Churn {
    /** Rounds in a row that place nothing, after which the fleet counts as full. */
    private static final int EMPTY_ROUNDS_MAX = 200;

    private final PlannedRegion region;
    private final SplittableRandom random;
    private final List<Planner> planners = new ArrayList<>();
    private final List<Allocation> live = new ArrayList<>();
    private long liveMemoryMb;
    private long requestedCount;
    private long refusedCount;
    private long rejectedPlanCount;
    private int emptyRoundCount;

    /** An evaluation and the view to plan it on. */
    public record Step(Evaluation evaluation, StateView view) {
        /** The job of the evaluation. */
        public Job job() {
            return Objects.requireNonNull(view.job(evaluation.job())).spec();
        }
    }

    /** A fleet of {@code nodeCount} nodes with {@code loadPercent} of its memory allocated by {@code work}. */
    public Churn(long seed, int nodeCount, int loadPercent, int plannerCount, MixedWork work) {
        this(seed, new PlannedRegion(MixedWork.nodes(seed, nodeCount)), loadPercent, plannerCount, work);
    }

    /** The fleet of {@code region}, on which nothing runs yet. */
    public Churn(long seed, PlannedRegion region, int loadPercent, int plannerCount, MixedWork work) {
        random = new SplittableRandom(seed);
        this.region = region;
        for (int i = 0; i < plannerCount; i++) {
            planners.add(new Planner(PlannerConfig.DEFAULT.at(i, plannerCount)));
        }
        long wantedMb = MixedWork.memoryMb(region.view()) / 100 * loadPercent;
        while (liveMemoryMb < wantedMb) {
            round(work);
        }
    }

    /** Each planner places {@code stepCount} jobs while as many allocations end; returns all steps. */
    public List<Step> steps(MixedWork work, int stepCount) {
        List<Step> steps = new ArrayList<>(stepCount * planners.size());
        while (steps.size() < stepCount * planners.size()) {
            steps.addAll(replaceSome(work));
        }
        return List.copyOf(steps.subList(0, stepCount * planners.size()));
    }

    /** Each planner places one job while as many allocations end; returns the steps that had a plan. */
    public List<Step> replaceSome(MixedWork work) {
        endSome(Math.min(live.size(), work.jobSize() * planners.size()));
        return round(work);
    }

    /** The region after the last step. */
    public PlannedRegion region() {
        return region;
    }

    /** The number of running allocations. */
    public int liveCount() {
        return live.size();
    }

    /** The number of plans that were rejected wholly or in part. */
    public long rejectedPlanCount() {
        return rejectedPlanCount;
    }

    /** How many nodes the planners have looked at. */
    public long visitedNodeCount() {
        return planners.stream().mapToLong(Planner::visitedNodeCount).sum();
    }

    /** The share of planned rows that were rejected since the last call. */
    public double takeConflicts() {
        double conflicts = (double) refusedCount / requestedCount;
        refusedCount = 0;
        requestedCount = 0;
        return conflicts;
    }

    private List<Step> round(MixedWork work) {
        List<Job> jobs = new ArrayList<>();
        planners.forEach(planner -> jobs.add(work.next()));
        List<Step> submitted = region.submit(jobs);
        List<Integer> planned = new ArrayList<>();
        List<Plan> plans = new ArrayList<>();
        for (int i = 0; i < submitted.size(); i++) {
            Plan plan = plan(i, submitted.get(i));
            if (plan != null) {
                planned.add(i);
                plans.add(plan);
            }
        }
        emptyRoundCount = plans.isEmpty() ? emptyRoundCount + 1 : 0;
        if (emptyRoundCount == EMPTY_ROUNDS_MAX) {
            throw new IllegalStateException("no job fits the fleet of "
                    + region.view().nodes().nodeCount() + " nodes before it has its load: use more nodes");
        }
        List<PlanAnswer> responses = plans.isEmpty() ? List.of() : region.commit(plans);
        List<Step> steps = new ArrayList<>();
        for (int i = 0; i < plans.size(); i++) {
            Step step = submitted.get(planned.get(i));
            retry(planned.get(i), step.evaluation(), responses.get(i), work.jobSize());
            note(step.evaluation());
            steps.add(step);
        }
        return steps;
    }

    /** Plans again until a plan is committed as a whole, or no node is left. */
    private void retry(int planner, Evaluation evaluation, PlanAnswer first, int jobSize) {
        PlanAnswer response = first;
        while (!(response instanceof PlanAnswer.Committed)) {
            rejectedPlanCount++;
            refusedCount += response instanceof PlanAnswer.Partial some ? some.refusedCount() : jobSize;
            Plan plan = plan(planner, new Step(evaluation, region.view()));
            if (plan == null) {
                return;
            }
            response = region.commit(List.of(plan)).get(0);
        }
    }

    private @Nullable Plan plan(int planner, Step step) {
        Plan plan =
                planners.get(planner).attempt(step.evaluation(), step.view()).plan();
        requestedCount += plan == null ? 0 : plan.places().size();
        return plan;
    }

    private void note(Evaluation answered) {
        for (Allocation allocation : region.view().allocationsOfJob(answered.job())) {
            live.add(allocation);
            liveMemoryMb += allocation.resources().memoryMb();
        }
    }

    private void endSome(int count) {
        List<Allocation> ended = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            int place = random.nextInt(live.size());
            Allocation last = live.remove(live.size() - 1);
            ended.add(place == live.size() ? last : live.set(place, last));
            liveMemoryMb -= ended.get(i).resources().memoryMb();
        }
        region.complete(ended);
    }
}
