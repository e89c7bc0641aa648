package dev.steppe.reconcile;

import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.placement.Plan.StopReason;
import dev.steppe.model.rollout.Deployment;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Compares the desired state of a service or batch job with its allocations;
 * {@code engine/docs/internals/reconciliation.md} has the overview. A job without allocations or deployments skips the
 * steps of {@link GroupReconciler}: all its allocations are missing.
 *
 * <p>An evaluation ends at a fixed point: a further pass would want exactly what found no node or was delayed. Mostly
 * one pass reaches it. A step of an update changes the grounds of its own decisions, such as the policies of
 * allocations and the room for an update in place, and so does a stop among the replacements of a disconnected
 * allocation. The planner then repeats the pass until it changes nothing. {@code FixedPointTest} and
 * {@code DenseHistoryTest} check this on random histories.
 */
public final class Reconciler {
    private final ReconcileInput input;
    private final AllocationColumns allocations;
    private final ReconcileDraft draft = new ReconcileDraft();

    private Reconciler(ReconcileInput input) {
        this.input = input;
        allocations = input.allocations();
    }

    /** The changes for the job. Equal inputs give equal results. */
    public static ReconcileResult reconcile(ReconcileInput input) {
        return new Reconciler(input).result();
    }

    /**
     * The changes for a job that is not stopped and has neither allocations nor deployments: every allocation is
     * missing. They are those of {@link #reconcile}, with one placement for each group, and without the numbers for
     * operators.
     */
    public static ReconcileResult ofNewJob(JobVersion job) {
        List<TaskGroup> groups = job.spec().groups();
        boolean mayDeploy = !job.spec().type().runsToCompletion();
        List<ReconcileResult.Placement> placements = new ArrayList<>(groups.size());
        List<Plan.GroupGoal> goals = new ArrayList<>();
        for (int i = 0; i < groups.size(); i++) {
            TaskGroup group = groups.get(i);
            if (group.count() > 0) {
                boolean isDeployed = mayDeploy && !group.update().isNone();
                placements.add(new ReconcileResult.Placement(
                        group.name(), 0, job, isDeployed, null, null, false, false, "", group.count()));
                if (isDeployed) {
                    goals.add(new Plan.GroupGoal(group.name(), group.count()));
                }
            }
        }
        Plan.DeploymentChange change =
                goals.isEmpty() ? Plan.DeploymentChange.NONE : new Plan.DeploymentChange(goals, 0, false);
        return new ReconcileResult(
                placements, List.of(), List.of(), List.of(), List.of(), change, null, Collections.emptySortedMap());
    }

    private ReconcileResult result() {
        JobVersion job = input.job();
        DeploymentContext context = DeploymentContext.of(job, deployments(job));
        Map<String, BitSet> byGroup = allocations.byGroup();
        draft.markStoppedAsLost(input);
        if (job == null || job.stopped()) {
            stopJob(job, byGroup);
            return draft.result(context, false);
        }
        boolean isComplete = true;
        for (TaskGroup group : job.spec().groups()) {
            BitSet members = byGroup.computeIfAbsent(group.name(), unused -> new BitSet());
            if (group.count() > 0) {
                TaskGroup wanted = job.spec().type().runsToCompletion() ? group.withUpdate(Update.NONE) : group;
                isComplete &= new GroupReconciler(input, wanted, context, draft, members).add();
                byGroup.remove(group.name());
            }
        }
        byGroup.forEach((group, members) -> stopGroup(
                group,
                AllocationColumns.where(members, position -> !allocations.isServerTerminal(position)),
                StopReason.NOT_NEEDED));
        return draft.result(context, isComplete);
    }

    /**
     * The deployments to consider. Batch jobs have none, whatever their groups specify, unless they are multiregion; a
     * deployment that exists nevertheless may end, but has no influence afterwards.
     */
    private List<Deployment> deployments(@Nullable JobVersion job) {
        boolean isOfItsOwn = job != null
                && job.spec().type().runsToCompletion()
                && job.spec().multiregion() == null;
        List<Deployment> all = input.deployments();
        return isOfItsOwn && !all.isEmpty()
                ? all.stream()
                        .filter(deployment -> deployment.status().isActive())
                        .toList()
                : all;
    }

    /** Stops all allocations of a stopped or purged job. */
    private void stopJob(@Nullable JobVersion job, Map<String, BitSet> byGroup) {
        if (job != null) {
            job.spec().groups().forEach(group -> byGroup.putIfAbsent(group.name(), new BitSet()));
        }
        StopReason reason = job == null ? StopReason.PURGED : StopReason.NOT_NEEDED;
        byGroup.forEach((group, members) -> stopGroup(
                group, AllocationColumns.where(members, position -> !allocations.isTerminal(position)), reason));
    }

    /** Stops the allocations of a group that is no longer wanted. */
    private void stopGroup(String group, BitSet unwanted, StopReason reason) {
        AllocationClassifier classifier = new AllocationClassifier(input, group);
        for (int position = unwanted.nextSetBit(0); position >= 0; position = unwanted.nextSetBit(position + 1)) {
            classifier.stop(position, reason, draft);
        }
        draft.count(group, Change.STOP, unwanted.cardinality());
    }
}
