package dev.steppe.planner;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.NodeRow;
import org.agrona.collections.Int2IntHashMap;
import org.jspecify.annotations.Nullable;

/** Keeps the allocations of one attempt from nodes that jobs ahead in the queue claim. Used for one attempt. */
final class ClaimFilter {
    static final String GRANTED = "granted to a job ahead in the queue";
    static final String RESERVED = "reserved for a job ahead in the queue";

    private final Claims claims;
    private final JobKey job;
    private final QueuePosition position;
    private final Int2IntHashMap placedCounts = new Int2IntHashMap(0); // by ordinal, on claimed nodes
    /** How many more allocations may go to nodes that are granted at the job's own priority. */
    private int shareLeft;
    /** The node of the allocation that the next one replaces, which takes only what that one frees; -1 = none. */
    private int replacedOn = -1;

    private boolean sparesLaterJobs = true;
    private boolean hasSpared;

    private ClaimFilter(Claims claims, Job job, QueuePosition position) {
        this.claims = claims;
        this.job = job.key();
        this.position = position;
        shareLeft = claims.hasShares() && !job.allAtOnce() ? claims.grantedTo(job.key()) : Integer.MAX_VALUE;
    }

    /**
     * Null if no claim concerns the job. Jobs that run on every node have no other node to go to, and ignore claims.
     */
    static @Nullable ClaimFilter of(Claims claims, @Nullable JobVersion job, QueuePosition position) {
        return claims.isEmpty() || job == null || job.spec().type().isOnEveryNode()
                ? null
                : new ClaimFilter(claims, job.spec(), position);
    }

    /** The next allocation replaces one on this node that is no smaller; null = it does not. */
    void replace(@Nullable NodeRow node) {
        replacedOn = node == null ? -1 : node.ordinal();
    }

    /**
     * From now on admits the nodes that are granted to jobs behind this one, which lose their turn if it goes there.
     * Returns whether a search has passed over such a node.
     */
    boolean widen() {
        boolean wasNarrower = sparesLaterJobs && hasSpared;
        sparesLaterJobs &= !hasSpared;
        return wasNarrower;
    }

    /** Why the next allocation, of {@code group}, must not use the node; null if it may. */
    @Nullable
    String refusal(int ordinal, TaskGroup group) {
        NodeClaim claim = claims.on(ordinal);
        if (claim == null || ordinal == replacedOn) {
            return null;
        }
        if (shareLeft <= 0 && claim.isGrantedAt(position.priority())) {
            return GRANTED;
        }
        if (placedCounts.get(ordinal) < claim.grantedTo(job)) {
            return null;
        }
        if (claim.isGrantedBefore(position)) {
            return GRANTED;
        }
        if (sparesLaterJobs && claim.isGrantedToOtherThan(job)) {
            hasSpared = true;
            return GRANTED;
        }
        NodeClaim.Reservation reservation = claim.reservation();
        if (reservation == null
                || reservation.job().equals(job)
                || !reservation.lastAdmitted().isBefore(position)) {
            return null;
        }
        long runMs = group.policies().maxRunDurationMs();
        return runMs != 0 && runMs <= reservation.backfillMs(claims.nowMs()) ? null : RESERVED;
    }

    /** An allocation was placed on the node. */
    void placed(int ordinal) {
        NodeClaim claim = claims.on(ordinal);
        if (claim != null && ordinal != replacedOn) {
            placedCounts.put(ordinal, placedCounts.get(ordinal) + 1);
            shareLeft -= claim.isGrantedAt(position.priority()) ? 1 : 0;
        }
    }
}
