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
 * Compares the desired state of a service or batch job with its allocations
 * ({@code engine/docs/internals/reconciliation.md}). A pure function of a {@link ReconcileInput}.
 *
 * <p><b>Goal.</b> Each group runs its count of the current version, and gets there without replacing more allocations
 * at once than its {@code update} block allows. The reconciler is level-triggered: it derives the changes from the
 * state, whichever event caused the evaluation. A repeated evaluation, a refused plan and a new leader therefore need
 * no special case. It names allocations; the planner finds their nodes.
 *
 * <p><b>Method.</b> A stopped job, a removed group and a group of count 0 lose all allocations. Every other group gets
 * a {@link GroupReconciler}, which thinks in <em>names</em>, {@code web[0]} to {@code web[count - 1]}:
 *
 * <ol>
 *   <li>{@link GroupAllocations} classifies the allocations by their nodes and their status, and stops the lost ones
 *       and the surplus.
 *   <li>{@link SpecDifference} sorts the outdated allocations into updates in place and destructive updates.
 *   <li>Each name without an allocation gets a placement: replacements of failed allocations first, then of lost ones,
 *       then new allocations.
 *   <li>Destructive updates get what these placements and the allocations that are not yet healthy leave of
 *       {@code max_parallel} ({@link GroupUpdate}). {@link Replacements} chooses them, and stops a serving replica only
 *       if the group can spare it. The stop of each is tied to its placement, so nothing stops if no node is found.
 *   <li>Migrations and canaries follow.
 * </ol>
 *
 * <p>An evaluation ends at a fixed point: a further pass would want exactly what found no node or was delayed. Mostly
 * one pass reaches it. A step of an update changes the grounds of its own decisions, such as the policies of
 * allocations and the room for an update in place, and so does a stop among the replacements of a disconnected
 * allocation. The planner then repeats the pass until it changes nothing. {@code FixedPointTest} and
 * {@code DenseHistoryTest} check this on random histories.
 *
 * <p><b>Example.</b> A service has count 4 and {@code max_parallel} 2. Version 1 changes its environment, and the node
 * of {@code web[3]} has just gone down. The pass stops {@code web[3]} as lost and places it again, in version 1. That
 * takes one of the two turns, so of the three outdated allocations only {@code web[0]} is replaced. The new deployment
 * wants four healthy allocations. Further passes change nothing until one of the two new allocations is healthy. Once
 * both are, {@code web[1]} and {@code web[2]} are replaced together.
 *
 * <p><b>Constants.</b> Counts, delays and deadlines come from the job. The reconciler adds two tolerances, which trade
 * punctuality for fewer evaluations. Follow-ups that are due within five seconds share one evaluation
 * ({@link ReconcileDraft}), so a hundred allocations of a group that fail together cause one, and some are rescheduled
 * up to five seconds early. A replacement that is due within one second is placed at once ({@link RescheduleSplit}).
 * Apply verifies follow-ups by the same five seconds, so that number changes only with an apply level.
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
     * The changes for an input that shows some stopped allocations as lost, so that they are replaced.
     *
     * @param disguised the stored rows of those allocations that are still shutting down, which may yet be lost with
     *     their nodes
     */
    public static ReconcileResult reconcile(ReconcileInput input, ReconcileInput disguised) {
        Reconciler reconciler = new Reconciler(input);
        reconciler.draft.markStoppedAsLost(disguised);
        return reconciler.result();
    }

    /**
     * The changes for a job that is not stopped and has neither allocations nor deployments. Every allocation is
     * missing, so the steps of {@link GroupReconciler} are skipped. The changes are those of {@link #reconcile}, with
     * one placement for each group, and without the numbers for operators.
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

    /** The changes for the job of a backlog, whose waiting tasks stand for the last names of its group. */
    public static ReconcileResult ofBacklog(JobVersion job, int waitingCount) {
        TaskGroup group = job.spec().groups().get(0);
        int first = group.count() - waitingCount;
        List<ReconcileResult.Placement> placements = waitingCount == 0
                ? List.of()
                : List.of(new ReconcileResult.Placement(
                        group.name(), first, job, false, null, null, false, false, "", waitingCount));
        return new ReconcileResult(
                placements,
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                Plan.DeploymentChange.NONE,
                null,
                Collections.emptySortedMap());
    }

    private ReconcileResult result() {
        JobVersion job = input.job();
        DeploymentContext context = DeploymentContext.of(job, input.stable(), deployments(job), input.rules());
        Map<String, BitSet> byGroup = allocations.byGroup();
        draft.markStoppedAsLost(input);
        if (job == null || job.stopped()) {
            stopJob(job, byGroup);
            return draft.result(context, false);
        }
        boolean isComplete = true;
        for (TaskGroup group : job.spec().groups()) {
            BitSet members = byGroup.computeIfAbsent(group.name(), _ -> new BitSet());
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
