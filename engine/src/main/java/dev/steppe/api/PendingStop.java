package dev.steppe.api;

import dev.steppe.model.job.JobKey;

/**
 * A {@linkplain Engine#stopEverywhere stop in all regions} that {@code region} has not confirmed.
 *
 * @param timeMs Unix milliseconds; a version that was submitted later is not stopped
 * @param refusal why the region has not stopped the job; empty if it has not responded
 */
public record PendingStop(JobKey job, String region, boolean purge, long timeMs, String refusal) {}
