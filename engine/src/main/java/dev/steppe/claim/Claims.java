package dev.steppe.claim;

import dev.steppe.claim.RoomHolds.Purpose;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Usage;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The claims of waiting jobs, retries, stopping tasks and queued moves on the nodes and quotas in one view, from which
 * planners keep other jobs ({@code engine/docs/internals/queue.md#claims}). Immutable; the leader publishes it with
 * that view.
 *
 * <p>A claim holds amounts of a node (CPU, memory, disk, cores, devices, static ports) and of a quota; the rest is open
 * to all. An allocation passes its part of a quota on to its replacement, except that lost batch work yields to claims.
 */
public final class Claims {
    private static final MoveHold[] NO_HOLDS = new MoveHold[0];

    /** No job waits. */
    public static final Claims NONE = none(0);

    private final long viewIndex;
    private final long nowMs;
    private final @Nullable NodeClaim[] byOrdinal;
    private final boolean hasShares;
    private final List<QuotaClaim> quotaClaims;
    private final @Nullable FutureView future;
    private final QueueOrder order;
    private final @Nullable MoveHold[] holds; // by ordinal
    private final RoomHolds roomHolds;
    private final @Nullable JobKey yieldingGang;

    /**
     * Claims in the view at {@code viewIndex}, at log time {@code nowMs}.
     *
     * @param byOrdinal may be shorter than the fleet; must not be written any more
     * @param hasShares whether namespaces have weights: a job then gets no more than its grants, however old it is
     */
    public Claims(
            long viewIndex,
            long nowMs,
            @Nullable NodeClaim[] byOrdinal,
            boolean hasShares,
            List<QuotaClaim> quotaClaims) {
        this.viewIndex = viewIndex;
        this.nowMs = nowMs;
        this.byOrdinal = byOrdinal;
        this.hasShares = hasShares;
        this.quotaClaims = quotaClaims;
        future = null;
        holds = NO_HOLDS;
        roomHolds = RoomHolds.NONE;
        yieldingGang = null;
        order = QueueOrder.BY_AGE;
    }

    private Claims(
            Claims other,
            QueueOrder order,
            @Nullable MoveHold[] holds,
            RoomHolds roomHolds,
            @Nullable JobKey yieldingGang) {
        this.yieldingGang = yieldingGang;
        this.holds = holds;
        this.roomHolds = roomHolds;
        viewIndex = other.viewIndex;
        nowMs = other.nowMs;
        byOrdinal = other.byOrdinal;
        hasShares = other.hasShares;
        quotaClaims = other.quotaClaims;
        future = other.future;
        this.order = order;
    }

    /** The claims under which a job plans its reservation. */
    public Claims(FutureView future) {
        viewIndex = 0;
        nowMs = 0;
        byOrdinal = new NodeClaim[0];
        hasShares = false;
        quotaClaims = List.of();
        this.future = future;
        holds = NO_HOLDS;
        roomHolds = RoomHolds.NONE;
        yieldingGang = null;
        order = QueueOrder.BY_AGE;
    }

    /** No claims in the view at {@code viewIndex}. */
    public static Claims none(long viewIndex) {
        return new Claims(viewIndex, 0, new NodeClaim[0], false, List.of());
    }

    /** A copy for a queue with this order. */
    public Claims inOrder(QueueOrder newOrder) {
        return new Claims(this, newOrder, holds, roomHolds, yieldingGang);
    }

    /**
     * A copy with the holds of moves. The array is by ordinal, empty if there are no holds, and not written any more.
     */
    public Claims beside(@Nullable MoveHold[] newHolds) {
        return newHolds.length == 0 ? this : new Claims(this, order, newHolds, roomHolds, yieldingGang);
    }

    /** A copy with the room that retries and stopping tasks hold. */
    public Claims beside(RoomHolds newRoomHolds) {
        return newRoomHolds.isEmpty() ? this : new Claims(this, order, holds, newRoomHolds, yieldingGang);
    }

    /** The claims as a job of this type meets them; see {@link RoomHolds#bind}. */
    public Claims metBy(JobType type) {
        return roomHolds.isEmpty() || RoomHolds.bind(type)
                ? this
                : new Claims(this, order, holds, RoomHolds.NONE, yieldingGang);
    }

    /** A copy in which this gang has to stop its members; null = no gang has to. */
    public Claims yielding(@Nullable JobKey gang) {
        return gang == null ? this : new Claims(this, order, holds, roomHolds, gang);
    }

    /** The gang that has to stop its members, because a gang ahead of it waits for their room; null if none. */
    public @Nullable JobKey yieldingGang() {
        return yieldingGang;
    }

    public QueueOrder order() {
        return order;
    }

    public RoomHolds roomHolds() {
        return roomHolds;
    }

    /** What moves hold of the node; null if nothing. */
    public @Nullable MoveHold holdOn(int ordinal) {
        return ordinal < holds.length ? holds[ordinal] : null;
    }

    /** The position of {@code job}, which waits since log time {@code sinceMs}; Long.MAX_VALUE = not yet. */
    public QueuePosition positionOf(QueuePosition byAge, Job job, long sinceMs) {
        return order.positionOf(byAge, job, nowMs - sinceMs);
    }

    /** The log index of the view whose ordinals these claims use. */
    public long viewIndex() {
        return viewIndex;
    }

    /** The claims on the node; null if there are none. */
    public @Nullable NodeClaim on(int ordinal) {
        return ordinal < byOrdinal.length ? byOrdinal[ordinal] : null;
    }

    /** What the jobs ahead of {@code job}, which is at {@code position}, claim of the quota. */
    public Usage onQuota(String quota, JobKey job, QueuePosition position) {
        return onQuota(quota, job, position, Long.MAX_VALUE);
    }

    /**
     * What the jobs ahead claim of the quota against a job that ends within {@code runMs}, and so may backfill; see
     * {@link QuotaClaim#runMsOf}.
     */
    public Usage onQuota(String quota, JobKey job, QueuePosition position, long runMs) {
        Usage kept = roomHolds.against(job, position, quota);
        if (quotaClaims.isEmpty()) {
            return kept;
        }
        Predicate<Precedence> binds = roomHolds.narrow(Promise.binding(quotaClaims, job, position), job, quota);
        return kept.plus(QuotaClaim.against(
                binds, endMs(runMs), quota, quotaClaims, roomHolds.binding(job, position, Purpose.PLACEMENT, quota)));
    }

    /** What the jobs ahead of {@code job}, which is at {@code position}, claim of the region's limits. */
    public NamedAmounts onLimits(JobKey job, QueuePosition position) {
        return onLimits(job, position, Long.MAX_VALUE);
    }

    /** What the jobs ahead claim of the region's limits against a job that ends within {@code runMs}. */
    public NamedAmounts onLimits(JobKey job, QueuePosition position, long runMs) {
        return onQuota(QuotaClaim.LIMITS, job, position, runMs).amounts();
    }

    /** Whether shares keep the job off every granted node, because it has no grant of its own. */
    public boolean hasNoShareFor(JobKey job) {
        return hasShares && grantedTo(job) == 0;
    }

    /** Whether nothing is claimed. */
    public boolean isEmpty() {
        return byOrdinal.length == 0
                && quotaClaims.isEmpty()
                && future == null
                && holds.length == 0
                && roomHolds.isEmpty()
                && yieldingGang == null;
    }

    /** No node from this ordinal on is claimed. */
    public int endOrdinal() {
        return byOrdinal.length;
    }

    /** Moves hold no node from this ordinal on. */
    public int holdsEndOrdinal() {
        return holds.length;
    }

    /** True only if both have the same claims on every node. */
    @SuppressWarnings("ReferenceEquality") // Equal arrays only cost another comparison.
    public boolean sharesNodesWith(Claims other) {
        return byOrdinal == other.byOrdinal;
    }

    /** The claims on all quotas and limits. */
    public List<QuotaClaim> ofAccounts() {
        return quotaClaims;
    }

    /** The future state in which a reservation is being planned; null for all other plans. */
    @Nullable
    public FutureView future() {
        return future;
    }

    /** The allocations of the view that count as gone. */
    public List<Allocation> ended() {
        return future == null ? List.of() : future.ended();
    }

    /** Log time by which an allocation with this time limit ends, if it is placed now. */
    public long endMs(long runMs) {
        return nowMs + Math.min(runMs, Long.MAX_VALUE - nowMs);
    }

    public boolean hasShares() {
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
