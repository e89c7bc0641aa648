package dev.steppe.verify;

import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.History;
import dev.steppe.model.placement.PlaceColumns;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.placement.Plan.GroupGoal;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.reconcile.FailedVersions;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.VerifyView;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Verifies the changes that a plan makes to deployments, after its basis has been verified. Returns the reason for a
 * refusal, or null.
 */
final class DeploymentCheck {
    private DeploymentCheck() {}

    /** @param job null if it was purged */
    static @Nullable String refusal(Plan plan, @Nullable JobVersion job, VerifyView view) {
        if (plan.deployment().isNone()) {
            return null;
        }

        String reason = ofCancellation(plan, job, view);
        if (reason != null || job == null) {
            return reason;
        }
        reason = ofCreation(plan, job, view);
        if (reason == null) {
            reason = ofAdjustment(plan, job, view);
        }
        return reason != null ? reason : ofCompletion(plan, view);
    }

    private static @Nullable String ofCreation(Plan plan, JobVersion job, VerifyView view) {
        List<GroupGoal> create = plan.deployment().create();
        if (create.isEmpty()) {
            return null;
        }
        if (plan.basis().deploymentId() != 0) {
            return "version " + job.version() + " of job " + plan.job() + " has an active deployment: "
                    + plan.basis().deploymentId();
        }
        Deployment latest = FailedVersions.latestOf(job, view);
        if (latest != null && latest.status().isAbsorbed()) {
            return "version " + job.version() + " of job " + plan.job() + " is over: deployment " + latest.id() + " is "
                    + latest.status().text();
        }
        Deployment other = otherActive(plan, view);
        if (other != null) {
            return "deployment " + other.id() + " of version " + other.version().jobVersion()
                    + " is active, and the plan does not cancel it";
        }
        return ofGoals(plan, job, create, view);
    }

    /**
     * Goals must name groups that have deployments, each once and in the job's order. Apply needs this check although
     * planners compute valid goals: a client report can change how many allocations are replaced early, and a log may
     * contain plans that were refused for that reason.
     */
    private static @Nullable String ofGoals(Plan plan, JobVersion job, List<GroupGoal> goals, VerifyView view) {
        List<TaskGroup> groups = job.spec().groups();
        boolean isNew = !plan.deployment().create().isEmpty();
        int next = 0;
        for (GroupGoal goal : goals) {
            while (next < groups.size() && !groups.get(next).name().equals(goal.group())) {
                next++;
            }
            if (next == groups.size() || groups.get(next).update().isNone()) {
                return "a deployment cannot have a goal for group " + goal.group() + " at this position: " + goals;
            }
            TaskGroup group = groups.get(next++);
            boolean isEverywhere = job.spec().type().isOnEveryNode();
            long totalMin = newOf(plan, goal.group(), new JobAllocations(view, plan.job()));
            // Early replacements matter only to a goal above the count.
            boolean isWithinCount = goal.desiredTotal() >= totalMin && goal.desiredTotal() <= group.count();
            long totalMax = isEverywhere
                    ? (long) group.count() * view.nodeCount()
                    : (long) group.count() + (isWithinCount ? 0 : extraOf(plan, goal.group(), view));
            if (goal.desiredTotal() < totalMin || goal.desiredTotal() > totalMax) {
                return "group " + goal.group() + " is to bring up " + goal.desiredTotal() + ", must be " + totalMin
                        + " to " + totalMax;
            }
            // System jobs have a percentage of canaries; other jobs have as many as the version specifies, or none.
            int canaries = group.update().canary();
            int canariesMax = isEverywhere && canaries > 0 ? group.update().maxParallel() : canaries;
            boolean isPart = !isEverywhere && goal.desiredCanaries() != 0 && goal.desiredCanaries() != canaries;
            // The canaries of an existing deployment may be gone.
            boolean isIdle = goal.desiredCanaries() > 0 && isNew && !hasOther(job, goal.group(), view);
            if (isPart || isIdle || goal.desiredCanaries() < 0 || goal.desiredCanaries() > canariesMax) {
                return "group " + goal.group() + " is to have " + goal.desiredCanaries() + " canaries, at most "
                        + canariesMax;
            }
        }
        return null;
    }

    /** Whether allocations of the group run another version; otherwise there is nothing to try canaries for. */
    private static boolean hasOther(JobVersion job, String group, VerifyView view) {
        for (AllocationCursor row = view.cursorOfJob(job.key()); row.next(); ) {
            if (row.group().equals(group)
                    && (row.origin().jobVersion() != job.version()
                            || row.origin().jobCreateIndex() != job.indexes().createIndex())) {
                return true;
            }
        }
        return false;
    }

    /** How many allocations the plan itself adds to the deployment, not counting migrations and canaries. */
    private static int newOf(Plan plan, String group, JobAllocations allocations) {
        int count = 0;
        PlaceColumns places = PlaceColumns.of(plan.places());
        for (int row = 0; row < places.size(); row++) {
            if (places.inDeployment(row)
                    && !places.canary(row)
                    && places.group(row).equals(group)) {
                AllocationId id = places.previous(row);
                AllocationCursor previous = id == null ? null : allocations.find(id);
                count += previous != null && previous.transition().migrate() ? 0 : 1;
            }
        }
        for (Plan.InPlace update : plan.updates()) {
            AllocationCursor row = allocations.find(update.id());
            count += row != null && row.group().equals(group) ? 1 : 0;
        }
        return count;
    }

