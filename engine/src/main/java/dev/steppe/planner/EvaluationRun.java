package dev.steppe.planner;

import dev.steppe.claim.Claims;
import dev.steppe.claim.QueuePosition;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.GroupFailure;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.placement.Waiting;
import dev.steppe.state.StateView;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The processing of one leased evaluation: plan, submit, and plan again on a newer view if parts of the plan were
 * refused; see {@code engine/docs/reference/evaluations.md}, Lost races. Owned by the planner agent that has the lease;
 * used once.
 *
 * <p>A state machine without side effects: the agent passes in views and the outcomes of plans, and executes the
 * returned {@link Step}. The run ends with {@link Step.Conclude}, as FAILED after too many consecutive attempts of
 * which nothing was committed.
 *
 * <p>A planner has one run at a time, or several {@link #pipelined} ones.
 */
public final class EvaluationRun {
    private final Planner planner;
    private final Evaluation evaluation;
    private final boolean isPipelined;
    private long waitIndex;
    private int refusedCount;
    private boolean waitsForPlansInFlight; // until a view contains all plans that the planner submitted
    private boolean foundNothingToTake; // in the last attempt, whose result was not sure
    private PlanAttempt attempt = PlanAttempt.nothing(0);

    /** The run of an evaluation that must not be planned on a view below {@code waitIndex}. */
    public EvaluationRun(Planner planner, Evaluation evaluation, long waitIndex) {
        this(planner, evaluation, waitIndex, false);
    }

    private EvaluationRun(Planner planner, Evaluation evaluation, long waitIndex, boolean isPipelined) {
        this.planner = planner;
        this.evaluation = evaluation;
        this.waitIndex = waitIndex;
        this.isPipelined = isPipelined;
    }

    /**
     * A run that may overlap with others of the same planner, which count its submitted plan as committed. Its plans
     * conclude the evaluation where they can; the step that follows is then only for the caller. If the run is not
     * completed, the caller must call {@link #abandoned}.
     */
    public static EvaluationRun pipelined(Planner planner, Evaluation evaluation, long waitIndex) {
        return new EvaluationRun(planner, evaluation, waitIndex, true);
    }

    /** The next action of the caller. */
    public sealed interface Step {
        /** Call {@link EvaluationRun#plan} with a view at or above {@code index}. */
        record Await(long index) implements Step {}

        /** Submit the plan, and call {@link EvaluationRun#answered} with its outcome. */
        record Submit(Plan plan) implements Step {}

        /**
         * Propose this conclusion; the run is over.
         *
         * @param snapshotIndex log index of the view on which the conclusion is based
         * @param waiting what the evaluation, or its successor, waits for from now on
         */
        record Conclude(
                Evaluation.Status status,
                long snapshotIndex,
                List<GroupFailure> failures,
                Waiting waiting,
                Shortfall shortfall)
                implements Step {
            /** A conclusion without a {@link Shortfall}. */
            public Conclude(
                    Evaluation.Status status, long snapshotIndex, List<GroupFailure> failures, Waiting waiting) {
                this(status, snapshotIndex, failures, waiting, Shortfall.NONE);
            }

            /** Takes an ordered copy. */
            public Conclude {
                failures = List.copyOf(failures);
            }
        }
    }

    /** The outcome of a plan. */
    public enum PlanOutcome {
        /** The whole plan was committed. */
        FULL,
        /** A part of the plan was committed. */
        PARTIAL,
        /** Nothing was committed. */
        REFUSED
    }

    /** The evaluation that is processed. */
    public Evaluation evaluation() {
        return evaluation;
    }

    /** Whether {@link #plan} accepts {@code view}. */
    public boolean isNewEnough(StateView view) {
        return view.index() >= waitIndex
                && !((waitsForPlansInFlight || planner.checks().seeNeighbours()) && planner.hasPlansInFlight(view));
    }

    /** Records that the awaited plans have their outcome, so the run may plan on top of later plans in flight. */
    public void stopWaiting() {
        waitsForPlansInFlight = false;
    }

    /**
     * Whether {@code later} may be planned while this run waits for plans in flight. It may unless it could take
     * capacity or quota that this job gets first. {@code view} must be the view of the last attempt.
     */
    public boolean mayBePassedBy(Evaluation later, StateView view) {
        JobVersion own = view.job(evaluation.job());
        JobVersion other = view.job(later.job());
        return foundNothingToTake
                || later.priority() > evaluation.priority()
                || own == null
                || own.stopped()
                || other == null
                || other.stopped()
                || !compete(own.spec(), other.spec(), view);
    }

    private static boolean compete(Job left, Job right, StateView view) {
        String quota = view.quotaOf(left.key().namespace());
        return left.nodePool().equals(right.nodePool())
                || left.nodePool().equals(Job.ALL_POOL)
                || right.nodePool().equals(Job.ALL_POOL)
                || (quota != null && quota.equals(view.quotaOf(right.key().namespace())))
                || (needsLimits(left) && needsLimits(right));
    }

    private static boolean needsLimits(Job job) {
        return job.groups().stream().anyMatch(group -> !group.limits().isEmpty());
    }

    /**
     * Plans on {@code view} plus the plans in flight, or returns the view to wait for. If the attempt is not
     * {@link PlanAttempt#isSure() sure}, the run waits until a view contains all submitted plans.
     */
    public Step plan(StateView view) {
        return plan(view, Claims.NONE, QueuePosition.LAST);
    }

    /**
     * Like {@link #plan(StateView)}, for a job at {@code position} of the queue, under the {@code claims} in that view.
     */
    public Step plan(StateView view, Claims claims, QueuePosition position) {
        if (!isNewEnough(view)) {
            return new Step.Await(waitIndex);
        }
        attempt = claims.isEmpty()
                ? planner.attempt(evaluation, view)
                : planner.attempt(evaluation, view, claims, position);
        waitsForPlansInFlight = !attempt.isSure();
        if (waitsForPlansInFlight) {
            foundNothingToTake = planner.foundNothingToTake();
            return new Step.Await(waitIndex);
        }
        if (isPipelined) {
            planner.submitted(attempt);
        }
        Plan plan = attempt.plan();
        if (plan == null) {
            return attempt.end();
        }
        if (!isPipelined) {
            return new Step.Submit(plan);
        }
        boolean concludes = attempt.isAllOfTheAnswer() && view.follows(ApplyRule.PLANS_CONCLUDE_EVALUATIONS);
        return new Step.Submit(concludes ? plan.concludingAt(attempt.snapshotIndex()) : plan);
    }

    /**
     * The conclusion if planning on {@code view} threw {@code cause} and a retry is pointless; null if there is nothing
     * to report.
     */
    public Step.@Nullable Conclude failed(StateView view, Throwable cause) {
        return FaultReport.of(evaluation, view, cause);
    }

    /** Ends the run if the last plan was not submitted or its outcome will never be known. */
    public void abandoned() {
        planner.withdrawn(evaluation);
    }

    /**
     * Handles the outcome of the last submitted plan.
     *
     * @param index log index of the entry with the plan, or of the view on which it was refused; the next attempt must
     *     see it
     */
    public Step answered(PlanOutcome outcome, long index) {
        waitIndex = Math.max(waitIndex, index);
        if (outcome == PlanOutcome.REFUSED) {
            planner.withdrawn(evaluation);
        } else {
            planner.committed(evaluation, index);
        }
        refusedCount = outcome == PlanOutcome.REFUSED ? refusedCount + 1 : 0;
        if (outcome == PlanOutcome.FULL && !attempt.hasMore()) {
            return attempt.end();
        }
        if (refusedCount >= attemptsMax()) {
            return new Step.Conclude(Evaluation.Status.FAILED, attempt.snapshotIndex(), List.of(), Waiting.FOR_CALM);
        }
        return new Step.Await(waitIndex);
    }

    /** The maximum number of consecutive attempts of which nothing is committed. */
    private int attemptsMax() {
        return evaluation.type().runsToCompletion() ? 2 : 5;
    }
}
