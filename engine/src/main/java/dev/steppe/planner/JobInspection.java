package dev.steppe.planner;

import dev.steppe.base.InvariantBroken;
import dev.steppe.claim.Claims;
import dev.steppe.claim.QueuePosition;
import dev.steppe.feasible.PluginChecks;
import dev.steppe.keyvalue.Tables;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Blockage;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Evaluation.Trigger;
import dev.steppe.model.placement.JobState;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.placement.Waiting;
import dev.steppe.model.reason.ReasonCode;
import dev.steppe.pipeline.BatchRun;
import dev.steppe.pipeline.JobGate;
import dev.steppe.reconcile.ReconcileResult;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Asks the planner what one more evaluation of a job would do, and changes nothing; see
 * {@code engine/docs/jobs/jobs.md}. The results depend only on the view. Used by one thread.
 */
public final class JobInspection {
    private final StateView view;
    private final JobVersion job;
    private final long nowMs;
    private final List<Evaluation> evaluations;
    private boolean hasDueEvaluation;
    private @Nullable Evaluation blocked;
    /** The evaluation that repeats a failed evaluation; null if there is none. */
    private @Nullable Evaluation retry;

    /** Inspects {@code job}, the current version in {@code view}, at log time {@code nowMs}. Reads its evaluations. */
    public JobInspection(StateView view, JobVersion job, long nowMs) {
        this.view = view;
        this.job = job;
        this.nowMs = Math.max(nowMs, view.logTimeMs());
        evaluations = view.evaluationsOfJob(job.key());
        for (Evaluation row : evaluations) {
            if (row.isDueAt(this.nowMs)) {
                hasDueEvaluation = true;
            } else if (row.status() == Evaluation.Status.BLOCKED) {
                blocked = row;
                retry = isRetry(row) ? row : retry;
            } else if (row.status() == Evaluation.Status.PENDING && row.trigger() == Trigger.FAILED_FOLLOW_UP) {
                retry = row;
            }
        }
    }

    /**
     * The state of a job; null if it does not exist. Reads the rows of the job, and every node if the job runs on every
     * node or has allocations to update.
     *
     * @param checks those of the region's planners
     */
    public static @Nullable JobState stateOf(JobKey key, StateView view, PluginChecks checks) {
        JobVersion job = view.job(key);
        return job == null ? null : new JobInspection(view, job, view.logTimeMs()).state(checks);
    }

    private JobState state(PluginChecks checks) {
        JobWaits waits = new JobWaits(view, job);
        if (hasDueEvaluation) {
            return view.config().pausesPlanning() ? waits.only(ReasonCode.PLANNING_PAUSED, 0) : JobState.PLANNING;
        }
        if (retry != null) {
            return waits.only(ReasonCode.AWAITS_PLANNING_RETRY, retry.waitUntilMs());
        }
        if (isNeverEvaluated() || isNewlyPlaced()) {
            return waits.state(List.of(), null);
        }
        ReconcileResult wanted;
        try {
            wanted = new Planner(PlannerConfig.DEFAULT, List.of(), checks).wanted(evaluation(), view);
        } catch (InvariantBroken e) {
            throw e;
        } catch (RuntimeException | LinkageError | AssertionError | StackOverflowError e) {
            return waits.only(
                    ReasonCode.AWAITS_PLANNING_RETRY, 0); // A check of the embedder threw, as it does in a planner.
        }
        if (blocked != null || wanted.isEmpty() || JobGate.of(view, job.key()).isClosed()) {
            return waits.state(wanted.placements(), blocked);
        }
        if (!isSwept() && view.activeDeployment(job) == null) {
            return waits.only(ReasonCode.AWAITS_EVALUATION, 0);
        }
        return view.config().pausesPlanning() ? waits.only(ReasonCode.PLANNING_PAUSED, 0) : JobState.PLANNING;
    }

    /**
     * Whether the job's first plan has placed all of it, and nothing has happened since. That is how a submitter mostly
     * finds it, and a reconciliation would cost about as much as the plan did.
     */
    private boolean isNewlyPlaced() {
        if (job.version() != 0 || job.stopped() || job.spec().type().isOnEveryNode() || evaluations.size() != 1) {
            return false;
        }
        Evaluation only = evaluations.get(0);
        int count = job.spec().totalCount();
        return only.status() == Evaluation.Status.COMPLETE
                && only.createIndex() == job.indexes().createIndex()
                && count > 0
                && view.allocationCountOf(job.key()) == count
                && view.countOfJob(job.key(), row -> isUnchangedSince(row, only.modifyIndex())) == count;
    }

