package dev.steppe.rank.preempt;

import dev.steppe.capacity.Occupancy;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Held;
import dev.steppe.rank.AccountScope;
import dev.steppe.rank.PreemptionLoss;
import dev.steppe.rank.score.DeviceCapacity;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import java.util.Arrays;
import java.util.List;

/**
 * The allocations of one node in a view, the least important first, as numbers from which a lower bound of the loss is
 * computed; a gang only costs more. Valid as long as the node has the same allocations, of the same versions.
 */
final class RankedAllocations {
    private static final int MEASURES = GroupNeed.MEASURES;
    // The columns that follow the amounts that each allocation frees, by measure.
    private static final int PRIORITY = MEASURES;
    private static final int AMOUNT = MEASURES + 1;
    private static final int HOLDS_PARTS = MEASURES + 2;
    private static final int POSITION = MEASURES + 3;

    private final Node node;
    private final Object live; // see StateView.liveMarkOn
    private final Allocation.Origin[] origins; // in the order of the view
    private final String[] namespaces; // by rank
    private final boolean hasFixedPriorities;
    private final int count;
    private final int lowestPriority; // also in the numbers, which most nodes then need not load
    private final int lowestWithLimits; // the lowest priority of an allocation that holds a limit of the region
    /**
     * The numbers by column, then by allocation. They share one array, since a search reads the numbers of all nodes.
     */
    private final int[] numbers;

    private final long slotsShort;
    private final int freeCores;
    private final int freeDevices;
    /**
     * The placement times of the allocations of the first ranks, ascending. Read on demand, since only a tie between
     * nodes needs them.
     */
    private long[] placedMs = {};

    private long originChangeCount; // of the view in which the origins were last compared

    RankedAllocations(StateView view, int nodeOrdinal) {
        node = view.nodeAt(nodeOrdinal).node();
        live = view.liveMarkOn(nodeOrdinal);
        originChangeCount = view.originChangeCount();
        AllocationCursor row = view.liveCursorOn(nodeOrdinal);
        count = row.count();
        slotsShort = GroupNeed.slotsShort(node, count);
        origins = new Allocation.Origin[count];
        long[] order = new long[count]; // priority, position
        boolean areVersionsKept = true;
        while (row.next()) {
            Allocation.Origin origin = row.origin();
            JobVersion own = view.jobVersion(row.job(), origin.jobCreateIndex(), origin.jobVersion());
            long priority = own == null
                    ? ProposedNeighbours.priorityOf(row, view)
                    : own.spec().priority();
            areVersionsKept &= own != null;
            origins[row.position()] = origin;
            order[row.position()] = priority << Integer.SIZE | row.position();
        }
        hasFixedPriorities = areVersionsKept;
        Arrays.sort(order);
        numbers = new int[(POSITION + 1) * count];
        namespaces = new String[count];
        int withLimits = Integer.MAX_VALUE;
        for (int i = 0; i < count; i++) {
            row.moveTo((int) order[i]);
            namespaces[i] = row.job().namespace();
            numbers[POSITION * count + i] = row.position();
            write(i, (int) (order[i] >> Integer.SIZE), row.resources(), row.held());
            withLimits = row.held().limits().isEmpty() ? withLimits : Math.min(withLimits, at(PRIORITY, i));
        }
        lowestWithLimits = withLimits;
        lowestPriority = count == 0 ? 0 : at(PRIORITY, 0);
        boolean hasParts = !node.equipment().devices().isEmpty()
                || !node.equipment().cores().ids().isEmpty();
        Occupancy taken =
                hasParts ? Occupancy.of(node, view.liveAllocationsOn(nodeOrdinal), List.of()) : new Occupancy(node);
        freeCores = GroupNeed.freeCores(node, taken);
        freeDevices = DeviceCapacity.of(node, taken).wholeCount();
    }

    private void write(int rank, int priority, Resources resources, Held held) {
        for (int measure = 0; measure < MEASURES; measure++) {
            numbers[measure * count + rank] = GroupNeed.freedBy(resources, held, measure);
        }
        numbers[PRIORITY * count + rank] = priority;
        numbers[AMOUNT * count + rank] = (int) Math.min(Integer.MAX_VALUE, Victim.amountOf(resources, held));
        numbers[HOLDS_PARTS * count + rank] = held.isNone() ? 0 : 1;
    }

    private int at(int column, int rank) {
        return numbers[column * count + rank];
    }

    /** Whether the node still has these allocations; one whose version was deleted may have another priority now. */
    @SuppressWarnings("ReferenceEquality") // A node that was registered again is another object.
    boolean isValidFor(StateView view, int nodeOrdinal) {
        boolean isValid =
                hasFixedPriorities && node == view.nodeAt(nodeOrdinal).node() && live == view.liveMarkOn(nodeOrdinal);
        if (isValid && originChangeCount != view.originChangeCount()) {
            isValid = hasOrigins(view.liveCursorOn(nodeOrdinal));
            originChangeCount = isValid ? view.originChangeCount() : originChangeCount;
        }
        return isValid;
    }

    private boolean hasOrigins(AllocationCursor cursor) {
        while (cursor.next()) {
            if (!cursor.origin().equals(origins[cursor.position()])) {
                return false;
            }
        }
        return true;
    }

    /** Unreserved cores. */
    int freeCores() {
        return freeCores;
    }

    /** Whole free devices of any model. */
    int freeDevices() {
        return freeDevices;
    }

    /** The lowest priority; 0 if that may change while the node does not. */
    int priorityAtLeast() {
        return hasFixedPriorities ? lowestPriority : 0;
    }

    /** How many allocations are sure to have the lowest priority; they have the first ranks. */
    int lowestCount() {
        int lowestCount = 0;
        while (hasFixedPriorities && lowestCount < count && at(PRIORITY, lowestCount) == lowestPriority) {
            lowestCount++;
        }
        return lowestCount;
    }

