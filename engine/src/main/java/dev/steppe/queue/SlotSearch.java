package dev.steppe.queue;

import dev.steppe.claim.NodeAmounts;
import dev.steppe.claim.NodeClaim.Reservation;
import dev.steppe.claim.RoomHolds.Purpose;
import dev.steppe.feasible.GroupFeasibility;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds the places in the {@link Calendar} where the allocations of one demand can start soonest. Used once.
 *
 * <p>Each node offers its next slot, and the earliest offer is taken until there are enough. Among equal times, slots
 * that follow another holder or a retry come last, after those on {@link LostNodes}. Then the waiter's own slots come
 * first, so that it does not start over, then nodes with fewer slots, then those that lack least.
 *
 * <p>A gang starts only with its last slot. If that time is known, all slots up to it are equally good, and the gang
 * holds the <em>latest</em> of them. If six of ten nodes come free at noon and four are idle, a gang of six holds the
 * busy ones, and any job can use the idle ones. EASY backfilling calls these the extra nodes.
 */
final class SlotSearch {
    /** So many nodes more than the demand has allocations are named for the planner, in case it refuses the best. */
    private static final int SPARE_NODES = 64;
    /** In a fleet with more live allocations, only the nodes that lack least are read, and {@link #NEAR_NODES} more. */
    private static final int READ_MAX = 50_000;

    private static final int NEAR_NODES = 256;

    private final Horizon horizon;
    private final QueueParts parts;
    private final Demand demand;
    private final Demand.Needs needs;
    private final Map<Integer, NodeAmounts> taken;
    private PriorityQueue<Offer> offers = new PriorityQueue<>();
    private @Nullable BitSet onlyNodes;
    private long lastMs = Ending.NEVER;
    private boolean isBehindOthers;

    /**
     * How many slots the nodes of the holders ahead would have without their reservations; counted only as far as
     * needed.
     */
    private int reservedCount;

    private long units;
    private boolean lacksSlots;
    private boolean isBarred;

    /**
     * Slot {@code number}, from 1, of a node.
     *
     * @param lostIndex see {@link LostNodes#indexOf}
     * @param lack see {@link Calendar#lackOn}
     */
    private record Offer(
            int ordinal, int number, long startMs, boolean follows, long lostIndex, boolean isOwn, int lack)
            implements Comparable<Offer> {
        @Override
        public int compareTo(Offer other) {
            if (startMs != other.startMs) {
                return Long.compare(startMs, other.startMs);
            }
            if (follows != other.follows) {
                return follows ? 1 : -1;
            }
            if (lostIndex != other.lostIndex) {
                return Long.compare(lostIndex, other.lostIndex);
            }
            if (isOwn != other.isOwn) {
                return isOwn ? -1 : 1;
            }
            if (number != other.number) {
                return Integer.compare(number, other.number);
            }
            return lack == other.lack ? Integer.compare(ordinal, other.ordinal) : Integer.compare(lack, other.lack);
        }
    }

    /** {@code taken}: what the waiter's other demands need of the nodes, by ordinal. */
    SlotSearch(Demand demand, Horizon horizon, Map<Integer, NodeAmounts> taken) {
        this.demand = demand;
        this.horizon = horizon;
        parts = horizon.parts();
        this.taken = taken;
        needs = Objects.requireNonNull(demand.needs);
    }

    /** Searches only these nodes; null = all. */
    SlotSearch within(@Nullable BitSet nodes) {
        onlyNodes = nodes;
        return this;
    }

    /** When the last of the {@link #slots} is free. */
    long lastMs() {
        return lastMs;
    }

    /** The ordinal of each slot, at most {@code count}, the best first. */
    List<Integer> slots(int count) {
        offers = new PriorityQueue<>(firstOffers(count));
        List<Offer> chosen = new ArrayList<>();
        while (chosen.size() < count && !offers.isEmpty()) {
            chosen.add(takeNext());
        }
        lastMs = chosen.isEmpty() ? Ending.NEVER : chosen.get(chosen.size() - 1).startMs;
        lacksSlots = chosen.size() < count;
        boolean needsAll = demand.isAllAtOnce() && !needs.isOnePerNode() && !demand.waiter.replaces();
        isBehindOthers =
                (isBarred && lacksSlots) || reservedCount >= (needsAll ? Math.max(1, count - chosen.size()) : 1);
        boolean startsAtOnce = demand.isAllAtOnce() && demand.waiter.demands.size() == 1;
        if (startsAtOnce && chosen.size() == count && lastMs > horizon.nowMs() && lastMs < Ending.SOME_TIME) {
            // Twice the count is enough to replace every slot that is earlier.
            while (chosen.size() < 2 * count && !offers.isEmpty() && offers.peek().startMs <= lastMs) {
                chosen.add(takeNext());
            }
            chosen.sort(Comparator.comparingLong(offer -> -offer.startMs)); // stable
            offers.addAll(chosen.subList(count, chosen.size()));
            chosen = chosen.subList(0, count);
        }
        List<Integer> ordinals = new ArrayList<>(chosen.size());
        chosen.forEach(offer -> ordinals.add(offer.ordinal));
        return ordinals;
    }

    /** Whether the nodes had fewer {@link #slots} than were wanted. */
    boolean lacksSlots() {
        return lacksSlots;
    }

    /** Further nodes that could take an allocation, after {@link #slots}. */
    List<Integer> spareNodes() {
        Set<Integer> ordinals = new LinkedHashSet<>();
        while (ordinals.size() < SPARE_NODES && !offers.isEmpty()) {
            ordinals.add(offers.remove().ordinal);
        }
        return List.copyOf(ordinals);
    }

