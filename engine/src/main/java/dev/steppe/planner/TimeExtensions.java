package dev.steppe.planner;

import dev.steppe.claim.Claims;
import dev.steppe.claim.NodeAmounts;
import dev.steppe.claim.NodeClaim;
import dev.steppe.claim.Precedence;
import dev.steppe.claim.Promise;
import dev.steppe.claim.QueuePosition;
import dev.steppe.claim.QuotaClaim;
import dev.steppe.keyvalue.Quota;
import dev.steppe.keyvalue.RegionLimits;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Usage;
import dev.steppe.model.quota.QuotaBudget;
import dev.steppe.model.time.Timeline;
import dev.steppe.rank.Charge;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a batch job from delaying a reservation by running longer than its time limit has promised: through a higher
 * limit, or through a replacement, whose time begins anew ({@code engine/docs/jobs/jobs.md#raising-a-time-limit}).
 * Planners and the queue decide by this one rule. Valid for one job under one set of claims.
 *
 * <p>An allocation may stay until a later end if no reservation that holds against the job begins before that end; if
 * those reservations have room without it; or if a new allocation of its size could be placed until then. Extensions
 * that were admitted count against the next.
 *
 * <p>Example: on a node of 8 cores, A has 4 until 10:00, and B has 2 until 09:00. A job that needs 6 has reserved the
 * node for 10:00. B may run for as long as it likes, since 2 cores are to spare. A may not run beyond 10:00.
 */
public final class TimeExtensions {
    /** The end of an allocation without a time limit. */
    private static final long NO_END = Long.MAX_VALUE;

    /**
     * The tolerance for late ends. Backfilled work is placed a little later than its planner assumed, and so ends
     * later.
     */
    private static final long LATE_MS = 60_000;

    private final Claims claims;
    private final JobVersion job;
    private final QueuePosition position;
    private final StateView view;
    private final Map<Integer, NodeAmounts> extendedOn = new HashMap<>(); // look-up only
    private Charge extended = Charge.NONE;
    private boolean hasMetReservation;

    /** A check for {@code job}, the current version, which is at {@code position} of the queue. */
    public TimeExtensions(Claims claims, JobVersion job, QueuePosition position, StateView view) {
        this.claims = claims;
        this.job = job;
        this.position = position;
        this.view = view;
    }

    /** False if no reservation can count on the end of the job's allocations. Sysbatch jobs ignore reservations. */
    static boolean matter(Claims claims, JobVersion job) {
        return !claims.isEmpty() && claims.future() == null && job.spec().type() == JobType.BATCH;
    }

    /**
     * Log time at which the allocation has run for {@code runMs}; at least 1. The view must have a timeline. Log time
     * stands still without a leader, so the allocation may be older than all of it.
     */
    public static long endAfter(AllocationCursor live, long runMs, StateView view) {
        Timeline timeline = view.timeline();
        long nowMs = view.logTimeMs();
        long ageMs = Math.max(0, timeline.wallMs(nowMs, view.index()) - timeline.writtenMs(live.createIndex()));
        return Math.max(1, nowMs + Math.min(runMs - ageMs, NO_END - nowMs));
    }

    /** Log time at which reservations expect the allocation to end; Long.MAX_VALUE if they expect no time. */
    public static long endMs(AllocationCursor live, StateView view) {
        Allocation.Origin origin = live.origin();
        return endMs(live, view.jobVersion(live.job(), origin.jobCreateIndex(), origin.jobVersion()), view);
    }

    /** Log time at which the allocation would be expected to end if it ran {@code version}. */
    static long endMs(AllocationCursor live, @Nullable JobVersion version, StateView view) {
        TaskGroup group =
                version == null ? null : version.spec().group(live.group()).orElse(null);
        long runMs = group == null ? 0 : group.policies().maxRunDurationMs();
        return runMs == 0 || view.timeline().markCount() == 0 ? NO_END : endAfter(live, runMs, view);
    }

    /**
     * The live allocations among {@code ids} that must not be updated in place now, because their time limit would
     * rise. The members of a gang get a higher limit all together.
     */
    public List<AllocationId> heldBack(List<AllocationId> ids) {
        List<AllocationId> raised = new ArrayList<>();
        List<AllocationId> held = new ArrayList<>();
        boolean isGang = job.spec().isGang();
        for (AllocationId id : ids) {
            AllocationCursor live = view.cursorAt(id);
            if (live != null && isRaised(live)) {
                raised.add(id);
                if ((!isGang || held.isEmpty()) && !admitsInPlace(live)) {
                    held.add(id);
                }
            }
        }
        return isGang && !held.isEmpty() ? raised : held;
    }

    /**
     * Whether the current version raises the allocation's time limit. The queue also passes allocations of a group that
     * this version has dropped.
     */
    private boolean isRaised(AllocationCursor live) {
        return !live.isTerminal()
                && job.spec().group(live.group()).isPresent()
                && endMs(live, job, view) > endMs(live, view);
    }

    /** Whether any answer so far has depended on the room that a reservation leaves. */
    boolean hasMetReservation() {
        return hasMetReservation;
    }

    private boolean admitsInPlace(AllocationCursor live) {
        long newEndMs = endMs(live, job, view);
        NodeRow node = view.node(live.nodeId());
        NodeClaim claim = node == null ? null : claims.on(node.ordinal());
        if (node == null || claim == null || claim.reservations().isEmpty()) {
            return admitsInAccounts(live, newEndMs);
        }
        hasMetReservation = true;
        int ordinal = node.ordinal();
        NodeAmounts staying = NodeAmounts.of(job.spec().group(live.group()).orElseThrow())
                .on(ordinal, view)
                .plus(extendedOn.getOrDefault(ordinal, NodeAmounts.NONE));
        NodeAmounts free = NodeAmounts.freeOn(ordinal, view);
        for (NodeClaim.Grant grant : claim.grants()) {
            free = free.minus(grant.amounts());
        }
        Stay stay = new Stay(ordinal, staying.withoutPorts(), endMs(live, view), staying, newEndMs);
        if (!admitsOnNode(stay, free, claim) || !admitsInAccounts(live, newEndMs)) {
            return false;
        }
        extendedOn.put(ordinal, staying);
        return true;
    }

    /** The job has {@code had} of a node until {@code oldEndMs}, and wants {@code need} until {@code newEndMs}. */
    record Stay(int ordinal, NodeAmounts had, long oldEndMs, NodeAmounts need, long newEndMs) {}

    /**
     * Whether the stay delays no reservation on its node; {@code free} is the node's free room, without what the job
     * had.
     */
    boolean admitsOnNode(Stay stay, NodeAmounts free, NodeClaim claim) {
        Predicate<Precedence> binds = Promise.binding(claim.reservations(), job.key(), position);
        if (NodeClaim.spare(free, claim.reservations(), binds, stay.newEndMs()).covers(stay.need())) {
            return true;
        }
        NodeAmounts left = free.plus(stay.had());
        for (AllocationCursor other = view.liveCursorOn(stay.ordinal()); other.next(); ) {
            if (!other.job().equals(job.key()) && endMs(other, view) < stay.oldEndMs()) {
                left = left.plus(NodeAmounts.of(other, view));
            }
        }
        return NodeClaim.spareWithoutEnds(left, claim.reservations(), binds, stay.newEndMs())
                .covers(stay.need());
    }

    /** Whether a replacement that is placed now may have the quota and the limits of the live allocation. */
    boolean mayPassOn(AllocationCursor live) {
        return endMs(live, view) == NO_END || admitsInAccounts(live, claims.endMs(QuotaClaim.runMsOf(job.spec())));
    }

    private boolean admitsInAccounts(AllocationCursor live, long newEndMs) {
        Charge own = Charge.of(live.resources(), live.held());
        Charge staying = extended.plus(own);
        long oldEndMs = endMs(live, view);
        QuotaBudget quota = Quota.budgetOf(view, job.key().namespace());
        boolean admits =
                quota == null || hasRoom(quota, reservedOn(quota.quota(), "", oldEndMs, newEndMs), staying.ofQuota());
        NamedAmounts limits = own.ofLimits();
        for (int i = 0; admits && i < limits.size(); i++) {
            String name = limits.nameAt(i);
            admits = hasRoom(
                    RegionLimits.budgetOf(view, name),
                    reservedOn(QuotaClaim.LIMITS, name, oldEndMs, newEndMs),
                    RegionLimits.usageOf(name, staying.ofLimits().get(name)));
        }
        extended = admits ? staying : extended;
        return admits;
    }

    /**
     * The grants of an account, and its reservations that begin before the new end; none unless one of these
     * reservations counts on the old end.
     *
     * @param limit empty for a quota
     */
    private List<QuotaClaim> reservedOn(String quota, String limit, long oldEndMs, long newEndMs) {
        JobKey key = job.key();
        Predicate<Precedence> binds = Promise.binding(claims.ofAccounts(), key, position);
        List<QuotaClaim> reserved = new ArrayList<>();
        boolean isCounted = false;
        for (QuotaClaim claim : claims.ofAccounts()) {
            Usage size = isGrant(claim) ? claim.amounts() : claim.need();
            boolean isOfAccount = claim.quota().equals(quota)
                    && (limit.isEmpty()
                            ? !size.equals(Usage.NONE)
                            : size.amounts().get(limit) > 0);
            if (isOfAccount && newEndMs > claim.startMs() && binds.test(claim.precedence())) {
                reserved.add(claim);
                isCounted |= !isGrant(claim)
                        && (claim.startMs() == Promise.UNKNOWN || oldEndMs - LATE_MS <= claim.startMs());
            }
        }
        return isCounted ? reserved : List.of();
    }

    private boolean hasRoom(QuotaBudget budget, List<QuotaClaim> reserved, Usage staying) {
        if (reserved.isEmpty()) {
            return true;
        }
        hasMetReservation = true;
        Usage needs = Usage.NONE;
        Usage claimed = Usage.NONE;
        for (QuotaClaim claim : reserved) {
            needs = needs.plus(isGrant(claim) && !hasReservation(claim, reserved) ? claim.amounts() : claim.need());
            claimed = claimed.plus(claim.amounts());
        }
        return budget.after(needs.minus(staying)).shortage(staying) == null
                || budget.after(claimed).shortage(staying) == null;
    }

    private static boolean isGrant(QuotaClaim claim) {
        return claim.need().equals(Usage.NONE);
    }

    /** Whether the job of the grant also has a reservation, whose need then includes the grant. */
    private static boolean hasReservation(QuotaClaim grant, List<QuotaClaim> claims) {
        JobKey holder = grant.precedence().job();
        return claims.stream()
                .anyMatch(claim -> !isGrant(claim) && claim.precedence().job().equals(holder));
    }
}
