package dev.steppe.state;

import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * The changes of a batch that its view cannot show: removed rows, and rows that a later command of the same entry has
 * overwritten. All lists are in the order of the changes. Written by the transaction; immutable in a {@link Journal}.
 */
public final class DisplacedRows {
    static final DisplacedRows NONE = new DisplacedRows();

    final List<JobKey> removedJobs = new ArrayList<>();
    final List<String> removedNodes = new ArrayList<>();
    final List<AllocationId> removedAllocations = new ArrayList<>();
    final List<Long> removedEvaluations = new ArrayList<>();
    final List<Long> removedDeployments = new ArrayList<>();
    final List<JobVersion> overwrittenJobs = new ArrayList<>();
    final List<Allocation> overwrittenAllocations = new ArrayList<>();

    DisplacedRows() {}

    /** Number of rows in all lists. */
    public int rowCount() {
        return removedJobs.size()
                + removedNodes.size()
                + removedAllocations.size()
                + removedEvaluations.size()
                + removedDeployments.size()
                + overwrittenJobs.size()
                + overwrittenAllocations.size();
    }

    /** The removed jobs. A later entry of the batch may have submitted such a job again. */
    public List<JobKey> removedJobs() {
        return Collections.unmodifiableList(removedJobs);
    }

    /** The ids of the removed nodes. A later entry of the batch may have registered such a node again. */
    public List<String> removedNodes() {
        return Collections.unmodifiableList(removedNodes);
    }

    public List<AllocationId> removedAllocations() {
        return Collections.unmodifiableList(removedAllocations);
    }

    public List<Long> removedEvaluations() {
        return Collections.unmodifiableList(removedEvaluations);
    }

    public List<Long> removedDeployments() {
        return Collections.unmodifiableList(removedDeployments);
    }

    /** Versions whose own entry also stored their successor. */
    public List<JobVersion> overwrittenJobs() {
        return Collections.unmodifiableList(overwrittenJobs);
    }

    /** Allocations with a desired or client status that their own entry changed again. */
    public List<Allocation> overwrittenAllocations() {
        return Collections.unmodifiableList(overwrittenAllocations);
    }
}
