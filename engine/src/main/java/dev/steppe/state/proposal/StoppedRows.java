package dev.steppe.state.proposal;

import dev.steppe.base.Invariant;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.agrona.collections.Int2IntHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The allocations of a view that a proposal stops or preempts. Only preemption and limits on the number of allocations
 * need the counts, so they are brought up to date when they are read. Owned by one {@link ProposedState}.
 */
final class StoppedRows {
    private final StateView view;
    private final Set<AllocationId> ids = new HashSet<>(); // look-up only, never iterated
    private final List<Change> changes = new ArrayList<>();
    private final Map<Group, Integer> countsOf = new HashMap<>(); // look-up only, never iterated
    private final Int2IntHashMap liveCountsOn = new Int2IntHashMap(0); // by node
    private int countedTo; // position in the changes

    /** A change: an allocation was stopped ({@code by} 1) or kept after all (-1). */
    private record Change(Allocation allocation, int by) {}

    private record Group(JobKey job, String name) {}

    StoppedRows(StateView view) {
        this.view = view;
    }

    /**
     * Stops an allocation; returns false if it was stopped before. {@code allocation} is null if the view has none with
     * this id.
     */
    boolean add(AllocationId id, @Nullable Allocation allocation) {
        boolean isNew = ids.add(id);
        if (isNew && allocation != null) {
            changes.add(new Change(allocation, 1));
        }
        return isNew;
    }

    /** Reverts {@link #add}. */
    void remove(AllocationId id, @Nullable Allocation allocation) {
        if (!ids.remove(id)) {
            throw Invariant.broken("a stop was reverted for an allocation that had not been stopped", id.toString());
        }
        if (allocation != null) {
            changes.add(new Change(allocation, -1));
        }
    }

    boolean contains(AllocationId id) {
        return ids.contains(id);
    }

    /** The number of changes so far, which is the position of the next. */
    int changeCount() {
        return changes.size();
    }

    int countOf(JobKey job, String group) {
        count();
        return countsOf.getOrDefault(new Group(job, group), 0);
    }

    /** How many of the node's live allocations are stopped. */
    int liveCountOn(int nodeOrdinal) {
        count();
        return liveCountsOn.get(nodeOrdinal);
    }

    private void count() {
        for (; countedTo < changes.size(); countedTo++) {
            Change change = changes.get(countedTo);
            Allocation.Slot slot = change.allocation().slot();
            countsOf.merge(new Group(slot.job(), slot.group()), change.by(), Integer::sum);
            NodeRow node = nodeOfLive(change.allocation());
            if (node != null) {
                int liveCount = liveCountsOn.get(node.ordinal()) + change.by();
                if (liveCount == 0) {
                    liveCountsOn.remove(node.ordinal());
                } else {
                    liveCountsOn.put(node.ordinal(), liveCount);
                }
            }
        }
    }

    /** Visits the changes of the job's live allocations from {@code fromPosition} on. */
    void visit(JobKey job, int fromPosition, LiveVisitor visitor) {
        for (int position = fromPosition; position < changes.size(); position++) {
            Change change = changes.get(position);
            Allocation allocation = change.allocation();
            NodeRow node = allocation.slot().job().equals(job) ? nodeOfLive(allocation) : null;
            if (node != null) {
                visitor.visit(allocation.slot().group(), allocation.origin(), node, -change.by());
            }
        }
    }

    private @Nullable NodeRow nodeOfLive(Allocation allocation) {
        return allocation.isTerminal() ? null : view.node(allocation.nodeId());
    }
}