    /** What the allocation of this rank frees of a measure. */
    int freed(int measure, int rank) {
        return at(measure, rank);
    }

    /** The size of the allocation of this rank. */
    int amount(int rank) {
        return at(AMOUNT, rank);
    }

    /** Whether some allocation has at most this priority. */
    boolean hasAnyUpTo(int priorityMax) {
        return count > 0 && lowestPriority <= priorityMax;
    }

    /**
     * Whether some allocation of at most this priority is under the quota of {@code scope}, or holds any limit if the
     * scope has limits.
     */
    boolean hasAnyUnder(AccountScope scope, int priorityMax, StateView view) {
        if (!scope.limits().isEmpty() && lowestWithLimits <= priorityMax) {
            return true;
        }
        String quota = scope.quota();
        for (int i = 0; quota != null && i < count && at(PRIORITY, i) <= priorityMax; i++) {
            if ((i == 0 || !namespaces[i].equals(namespaces[i - 1])) && quota.equals(view.quotaOf(namespaces[i]))) {
                return true;
            }
        }
        return false;
    }

    /** The latest time at which the oldest of {@code victimCount} allocations up to this priority was placed. */
    long sinceMsAtMost(int priorityMax, int victimCount, StateView view, int nodeOrdinal) {
        int among = 0;
        while (among < count && at(PRIORITY, among) <= priorityMax) {
            among++;
        }
        if (placedMs.length != among) {
            placedMs = new long[among];
            AllocationCursor row = view.liveCursorOn(nodeOrdinal);
            for (int rank = 0; rank < among; rank++) {
                row.moveTo(at(POSITION, rank));
                placedMs[rank] = row.history().createTimeMs();
            }
            Arrays.sort(placedMs);
        }
        return victimCount > among ? Long.MAX_VALUE : placedMs[among - victimCount];
    }

    /** See {@link GroupNeed#slotsShort}. */
    long slotsShort() {
        return slotsShort;
    }

    /**
     * A lower bound of the loss.
     *
     * @param lacking by measure; if nothing is lacking, allocations with ports, cores or devices may still be in the
     *     way
     * @param priorityMax the highest priority that may be preempted
     */
    long lossAtLeast(long[] lacking, int priorityMax) {
        if (!hasAnyUpTo(priorityMax)) {
            return PreemptionLoss.IMPOSSIBLE;
        }
        boolean isMeasured = !GroupNeed.isCovered(lacking);
        int enough = isMeasured ? enoughFor(lacking) : firstWithParts();
        if (enough == 0 || at(PRIORITY, enough - 1) > priorityMax) {
            return PreemptionLoss.IMPOSSIBLE;
        }
        int priority = at(PRIORITY, enough - 1);
        while (enough < count && at(PRIORITY, enough) == priority) {
            enough++;
        }
        long least = Long.MAX_VALUE;
        long leastAlone = Long.MAX_VALUE;
        for (int i = 0; i < enough; i++) {
            least = Math.min(least, at(AMOUNT, i));
            boolean isAlone = at(AMOUNT, i) < leastAlone && (isMeasured ? frees(i, lacking) : at(HOLDS_PARTS, i) != 0);
            leastAlone = isAlone ? at(AMOUNT, i) : leastAlone;
        }
        if (leastAlone != Long.MAX_VALUE) {
            return PreemptionLoss.of(priority, 1, leastAlone);
        }
        int fewest = countAtLeast(lacking, enough);
        long amount = Math.max(GroupNeed.amountOf(lacking), amountAtLeast(lacking, enough));
        return PreemptionLoss.of(priority, fewest, Math.max(fewest * least, amount));
    }

    /** What covering {@code lacking} costs at the best rate of any of the first {@code among} allocations. */
    private long amountAtLeast(long[] lacking, int among) {
        long most = 0;
        for (int measure = 0; measure < MEASURES; measure++) {
            if (lacking[measure] > 0) {
                double rate = Double.MAX_VALUE;
                for (int i = 0; i < among; i++) {
                    rate = at(measure, i) > 0 ? Math.min(rate, (double) at(AMOUNT, i) / at(measure, i)) : rate;
                }
                most = Math.max(most, (long) (rate * lacking[measure]));
            }
        }
        return most;
    }

    /** How many of the least important allocations free all that is lacking; 0 if all of them together do not. */
    private int enoughFor(long[] lacking) {
        int enough = 0;
        for (int measure = 0; measure < MEASURES; measure++) {
            long left = lacking[measure];
            int rank = 0;
            while (left > 0) {
                if (rank == count) {
                    return 0;
                }
                left -= at(measure, rank++);
            }
            enough = Math.max(enough, rank);
        }
        return enough;
    }

    private int firstWithParts() {
        for (int i = 0; i < count; i++) {
            if (at(HOLDS_PARTS, i) != 0) {
                return i + 1;
            }
        }
        return 0;
    }

    private boolean frees(int allocation, long[] lacking) {
        for (int measure = 0; measure < MEASURES; measure++) {
            if (lacking[measure] > 0 && at(measure, allocation) < lacking[measure]) {
                return false;
            }
        }
        return true;
    }

    /**
     * A lower bound for the number of victims, if none of the first {@code among} allocations frees everything alone.
     */
    private int countAtLeast(long[] lacking, int among) {
        long fewest = 2;
        for (int measure = 0; measure < MEASURES; measure++) {
            long most = 1;
            for (int i = 0; lacking[measure] > 0 && i < among; i++) {
                most = Math.max(most, at(measure, i));
            }
            fewest = Math.max(fewest, (lacking[measure] + most - 1) / most);
        }
        return (int) Math.min(among, fewest);
    }
}
