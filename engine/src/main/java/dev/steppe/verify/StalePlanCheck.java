package dev.steppe.verify;

import dev.steppe.model.job.JobVersion;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.pipeline.JobGate;
import dev.steppe.state.VerifyView;
import org.jspecify.annotations.Nullable;

/**
 * Verifies that the evaluation, the job and the deployment on which a plan is based have not changed. Returns the
 * reason for a refusal, or null.
 */
final class StalePlanCheck {
    private static final Plan.Basis OF_NO_JOB = new Plan.Basis(0, 0, 0, 0, 0);

    private StalePlanCheck() {}

    static @Nullable String refusal(Plan plan, PlannedJob planned, VerifyView view) {
        String reason = ofEvaluation(plan, view.evaluation(plan.evalId()));
        if (reason != null) {
            return reason;
        }
        JobVersion job = planned.current();
        if (job == null) {
            return plan.basis().equals(OF_NO_JOB) && onlyStops(plan) && !plan.allAtOnce()
                    ? null
                    : "job " + plan.job() + " does not exist";
        }
        reason = ofJob(plan, job);
        if (reason == null
                && !plan.places().isEmpty()
                && JobGate.of(view, plan.job()).isClosed()) {
            return "job " + plan.job() + " is held, or awaits other jobs";
        }
        return reason != null ? reason : ofDeployment(plan.basis(), planned.active());
    }

    private static @Nullable String ofEvaluation(Plan plan, @Nullable Evaluation evaluation) {
        if (evaluation == null) {
            return "evaluation " + plan.evalId() + " does not exist";
        }
        if (!evaluation.job().equals(plan.job())) {
            return "evaluation " + plan.evalId() + " is about job " + evaluation.job() + ", the plan about "
                    + plan.job();
        }
        if (evaluation.status().isTerminal()) {
            return "evaluation " + plan.evalId() + " is over: " + evaluation.status();
        }
        long seenIndex = Math.max(evaluation.createIndex(), plan.basis().placementIndex());
        return plan.concludesAt() != 0 && plan.concludesAt() < seenIndex
                ? "evaluation " + plan.evalId() + " was planned on view " + plan.concludesAt()
                        + ", which is older than " + seenIndex
                : null;
    }

    private static @Nullable String ofJob(Plan plan, JobVersion job) {
        Plan.Basis basis = plan.basis();
        if (basis.jobCreateIndex() != job.indexes().createIndex()) {
            return changed(
                    "incarnation", plan, basis.jobCreateIndex(), job.indexes().createIndex());
        }
        if (basis.jobVersion() != job.version()) {
            return changed("version", plan, basis.jobVersion(), job.version());
        }
        if (basis.placementIndex() != job.indexes().placementIndex()) {
            return changed(
                    "placement index",
                    plan,
                    basis.placementIndex(),
                    job.indexes().placementIndex());
        }
        if (plan.allAtOnce() != job.spec().allAtOnce()) {
            return "all at once is " + plan.allAtOnce() + " in the plan and "
                    + job.spec().allAtOnce() + " in job " + plan.job();
        }
        if (plan.places().size() > AllocationId.ROWS_MAX) {
            return "a plan of " + plan.places().size() + " places, at most " + AllocationId.ROWS_MAX;
        }
        return job.stopped() && !onlyStops(plan)
                ? "job " + plan.job() + " is stopped, and the plan does more than stop"
                : null;
    }

    /** Whether the plan only stops allocations; it may also cancel the active deployment. */
    private static boolean onlyStops(Plan plan) {
        Plan.DeploymentChange change = plan.deployment();
        return plan.places().isEmpty()
                && plan.updates().isEmpty()
                && plan.evictions().isEmpty()
                && change.create().isEmpty()
                && change.adjust().isEmpty()
                && !change.complete();
    }

    private static @Nullable String ofDeployment(Plan.Basis basis, @Nullable Deployment active) {
        long id = active == null ? 0 : active.id();
        long modifyIndex = active == null ? 0 : active.modifyIndex();
        if (basis.deploymentId() != id || basis.deploymentModifyIndex() != modifyIndex) {
            return "the active deployment was " + basis.deploymentId() + " at " + basis.deploymentModifyIndex()
                    + " when it was read and is " + id + " at " + modifyIndex;
        }
        return null;
    }

    private static String changed(String what, Plan plan, long read, long now) {
        return what + " of job " + plan.job() + " was " + read + " when it was read and is " + now;
    }
}
