package dev.steppe.state.proposal;

import dev.steppe.model.job.JobKey;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.VerifyView;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Allocations as a plan would leave them. Read by the planner that makes the plan and by its verification. */
public interface ProposedRows {
    /** The view that the plan is based on. */
    VerifyView view();

    /** Whether the plan stops or preempts the allocation. */
    boolean isStopped(AllocationId id);

    /**
     * Allocations that would be live on the node: first those of the view in its order, then placed ones. The caller
     * owns the list.
     */
    List<Allocation> liveOn(int nodeOrdinal);

    /**
     * Allocations that were stopped before this plan and still hold their ports, cores, devices and volumes on the
     * node.
     */
    default List<Allocation> shuttingDownOn(int nodeOrdinal) {
        List<Allocation> holders = shuttingDownOn(nodeOrdinal, view(), this::isStopped);
        // Only the plan of a reservation stops such an allocation, which has ended in its future view.
        return holders.isEmpty()
                ? holders
                : holders.stream().filter(holder -> !isStopped(holder.id())).toList();
    }

    /**
     * The allocations that are shutting down on the node, as seen by a plan that stops the allocations for which
     * {@code isStopped} holds. If such a stopped allocation waits to take over from an allocation that is shutting
     * down, the plan may let its replacement wait instead.
     */
    static List<Allocation> shuttingDownOn(int nodeOrdinal, VerifyView view, Predicate<AllocationId> isStopped) {
        List<Allocation> all = view.shuttingDownOn(nodeOrdinal);
        if (all.isEmpty()) {
            return all;
        }
        List<Allocation> holders = new ArrayList<>(all);
        for (AllocationCursor cursor = view.liveCursorOn(nodeOrdinal); cursor.next(); ) {
            if (isStopped.test(cursor.id())) {
                Allocation allocation = cursor.record();
                holders.removeIf(each -> each.id().equals(allocation.previous())
                        || allocation.held().sharesPartWith(each.held()));
            }
        }
        return holders;
    }

    /** Allocations of the job that would be live, in the order of {@link #liveOn}. */
    List<Allocation> liveOf(JobKey job);

    /** Visits the allocations of {@link #liveOf}, in no defined order. */
    default void visitLive(JobKey job, LiveVisitor visitor) {
        for (Allocation allocation : liveOf(job)) {
            NodeRow node = view().node(allocation.nodeId());
            if (node != null) {
                visitor.visit(allocation.slot().group(), allocation.origin(), node, 1);
            }
        }
    }
}
