package dev.steppe.claim;

import dev.steppe.model.job.Job;
import dev.steppe.model.placement.Usage;
import java.util.List;
import java.util.function.Predicate;

/**
 * The part of a quota that the queue has granted to a waiting job, or that the job has reserved.
 *
 * @param amounts the claimed amounts, without what is sure to come free by {@code startMs}
 * @param need the whole need of a reservation; nothing for a grant
 */
public record QuotaClaim(String quota, Precedence precedence, Usage amounts, long startMs, Usage need)
        implements Promise {
    /** Used in place of a quota's name if the named amounts of the claim are limits of the region. */
    public static final String LIMITS = "";

    /** A claim that counts on the end of no allocation. */
    public QuotaClaim(String quota, Precedence precedence, Usage amounts, long startMs) {
        this(quota, precedence, amounts, startMs, Usage.NONE);
    }

    /** A claim that no job may backfill. */
    public QuotaClaim(String quota, Precedence precedence, Usage amounts) {
        this(quota, precedence, amounts, UNKNOWN);
    }

    /** A copy that is a reservation with this need. */
    public QuotaClaim needing(Usage newNeed) {
        return new QuotaClaim(quota, precedence, amounts, startMs, newNeed);
    }

    /** The longest time limit of the job's groups; Long.MAX_VALUE if one has none. */
    public static long runMsOf(Job job) {
        long runMs = 0;
        for (int i = 0; i < job.groups().size(); i++) {
            long limitMs = job.groups().get(i).policies().maxRunDurationMs();
            runMs = Math.max(runMs, limitMs == 0 ? Long.MAX_VALUE : limitMs);
        }
        return runMs;
    }

    /** What the claims on {@code quota} that hold against a job which ends by {@code endMs} add to the holds. */
    static Usage against(
            Predicate<Precedence> binds,
            long endMs,
            String quota,
            List<QuotaClaim> claims,
            List<RoomHolds.OfAccount> holds) {
        Usage sum = Usage.NONE;
        for (QuotaClaim claim : claims) {
            if (claim.quota.equals(quota) && endMs > claim.startMs && binds.test(claim.precedence)) {
                sum = sum.plus(RoomHolds.beyond(holds, claim));
            }
        }
        return sum;
    }
}
