package dev.steppe.feasible;

import dev.steppe.model.node.Node;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;

/**
 * Cached results of the node requirements of one group for each family of nodes, kept across evaluations. Owned by one
 * {@link FeasibilityMemo}. Class numbers never change their meaning within a process, so the results hold for all
 * views.
 */
final class FamilyVerdictCache {
    /** All requirements are met. */
    static final int MET = Integer.MAX_VALUE;

    /** Not known yet, or each node has to be checked. */
    static final int UNKNOWN = -1;

    private final GroupConditions conditions;
    private final NodeFamilies families;
    private final NodeRequirement[] requirements;
    private final int[] unique;
    private final BitSet refusedClasses = new BitSet();
    private final List<List<String>> equations = new ArrayList<>(0);
    private int[] firstUnmet = new int[0];

    /**
     * An empty cache; {@code families} must be the families for the {@link GroupConditions#sharedTargets} of the
     * conditions.
     */
    FamilyVerdictCache(GroupConditions conditions, NodeFamilies families) {
        this.families = families;
        this.conditions = conditions;
        List<NodeRequirement> all = conditions.requirements();
        requirements = all.toArray(new NodeRequirement[0]);
        int[] positions = new int[requirements.length];
        int count = 0;
        for (int i = 0; i < requirements.length; i++) {
            if (requirements[i].isUnique()) {
                positions[count++] = i;
            }
            if (requirements[i] instanceof NodeRequirement.Condition constraint
                    && !constraint.condition().equation().isEmpty()) {
                equations.add(constraint.condition().equation());
            }
        }
        unique = Arrays.copyOf(positions, count);
    }

    GroupConditions conditions() {
        return conditions;
    }

    NodeFamilies families() {
        return families;
    }

    /** The {@link NodeCondition#equation} of each constraint that has one. */
    List<List<String>> equations() {
        return equations;
    }

    /** Position of the first unique requirement; {@link #MET} if there is none. */
    int firstUnique() {
        return unique.length == 0 ? MET : unique[0];
    }

    /** Whether every node of the class is known to be infeasible. Checked first, because it does not read the node. */
    boolean isRefused(int nodeClass) {
        return refusedClasses.get(nodeClass);
    }

    /** The first class from {@code nodeClass} on that is not known to be infeasible. */
    int nextClass(int nodeClass) {
        return refusedClasses.nextClearBit(nodeClass);
    }

    /**
     * The result for all nodes of the family: {@link #MET}, the position of an unmet requirement, or {@link #UNKNOWN}.
     */
    int known(int family) {
        return unique.length == 0 && family >= 0 && family < firstUnmet.length ? firstUnmet[family] : UNKNOWN;
    }

    /**
     * Position of the first requirement that the family does not meet, without unique ones; {@link #MET} if there is
     * none.
     */
    int shared(int family, int nodeClass, Node node) {
        int known = family < firstUnmet.length ? firstUnmet[family] : UNKNOWN;
        int first = known == UNKNOWN ? check(family, node) : known;
        noteUnmet(first, nodeClass);
        return first;
    }

    /** Records that a node of the class has this result, so that searches can skip the class. */
    void noteUnmet(int position, int nodeClass) {
        if (position != MET && requirements[position].isOfClass()) {
            refusedClasses.set(nodeClass);
        }
    }

    /**
     * Position of the first requirement that the node does not meet, including unique ones; {@code shared} is the
     * result of {@link #shared}.
     */
    int all(int shared, Node node) {
        for (int position : unique) {
            if (position >= shared) {
                return shared;
            }
            if (!requirements[position].isMetBy(node)) {
                return position;
            }
        }
        return shared;
    }

    private int check(int family, Node node) {
        int first = MET;
        for (int i = 0; i < requirements.length && first == MET; i++) {
            if (Arrays.binarySearch(unique, i) < 0 && !requirements[i].isMetBy(node)) {
                first = i;
            }
        }
        if (family >= firstUnmet.length) {
            int before = firstUnmet.length;
            firstUnmet = Arrays.copyOf(firstUnmet, Math.max(16, (family + 1) * 2));
            Arrays.fill(firstUnmet, before, firstUnmet.length, UNKNOWN);
        }
        firstUnmet[family] = first;
        return first;
    }
}
