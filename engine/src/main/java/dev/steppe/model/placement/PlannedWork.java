package dev.steppe.model.placement;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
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

    /** The failures of one job. JSON lists them, because a job's key cannot be the key of a JSON object. */
    record JobFailures(JobKey job, List<GroupFailure> groups) {}

    record Json(List<Assignment> assignments, List<JobFailures> failures, int usedNodeCount, boolean complete) {}

    @JsonValue
    Json toJson() {
        List<JobFailures> list = failures.entrySet().stream()
                .map(job -> new JobFailures(job.getKey(), job.getValue()))
                .toList();
        return new Json(assignments, list, usedNodeCount, isComplete());
    }

    @JsonCreator
    static PlannedWork fromJson(Json json) {
        SortedMap<JobKey, List<GroupFailure>> byJob = new TreeMap<>();
        json.failures().forEach(job -> byJob.put(job.job(), List.copyOf(job.groups())));
        return new PlannedWork(json.assignments(), byJob, json.usedNodeCount());
    }
}
