package dev.steppe.planner;

import dev.steppe.model.job.JobVersion;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.move.StoredMove;
import dev.steppe.rank.Wish;
import dev.steppe.reconcile.ReconcileResult.Placement;
import dev.steppe.state.StateView;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The nodes that are treated specially for an allocation; see {@code engine/docs/jobs/rescheduling.md}, Choosing a
 * node. Stateless.
 */
final class NodePreference {
    private NodePreference() {}

    /**
     * The required, preferred and penalised nodes of a placement; {@code stopped} is the allocation that it stops, or
     * null.
     */
    static Wish.Where of(Placement wanted, @Nullable Allocation stopped, GroupContext now, StateView view) {
        if (!wanted.onlyNodeId().isEmpty()) {
            return Wish.Where.only(wanted.onlyNodeId());
        }
        AllocationId id = wanted.previous();
        if (id == null) {
            return Wish.Where.ANYWHERE;
        }
        Allocation previous = stopped != null && stopped.id().equals(id) ? stopped : view.allocation(id);
        if (previous == null) {
            return Wish.Where.ANYWHERE;
        }
        Set<String> penalised = new HashSet<>(); // never iterated
        if (previous.status().client() == ClientStatus.FAILED) {
            penalised.add(previous.nodeId());
        }
        previous.history().tracker().attempts().forEach(attempt -> penalised.add(attempt.previousNodeId()));
        return new Wish.Where("", preferred(previous, now, view), penalised);
    }

    /**
     * The preferred node: the target of an untracked move, or else the node with the predecessor's data. The data
     * counts only if the group wants to keep it, and the job's datacenters and pool are unchanged.
     */
    private static String preferred(Allocation previous, GroupContext now, StateView view) {
        StoredMove move =
                previous.history().transition().migrate() ? StoredMove.untrackedOf(view, previous.id()) : null;
        if (move != null) {
            return move.toNodeId();
        }
        if (!now.group().needs().stickyDisk() && !now.group().needs().migrateDisk()) {
            return "";
        }
        NodeRow node = view.node(previous.nodeId());
        JobVersion old = view.jobVersion(
                previous.slot().job(),
                previous.origin().jobCreateIndex(),
                previous.origin().jobVersion());
        boolean isSamePlace = old != null
                && old.spec().nodePool().equals(now.version().spec().nodePool())
                && old.spec().datacenters().equals(now.version().spec().datacenters());
        return isSamePlace && node != null && node.isReady() ? previous.nodeId() : "";
    }
}
