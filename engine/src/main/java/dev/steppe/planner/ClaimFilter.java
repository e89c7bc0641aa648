package dev.steppe.planner;

import dev.steppe.claim.Claims;
import dev.steppe.claim.FutureView;
import dev.steppe.claim.MoveHold;
import dev.steppe.claim.NodeAmounts;
import dev.steppe.claim.NodeClaim;
import dev.steppe.claim.Precedence;
import dev.steppe.claim.Promise;
import dev.steppe.claim.QueuePosition;
import dev.steppe.claim.RoomHolds.Purpose;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Restriction.Claim;
import dev.steppe.rank.PlacementSearch;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import dev.steppe.state.proposal.ProposedState;
import java.util.BitSet;
import java.util.Collections;
import java.util.Iterator;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.function.Predicate;
import org.agrona.collections.Int2IntHashMap;
import org.jspecify.annotations.Nullable;

/** Keeps the allocations of one attempt from the amounts that jobs ahead in the queue claim. Used for one attempt. */
final class ClaimFilter {
    /** No granted node is left. */
    static final int NONE = -1;

    /** The number of nodes granted to other jobs that a search can skip at little cost. */
    private static final int PASSED_MAX = 64;

    private final Claims claims;
    private final JobVersion version;
    private final JobKey job;
    private final QueuePosition position;
    private final PlacementSearch search;
    private final ProposedState proposal;
    private final GrantedNodes grantedNodes;
    private final Predicate<Precedence> binds;
    private final Predicate<Precedence> isOfOtherJob;
    private final Int2IntHashMap placedCounts = new Int2IntHashMap(0); // by ordinal, on claimed nodes
    /** How many more allocations may go to nodes that are granted at the job's own priority. */
    private int shareLeft;
    /** The node of the predecessor, if the next allocation needs only what its predecessor frees; -1 = none. */
    private int replacedOn = -1;

    /** The node on which the predecessor of the next allocation has left room; empty = none. */
    private String previousNodeId = "";

    /** The job's granted nodes that are still to be tried before any search. */
    private Iterator<Integer> ownNodes = Collections.emptyIterator();

    private int ownNode = NONE;

    private boolean sparesLaterJobs = true;
    private boolean hasSpared;
    private boolean maySpareReservations;
    private boolean sparesReservations;
    private boolean hasSparedReservation;
    private @Nullable TaskGroup lastGroup;
    private NodeAmounts lastNeed = NodeAmounts.NONE;

    private ClaimFilter(
            Claims claims,
            JobVersion job,
            QueuePosition position,
            PlacementSearch search,
            ProposedState proposal,
            GrantedNodes grantedNodes) {
        this.claims = claims;
        this.grantedNodes = grantedNodes;
        version = job;
        this.job = job.key();
        this.position = position;
        this.search = search;
        this.proposal = proposal;
        binds = precedence -> precedence.binds(job.key(), position);
        isOfOtherJob = precedence -> !precedence.job().equals(job.key());
        shareLeft = Integer.MAX_VALUE;
    }

    private void readGrants(Job spec) {
        NavigableSet<Integer> own = grantedNodes.of(job);
        if (claims.hasShares() && !spec.allAtOnce()) {
            shareLeft = 0;
            own.forEach(ordinal -> shareLeft += grantedOn(ordinal));
        }
        // A grant does not name its group, and a gang is packed as a whole.
        boolean isPlainBatch = spec.type().runsToCompletion() && spec.groups().size() == 1 && !spec.allAtOnce();
        maySpareReservations = isPlainBatch;
        if (isPlainBatch && grantedNodes.nodeCount() - own.size() > PASSED_MAX) {
            ownNodes = own.iterator();
            passOwnNode();
        }
    }

    private int grantedOn(int ordinal) {
        return Objects.requireNonNull(claims.on(ordinal)).grantedTo(job);
    }

    /**
     * A node with an unused grant of the job, which spares a search among the many nodes of other jobs; else
     * {@link #NONE}. See {@code engine/docs/internals/queue.md#claims}.
     */
    int ownNode() {
        while (ownNode != NONE && placedCounts.get(ownNode) >= grantedOn(ownNode)) {
            passOwnNode();
        }
        return ownNode;
    }

