package dev.steppe.queue;

import dev.steppe.claim.NodeAmounts;
import dev.steppe.feasible.GroupFeasibility;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.GroupFailure;
import dev.steppe.state.StateView;
import java.util.BitSet;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Grants what has come free to the first demands that can use it, and wakes their jobs. Owned by
 * {@link CapacityMatcher}.
 *
 * <p>Three things can let a waiter start, and each has a search that costs about what has changed. A <em>node</em> that
 * has gained capacity looks for its first demand. An <em>account</em> that has grown looks for its first demand that
 * fits on any node. A <em>new demand</em> looks for nodes. The last two only choose the node: it is then offered to the
 * whole queue, so a job ahead still gets it first.
 *
 * <p>For example, the end of an allocation frees node 3 and a licence. The first demand for node 3 is job B, which
 * needs the licence. But job A is ahead of it and needs the licence too, and fits only on node 7. So node 7 is offered
 * first, A gets the licence, and node 3 goes to the next job that needs none.
 *
 * <p>When many nodes come free at once, they are served over several duty cycles. Nothing may be planned meanwhile, or
 * a later submission could take their room. Nodes may be offered again as fast as they are served, so each further
 * cycle is a little longer than the last, until one suffices.
 */
final class Offers {
    /** Shares of different nodes can order demands in a circle. After so many detours, the node's demand wins. */
    private static final int DETOURS_MAX = 16;

    /** A duty cycle serves no further offered node after so many visits in the index, which take 5 to 10 ms. */
    private static final int CYCLE_VISITS = 5_000;

    private static final int VISITS_PER_UNFINISHED_CYCLE = 1_000;

    /** Waking a job costs as much as so many visits. */
    private static final int VISITS_PER_WAKING = 8;

    private static final int NONE = -1;

    private final QueueParts parts;
    private final ClaimTable claims;
    private final WaiterIndex index;
    private final FleetRoom fleet;
    private final LongConsumer wake;
    private final IntConsumer onOffer;
    private final ReservationTracker reservations;
    /** The accounts whose demands may fit on nodes that are not offered. */
    private final Set<Account> unserved = new HashSet<>(); // look-up only

    private final Set<Account> toServe = new LinkedHashSet<>();
    private long round;
    /** Counts the events that may have added room. While it stays the same, room only shrinks. */
    private long growthCount;

    private long nowMs;
    /** The count of the index's visits at which this duty cycle ends. */
    private long lastVisitCount;

    private boolean isUnfinished;
    private int detourCount;
    /** The demand that an account has just found to be its first. */
    private @Nullable Demand chosen;

    /** {@code onOffer} sees each offered node, also one that is not ready. */
    Offers(
            QueueParts parts,
            WaiterIndex index,
            ReservationTracker reservations,
            LongConsumer wake,
            IntConsumer onOffer) {
        this.reservations = reservations;
        this.parts = parts;
        this.index = index;
        this.wake = wake;
        this.onOffer = onOffer;
        claims = parts.claims();
        fleet = new FleetRoom(parts);
    }

    /**
     * Serves the offered nodes, the grown accounts, and the demands that are {@code entered} as first of a shape.
     * Empties that list unless it remains {@linkplain #isUnfinished unfinished}.
     *
     * @param unfinishedCount how many duty cycles in a row the queue has been unfinished
     */
    void serve(List<Demand> entered, long unfinishedCount, long newNowMs) {
        Set<Account> grown = parts.accounts().grown();
        if (!isUnfinished && !claims.hasOffers() && grown.isEmpty() && entered.isEmpty()) {
            return;
        }
        nowMs = newNowMs;
        fleet.beginRound(++round);
        growthCount++;
        noteGrown();
        entered.forEach(demand -> unserved.addAll(demand.lane.accounts()));
        lastVisitCount = index.visitedCount() + CYCLE_VISITS + unfinishedCount * VISITS_PER_UNFINISHED_CYCLE;
        while (claims.hasOffers() && index.visitedCount() < lastVisitCount) {
            serveNextNode();
        }
        isUnfinished = claims.hasOffers();
        if (!isUnfinished) {
            serveGrown();
            entered.sort(Demand.ORDER);
            for (int i = 0; i < entered.size(); i++) { // A job that is woken may let a new leader read another one.
                serveShapeOf(entered.get(i));
            }
            serveGrown();
            entered.clear();
            unserved.clear();
        }
        chosen = null;
    }

    /** Whether the last {@link #serve} has left offered nodes to the next duty cycle. */
    boolean isUnfinished() {
        return isUnfinished;
    }

    /**
     * Queues the grown accounts to be served. An account may also grow within a round, when a grant replaces a
     * reservation.
     */
    private void noteGrown() {
        for (Account account : parts.accounts().grown()) {
            index.unpark(account);
            unserved.add(account);
            toServe.add(account);
        }
        if (!parts.accounts().grown().isEmpty()) {
            parts.accounts().grown().clear();
            growthCount++;
            chosen = null;
        }
    }

