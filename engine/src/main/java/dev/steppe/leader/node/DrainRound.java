package dev.steppe.leader.node;

import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Drain;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.reconcile.DisconnectTimeouts;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Decides which allocations leave draining nodes now, and which of the nodes are empty, by one view
 * ({@code engine/docs/operate/nodes.md#draining}). Used once: first {@link #visit} for every draining node, then
 * {@link #spare}.
 */
final class DrainRound {
    /** Allocations that leave, and are replaced on other nodes if their job is a service. */
    final List<AllocationId> moving = new ArrayList<>();
    /** Allocations of batch jobs that leave and are not replaced. */
    final List<AllocationId> stopping = new ArrayList<>();
    /** Nodes that nothing has to leave any more. */
    final List<String> emptyNodes = new ArrayList<>();

    /** Allocations of services that leave as soon as their group can spare them, each with its group. */
    private final TreeMap<JobKey, SortedMap<AllocationId, String>> waiting = new TreeMap<>();

    private final StateView view;
    private final long nowMs;
    private final Set<AllocationId> marked;
    private final Set<String> endingNodes;
    private long nextForceMs = Drain.NEVER;

    /**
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

    /** Takes the allocations of a draining node that need not wait for those of other nodes. */
    void visit(NodeRow node) {
        Drain drain = node.drains().current(); // None if a server of release e3bee49 set the node to draining.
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
            if (isForced && !isMarked(row)) {
                leave(row.id(), type);
            } else if (type == JobType.SERVICE && isConnected(node) && !isMarked(row)) {
                waiting.computeIfAbsent(row.job(), key -> new TreeMap<>()).put(row.id(), row.group());
            }
        }
        if (drain != null && drain.spec().ignoresSystemJobs()) {
            onEveryNode.clear();
            hasSystemJobs = false;
        }
        if (isForced || !hasOthers) {
            onEveryNode.forEach(id -> leave(id, JobType.SYSTEM));
        }
        if (!hasOthers && !hasSystemJobs) {
            emptyNodes.add(node.node().id());
        }
    }

    /** Takes as many of the waiting allocations as their groups can spare, the oldest first. */
    void spare() {
        waiting.forEach((key, groupsById) -> {
            JobVersion job = view.job(key);
            if (job == null || job.stopped()) {
                return; // Its evaluation stops them.
            }
            TreeMap<String, Integer> servingCounts = new TreeMap<>();
            for (AllocationCursor row = view.cursorOfJob(key); row.next(); ) {
                if (isServing(row)) {
                    servingCounts.merge(row.group(), 1, Integer::sum);
                }
            }
            groupsById.forEach((id, name) -> {
                Optional<TaskGroup> group = job.spec().group(name);
                int servingCount = servingCounts.getOrDefault(name, 0);
                if (group.isPresent() && servingCount > keptCount(group.get())) {
                    servingCounts.put(name, servingCount - 1);
                    leave(id, JobType.SERVICE);
                }
            });
        });
    }

    /** How many allocations go on while others of the group migrate. */
    private static int keptCount(TaskGroup group) {
        return group.count() - group.policies().migrate().maxParallel();
    }

    /**
     * Whether the group can rely on it: its client has reported its health, whichever, and it does not leave. A
     * replacement counts from its first report on, so that the next allocation waits for it.
     */
    private boolean isServing(AllocationCursor row) {
        if (row.isTerminal()
                || row.status().health() == Health.UNKNOWN
                || row.status().client() == ClientStatus.UNKNOWN
                || isMarked(row)
                || competesWithReplacement(row)) {
            return false;
        }
        NodeRow node = view.node(row.nodeId());
        return node != null && isConnected(node);
    }

    /** Its client is back, and a planner is about to stop either it or its replacement: the two count as one. */
    private static boolean competesWithReplacement(AllocationCursor row) {
        return !row.hasPlainHistory()
                && row.history().next() != null
                && DisconnectTimeouts.hasToReconnect(row.record());
    }

    private static boolean isConnected(NodeRow node) {
        return node.status() == NodeStatus.READY || node.status() == NodeStatus.INITIALIZING;
    }

    private boolean isMarked(AllocationCursor row) {
        return row.transition().migrate() || marked.contains(row.id());
    }

    private void leave(AllocationId id, JobType type) {
        marked.add(id);
        (type == JobType.BATCH ? stopping : moving).add(id);
    }

    /** The type of its job; a job without a record is treated as a service. */
    private JobType typeOf(AllocationCursor row) {
        JobVersion job = view.job(row.job());
        return job == null ? JobType.SERVICE : job.spec().type();
    }
}
