package dev.steppe.sim.engine;

import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.move.StoredMove;
import dev.steppe.move.StoredMove.Phase;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The most that the stored moves of one view may keep from waiting jobs
 * ({@code engine/docs/operate/rebalancing.md#targets}), without the queue's code.
 */
final class MoveClaims {
    private final StateView view;
    private final Map<String, List<TaskGroup>> arriving = new HashMap<>(); // by node id; look-up only, as are all
    private final Map<String, List<TaskGroup>> freed = new HashMap<>();
    /** The sources of the moves that hold room. */
    private final Set<String> sources = new HashSet<>();

    private final Map<String, Set<JobKey>> owners = new HashMap<>();

    /** The highest of the jobs that move from or to the node, or get its room. */
    private final Map<String, Integer> priorities = new HashMap<>();

    MoveClaims(StateView view) {
        this.view = view;
        for (AllocationId id : StoredMove.TABLE.keys(view)) {
            StoredMove move = StoredMove.of(view, id);
            Allocation row = view.allocation(id);
            JobVersion version = row == null ? null : JobDemand.versionOf(row, view);
            if (move != null && row != null && version != null) {
                add(move, row, version.spec().group(row.slot().group()).orElseThrow());
            }
        }
    }

    private void add(StoredMove move, Allocation row, TaskGroup group) {
        Phase phase = move.phase();
        if (phase == Phase.STARTING || phase == Phase.DONE) {
            freed.computeIfAbsent(row.nodeId(), _ -> new ArrayList<>()).add(group);
        }
        JobKey owner = move.terms().roomFor();
        boolean isKept = phase == Phase.DONE && owner != null && !isPlaced(owner, move.requestIndex());
        if (!move.holdsRoom() || (phase.isOver() && !isKept)) {
            return;
        }
        sources.add(row.nodeId());
        int priority = Math.max(priorityOf(row.slot().job()), owner == null ? 0 : priorityOf(owner));
        priorities.merge(row.nodeId(), priority, Math::max);
        priorities.merge(move.toNodeId(), priorityOf(row.slot().job()), Math::max);
        if (phase == Phase.WAITING || phase.isPlacing()) {
            arriving.computeIfAbsent(move.toNodeId(), _ -> new ArrayList<>()).add(group);
        }
        if (owner != null) {
            owners.computeIfAbsent(row.nodeId(), _ -> new HashSet<>()).add(owner);
        }
    }

    private int priorityOf(JobKey key) {
        JobVersion job = view.job(key);
        return job == null ? Integer.MAX_VALUE : job.spec().priority();
    }

    /** Whether the job has got a new allocation since that entry, and lacks nothing. */
    private boolean isPlaced(JobKey key, long sinceIndex) {
        JobVersion job = view.job(key);
        JobDemand demand = new JobDemand(view, key);
        return job != null
                && demand.openEvaluations().isEmpty()
                && demand.live().stream().allMatch(row -> row.origin().isOf(job))
                && demand.live().stream().anyMatch(row -> row.createIndex() > sinceIndex && row.previous() == null);
    }

    /** Whether the job could evict whoever gets the room of the node. */
    private boolean outranks(JobKey key, String nodeId) {
        JobVersion job = view.job(key);
        return job != null
                && view.config().preemption().isAllowedFor(job.spec().type())
                && priorities.getOrDefault(nodeId, 0) <= job.spec().priority() - EvictionChecker.PRIORITY_GAP;
    }

    /** Whether moves may keep any room of the node from the job. */
    boolean mayKeepRoom(String nodeId, JobKey job) {
        if (outranks(job, nodeId)) {
            return false;
        }
        Set<JobKey> ownersOfNode = owners.getOrDefault(nodeId, Set.of());
        return arriving.containsKey(nodeId)
                || !ownersOfNode.stream().allMatch(job::equals)
                || (sources.contains(nodeId) && ownersOfNode.isEmpty() && freed.containsKey(nodeId));
    }

    /** The outlook of a waiting job beside the moves. */
    Outlook restrict(Outlook outlook, JobKey job) {
        if (sources.isEmpty()) {
            return outlook;
        }
        BitSet open = new BitSet();
        List<List<TaskGroup>> kept = new ArrayList<>();
        for (int ordinal = 0; ordinal < view.nodeCount(); ordinal++) {
            String nodeId = view.nodeAt(ordinal).node().id();
            Set<JobKey> ownersOfNode = owners.getOrDefault(nodeId, Set.of());
            boolean isExempt = outranks(job, nodeId);
            open.set(ordinal, isExempt || ownersOfNode.stream().allMatch(job::equals));
            List<TaskGroup> groups = new ArrayList<>(arriving.getOrDefault(nodeId, List.of()));
            if (sources.contains(nodeId) && ownersOfNode.isEmpty()) {
                groups.addAll(freed.getOrDefault(nodeId, List.of()));
            }
            kept.add(isExempt ? List.of() : groups);
        }
        return outlook.within(open).keeping(kept::get);
    }
}
