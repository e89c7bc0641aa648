package dev.steppe.feasible;

import dev.steppe.state.StateView;
import dev.steppe.state.table.NodeColumns;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.agrona.collections.IntArrayList;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * The ready nodes of the latest fleet in cohorts, so that a {@link FleetFeasibility} checks one node of each. A cohort
 * is the nodes of one family with one node class. Owned by the {@link NodeFamilies}.
 */
final class FleetCensus {
    /** The cohort of a node that is not ready. */
    static final int NONE = -1;

    /** The most surveys that are cached, since each may list all nodes. */
    private static final int SURVEYS_MAX = 32;

    private final NodeFamilies families;
    private final Map<FamilyVerdictCache, FleetFeasibility> surveys = new LinkedHashMap<>(); // the oldest first
    private final Map<String, Integer> nameNumbers = new HashMap<>(); // of node classes; never iterated
    private int[] nameOfClass = {}; // by computed class: the number of its node class, from 1; 0 = not read yet
    private Cohorts cohorts = new Cohorts(List.of(), new int[0]);
    private int fleet;

    /** The cohorts of one fleet, and by ordinal the position of each node's cohort. Never changed once counted. */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    record Cohorts(List<Cohort> all, int[] byNode) {}

    static final class Cohort {
        final int number;
        final int firstOrdinal;
        final String nodeClass;

        /** Its lowest computed classes, ascending: no others can be among the {@link ClassVerdicts}. */
        final IntArrayList lowestClasses = new IntArrayList();

        int nodeCount;

        private Cohort(int number, int firstOrdinal, String nodeClass) {
            this.number = number;
            this.firstOrdinal = firstOrdinal;
            this.nodeClass = nodeClass;
        }

        private void add(int computedClass) {
            nodeCount++;
            int place = lowestClasses.size();
            while (place > 0 && lowestClasses.getInt(place - 1) > computedClass) {
                place--;
            }
            if (place < ClassVerdicts.CLASSES_MAX && (place == 0 || lowestClasses.getInt(place - 1) != computedClass)) {
                lowestClasses.addInt(place, computedClass);
            }
            if (lowestClasses.size() > ClassVerdicts.CLASSES_MAX) {
                lowestClasses.popInt();
            }
        }
    }

    FleetCensus(NodeFamilies families) {
        this.families = families;
    }

    /** The survey for the view of {@code group}, whose fleet has this number. */
    FleetFeasibility survey(GroupFeasibility group, FamilyVerdictCache verdicts, int ofFleet) {
        if (fleet != ofFleet) {
            fleet = ofFleet;
            surveys.clear();
            cohorts = count(group.view());
        }
        FleetFeasibility survey = surveys.computeIfAbsent(verdicts, _ -> new FleetFeasibility(group, cohorts));
        if (surveys.size() > SURVEYS_MAX) {
            surveys.remove(surveys.keySet().iterator().next());
        }
        return survey;
    }

    /** Discards the surveys, which refer to the requirements of jobs. The cohorts stay. */
    void forgetSurveys() {
        surveys.clear();
    }

    /** Sorts the ready nodes into cohorts. Reads columns, and the rows only of nodes whose family is not known. */
    private Cohorts count(StateView view) {
        List<Cohort> all = new ArrayList<>();
        Long2ObjectHashMap<Cohort> byKey = new Long2ObjectHashMap<>(); // never iterated
        int[] byNode = new int[view.nodeCount()];
        for (int ordinal = 0; ordinal < byNode.length; ordinal++) {
            NodeColumns.Page page = view.nodes().page(ordinal >> NodeColumns.PAGE_SHIFT);
            int place = ordinal & (NodeColumns.PAGE_ROWS - 1);
            if (page.eligible()[place] == 0) {
                byNode[ordinal] = NONE;
                continue;
            }
            long key = keyOf(ordinal, page.nodeClass()[place], view);
            Cohort cohort = byKey.get(key);
            if (cohort == null) {
                cohort = new Cohort(
                        all.size(), ordinal, view.nodeAt(ordinal).node().nodeClass());
                all.add(cohort);
                byKey.put(key, cohort);
            }
            cohort.add(page.nodeClass()[place]);
            byNode[ordinal] = cohort.number;
        }
        return new Cohorts(all, byNode);
    }

    private long keyOf(int ordinal, int computedClass, StateView view) {
        if (computedClass >= nameOfClass.length) {
            nameOfClass = Arrays.copyOf(nameOfClass, 2 * computedClass + 1);
        }
        if (nameOfClass[computedClass] == 0) {
            String name = view.nodeAt(ordinal).node().nodeClass();
            nameOfClass[computedClass] = nameNumbers.computeIfAbsent(name, _ -> nameNumbers.size() + 1);
        }
        int family = families.known(ordinal, fleet);
        if (family < 0) {
            family = families.of(ordinal, computedClass, view.nodeAt(ordinal).node(), fleet);
        }
        return (long) family << Integer.SIZE | nameOfClass[computedClass];
    }
}
