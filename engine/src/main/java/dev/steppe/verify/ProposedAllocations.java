package dev.steppe.verify;

import dev.steppe.feasible.PlacementConstraints;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.reason.CodedReason;
import dev.steppe.state.VerifyView;
import dev.steppe.state.proposal.ProposedRows;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The allocations of a view with changes on top, to evaluate constraints that depend on other allocations. Used for one
 * plan.
 */
final class ProposedAllocations implements ProposedRows {
    private final VerifyView view;
    private final Set<AllocationId> gone = new HashSet<>(); // never iterated
    private final List<Allocation> placed = new ArrayList<>();
    private final Map<GroupKey, PlacementConstraints> demands = new LinkedHashMap<>();

    private record GroupKey(long version, String group) {}

    /** All rows of {@code view}. */
    ProposedAllocations(VerifyView view) {
        this.view = view;
    }

    /** Removes an allocation of the view; does nothing if it was removed before. */
    void remove(Allocation allocation) {
        if (!allocation.isTerminal() && gone.add(allocation.id())) {
            demands.values().forEach(each -> each.change(allocation, -1));
        }
    }

    /** Reverts {@link #remove}. */
    void restore(Allocation allocation) {
        if (gone.remove(allocation.id())) {
            demands.values().forEach(each -> each.change(allocation, 1));
        }
    }

    /** Adds an allocation. */
    void place(Allocation allocation) {
        placed.add(allocation);
        demands.values().forEach(each -> each.change(allocation, 1));
    }

    /** Why the node is infeasible for the allocation with this number, or null. */
    @Nullable
    String refusal(JobVersion version, TaskGroup group, int ordinal, NodeRow node) {
        GroupKey key = new GroupKey(version.version(), group.name());
        PlacementConstraints known = demands.get(key);
        if (known == null) {
            known = new PlacementConstraints(version.spec(), group);
            known.use(this, ordinal);
            demands.put(key, known);
        } else {
            known.useAgain(this, ordinal);
        }
        CodedReason reason = known.refusal(node);
        return reason == null ? null : reason.text();
    }

    @Override
    public VerifyView view() {
        return view;
    }

    @Override
    public boolean isStopped(AllocationId id) {
        return gone.contains(id);
    }

    @Override
    public List<Allocation> liveOn(int nodeOrdinal) {
        List<Allocation> live = rest(view.liveAllocationsOn(nodeOrdinal));
        for (Allocation allocation : placed) {
            NodeRow node = view.node(allocation.nodeId());
            if (node != null && node.ordinal() == nodeOrdinal) {
                live.add(allocation);
            }
        }
        return live;
    }

    @Override
    public List<Allocation> liveOf(JobKey job) {
        List<Allocation> live = rest(view.cursorOfJob(job).liveRecords());
        for (Allocation allocation : placed) {
            if (allocation.slot().job().equals(job)) {
                live.add(allocation);
            }
        }
        return live;
    }

    private List<Allocation> rest(List<Allocation> rows) {
        List<Allocation> live = new ArrayList<>();
        for (Allocation allocation : rows) {
            if (!allocation.isTerminal() && !gone.contains(allocation.id())) {
                live.add(allocation);
            }
        }
        return live;
    }
}
