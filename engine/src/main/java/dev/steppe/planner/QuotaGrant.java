package dev.steppe.planner;

import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.Usage;

/** The part of a quota that the queue has granted to a waiting job, together with its nodes. */
public record QuotaGrant(String quota, JobKey job, QueuePosition position, Usage amounts) {}
