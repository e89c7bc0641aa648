package dev.steppe.bench.place;

import dev.steppe.applier.PlanAnswer;
import dev.steppe.model.job.Job;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Plan;
import dev.steppe.planner.PlanAttempt;
import dev.steppe.planner.Planner;
import dev.steppe.planner.PlannerConfig;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;

/**
 * A region with constant load: as many random allocations end as are placed. Each planner plans one job on the same
 * view, and the plans are committed in order. Records the evaluations with their views, so that they can be planned
 * again without committing anything. Owned by one thread.
 */
public final class Churn {
    private final PlannedRegion region;
    private final SplittableRandom random;
    private final List<Planner> planners = new ArrayList<>();
    private final List<Allocation> live = new ArrayList<>();
    private long liveMemoryMb;
    private long requestedCount;
    private long refusedCount;
    private long rejectedPlanCount;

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
        for (int i = 0; i < stepCount; i++) {
            steps.addAll(replaceSome(work));
        }
        return steps;
    }

    /** Each planner places one job while as many allocations end. */
    public List<Step> replaceSome(MixedWork work) {
        endSome(work.jobSize() * planners.size());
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
        List<Step> steps = region.submit(jobs);
        List<Plan> plans = new ArrayList<>();
        for (int i = 0; i < steps.size(); i++) {
            plans.add(plan(i, steps.get(i)));
        }
        List<PlanAnswer> responses = region.commit(plans);
        for (int i = 0; i < steps.size(); i++) {
            PlanAnswer response = responses.get(i);
            while (!(response instanceof PlanAnswer.Committed)) {
                rejectedPlanCount++;
                refusedCount += response instanceof PlanAnswer.Partial some ? some.refusedCount() : work.jobSize();
                Step again = new Step(steps.get(i).evaluation(), region.view());
                response = region.commit(List.of(plan(i, again))).get(0);
            }
            note(steps.get(i).evaluation());
        }
        return steps;
    }

    private Plan plan(int planner, Step step) {
        PlanAttempt attempt = planners.get(planner).attempt(step.evaluation(), step.view());
        Plan plan = Objects.requireNonNull(attempt.plan(), () -> "no node found: " + attempt.failures());
        requestedCount += plan.places().size();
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
