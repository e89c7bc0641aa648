package dev.steppe.planner;

import dev.steppe.backlog.Backlog;
import dev.steppe.backlog.NextNames;
import dev.steppe.feasible.GroupFeasibility;
import dev.steppe.feasible.PluginChecks;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.GroupFailure;
import dev.steppe.model.placement.Plan;
import dev.steppe.reconcile.ReconcileResult;
import dev.steppe.reconcile.ReconcileResult.Placement;
import dev.steppe.reconcile.Reconciler;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import dev.steppe.state.proposal.PlanPlacements;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * What an attempt wanted to place and could not: the queue's only knowledge of what a job waits for. It stays in the
 * leader's memory; a new leader has to {@link #recover} it.
 *
 * @param groups empty if the planner reported nothing, because it threw or lost its races
 * @param replaces whether an allocation may use what a running allocation of the job frees
 * @param lacksQuota whether the quota was in the way
 * @param heldBack the allocations that keep their time limit; see {@link TimeExtensions}
 * @param isTail whether only the last names of one group wait, and none of them replaces an allocation
 */
public record Shortfall(
        List<Group> groups, boolean replaces, boolean lacksQuota, List<AllocationId> heldBack, boolean isTail) {
    /** The planner reported no unplaced allocations. */
    public static final Shortfall NONE = new Shortfall(List.of(), false, false);

    /** Takes ordered copies. */
    public Shortfall {
        groups = List.copyOf(groups);
        heldBack = List.copyOf(heldBack);
    }

    /** A shortfall in which no allocation keeps its time limit. */
    public Shortfall(List<Group> groups, boolean replaces, boolean lacksQuota) {
        this(groups, replaces, lacksQuota, List.of(), false);
    }

    Shortfall holdingBack(List<AllocationId> ids) {
        return ids.isEmpty() ? this : new Shortfall(groups, replaces, lacksQuota, ids, false);
    }

    /** {@code count} allocations of the group, in this version of the job, have no node. */
    public record Group(JobVersion version, TaskGroup group, int count) {}

    /** The shortfall that the job of a blocked evaluation would have if no node had room. Searches no node. */
    public static Shortfall recover(Evaluation blocked, JobVersion job, StateView view, PluginChecks checks) {
        List<Placement> wanted = List.of();
        if (!job.spec().type().isOnEveryNode() && !job.stopped()) {
            ReconcileResult result = job.spec().holdsTasks()
                    ? Reconciler.ofBacklog(job, Backlog.waitingCountOf(view, job.key()))
                    : view.isUnplaced(job.key())
                            ? Reconciler.ofNewJob(job)
                            : new Planner(PlannerConfig.DEFAULT, List.of(), checks).wanted(blocked, view);
            wanted = result.placements();
        }
        return of(job, wanted, null, blocked.failures(), view);
    }

    /** How many allocations of a failure of {@code evaluation} still wait; some may have been handed room since. */
    public static int waitingCount(StateView view, Evaluation evaluation, GroupFailure failure) {
        return NextNames.waitingCount(view, evaluation, failure);
    }

    /**
     * The nodes that a quick check does not rule out. It rules out nodes other than those to which the job is pinned,
     * and nodes that already have the group of a system job.
     */
    public static BitSet openNodes(
            JobVersion job,
            TaskGroup group,
            GroupFeasibility feasibility,
            UnsettledNodes.Cache unsettled,
            StateView view) {
        BitSet open = job.spec().type() == JobType.SYSTEM
                ? unsettled.of(job.key()).lacking(job, group, view)
                : unservedNodes(job, group, view);
        int[] only = feasibility.onlyNodes();
        return only == null ? open : IntStream.of(only).filter(open::get).collect(BitSet::new, BitSet::set, BitSet::or);
    }

    private static BitSet unservedNodes(JobVersion job, TaskGroup group, StateView view) {
        JobType type = job.spec().type();
        BitSet nodes = new BitSet();
        nodes.set(0, view.nodeCount());
        if (!type.isOnEveryNode()) {
            return nodes;
        }
        int[] countsByNode = new int[view.nodeCount()];
        for (AllocationCursor row = view.cursorOfJob(job.key()); row.next(); ) {
            boolean hasRun = type.runsToCompletion() && row.hasSucceeded();
            boolean counts = !row.isTerminal() || (hasRun && !row.isServerTerminal());
            NodeRow node = counts ? view.node(row.nodeId()) : null;
            if (node != null && row.group().equals(group.name()) && row.origin().isOf(job)) {
                nodes.set(node.ordinal(), ++countsByNode[node.ordinal()] < group.count());
            }
        }
        return nodes;
    }

    /** How many live allocations of the group a system or sysbatch job lacks on one node. */
    public static int missingCountOn(int ordinal, JobVersion job, TaskGroup group, StateView view) {
        int count = group.count();
        for (AllocationCursor live = view.liveCursorOn(ordinal); live.next(); ) {
            if (live.job().equals(job.key())
                    && live.group().equals(group.name())
                    && live.origin().isOf(job)) {
                count--;
            }
        }
        return count;
    }

    /** The difference between {@code wanted} and {@code placed}, which is null if nothing was placed. */
    static Shortfall of(
            @Nullable JobVersion job,
            List<Placement> wanted,
            @Nullable PlanPlacements placed,
            List<GroupFailure> failures,
            StateView view) {
        boolean lacksQuota = false;
        for (GroupFailure failure : failures) {
            lacksQuota |= failure.quotaShortage() != null;
        }
        Map<List<Object>, Group> groups = new LinkedHashMap<>();
        if (job != null && job.spec().type().isOnEveryNode()) {
            // The reconciler has left out the allocations of full nodes, whether they are new or replacements.
            failures.forEach(failure -> add(groups, job, failure.group(), Math.max(1, failure.unplacedCount())));
            return new Shortfall(List.copyOf(groups.values()), true, lacksQuota);
        }
        boolean replaces = false;
        for (Placement placement : wanted) {
            add(groups, placement.version(), placement.group(), placement.count());
            replaces = replaces || freesAnything(placement.stop(), view);
        }
        for (int row = 0; placed != null && row < placed.count(); row++) {
            PlanPlacements.Kind kind = placed.kind(row);
            groups.computeIfPresent(
                    List.of(kind.origin().jobVersion(), kind.group()),
                    (key, left) -> left.count == 1 ? null : new Group(left.version, left.group, left.count - 1));
        }
        List<Group> left = List.copyOf(groups.values());
        return new Shortfall(left, replaces, lacksQuota, List.of(), left.size() == 1 && isTail(left.get(0), wanted));
    }

    /**
     * Whether the unplaced allocations are the last names of their group, and replace nothing. A planner places in
     * order, so the last placement is the last to get its nodes.
     */
    private static boolean isTail(Group left, List<Placement> wanted) {
        Placement last = wanted.get(wanted.size() - 1);
        return last.previous() == null
                && last.onlyNodeId().isEmpty()
                && last.count() >= left.count
                && last.ordinal() + last.count() == left.group.count();
    }

    /** Whether the stop ends a live allocation. A replacement also stops a failed predecessor, which frees nothing. */
    private static boolean freesAnything(Plan.@Nullable Stop stop, StateView view) {
        AllocationCursor row = stop == null ? null : view.cursorAt(stop.id());
        return row != null && !row.isTerminal();
    }

    private static void add(Map<List<Object>, Group> groups, JobVersion version, String name, int count) {
        version.spec()
                .group(name)
                .ifPresent(group -> groups.merge(
                        List.of(version.version(), name),
                        new Group(version, group, count),
                        (sum, more) -> new Group(version, group, sum.count + count)));
    }
}
