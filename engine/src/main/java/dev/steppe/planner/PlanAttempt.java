package dev.steppe.planner;

import dev.steppe.model.job.JobVersion;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.GroupFailure;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.placement.Waiting;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of planning an evaluation on one view.
 *
 * @param snapshotIndex log index of that view
 * @param isSure false if the result may depend on what becomes of the planner's plans in flight; then nothing else is
 *     set
 * @param plan the changes; null if there are none
 * @param hasMore whether the evaluation must be planned again after this plan is committed: the changes exceed one
 *     plan, or are a step of an update
 * @param failures one for each group with allocations that found no node, by name
 * @param waiting what the job waits for afterwards; NONE without failures
 * @param conclusion the status of the evaluation once the plan is committed in full: COMPLETE; BLOCKED if it was
 *     blocked before and some group still waits; FAILED if the trigger is not supported for the job's type
 * @param shortfall the allocations that were wanted and not placed
 */
public record PlanAttempt(
        long snapshotIndex,
        boolean isSure,
        @Nullable Plan plan,
        boolean hasMore,
        List<GroupFailure> failures,
        Waiting waiting,
        Evaluation.Status conclusion,
        Shortfall shortfall) {
    /** An attempt without a plan. */
    PlanAttempt(
            long snapshotIndex, boolean isSure, List<GroupFailure> failures, Waiting waiting, Evaluation.Status end) {
        this(snapshotIndex, isSure, null, !isSure, failures, waiting, end, Shortfall.NONE);
    }

    /** Takes an ordered copy. */
    public PlanAttempt {
        failures = List.copyOf(failures);
    }

    /**
     * Whether the attempt has at most placed allocations, and all of them found a node, so that the next attempt can
     * build on its search.
     */
    boolean onlyPlaces() {
        return isSure
                && failures.isEmpty()
                && (plan == null
                        || (plan.stops().isEmpty()
                                && plan.evictions().isEmpty()
                                && plan.updates().isEmpty()));
    }

    /** Whether the plan completes the evaluation, with no failure or wait to record. */
    boolean isAllOfTheAnswer() {
        return !hasMore
                && conclusion == Evaluation.Status.COMPLETE
                && failures.isEmpty()
                && waiting.equals(Waiting.NONE);
    }

    /** The attempt for a trigger that is not supported for the job's type. */
    static PlanAttempt unknownTrigger(long snapshotIndex) {
        return new PlanAttempt(snapshotIndex, true, List.of(), Waiting.NONE, Evaluation.Status.FAILED);
    }

    /** An attempt that must be repeated once the outcome of the plans in flight is known. */
    static PlanAttempt unsure(long snapshotIndex) {
        return new PlanAttempt(snapshotIndex, false, List.of(), Waiting.NONE, Evaluation.Status.PENDING);
    }

    /** An attempt without changes. */
    static PlanAttempt nothing(long snapshotIndex) {
        return new PlanAttempt(snapshotIndex, true, List.of(), Waiting.NONE, Evaluation.Status.COMPLETE);
    }

    /** How the evaluation ends once the plan is committed in full. */
    public EvaluationRun.Step.Conclude end() {
        return new EvaluationRun.Step.Conclude(conclusion, snapshotIndex, failures, waitingForAny(), shortfall);
    }

    /**
     * What the job waits for. The attempt names the first full node, which is dropped if others are full as well: free
     * capacity on any of them helps.
     */
    private Waiting waitingForAny() {
        if (waiting.nodeId().isEmpty()) {
            return waiting;
        }
        int exhaustedCount =
                failures.stream().mapToInt(GroupFailure::nodesExhausted).sum();
        return exhaustedCount <= 1 ? waiting : new Waiting(waiting.blockage(), "", waiting.trigger());
    }

    /**
     * Whether the job must be planned again after this plan, because the plan changes the inputs of its own decisions.
     * These are the policies of allocations, the room for an update in place, the health of the deployment, and whether
     * an allocation or its replacement counts. Only the stop of a task shows whether its handler has to be awaited. The
     * evaluation ends only with a pass that changes nothing.
     */
    static boolean isStepOfUpdate(JobVersion job, Plan plan, StateView view) {
        if (plan.isEmpty() || view.allocationCountOf(plan.job()) == 0) {
            return false;
        }
        Deployment active = view.deployment(plan.basis().deploymentId());
        return (active != null
                        && ((active.isHealthy() && !plan.deployment().complete())
                                || !plan.stops().isEmpty()
                                || !plan.marks().isEmpty()))
                || !plan.deployment().create().isEmpty()
                || (job.spec().hasHandler()
                        && !plan.stops().isEmpty()
                        && plan.places().isEmpty())
                || (!plan.stops().isEmpty() && view.countOfJob(job.key(), PlanAttempt::isReplacedButNotStopped) > 0)
                || view.cursorOfJob(job.key()).hasLive(row -> !row.origin().isOf(job))
                || plan.places().stream()
                        .anyMatch(place -> place.jobVersion() != plan.basis().jobVersion());
    }

    private static boolean isReplacedButNotStopped(AllocationCursor row) {
        return !row.isServerTerminal()
                && !row.hasPlainHistory()
                && row.history().next() != null;
    }

    /** What a plan has read of its job; {@code reconciled} is the active deployment that the reconciler names. */
    static Plan.Basis basisOf(@Nullable JobVersion job, @Nullable Deployment reconciled, StateView view) {
        if (job == null) {
            return new Plan.Basis(0, 0, 0, 0, 0);
        }
        // The reconciler cancels the deployment of a stopped job; the plan has still read it.
        Deployment active = job.stopped() ? view.activeDeployment(job) : reconciled;
        return new Plan.Basis(
                job.indexes().createIndex(),
                job.version(),
                job.indexes().placementIndex(),
                active == null ? 0 : active.id(),
                active == null ? 0 : active.modifyIndex());
    }
}
