package dev.steppe.planner;

import dev.steppe.reconcile.Change;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A plan with the reasons for it, all based on one view.
 *
 * @param attempt the result
 * @param counts what happens to each group
 * @param nodes by group, the verdict of each ready node in the job's datacenters and pool: for the allocation that
 *     found no node, or for the first allocation if all were placed
 * @param remedies by group that found no node, the smallest change that would help; absent if no single change would
 */
public record Explanation(
        PlanAttempt attempt,
        Counts counts,
        SortedMap<String, List<NodeVerdict>> nodes,
        SortedMap<String, Remedy> remedies) {
    /** Takes ordered copies. */
    public Explanation {
        nodes = Collections.unmodifiableSortedMap(new TreeMap<>(nodes));
        remedies = Collections.unmodifiableSortedMap(new TreeMap<>(remedies));
    }

    /**
     * Numbers by group.
     *
     * @param desiredUpdates numbers of changes
     * @param queued allocations that are wanted and have no node; contains every group of the job
     * @param preemptions allocations of other jobs to preempt
     */
    public record Counts(
            SortedMap<String, Map<Change, Integer>> desiredUpdates,
            SortedMap<String, Integer> queued,
            SortedMap<String, Integer> preemptions) {
        /** The counts of no group. */
        static final Counts NONE = new Counts(new TreeMap<>(), new TreeMap<>(), new TreeMap<>());

        /** Takes ordered copies. */
        public Counts {
            desiredUpdates = Collections.unmodifiableSortedMap(new TreeMap<>(desiredUpdates));
            queued = Collections.unmodifiableSortedMap(new TreeMap<>(queued));
            preemptions = Collections.unmodifiableSortedMap(new TreeMap<>(preemptions));
        }
    }
}
