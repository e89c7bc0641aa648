package dev.steppe.planner;

import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.Usage;
import java.util.Collection;

/** The part of a quota that the queue has granted to a waiting job, or that the job has reserved. */
public record QuotaClaim(String quota, Precedence precedence, Usage amounts) {
    /** In place of a quota: the named amounts of the claim are of the region's limits. */
    public static final String LIMITS = "";

    /** The sum of the claims on {@code quota} that hold against {@code job}, which is at {@code position}. */
    public static Usage against(JobKey job, QueuePosition position, String quota, Collection<QuotaClaim> claims) {
        Usage sum = Usage.NONE;
        for (QuotaClaim claim : claims) {
            if (claim.quota.equals(quota) && claim.precedence.binds(job, position)) {
                sum = sum.plus(claim.amounts);
            }
        }
        return sum;
    }
}