    /** Allocations that are replaced before they have ended, so that their replacements exceed the count. */
    private static int extraOf(Plan plan, String group, VerifyView view) {
        int extra = plan.marks().size();
        for (AllocationCursor row = view.cursorOfJob(plan.job()); row.next(); ) {
            ClientStatus client = row.status().client();
            History.Transition transition = row.transition();
            boolean isReplaced = client == ClientStatus.FAILED
                    || client == ClientStatus.UNKNOWN
                    || transition.reschedule()
                    || transition.forceReschedule();
            extra += row.group().equals(group) && row.status().desired() == Allocation.DesiredStatus.RUN && isReplaced
                    ? 1
                    : 0;
        }
        return extra;
    }

    private static @Nullable String ofAdjustment(Plan plan, JobVersion job, VerifyView view) {
        List<GroupGoal> adjust = plan.deployment().adjust();
        if (adjust.isEmpty()) {
            return null;
        }
        Deployment deployment = view.deployment(plan.basis().deploymentId());
        if (deployment == null) {
            return "job " + plan.job() + " has no deployment whose goals could be adjusted";
        }
        boolean isEverywhere = job.spec().type().isOnEveryNode();
        for (GroupGoal goal : adjust) {
            Deployment.GroupState state = deployment.group(goal.group());
            if (state == null) {
                return "deployment " + deployment.id() + " does not count group " + goal.group();
            }
            if (!isEverywhere && !(addsCanaries(goal, state, job) && hasOther(job, goal.group(), view))) {
                return "group " + goal.group() + " of deployment " + deployment.id() + " is to bring up "
                        + goal.desiredTotal() + " and " + goal.desiredCanaries()
                        + " canaries, and does not follow the number of nodes";
            }
        }
        return isEverywhere ? ofGoals(plan, job, adjust, view) : null;
    }

    /** Whether the goal only adds the version's canaries to a deployment that was created without them. */
    private static boolean addsCanaries(GroupGoal goal, Deployment.GroupState state, JobVersion job) {
        TaskGroup group = job.spec().group(goal.group()).orElse(null);
        return group != null
                && goal.desiredTotal() == state.desiredTotal()
                && goal.desiredCanaries() > 0
                && goal.desiredCanaries() == group.update().canary()
                && state.canaries().desiredCount() == 0
                && !state.canaries().promoted();
    }

    private static @Nullable String ofCancellation(Plan plan, @Nullable JobVersion job, VerifyView view) {
        long cancelId = plan.deployment().cancelId();
        if (cancelId == 0) {
            return null;
        }
        Deployment cancelled = view.deployment(cancelId);
        if (cancelled == null || !cancelled.job().equals(plan.job())) {
            return "deployment " + cancelId + " to be cancelled is not one of job " + plan.job();
        }
        if (job != null && !job.stopped() && PlannedJob.isOf(job, cancelled)) {
            return "deployment " + cancelId + " to be cancelled is of version " + job.version() + ", which is planned";
        }
        return cancelled.status().isActive()
                ? null
                : "deployment " + cancelId + " to be cancelled is "
                        + cancelled.status().text();
    }

    private static @Nullable String ofCompletion(Plan plan, VerifyView view) {
        if (!plan.deployment().complete()) {
            return null;
        }
        Deployment deployment = view.deployment(plan.basis().deploymentId());
        if (deployment == null || deployment.status() != DeploymentStatus.RUNNING) {
            return "no running deployment that could be complete: "
                    + plan.basis().deploymentId();
        }
        for (Deployment.GroupState group : deployment.groups()) {
            int wanted = wantedOf(group, plan.deployment().adjust(), view);
            if (group.healthyCount() < wanted) {
                return "group " + group.group() + " of deployment " + deployment.id() + " is not complete: "
                        + group.healthyCount() + " of " + wanted + " healthy";
            }
            if (group.canaries().isWaiting()) {
                return "group " + group.group() + " of deployment " + deployment.id() + " is not promoted";
            }
        }
        if (!plan.places().isEmpty() || !plan.updates().isEmpty()) {
            return "deployment " + deployment.id() + " is not complete while allocations are placed or updated";
        }
        return null;
    }

    /** How many allocations must be healthy, including the plan's adjustments. */
    private static int wantedOf(Deployment.GroupState group, List<GroupGoal> adjust, VerifyView view) {
        int total = group.desiredTotal();
        int canaries = group.canaries().desiredCount();
        for (GroupGoal goal : adjust) {
            if (goal.group().equals(group.group())) {
                total = goal.desiredTotal();
                canaries = goal.desiredCanaries();
            }
        }
        return view.follows(ApplyRule.SERVING_VERSION_KEEPS_ITS_COUNT) ? total : Math.max(total, canaries);
    }

    private static @Nullable Deployment otherActive(Plan plan, VerifyView view) {
        for (Deployment deployment : view.deploymentsOfJob(plan.job())) {
            if (deployment.status().isActive()
                    && deployment.id() != plan.deployment().cancelId()) {
                return deployment;
            }
        }
        return null;
    }
}