    /** The job has no use for {@link #ownNode}. */
    void passOwnNode() {
        ownNode = ownNodes.hasNext() ? ownNodes.next() : NONE;
    }

    /**
     * The filter for the job; null if no claim concerns the job. Jobs that run on every node have no other node to go
     * to, and ignore claims.
     */
    static @Nullable ClaimFilter of(
            Claims claims,
            @Nullable JobVersion job,
            QueuePosition position,
            PlacementSearch search,
            ProposedState proposal,
            GrantedNodes granted) {
        if (claims.isEmpty() || job == null || job.spec().type().isOnEveryNode()) {
            return null;
        }
        ClaimFilter filter = new ClaimFilter(claims, job, position, search, proposal, granted);
        granted.show(claims);
        filter.readGrants(job.spec());
        return filter;
    }

    /** Records the node on which the next allocation replaces an allocation that is no smaller; null = none. */
    void replace(@Nullable NodeRow node) {
        replacedOn = node == null ? -1 : node.ordinal();
    }

    /** Records the predecessor of the next allocation; null = none. */
    void follow(@Nullable AllocationId previous) {
        AllocationCursor row = previous == null || claims.roomHolds().isEmpty()
                ? null
                : proposal.view().cursorAt(previous);
        previousNodeId = row == null ? "" : row.nodeId();
    }

    /**
     * From now on admits what is granted to jobs behind this one, which lose their turn if it goes there. Returns
     * whether a search has passed over such a node.
     */
    boolean widen() {
        boolean wasNarrower = sparesLaterJobs && hasSpared;
        sparesLaterJobs &= !hasSpared;
        return wasNarrower;
    }

    /** Whether the job is plain batch work, and has so far found room beside all reservations. */
    boolean maySpareReservations() {
        return maySpareReservations;
    }

    /** While this is set, {@link #refusal} also honours the reservations that do not hold against the job. */
    void setSparesReservations(boolean spares) {
        sparesReservations = spares;
    }

    /** No further search spares reservations. Returns whether a search has passed over a node for their sake. */
    boolean stopSparingReservations() {
        boolean wasNarrower = maySpareReservations && hasSparedReservation;
        maySpareReservations = false;
        return wasNarrower;
    }

    /** Whether {@link #refusal} may also concern other nodes than the {@link #claimedNodes}. */
    boolean mayRefuseAnyNode() {
        return claims.future() != null;
    }

    /** The nodes with a grant, a reservation or a hold. Read-only. */
    BitSet claimedNodes() {
        if (claims.holdsEndOrdinal() == 0 && claims.roomHolds().isEmpty()) {
            return grantedNodes.claimed();
        }
        BitSet nodes = claims.roomHolds().ordinals(proposal.view());
        nodes.or(grantedNodes.claimed());
        for (int ordinal = 0; ordinal < claims.holdsEndOrdinal(); ordinal++) {
            if (claims.holdOn(ordinal) != null) {
                nodes.set(ordinal);
            }
        }
        return nodes;
    }

