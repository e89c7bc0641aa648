package dev.steppe.gateway;

import dev.steppe.base.Internal;
import dev.steppe.model.job.Job;
import dev.steppe.model.placement.AllocationId;
import org.jspecify.annotations.Nullable;

/**
 * What a {@link GatewayMessage.Spec} adds to the assignment of an allocation.
 *
 * @param specHash the hash of the job; equal hashes mean equal jobs
 * @param job null if it was sent before, in this response or a recent one
 */
@Internal
public record AssignedSpec(
        AllocationId id,
        long deploymentId,
        boolean isCanary,
        long specHash,
        @Nullable Job job) {}
