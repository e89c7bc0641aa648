package dev.steppe.feasible;

import dev.steppe.model.node.NodeRow;
import dev.steppe.model.reason.CodedReason;
import java.util.BitSet;
import java.util.SortedMap;
import java.util.TreeMap;
import org.agrona.collections.IntArrayList;
import org.jspecify.annotations.Nullable;

/**
 * The results of a group's node requirements for all ready nodes of a region, without volumes and distinct constraints.
 * Checks one node of each cohort of the {@link FleetCensus}, unless a requirement tells single nodes apart. Valid for
 * every view with the same nodes. Immutable.
 */
public final class FleetFeasibility {
    private final FilteredNodes filteredNodes;
    private final SortedMap<String, Integer> availableIn = new TreeMap<>();
    private final BitSet seenByJob = new BitSet();
    private final BitSet metForJob = new BitSet();
    private final BitSet seenByGroup = new BitSet();
    private final BitSet metForGroup = new BitSet();
    private final @Nullable CodedReason[] constraintReasons; // by position of the requirement
    private int poolNodeCount;

    FleetFeasibility(GroupFeasibility group, FleetCensus.Cohorts cohorts) {
        filteredNodes = new FilteredNodes(cohorts);
        constraintReasons = new CodedReason[group.conditions().requirements().size()];
        int[] singles = group.exceptions();
        int[] leftCounts =
                cohorts.all().stream().mapToInt(cohort -> cohort.nodeCount).toArray();
        IntArrayList admitted = new IntArrayList();
        for (int i = 0; i < (singles == null ? cohorts.byNode().length : singles.length); i++) {
            int ordinal = singles == null ? i : singles[i];
            if (cohorts.byNode()[ordinal] != FleetCensus.NONE) {
                leftCounts[cohorts.byNode()[ordinal]]--;
                addNode(group, group.view().nodeAt(ordinal), admitted);
            }
        }
        int wholeCount = 0;
        for (FleetCensus.Cohort cohort : cohorts.all()) {
            if (leftCounts[cohort.number] > 0 && !addCohort(group, cohort, leftCounts[cohort.number])) {
                leftCounts[cohort.number] = 0;
            }
            wholeCount += leftCounts[cohort.number];
        }
        // Where there are exceptions, no other node is feasible.
        filteredNodes.admit(
                wholeCount == 0 ? admitted.toIntArray() : members(cohorts.byNode(), leftCounts, wholeCount));
    }

    /** The {@code total} nodes of the cohorts that have a count. */
    private static int[] members(int[] cohortByNode, int[] counts, int total) {
        int[] ordinals = new int[total];
        for (int ordinal = 0, count = 0; count < total; ordinal++) {
            if (cohortByNode[ordinal] != FleetCensus.NONE && counts[cohortByNode[ordinal]] > 0) {
                ordinals[count++] = ordinal;
            }
        }
        return ordinals;
    }

    private void addNode(GroupFeasibility group, NodeRow row, IntArrayList admitted) {
        int unmet = group.unmet(row);
        if (add(group, row, unmet, 1)) {
            count(GroupFeasibility.classOf(group.view(), row.ordinal()), unmet, group.conditions());
        }
        if (unmet == FamilyVerdictCache.MET) {
            admitted.addInt(row.ordinal());
        }
    }

    /** Adds the nodes of the cohort that are no exceptions; returns whether they are feasible. */
    private boolean addCohort(GroupFeasibility group, FleetCensus.Cohort cohort, int nodeCount) {
        NodeRow first = group.view().nodeAt(cohort.firstOrdinal);
        int unmet = group.unmetInFamily(first);
        if (add(group, first, unmet, nodeCount)) {
            cohort.lowestClasses.forEachInt(nodeClass -> count(nodeClass, unmet, group.conditions()));
        }
        return unmet == FamilyVerdictCache.MET;
    }

    /** Counts {@code nodeCount} nodes with the result of {@code row}; returns whether they are candidates. */
    private boolean add(GroupFeasibility group, NodeRow row, int unmet, int nodeCount) {
        poolNodeCount += group.isInPool(row.node()) ? nodeCount : 0;
        if (GroupConditions.isOfCandidates(unmet)) {
            return false;
        }
        availableIn.merge(row.node().datacenter(), nodeCount, Integer::sum);
        if (unmet != FamilyVerdictCache.MET) {
            NodeRequirement requirement = group.conditions().requirements().get(unmet);
            CodedReason known = constraintReasons[unmet];
            CodedReason reason = known == null ? requirement.reason(row.node()) : known;
            constraintReasons[unmet] = requirement instanceof NodeRequirement.Condition ? reason : null;
            filteredNodes.exclude(row.ordinal(), nodeCount, reason);
        }
        return true;
    }

    /**
     * Records the verdict for a class. Requirements on properties that differ within a class do not decide about
     * classes.
     */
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

    /** Number of ready nodes in the job's datacenters and pool. */
    public int candidateCount() {
        return filteredNodes.count() + filteredNodes.admitted().length;
    }

    /** The candidates that the requirements exclude. */
    public FilteredNodes refusals() {
        return filteredNodes;
    }

    /** Number of ready nodes in the job's pool, in any datacenter. */
    public int poolNodeCount() {
        return poolNodeCount;
    }

    /** Number of candidates by datacenter. Read-only. */
    public SortedMap<String, Integer> availableIn() {
        return availableIn;
    }

    /** Numbers of at least the lowest classes for which the job's own constraints are decided. */
    BitSet seenByJob() {
        return seenByJob;
    }

    /** The classes among {@link #seenByJob} with a node that satisfies the job's constraints. */
    BitSet metForJob() {
        return metForJob;
    }

    /** Numbers of at least the lowest classes for which the group's requirements are decided. */
    BitSet seenByGroup() {
        return seenByGroup;
    }

    /** The classes among {@link #seenByGroup} with a node that meets the group's requirements. */
    BitSet metForGroup() {
        return metForGroup;
    }
}