    private void serveGrown() {
        while (!toServe.isEmpty()) {
            Account account = toServe.iterator().next();
            toServe.remove(account);
            serve(account);
        }
    }

    private void serveNodes() {
        while (claims.hasOffers()) {
            serveNextNode();
        }
    }

    private void serveNextNode() {
        int ordinal = claims.nextOffered();
        onOffer.accept(ordinal);
        while (ordinal != NONE && index.mayUse(ordinal)) {
            ordinal = serve(offeringOf(ordinal));
        }
    }

    /** Returns the node that has to be served before this one goes on; else {@link #NONE}. */
    private int serve(NodeOffering offering) {
        for (Demand demand = index.first(offering, nowMs); demand != null; demand = index.first(offering, nowMs)) {
            if (offering.countGrantsBefore(demand.waiter)) {
                continue;
            }
            int detour = detourCount++ < DETOURS_MAX ? nodeOfRival(demand, offering.ordinal()) : NONE;
            if (detour != NONE) {
                claims.offer(offering.ordinal());
                return detour;
            }
            detourCount = 0;
            boolean hasOwnNodes = grantOwnNodes(demand, offering);
            // With shares, each allocation may change whose turn it is.
            boolean keepsTurn = parts.shares() == null || demand.isAllAtOnce();
            if (!hasOwnNodes) {
                grant(offering, demand);
            }
            while (demand.ungrantedCount > 0 && keepsTurn && offering.takes(demand)) {
                grant(offering, demand);
            }
            if (demand.ungrantedCount == 0) {
                index.remove(demand);
            }
            if (demand.isAllAtOnce() && !demand.waiter.replaces()) {
                grantRestOfGang(demand.waiter, offering);
            }
            if (!demand.waiter.isWoken) {
                wake.accept(demand.waiter.evalId);
                lastVisitCount -= VISITS_PER_WAKING;
            }
            noteGrown();
        }
        return NONE;
    }

    /** A gang takes its turn whole: free capacity first, and then what it may evict. */
    private void grantRestOfGang(Waiter gang, NodeOffering current) {
        gang.failedUnder = null; // It is planned anyway, and needs the nodes that it has tried before.
        for (Demand demand : gang.demands) {
            if (demand.ungrantedCount > 0) {
                index.remove(demand);
                grantAnywhere(demand, 0, current);
                if (demand.lane.reclaim().priority() != 0) {
                    grantAnywhere(demand, demand.lane.reclaim().priority(), current);
                }
                demand.ungrantedCount = 0;
            }
        }
    }

    /**
     * A holder that takes its turn whole gets the free nodes of its reservation first, or it would keep these from the
     * next job as well as its grants. Returns whether it has got any.
     */
    private boolean grantOwnNodes(Demand demand, NodeOffering current) {
        Waiter waiter = demand.waiter;
        List<Integer> own = reservations.nodesOf(waiter);
        boolean isWhole = demand.isAllAtOnce() ? waiter.topology.isNone() : demand.count == 1;
        if (own.isEmpty() || !isWhole || waiter.replaces() || demand.isOnEveryNode() || demand.needs == null) {
            return false;
        }
        int countBefore = demand.ungrantedCount;
        own.forEach(ordinal -> grantOn(ordinal, demand, 0, current));
        return demand.ungrantedCount < countBefore;
    }

    private void grantAnywhere(Demand demand, int priority, NodeOffering current) {
        for (int ordinal = 0; ordinal < parts.view().nodeCount() && demand.ungrantedCount > 0; ordinal++) {
            grantOn(ordinal, demand, priority, current);
        }
    }

    /** Grants as many allocations as fit on the node if the demand evicts with this priority. */
    private void grantOn(int ordinal, Demand demand, int priority, NodeOffering current) {
        NodeAmounts need = demand.shape.need().amounts();
        if (parts.calendar().hasRoom(ordinal, priority, need)
                && parts.reader()
                        .feasibility(Objects.requireNonNull(demand.needs), parts.view())
                        .meetsRequirements(ordinal)) {
            ReclaimRule rule = new ReclaimRule(priority, null);
            NodeOffering offering = ordinal == current.ordinal() ? current : offeringOf(ordinal);
            offering.countGrantsBefore(demand.waiter);
            while (demand.ungrantedCount > 0 && offering.room(rule).left().covers(need) && offering.takes(demand)) {
                grant(offering, demand);
            }
        }
    }

