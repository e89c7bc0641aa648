package dev.steppe.client.provider;

import dev.steppe.model.job.Job;
import dev.steppe.model.placement.AllocationId;

/**
 * The allocation or task on whose behalf a provider acts.
 *
 * @param publicId the allocation's ID as users know it
 * @param job with only the allocation's group
 * @param task empty for the allocation as a whole
 */
public record Workload(AllocationId id, String publicId, Job job, String task) {}
