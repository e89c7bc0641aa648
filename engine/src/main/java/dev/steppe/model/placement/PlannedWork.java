package dev.steppe.model.placement;

import dev.steppe.base.Internal;
import dev.steppe.model.job.JobKey;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Where new work is to run, and why the rest found no node. Immutable. */
public final class PlannedWork {
    private final List<Assignment> assignments;
    private final SortedMap<JobKey, List<GroupFailure>> failures;
    private final int usedNodeCount;

    @Internal
    public PlannedWork(
            List<Assignment> assignments, SortedMap<JobKey, List<GroupFailure>> failures, int usedNodeCount) {
        this.assignments = List.copyOf(assignments);
        this.failures = Collections.unmodifiableSortedMap(new TreeMap<>(failures));
        this.usedNodeCount = usedNodeCount;
    }

    /** The new allocations, in the order of the jobs, and then by group and ordinal. */
    public List<Assignment> assignments() {
        return assignments;
    }

    /** The jobs of which some allocations found no node, with the reasons of each group. */
    public SortedMap<JobKey, List<GroupFailure>> failures() {
        return failures;
    }

    /** Whether every allocation has a node. */
    public boolean isComplete() {
        return failures.isEmpty();
    }

    /** How many nodes have new or running work, apart from jobs that run on every node. */
    public int usedNodeCount() {
        return usedNodeCount;
    }

    @Override
    public String toString() {
        return assignments.size() + " assignments, " + usedNodeCount + " nodes in use, " + failures.size()
                + " jobs incomplete";
    }
}