    /** Another node on which a job ahead of the demand can use one of its accounts; else {@link #NONE}. */
    private int nodeOfRival(Demand demand, int ordinal) {
        if (demand.equals(chosen)) {
            return NONE;
        }
        for (Account account : demand.lane.accounts()) {
            boolean isUnserved = unserved.contains(account);
            if (isUnserved || claims.hasOffers()) {
                NodeSet nodes =
                        nodeSet(other -> other != ordinal && (isUnserved || claims.isOffered(other)), isUnserved);
                if (index.firstOf(account, demand, nodes, nowMs) != null) {
                    return nodes.takerOrdinal();
                }
            }
        }
        // Room only shrinks in a round. Without shares the order stays too, so the answer holds for its further nodes.
        chosen = parts.shares() == null ? demand : null;
        return NONE;
    }

    private void serve(Account account) {
        BitSet served = new BitSet();
        NodeSet nodes = nodeSet(ordinal -> !served.get(ordinal), true);
        for (Demand first = index.firstOf(account, null, nodes, nowMs);
                first != null;
                first = index.firstOf(account, null, nodes, nowMs)) {
            chosen = first.lane.accounts().size() == 1 && parts.shares() == null ? first : null;
            served.set(nodes.takerOrdinal());
            claims.offer(nodes.takerOrdinal());
            serveNodes();
        }
        if (!toServe.contains(account)) {
            unserved.remove(account);
        }
    }

    /**
     * Looks for nodes for a new demand. Its planner may have worked on an older view, or was kept from nodes whose
     * claims have ended since.
     */
    private void serveShapeOf(Demand sample) {
        Demand.Needs needs = Objects.requireNonNull(sample.needs);
        Demand first = admittedLike(sample);
        if (first == null) {
            return;
        }
        StateView view = parts.view();
        GroupFeasibility feasibility = parts.reader().feasibility(needs, view);
        BitSet open = hasFoundNoRoom(sample)
                ? claims.freedAfter(sample.waiter.row.snapshotIndex(), view.nodeCount())
                : parts.reader().openNodes(needs, feasibility, view);
        int priority = sample.lane.reclaim().priority();
        NodeAmounts need = sample.shape.need().amounts();
        for (int ordinal = open.nextSetBit(0); ordinal >= 0 && first != null; ordinal = open.nextSetBit(ordinal + 1)) {
            if (parts.calendar().hasRoom(ordinal, priority, need) && feasibility.meetsRequirements(ordinal)) {
                NodeOffering offering = offeringOf(ordinal);
                offering.countGrantsBefore(first.waiter);
                if (offering.takes(first)) {
                    claims.offer(ordinal);
                    serveNodes();
                    first = admittedLike(sample);
                } else if (fleet.hasRefused(first.waiter)) {
                    return;
                }
            }
        }
    }

    /**
     * Whether the blocked evaluation shows that no feasible node had room for the demand, claimed or not. Then only the
     * nodes that have gained capacity since can have any.
     */
    private boolean hasFoundNoRoom(Demand demand) {
        Evaluation row = demand.waiter.row;
        JobVersion job = parts.view().job(row.job());
        if (job == null
                || job.indexes().jobModifyIndex() > row.snapshotIndex()
                || row.failures().size() != 1
                || demand.isAllAtOnce()
                || !demand.lane.reclaim().isNone()
                || !parts.reader().isPlainButForDevices(demand.waiter)
                || !parts.view().isUnplaced(row.job())) {
            return false;
        }
        GroupFailure failure = row.failures().get(0);
        return job.spec().groups().size() == 1
                && !DemandReader.isUnexplained(row)
                && failure.restrictions().isEmpty()
                && failure.nodesFiltered() + failure.nodesExhausted() == failure.nodesEvaluated();
    }

    private @Nullable Demand admittedLike(Demand sample) {
        Demand first = index.firstLike(sample);
        return first != null && parts.accounts().admit(first, null, nowMs) ? first : null;
    }

    private NodeOffering offeringOf(int ordinal) {
        return new NodeOffering(ordinal, parts, fleet, nowMs);
    }

    /**
     * Creates a set whose number lets earlier refusals count: the offered nodes only become fewer, and the whole fleet
     * includes them.
     */
    private NodeSet nodeSet(IntPredicate isMember, boolean isWholeFleet) {
        NodeSet.Members members = new NodeSet.Members(isMember, 2 * growthCount + (isWholeFleet ? 1 : 0));
        return new NodeSet(members, this::offeringOf, parts, nowMs);
    }

    private void grant(NodeOffering offering, Demand demand) {
        claims.grant(offering.ordinal(), demand);
        offering.take(demand);
        fleet.onGrant();
        demand.ungrantedCount--;
        count(demand, offering.ordinal(), 1);
    }

    /** Counts a granted allocation towards the share and the accounts of its job; -1 takes it back. */
    void count(Demand demand, int ordinal, int sign) {
        Shares shares = parts.shares();
        if (shares != null) {
            shares.grant(demand, ordinal, sign);
        }
        parts.accounts().grant(demand, parts.view().nodeAt(ordinal).node(), sign);
    }
}