    /** Whether it might have enough {@link #slots} but for the reservations of jobs ahead. */
    boolean isBehindOthers() {
        return isBehindOthers;
    }

    /** See {@link PlanningBudget}. */
    long units() {
        return units;
    }

    private Offer takeNext() {
        Offer next = offers.remove();
        // A rule about siblings mostly allows one on a node. The planner may still put more on the nodes that it gets.
        boolean isLast = needs.isOnePerNode() || !needs.amounts().staticPorts().isEmpty();
        Offer further = isLast ? null : offerOf(next.ordinal, next.number + 1, next.lack);
        if (further != null) {
            offers.add(further);
        }
        return next;
    }

    private @Nullable Offer offerOf(int ordinal, int number, int lack) {
        units += 1
                + parts.view().liveCountOn(ordinal) / 8
                + horizon.reserved().on(ordinal).size();
        NodeAmounts need = needs.amounts()
                .on(ordinal, parts.view())
                .times(number)
                .plus(taken.isEmpty() ? NodeAmounts.NONE : taken.getOrDefault(ordinal, NodeAmounts.NONE));
        Horizon.Opening opening = horizon.opening(ordinal, need);
        if (opening.startMs() == Ending.NEVER) {
            return null;
        }
        if (opening.startMs() == Ending.SOME_TIME && horizon.unknown().bar(ordinal, need, horizon)) {
            isBarred = true;
            return null;
        }
        NodeBooking own = horizon.previous().held(ordinal);
        boolean isOwn = own != null && number <= own.slots().size();
        long lostIndex = opening.startMs() < Ending.SOME_TIME
                ? LostNodes.NEVER_LOST
                : horizon.previous().times().lost().indexOf(ordinal, parts.view());
        boolean follows = opening.afterMs() != 0 || horizon.awaitsHold(ordinal, need);
        return new Offer(ordinal, number, opening.startMs(), follows, lostIndex, isOwn, lack);
    }

    private int slotsAtLast(int ordinal, int countMax) {
        return horizon.outlook(ordinal)
                .roomAtLast()
                .fittingCount(needs.amounts().on(ordinal, parts.view()), countMax);
    }

    private long lackBeside(List<Reservation> ahead, int ordinal) {
        NodeAmounts all = needs.amounts();
        for (Reservation reservation : ahead) {
            all = all.plus(reservation.amounts());
        }
        long lack = parts.calendar().lackOn(ordinal, all);
        return lack < 0 ? Integer.MAX_VALUE / 2 + ahead.size() : lack;
    }

    /** Whether a move or a retry holds the node, or a job behind the waiter, which would have to start over. */
    private boolean isHeldByOthers(int ordinal, List<Reservation> ahead) {
        int ownCount = horizon.previous().held(ordinal) != null ? 1 : 0;
        return parts.calendar().isHeld(ordinal)
                || !parts.holdsAgainst(demand.waiter, Purpose.RESERVATION, ordinal)
                        .isEmpty()
                || horizon.reserved().on(ordinal).size() > ahead.size() + ownCount;
    }

    /** The first slot of each feasible node that is large enough. */
    private List<Offer> firstOffers(int count) {
        StateView view = parts.view();
        GroupFeasibility feasibility = parts.reader().feasibility(needs, view);
        BitSet open = parts.reader().openNodes(needs, feasibility, view);
        if (onlyNodes != null) {
            open = (BitSet) open.clone();
            open.and(onlyNodes);
        }
        boolean isPlain = parts.reader().isPlain(demand.waiter);
        boolean hasFurtherRules = !parts.reader().isPlainButForDevices(demand.waiter);
        long[] keys = new long[open.cardinality()]; // the lack, then the ordinal
        int keyCount = 0;
        int freeCount = 0;
        long liveCount = 0;
        int ordinal = open.nextSetBit(0);
        for (; ordinal >= 0 && !(isPlain && freeCount >= count); ordinal = open.nextSetBit(ordinal + 1)) {
            long lack = parts.calendar().lackOn(ordinal, needs.amounts());
            if (lack < 0 || !feasibility.meetsRequirements(ordinal)) {
                continue;
            }
            List<Reservation> ahead = horizon.reserved().aheadOf(horizon.precedence(), ordinal);
            if (!ahead.isEmpty()) {
                reservedCount += reservedCount < count ? slotsAtLast(ordinal, count) : 0;
                lack = lackBeside(ahead, ordinal);
            }
            if (lack == 0 && isHeldByOthers(ordinal, ahead)) {
                lack = 1; // Others may hold all that looks free, so the search must not end here.
            }
            if (!hasFurtherRules || feasibility.reason(ordinal) == null) {
                keys[keyCount++] = lack << Integer.SIZE | ordinal;
                freeCount += lack == 0 ? 1 : 0;
                liveCount += view.liveCountOn(ordinal);
            }
        }
        units += 10 + (ordinal < 0 ? keys.length : keyCount) / 4;
        int nearCount = keyCount;
        if (liveCount > READ_MAX || (isPlain && freeCount >= count)) {
            Arrays.sort(keys, 0, keyCount);
            nearCount = liveCount > READ_MAX ? count + NEAR_NODES : freeCount;
        }
        List<Offer> first = new ArrayList<>();
        for (int i = 0; i < keyCount; i++) {
            boolean isRead = i < nearCount || horizon.previous().held((int) keys[i]) != null;
            Offer offer = isRead ? offerOf((int) keys[i], 1, (int) (keys[i] >>> Integer.SIZE)) : null;
            if (offer != null) {
                first.add(offer);
            }
        }
        return first;
    }
}