    private static boolean isUnchangedSince(AllocationCursor row, long placedIndex) {
        return row.createIndex() == placedIndex && row.modifyIndex() == placedIndex && !row.isTerminal();
    }

    /**
     * Whether the blocked evaluation waits for a retry after lost races. The trigger alone does not show that: such an
     * evaluation keeps it if it finds no node later, and then waits in the queue.
     */
    private static boolean isRetry(Evaluation blocked) {
        return blocked.trigger() == Trigger.MAX_PLAN_ATTEMPTS
                && blocked.blockage().withSince(Blockage.Since.UNKNOWN).equals(Blockage.NONE);
    }

    /** Whether the sweep has to plan the job: no evaluation is due or will be repeated, and one may be created. */
    public boolean isAtRest() {
        return !hasDueEvaluation && retry == null && !isNeverEvaluated() && isSwept();
    }

    /** How many rows of the job a planner reads. */
    public long rowCount() {
        return (long) evaluations.size() + view.allocationCountOf(job.key());
    }

    /** Whether the job has a blocked evaluation. */
    public boolean isQueued() {
        return blocked != null;
    }

    /** Whether a planner looks at every node for the job. */
    public boolean readsEveryNode() {
        return isQueued() || job.spec().type().isOnEveryNode();
    }

    /** What an evaluation would do now, such as {@code place 2 allocations}; null if nothing. */
    public @Nullable String change(Planner planner, Claims claims, QueuePosition position) {
        PlanAttempt attempt = planner.attempt(evaluation(), view, claims, position, nowMs);
        Plan plan = attempt.plan();
        String change = plan == null ? null : changeBy(plan);
        // The opposite is no fault: a job that wants nothing any more, as after a pause, leaves the queue when woken.
        boolean beginsToWait = blocked == null && !attempt.waiting().equals(Waiting.NONE);
        return change == null && beginsToWait ? "put it into the queue" : change;
    }

    private static @Nullable String changeBy(Plan plan) {
        // Every attempt that finds no node for a replacement notes that again.
        long markCount = plan.marks().stream()
                .filter(mark -> mark.kind() != Plan.MarkKind.FOUND_NO_NODE)
                .count();
        if (!plan.places().isEmpty()) {
            return allocations("place", plan.places().size());
        } else if (!plan.stops().isEmpty()) {
            return allocations("stop", plan.stops().size());
        } else if (!plan.updates().isEmpty()) {
            return allocations("update", plan.updates().size());
        } else if (!plan.followUps().isEmpty()) {
            return "schedule a follow-up";
        } else if (markCount > 0) {
            return allocations("mark", markCount);
        }
        return plan.deployment().isNone() ? null : "change its deployment";
    }

    private static String allocations(String verb, long count) {
        return verb + " " + count + (count == 1 ? " allocation" : " allocations");
    }

    /**
     * Whether the job gets no evaluations. A parent has no allocations, and only an operator extends a finished
     * sysbatch run to the nodes that it missed.
     */
    private boolean isNeverEvaluated() {
        return (job.spec().lineage().isParent() && !job.stopped()) || BatchRun.isOver(view, job);
    }

    /**
     * Whether the sweep covers the job. False for a job that an earlier release left at rest, until something happens
     * to it that causes an evaluation. This build may want other allocations than that release did, and an upgrade
     * starts and stops nothing.
     */
    private boolean isSwept() {
        if (!view.follows(ApplyRule.LEADERS_SWEEP_JOBS)) {
            return false;
        }
        KeyValue upgrade = Tables.SWEPT_SINCE.stored(view, "");
        long index = upgrade == null ? 0 : upgrade.modifyIndex();
        return Math.max(job.indexes().jobModifyIndex(), job.indexes().placementIndex()) > index
                || evaluations.stream().anyMatch(row -> row.modifyIndex() > index)
                || view.countOfJob(
                                job.key(),
                                row -> row.modifyIndex() > index
                                        && !row.isServerTerminal()
                                        && row.status().client() == ClientStatus.FAILED)
                        > 0;
    }

    /** The evaluation that the sweep would create in the next entry. */
    private Evaluation evaluation() {
        long index = view.index() + 1;
        return new Evaluation(
                Evaluation.idAt(index, 0),
                job.key(),
                job.spec().priority(),
                Trigger.SWEEP,
                Evaluation.Status.PENDING,
                0,
                0,
                0,
                List.of(),
                index,
                index,
                job.spec().type(),
                "",
                Blockage.NONE);
    }
}
