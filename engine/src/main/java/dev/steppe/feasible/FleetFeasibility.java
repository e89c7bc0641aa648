package dev.steppe.feasible;

import dev.steppe.model.node.NodeRow;
import dev.steppe.state.StateView;
import java.util.BitSet;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The results of a group's node requirements for all ready nodes of a region, without volumes and distinct constraints.
 * Valid for every view with the same nodes, so that many unplaceable groups scan the nodes only once. Immutable.
 */
public final class FleetFeasibility {
    private final long nodeHash;
    private final int poolNodeCount;
    private final int[] candidates;
    private final FilteredNodes filteredNodes;
    private final String[] nodeClasses;
    private final SortedMap<String, Integer> availableIn = new TreeMap<>();
    private final BitSet seenByJob = new BitSet();
    private final BitSet metForJob = new BitSet();
    private final BitSet seenByGroup = new BitSet();
    private final BitSet metForGroup = new BitSet();

    FleetFeasibility(GroupFeasibility group) {
        StateView view = group.view();
        nodeHash = view.nodeHash();
        NodeRow[] rows = new NodeRow[view.nodes().nodeCount()];
        int[] unmets = new int[rows.length];
        int inPool = 0;
        int count = 0;
        for (int ordinal = 0; ordinal < rows.length; ordinal++) {
            NodeRow row = view.nodeAt(ordinal);
            if (row.isReady()) {
                int unmet = group.unmet(row);
                inPool += group.isInPool(row.node()) ? 1 : 0;
                rows[count] = row;
                unmets[count] = unmet;
                count += GroupConditions.isOfCandidates(unmet) ? 0 : 1;
            }
        }
        poolNodeCount = inPool;
        candidates = new int[count];
        @Nullable String[] reasons = new String[count];
        nodeClasses = new String[count];
        for (int i = 0; i < count; i++) {
            NodeRow row = rows[i];
            int unmet = unmets[i];
            candidates[i] = row.ordinal();
            nodeClasses[i] = row.node().nodeClass();
            reasons[i] = unmet == FamilyVerdictCache.MET ? null : group.reason(unmet, row);
            availableIn.merge(row.node().datacenter(), 1, Integer::sum);
            count(GroupFeasibility.classOf(view, row.ordinal()), unmet, group.conditions());
        }
        filteredNodes = new FilteredNodes(candidates, reasons, nodeClasses);
    }

    /** Requirements on properties that differ within a class do not decide about classes. */
    private void count(int nodeClass, int unmet, GroupConditions conditions) {
        boolean isJobMet = unmet >= conditions.groupFrom();
        if (!conditions.jobEscapes()) {
            seenByJob.set(nodeClass);
            metForJob.set(nodeClass, isJobMet || metForJob.get(nodeClass));
        }
        if (isJobMet && !conditions.groupEscapes()) {
            seenByGroup.set(nodeClass);
            metForGroup.set(nodeClass, unmet == FamilyVerdictCache.MET || metForGroup.get(nodeClass));
        }
    }

    boolean isOf(StateView view) {
        return nodeHash == view.nodeHash();
    }

    /** Ordinals of the ready nodes in the job's datacenters and pool, ascending. Read-only. */
    public int[] candidates() {
        return candidates;
    }

    /** The {@link #candidates} that the requirements exclude. */
    FilteredNodes refusals() {
        return filteredNodes;
    }

    /** The node class of each of {@link #candidates}. Read-only. */
    String[] nodeClasses() {
        return nodeClasses;
    }

    /** Number of ready nodes in the job's pool, in any datacenter. */
    public int poolNodeCount() {
        return poolNodeCount;
    }

    /** Number of candidates by datacenter. Read-only. */
    public SortedMap<String, Integer> availableIn() {
        return availableIn;
    }

    /** Numbers of the classes for which the job's own constraints are decided. */
    BitSet seenByJob() {
        return seenByJob;
    }

    /** Those of them with a node that satisfies the constraints. */
    BitSet metForJob() {
        return metForJob;
    }

    /** Numbers of the classes for which the group's requirements are decided. */
    BitSet seenByGroup() {
        return seenByGroup;
    }

    /** Those of them with a node that meets the requirements. */
    BitSet metForGroup() {
        return metForGroup;
    }
}
