package dev.steppe.feasible;

import dev.steppe.model.reason.CodedReason;
import dev.steppe.model.reason.ReasonCode;
import java.util.Arrays;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The candidates that a group's requirements exclude, by reason and class, and the remaining ones. Never changed once
 * its survey has filled it.
 */
public final class FilteredNodes {
    private static final int REASONS_MAX = 100;

    private final FleetCensus.Cohorts cohorts;
    private final SortedMap<CodedReason, Integer> byReason = new TreeMap<>();
    private final SortedMap<String, Integer> byClass = new TreeMap<>();
    private @Nullable CodedReason[] furtherReasons = {}; // by ordinal
    private int[] admitted = {};
    private int count;

    FilteredNodes(FleetCensus.Cohorts cohorts) {
        this.cohorts = cohorts;
    }

    void admit(int[] ordinals) {
        admitted = ordinals;
    }

    /** Counts {@code nodeCount} infeasible candidates of the cohort of the node at {@code ordinal}. */
    void exclude(int ordinal, int nodeCount, CodedReason reason) {
        // The reasons must fit one log entry, and a check may return a different reason for each node.
        boolean isOneTooMany = byReason.size() >= REASONS_MAX && !byReason.containsKey(reason);
        byReason.merge(isOneTooMany ? ReasonCode.OTHER_REASONS.reason() : reason, nodeCount, Integer::sum);
        add(byClass, cohorts.byNode()[ordinal], nodeCount);
        count += nodeCount;
    }

    private void add(SortedMap<String, Integer> counts, int cohort, int nodeCount) {
        String nodeClass = cohorts.all().get(cohort).nodeClass;
        if (nodeCount > 0 && !nodeClass.isEmpty()) {
            counts.merge(nodeClass, nodeCount, Integer::sum);
        }
    }

    /**
     * A copy with only the feasible nodes among {@code ordinals}, which ascend, as if there were no other candidates.
     */
    FilteredNodes among(int[] ordinals) {
        FilteredNodes few = new FilteredNodes(cohorts);
        few.admit(Arrays.stream(ordinals)
                .filter(ordinal -> Arrays.binarySearch(admitted, ordinal) >= 0)
                .toArray());
        return few;
    }

    /** A copy that also excludes each node for whose ordinal {@code reasons} is not null. */
    FilteredNodes narrowedBy(IntFunction<@Nullable CodedReason> reasons) {
        FilteredNodes narrowed = new FilteredNodes(cohorts);
        narrowed.byReason.putAll(byReason);
        narrowed.byClass.putAll(byClass);
        narrowed.count = count;
        narrowed.furtherReasons = new CodedReason[cohorts.byNode().length];
        int[] left = new int[admitted.length];
        int leftCount = 0;
        for (int ordinal : admitted) {
            CodedReason reason = reasons.apply(ordinal);
            if (reason == null) {
                left[leftCount++] = ordinal;
            } else {
                narrowed.furtherReasons[ordinal] = reason;
                narrowed.exclude(ordinal, 1, reason);
            }
        }
        narrowed.admit(Arrays.copyOf(left, leftCount));
        return narrowed;
    }

    /** Why volumes or distinct constraints excluded a node that meets the requirements; else null. */
    public @Nullable CodedReason furtherReason(int ordinal) {
        return ordinal < furtherReasons.length ? furtherReasons[ordinal] : null;
    }

    /** Ordinals of the feasible candidates, ascending. Read-only. */
    public int[] admitted() {
        return admitted;
    }

    /** Counts by node class the nodes whose positions in {@link #admitted} are {@code counted}. */
    public SortedMap<String, Integer> admittedByClass(IntPredicate counted) {
        SortedMap<String, Integer> counts = new TreeMap<>();
        if (cohorts.all().stream().allMatch(cohort -> cohort.nodeClass.isEmpty())) {
            return counts;
        }
        int[] byCohort = new int[cohorts.all().size()];
        for (int i = 0; i < admitted.length; i++) {
            byCohort[cohorts.byNode()[admitted[i]]] += counted.test(i) ? 1 : 0;
        }
        for (int cohort = 0; cohort < byCohort.length; cohort++) {
            add(counts, cohort, byCohort[cohort]);
        }
        return counts;
    }

    /** Number of infeasible candidates. */
    public int count() {
        return count;
    }

    /** Number of infeasible candidates by reason; beyond a hundred different reasons the rest are counted together. */
    public SortedMap<CodedReason, Integer> byReason() {
        return Collections.unmodifiableSortedMap(byReason);
    }

    /** Number of infeasible candidates by node class; nodes without a class are not counted. */
    public SortedMap<String, Integer> byClass() {
        return Collections.unmodifiableSortedMap(byClass);
    }
}
