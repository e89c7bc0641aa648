package dev.steppe.planner;

import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.GroupFailure;
import dev.steppe.model.placement.Usage;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The nodes of one view that waiting jobs claim, which planners keep other jobs from
 * ({@code engine/docs/jobs/queue.md#claims}). Immutable; the leader publishes it with that view.
 */
public final class Claims {
    /** No job waits. */
    public static final Claims NONE = new Claims(0, 0, new NodeClaim[0], false);

    private final long viewIndex;
    private final long nowMs;
    private final @Nullable NodeClaim[] byOrdinal;
    private final boolean hasShares;
    private final List<QuotaGrant> quotaGrants;

    /**
     * Claims in the view at {@code viewIndex}, at log time {@code nowMs}.
     *
     * @param byOrdinal may be shorter than the fleet; must not be written any more
     * @param hasShares whether namespaces have weights: a job then gets no more than its grants, however old it is
     */
    public Claims(long viewIndex, long nowMs, @Nullable NodeClaim[] byOrdinal, boolean hasShares) {
        this(viewIndex, nowMs, byOrdinal, hasShares, List.of());
    }

    /** The same with the parts of quotas that belong to the granted nodes. */
    public Claims(
            long viewIndex,
            long nowMs,
            @Nullable NodeClaim[] byOrdinal,
            boolean hasShares,
            List<QuotaGrant> quotaGrants) {
        this.quotaGrants = quotaGrants;
        this.viewIndex = viewIndex;
        this.nowMs = nowMs;
        this.byOrdinal = byOrdinal;
        this.hasShares = hasShares;
    }

    /**
     * Whether a {@linkplain GroupFailure#exhaustedBy reason} says that a node was claimed, and not that it was full.
     */
    public static boolean isReason(String reason) {
        return reason.equals(ClaimFilter.GRANTED) || reason.equals(ClaimFilter.RESERVED);
    }

    /** The view whose ordinals these claims use. */
    public long viewIndex() {
        return viewIndex;
    }

    /** The claims on the node; null if there are none. */
    public @Nullable NodeClaim on(int ordinal) {
        return ordinal < byOrdinal.length ? byOrdinal[ordinal] : null;
    }

    /** What the quota has granted to the jobs ahead of {@code job}, which is at {@code position}. */
    public Usage grantedBefore(String quota, JobKey job, QueuePosition position) {
        Usage sum = Usage.NONE;
        for (QuotaGrant grant : quotaGrants) {
            if (grant.quota().equals(quota)
                    && grant.position().isBefore(position)
                    && !grant.job().equals(job)) {
                sum = sum.plus(grant.amounts());
            }
        }
        return sum;
    }

    /** Whether shares keep the job off every granted node, because it has no grant of its own. */
    public boolean hasNoShareFor(JobKey job) {
        return hasShares && grantedTo(job) == 0;
    }

    boolean isEmpty() {
        return byOrdinal.length == 0;
    }

    long nowMs() {
        return nowMs;
    }

    boolean hasShares() {
        return hasShares;
    }

    /** The sum of the job's grants. Visits every node. */
    int grantedTo(JobKey job) {
        int count = 0;
        for (NodeClaim claim : byOrdinal) {
            count += claim == null ? 0 : claim.grantedTo(job);
        }
        return count;
    }
}