    /** Why the next allocation, of {@code group}, must not use the node; null if it may. */
    @Nullable
    Claim refusal(int ordinal, TaskGroup group) {
        FutureView future = claims.future();
        if (future != null) {
            return leaves(future.claimedOn(ordinal), ordinal, group) ? null : Claim.RESERVED;
        }
        NodeClaim claim = claims.on(ordinal);
        if (claim != null && outstaysPredecessors(ordinal, claim, group)) {
            return Claim.RESERVED;
        }
        NodeAmounts held = ordinal == replacedOn ? NodeAmounts.NONE : heldOn(ordinal);
        if (!leaves(held, ordinal, group)) {
            hasSpared |= sparesLaterJobs && outranks(Objects.requireNonNull(claims.holdOn(ordinal)));
            return Claim.MOVES;
        }
        if (ordinal != replacedOn
                && !claims.roomHolds().on(ordinal, proposal.view()).isEmpty()) {
            NodeAmounts ofAll = held.plus(spared(ordinal));
            held = held.plus(keptOn(ordinal));
            if (!leaves(held, ordinal, group)) {
                return Claim.RESERVED;
            } else if (sparesLaterJobs && !leaves(ofAll, ordinal, group)) {
                hasSpared = true;
                return Claim.RESERVED;
            }
        }
        if (claim == null
                || ordinal == replacedOn
                || (shareLeft > 0 && placedCounts.get(ordinal) < claim.grantedTo(job))) {
            return null;
        }
        NodeAmounts ahead = granted(claim, false).plus(held);
        if (!leaves(ahead, ordinal, group)) {
            return Claim.GRANTED;
        }
        if (sparesLaterJobs && !leaves(granted(claim, true).plus(held), ordinal, group)) {
            hasSpared = true;
            return Claim.GRANTED;
        }
        if (claim.reservations().isEmpty()) {
            return null;
        }
        long runMs = group.policies().maxRunDurationMs();
        long endMs = runMs == 0 ? Long.MAX_VALUE : claims.endMs(runMs);
        NodeAmounts need = needOn(ordinal, group);
        NodeAmounts free = freeFor(need, ordinal).minus(ahead);
        if (!spare(free, ordinal, claim, endMs).covers(need)) {
            return Claim.RESERVED;
        }
        boolean isSpared = sparesReservations
                && !NodeClaim.spare(free, claim.reservations(), isOfOtherJob, endMs)
                        .covers(need);
        hasSparedReservation |= isSpared;
        return isSpared ? Claim.RESERVED : null;
    }

    /**
     * The amounts that the job must leave to moves. It uses their room only if it finds no other and could evict them.
     */
    private NodeAmounts heldOn(int ordinal) {
        MoveHold hold = claims.holdOn(ordinal);
        return hold == null || (!sparesLaterJobs && outranks(hold)) ? NodeAmounts.NONE : hold.against(job);
    }

    /** What the retries and stopping tasks of other jobs hold against this job. */
    private NodeAmounts keptOn(int ordinal) {
        return claims.roomHolds().against(job, position, ordinal, proposal.view());
    }

    /**
     * The holds that the next allocation uses only if it finds no other room. They include those of its siblings, as
     * its own hold ends when it is placed. The members of a gang are replaced together.
     */
    private NodeAmounts spared(int ordinal) {
        StateView view = proposal.view();
        boolean sparesOwn =
                !version.spec().isGang() && !view.nodeAt(ordinal).node().id().equals(previousNodeId);
        return claims.roomHolds().against(sparesOwn ? null : job, QueuePosition.LAST, ordinal, view);
    }

    private boolean outranks(MoveHold hold) {
        Job spec = version.spec();
        StateView view = proposal.view();
        return hold.yieldsTo(spec.priority())
                && view.config().in(view.pool(spec.nodePool())).preemption().isAllowedFor(spec.type());
    }

    /**
     * Whether the new allocation would delay a reservation that counts on the end of allocations that the plan stops.
     */
    private boolean outstaysPredecessors(int ordinal, NodeClaim claim, TaskGroup group) {
        if (claim.reservations().isEmpty()
                || !proposal.isChangedOn(ordinal)
                || !TimeExtensions.matter(claims, version)) {
            return false;
        }
        StateView view = proposal.view();
        NodeAmounts had = NodeAmounts.NONE;
        long oldEndMs = Long.MAX_VALUE;
        for (AllocationCursor live = view.liveCursorOn(ordinal); live.next(); ) {
            boolean isStopped = live.job().equals(job) && proposal.isStopped(live.id());
            long endMs = isStopped ? TimeExtensions.endMs(live, view) : Long.MAX_VALUE;
            if (endMs != Long.MAX_VALUE) {
                had = had.plus(NodeAmounts.of(live, view));
                oldEndMs = Math.min(oldEndMs, endMs);
            }
        }
        if (oldEndMs == Long.MAX_VALUE) {
            return false;
        }
        long runMs = group.policies().maxRunDurationMs();
        NodeAmounts need = needOn(ordinal, group);
        var stay = new TimeExtensions.Stay(
                ordinal, had, oldEndMs, need, runMs == 0 ? Long.MAX_VALUE : claims.endMs(runMs));
        return !new TimeExtensions(claims, version, position, view)
                .admitsOnNode(stay, freeFor(need, ordinal).minus(had), claim);
    }

