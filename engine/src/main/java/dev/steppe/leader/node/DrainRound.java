package dev.steppe.leader.node;

import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Drain;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.move.OldDisruptionBudget;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Decides which allocations leave draining nodes now, and which of the nodes are empty, by one view
 * ({@code engine/docs/operate/nodes.md#draining}). Used once: first {@link #visit} for every draining node, then, below
 * level 5, {@link #spare}.
 */
final class DrainRound {
    /** Allocations that leave, and are replaced on other nodes if their job is a service or has a handler. */
    final List<AllocationId> moving = new ArrayList<>();
    /** Allocations of batch jobs that leave and are not replaced. */
    final List<AllocationId> stopping = new ArrayList<>();
    /** Nodes on which no allocation is left to move or stop. */
    final List<String> emptyNodes = new ArrayList<>();

    /** Allocations of services that leave as soon as their group can spare them. */
    final TreeMap<JobKey, SortedSet<AllocationId>> waiting = new TreeMap<>();

    private final StateView view;
    private final long nowMs;
    private final Set<AllocationId> marked;
    private final Set<String> endingNodes;
    private final Set<JobKey> jobsWithLeavingCanary = new TreeSet<>();
    private long nextForceMs = Drain.NEVER;

    /**
     * Creates a round on one view.
     *
     * @param marked allocations that were proposed to leave, which the view need not show yet
     * @param endingNodes nodes on which clients are still stopping allocations
     */
    DrainRound(StateView view, long nowMs, Set<AllocationId> marked, Set<String> endingNodes) {
        this.view = view;
        this.nowMs = nowMs;
        this.marked = new TreeSet<>(marked);
        this.endingNodes = endingNodes;
    }

    /** Jobs some of whose allocations wait for others of their group. */
    Set<JobKey> waitingJobs() {
        return waiting.keySet();
    }

    /** The earliest force time that has not come; {@link Drain#NEVER} if there is none. */
    long nextForceMs() {
        return nextForceMs;
    }

    /** Selects the allocations of a draining node that need not wait for allocations of other nodes. */
    void visit(NodeRow node) {
        Drain drain = node.drains().current(); // The drain is null if release 0.1.0 set the node to draining.
        boolean isForced = drain != null && drain.forceTimeMs() <= nowMs;
        if (drain != null && !isForced) {
            nextForceMs = Math.min(nextForceMs, drain.forceTimeMs());
        }
        boolean hasOthers = endingNodes.contains(node.node().id());
        List<AllocationId> onEveryNode = new ArrayList<>();
        boolean hasSystemJobs = false;
        for (AllocationCursor row = view.liveCursorOn(node.ordinal()); row.next(); ) {
            JobType type = typeOf(row);
            if (type.isOnEveryNode()) {
                hasSystemJobs = true;
                if (!isMarked(row)) {
                    onEveryNode.add(row.id());
                }
                continue;
            }
            hasOthers = true;
            if (!isMarked(row) && (isForced || (isConnected(node) && takeSpareCanary(row)))) {
                leave(row.id(), type == JobType.BATCH && !hasHandler(row));
            } else if (type == JobType.SERVICE && isConnected(node) && !isMarked(row)) {
                waiting.computeIfAbsent(row.job(), key -> new TreeSet<>()).add(row.id());
            }
        }
        if (drain != null && drain.spec().ignoresSystemJobs()) {
            onEveryNode.clear();
            hasSystemJobs = false;
        }
        if (isForced || !hasOthers) {
            onEveryNode.forEach(id -> leave(id, false));
        }
        if (!hasOthers && !hasSystemJobs) {
            emptyNodes.add(node.node().id());
        }
    }

    /**
     * Whether the allocation is a canary that may leave at once; the deployment places another. In a group below its
     * count, canaries leave one by one, and a healthy canary stays while it makes up for replicas that the group has
     * lost.
     */
    private boolean takeSpareCanary(AllocationCursor row) {
        if (!row.origin().canary() || !view.follows(ApplyRule.REPLICAS_SHARE_ONE_BUDGET)) {
            return false;
        }
        int replicaCount = 0;
        for (AllocationCursor other = view.cursorOfJob(row.job()); other.next(); ) {
            boolean isReplica = !other.isTerminal() && !other.origin().canary();
            replicaCount += isReplica && other.group().equals(row.group()) ? 1 : 0;
        }
        if (replicaCount >= countOf(view.job(row.job()), row.group())) {
            return true;
        }
        boolean isNeeded = row.status().health() == Health.HEALTHY
                && replicaCount < countOf(view.stableVersion(row.job()), row.group());
        return !isNeeded && jobsWithLeavingCanary.add(row.job());
    }

    private static int countOf(@Nullable JobVersion job, String group) {
        return job == null ? 0 : job.spec().group(group).map(TaskGroup::count).orElse(0);
    }

    /** Selects as many of the waiting allocations as their groups can spare, the oldest first. */
    void spare() {
        waiting.forEach((key, ids) -> {
            JobVersion job = view.job(key);
            if (job == null || job.stopped()) {
                return; // Its evaluation stops them.
            }
            OldDisruptionBudget budget = new OldDisruptionBudget(view, job, marked::contains);
            for (AllocationId id : ids) {
                if (budget.takeForDrain(Objects.requireNonNull(view.cursorAt(id)))) {
                    leave(id, false);
                }
            }
        });
    }

    private static boolean isConnected(NodeRow node) {
        return node.status() == NodeStatus.READY || node.status() == NodeStatus.INITIALIZING;
    }

    private boolean isMarked(AllocationCursor row) {
        return row.transition().migrate() || marked.contains(row.id());
    }

    private void leave(AllocationId id, boolean staysStopped) {
        marked.add(id);
        (staysStopped ? stopping : moving).add(id);
    }

    /**
     * Whether the allocation's job has a handler. A handler must be safe to repeat, so its task runs again without an
     * operator.
     */
    private boolean hasHandler(AllocationCursor row) {
        JobVersion job = view.job(row.job());
        return job != null && job.spec().hasHandler();
    }

    /** The type of its job; a job without a record is treated as a service. */
    private JobType typeOf(AllocationCursor row) {
        JobVersion job = view.job(row.job());
        return job == null ? JobType.SERVICE : job.spec().type();
    }
}
