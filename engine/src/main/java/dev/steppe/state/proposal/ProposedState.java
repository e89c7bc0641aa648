package dev.steppe.state.proposal;

import dev.steppe.base.Invariant;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A view with the changes of an unfinished plan: the live allocations of the view, less those that the plan stops or
 * preempts, plus those that it places. Owned by one planner, for one attempt.
 *
 * <p>Placed allocations have provisional ids ({@link #nextId}), whose term no stored allocation has. Lists have the
 * order of the view, then that of placement.
 */
public final class ProposedState implements ProposedRows {
    private static final long PROVISIONAL_TERM = Long.MAX_VALUE;

    private final StateView view;
    private final Set<AllocationId> stopped = new HashSet<>(); // look-up only, never iterated
    private final PlacedRows placed = new PlacedRows();
    private final Map<Kind, Integer> stoppedCounts = new HashMap<>(); // look-up only, never iterated
    private long lastSequence;

    /** A group of a job. */
    private record Kind(JobKey job, String group) {}

    /** The view without changes. */
    public ProposedState(StateView view) {
        this.view = view;
    }

    @Override
    public StateView view() {
        return view;
    }

    /** The allocations placed for the job, in the order of placement. */
    public List<Allocation> placedOf(JobKey job) {
        List<Allocation> rows = new ArrayList<>();
        placed.addOf(job, rows);
        return rows;
    }

    /** An id for the next allocation that the plan places. */
    public AllocationId nextId() {
        return new AllocationId(PROVISIONAL_TERM, ++lastSequence);
    }

    /** Whether the allocation was placed by the plan, not read from the view. */
    public static boolean isProvisional(AllocationId id) {
        return id.term() == PROVISIONAL_TERM;
    }

    /** Stops or preempts an allocation of the view. False if the plan already did so. */
    public boolean stop(AllocationId id) {
        boolean isNew = stopped.add(id);
        if (isNew) {
            countStopped(id, 1);
        }
        return isNew;
    }

    /** Reverts a {@link #stop}. */
    public void keep(AllocationId id) {
        if (!stopped.remove(id)) {
            throw Invariant.broken("kept an allocation that was not stopped", id.toString());
        }
        countStopped(id, -1);
    }

    private void countStopped(AllocationId id, int more) {
        Allocation allocation = view.allocation(id);
        if (allocation != null) {
            stoppedCounts.merge(
                    new Kind(allocation.slot().job(), allocation.slot().group()), more, Integer::sum);
        }
    }

    /** Number of allocations of a group that the plan stops or preempts. */
    public int stoppedCount(JobKey job, String group) {
        return stoppedCounts.getOrDefault(new Kind(job, group), 0);
    }

    @Override
    public boolean isStopped(AllocationId id) {
        return stopped.contains(id);
    }

    /** Places an allocation with a provisional id. */
    public void place(Allocation allocation) {
        place(allocation, ordinalOf(allocation));
    }

    /** The same for a caller that knows the ordinal of the node. */
    public void place(Allocation allocation, int nodeOrdinal) {
        if (!isProvisional(allocation.id())) {
            throw Invariant.broken("placed under a stored id", allocation.id().toString());
        }
        placed.add(allocation, nodeOrdinal);
    }

    /** Reverts a {@link #place}. */
    public void withdraw(AllocationId id) {
        placed.remove(id);
    }

    /** Number of allocations that would be live on the node. Allocates nothing. */
    public int liveCountOn(int nodeOrdinal) {
        int count = view.liveCountOn(nodeOrdinal) + placed.countOn(nodeOrdinal);
        return stopped.isEmpty() ? count : count - stoppedCountOn(nodeOrdinal);
    }

    /** Whether the plan places or stops anything on the node. */
    public boolean isChangedOn(int nodeOrdinal) {
        return placed.countOn(nodeOrdinal) > 0 || (!stopped.isEmpty() && stoppedCountOn(nodeOrdinal) > 0);
    }

    private int stoppedCountOn(int nodeOrdinal) {
        int count = 0;
        for (Allocation allocation : view.liveAllocationsOn(nodeOrdinal)) {
            count += stopped.contains(allocation.id()) ? 1 : 0;
        }
        return count;
    }

    @Override
    public List<Allocation> liveOn(int nodeOrdinal) {
        List<Allocation> live = new ArrayList<>();
        for (Allocation allocation : view.liveAllocationsOn(nodeOrdinal)) {
            if (!stopped.contains(allocation.id())) {
                live.add(allocation);
            }
        }
        placed.addOn(nodeOrdinal, live);
        return live;
    }

    @Override
    public List<Allocation> liveOf(JobKey job) {
        List<Allocation> live = new ArrayList<>();
        for (Allocation allocation : view.allocationsOfJob(job)) {
            if (!allocation.isTerminal() && !stopped.contains(allocation.id())) {
                live.add(allocation);
            }
        }
        placed.addOf(job, live);
        return live;
    }

    private int ordinalOf(Allocation allocation) {
        var node = view.node(allocation.nodeId());
        if (node == null) {
            throw Invariant.broken("placed on a node that is not there", allocation.nodeId());
        }
        return node.ordinal();
    }
}