    /** What the jobs ahead leave of {@code free} to allocations without a time limit. */
    NodeAmounts unclaimed(int ordinal, NodeAmounts free) {
        FutureView future = claims.future();
        NodeClaim claim = claims.on(ordinal);
        NodeAmounts held = heldOn(ordinal).plus(keptOn(ordinal));
        if (claim == null) {
            return free.minus(future == null ? held : future.claimedOn(ordinal));
        }
        NodeAmounts left = free.minus(granted(claim, false)).minus(held);
        return left.min(spare(left, ordinal, claim, Long.MAX_VALUE));
    }

    /** What the reservations leave of {@code free}, which leaves out the room holds already. */
    private NodeAmounts spare(NodeAmounts free, int ordinal, NodeClaim claim, long endMs) {
        return NodeClaim.spareBeside(
                claims.roomHolds().binding(job, position, Purpose.PLACEMENT, ordinal, proposal.view()),
                free,
                claim.reservations(),
                bindsOn(ordinal, claim),
                endMs);
    }

    private Predicate<Precedence> bindsOn(int ordinal, NodeClaim claim) {
        Predicate<Precedence> byOrder =
                claims.hasShares() ? Promise.binding(claim.reservations(), job, position) : binds;
        return claims.roomHolds().narrow(byOrder, job, ordinal, proposal.view());
    }

    /** An allocation was placed on the node. */
    void placed(int ordinal) {
        NodeClaim claim = claims.on(ordinal);
        if (claim != null && ordinal != replacedOn) {
            placedCounts.put(ordinal, placedCounts.get(ordinal) + 1);
            shareLeft -= claim.isGrantedAt(position.priority()) ? 1 : 0;
        }
    }

    /** Reverts {@link #placed}, so that the allocation can look for another node without losing its turn. */
    void withdrawn(int ordinal) {
        replacedOn = -1;
        NodeClaim claim = claims.on(ordinal);
        int countBefore = claim == null ? 0 : placedCounts.remove(ordinal);
        if (countBefore > 1) {
            placedCounts.put(ordinal, countBefore - 1);
        }
        if (claim != null && countBefore > 0) {
            shareLeft += claim.isGrantedAt(position.priority()) ? 1 : 0;
        }
    }

    /** The sum of the grants that come before the next allocation, and perhaps of those of later jobs. */
    private NodeAmounts granted(NodeClaim claim, boolean includesLater) {
        NodeAmounts sum = null;
        for (int i = 0; i < claim.grants().size(); i++) {
            NodeClaim.Grant grant = claim.grants().get(i);
            boolean isOutOfTurn = shareLeft <= 0 && grant.position().priority() == position.priority();
            if (isOutOfTurn
                    || ((includesLater || grant.position().isBefore(position))
                            && !grant.job().equals(job))) {
                sum = sum == null ? grant.amounts() : sum.plus(grant.amounts());
            }
        }
        return sum == null ? NodeAmounts.NONE : sum;
    }

    /** Whether the allocation fits beside {@code claimed}. Without a claim it may also fit by preemption. */
    private boolean leaves(NodeAmounts claimed, int ordinal, TaskGroup group) {
        if (claimed.equals(NodeAmounts.NONE)) {
            return true;
        }
        NodeAmounts need = needOn(ordinal, group);
        return freeFor(need, ordinal).minus(claimed).covers(need);
    }

    @SuppressWarnings("ReferenceEquality") // Comparing two groups costs more than computing the need again.
    private NodeAmounts needOn(int ordinal, TaskGroup group) {
        if (group != lastGroup) {
            lastGroup = group;
            lastNeed = NodeAmounts.of(group);
        }
        return lastNeed.on(ordinal, proposal.view());
    }

    /** The free amounts of the node. Cores, devices and ports are counted only if {@code need} has any. */
    private NodeAmounts freeFor(NodeAmounts need, int ordinal) {
        return need.freeOf(search.free(ordinal), ordinal, proposal);
    }
}
