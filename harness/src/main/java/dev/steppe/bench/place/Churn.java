package dev.steppe.bench.place;

import dev.steppe.applier.PlanAnswer;
import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Resources;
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
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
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

    private final CommandWriter writer;
    private final SplittableRandom random;
    private final List<Planner> planners = new ArrayList<>();
    private final List<Allocation> live = new ArrayList<>();
    private long placedCpuMhz;
    private long placedMemoryMb;
    private long requestedCount;
    private long refusedCount;
    private long rejectedPlanCount;

    /** An evaluation and the view to plan it on. */
    public record Step(Evaluation evaluation, StateView view) {
        /** The job of the evaluation. */
        public Job job() {
            return Objects.requireNonNull(view.job(evaluation.job())).spec();
        }

        /** The resources of an allocation of the job's first group. */
        public Resources demand() {
            return job().groups().get(0).resources();
        }
    }

    /**
     * Fills an empty region without planners with {@code work}, until {@code loadPercent} of its memory or CPU is used.
     */
    public Churn(long seed, CommandWriter writer, int loadPercent, int plannerCount, Supplier<Job> work) {
        random = new SplittableRandom(seed);
        this.writer = writer;
        for (int i = 0; i < plannerCount; i++) {
            planners.add(new Planner(PlannerConfig.DEFAULT.at(i, plannerCount)));
        }
        BestFitLoop.Columns nodes = FleetColumns.of(writer.view());
        long wantedMhz = IntStream.of(nodes.capacityCpu).asLongStream().sum() / 100 * loadPercent;
        long wantedMb = IntStream.of(nodes.capacityMemory).asLongStream().sum() / 100 * loadPercent;
        for (int emptyCount = 0; placedMemoryMb < wantedMb && placedCpuMhz < wantedMhz; ) {
            emptyCount = round(nextJobs(work)).isEmpty() ? emptyCount + 1 : 0;
            if (emptyCount == EMPTY_ROUNDS_MAX) {
                throw new IllegalStateException("no job fits the fleet of " + nodes.capacityCpu.length
                        + " nodes before it has its load: use more nodes");
            }
        }
    }

    /** Each planner places {@code stepCount} jobs while as many allocations end; returns all steps. */
    public List<Step> steps(Supplier<Job> work, int stepCount) {
        List<Step> steps = new ArrayList<>(stepCount * planners.size());
        while (steps.size() < stepCount * planners.size()) {
            steps.addAll(replaceSome(work));
        }
        return List.copyOf(steps.subList(0, stepCount * planners.size()));
    }

    /** Each planner places one job while as many allocations end; returns the steps that had a plan. */
    public List<Step> replaceSome(Supplier<Job> work) {
        List<Job> jobs = nextJobs(work);
        endSome(Math.min(live.size(), jobs.stream().mapToInt(Job::totalCount).sum()));
        return round(jobs);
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

    private List<Job> nextJobs(Supplier<Job> work) {
        return Stream.generate(work).limit(planners.size()).toList();
    }

    /** A periodic job has no evaluation, and so no step. */
    private List<Step> submit(List<Job> jobs) {
        List<Step> steps = new ArrayList<>();
        for (CommandOutcome outcome : writer.write(jobs.stream()
                .map(job -> new Command.Submit(job, Command.ANY_INDEX, 0))
                .toList())) {
            Evaluation evaluation = writer.view().evaluation(((CommandOutcome.JobRegistered) outcome).evalId());
            if (evaluation != null) {
                steps.add(new Step(evaluation, writer.view()));
            }
        }
        return steps;
    }

    private List<Step> round(List<Job> jobs) {
        List<Step> submitted = submit(jobs);
        List<Integer> planned = new ArrayList<>();
        List<Plan> plans = new ArrayList<>();
        for (int i = 0; i < submitted.size(); i++) {
            Plan plan = plan(i, submitted.get(i));
            if (plan != null) {
                planned.add(i);
                plans.add(plan);
            }
        }
        List<PlanAnswer> responses =
                plans.isEmpty() ? List.of() : writer.region().commit(plans);
        List<Step> steps = new ArrayList<>();
        for (int i = 0; i < plans.size(); i++) {
            Step step = submitted.get(planned.get(i));
            retry(
                    planned.get(i),
                    step.evaluation(),
                    responses.get(i),
                    step.job().totalCount());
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
            Plan plan = plan(planner, new Step(evaluation, writer.view()));
            if (plan == null) {
                return;
            }
            response = writer.region().commit(List.of(plan)).get(0);
        }
    }

    private @Nullable Plan plan(int planner, Step step) {
        Plan plan =
                planners.get(planner).attempt(step.evaluation(), step.view()).plan();
        requestedCount += plan == null ? 0 : plan.places().size();
        return plan;
    }

    private void note(Evaluation answered) {
        for (Allocation allocation : writer.view().allocationsOfJob(answered.job())) {
            live.add(allocation);
            placedCpuMhz += allocation.resources().cpuMhz();
            placedMemoryMb += allocation.resources().memoryMb();
        }
    }

    private void endSome(int count) {
        List<Allocation> ended = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            int place = random.nextInt(live.size());
            Allocation last = live.remove(live.size() - 1);
            ended.add(place == live.size() ? last : live.set(place, last));
        }
        writer.write(CommandWriter.reports(ended, Allocation.ClientStatus.COMPLETE, Allocation.Health.UNKNOWN));
    }
}
