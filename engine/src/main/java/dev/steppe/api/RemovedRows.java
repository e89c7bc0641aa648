package dev.steppe.api;

import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.AllocationId;
import java.util.List;

/**
 * The ids of the rows that were purged or collected during a {@link StateChange}, and that its view does not have. Each
 * list is ordered, and may name rows that were also created during the change.
 */
public interface RemovedRows {
    /** Jobs that have no version any more. */
    List<JobKey> jobs();

    /** Nodes that were purged or collected. */
    List<String> nodes();

    /** Allocations that were collected. */
    List<AllocationId> allocations();

    /** Evaluations that were collected. */
    List<Long> evaluations();

    /** Deployments that were collected. */
    List<Long> deployments();
}
