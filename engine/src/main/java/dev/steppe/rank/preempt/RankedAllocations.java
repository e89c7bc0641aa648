package dev.steppe.rank.preempt;

import dev.steppe.capacity.Occupancy;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation;
import dev.steppe.rank.PreemptionLoss;
import dev.steppe.rank.score.DeviceCapacity;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import java.util.List;

/**
 * The allocations of one node in a view, the least important first, as numbers from which a lower bound of the loss is
 * computed; a gang only costs more. Valid as long as the node has the same allocations, of the same versions.
 */
final class RankedAllocations {
    private static final int MEASURES = GroupNeed.MEASURES;

    private final Node node;
    private final Object live; // see StateView.liveMarkOn
    private final Allocation.Origin[] origins; // in the order of the view
    private final boolean isLongRunning;
    private final int[] priorities;
    private final long[] amounts;
    private final boolean[] holdParts;
    private final long[][] freed; // by measure, then by allocation
    private final int freeCores;
    private final int freeDevices;
    private long originChangeCount; // of the view in which the origins were last compared

    RankedAllocations(StateView view, int nodeOrdinal, ProposedNeighbours neighbours) {
        List<Allocation> records = view.liveAllocationsOn(nodeOrdinal);
        node = view.nodeAt(nodeOrdinal).node();
        live = view.liveMarkOn(nodeOrdinal);
        originChangeCount = view.originChangeCount();
        origins = records.stream().map(Allocation::origin).toArray(Allocation.Origin[]::new);
        isLongRunning = records.stream().allMatch(neighbours::isVersionKept);
        List<Victim> ranked = records.stream()
                .map(allocation -> Victim.of(allocation, neighbours))
                .sorted(Victim.LEAST_IMPORTANT)
                .toList();
        priorities = ranked.stream().mapToInt(Victim::priority).toArray();
        amounts = ranked.stream().mapToLong(Victim::amount).toArray();
        holdParts = new boolean[priorities.length];
        freed = new long[MEASURES][priorities.length];
        for (int i = 0; i < priorities.length; i++) {
            Allocation allocation = ranked.get(i).members().get(0);
            holdParts[i] = !allocation.held().isNone();
            for (int measure = 0; measure < MEASURES; measure++) {
                freed[measure][i] = GroupNeed.freedBy(allocation, measure);
            }
        }
        boolean hasParts = !node.equipment().devices().isEmpty()
                || !node.equipment().cores().ids().isEmpty();
        Occupancy taken = hasParts ? Occupancy.of(node, records, List.of()) : new Occupancy(node);
        freeCores = GroupNeed.freeCores(node, taken);
        freeDevices = DeviceCapacity.of(node, taken).wholeCount();
    }

    /** Whether it is still valid; an allocation whose version was deleted may have another priority now. */
    @SuppressWarnings("ReferenceEquality") // A node that was registered again is another object.
    boolean isValidFor(StateView view, int nodeOrdinal, Node now) {
        boolean isValid = isLongRunning && node == now && live == view.liveMarkOn(nodeOrdinal);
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

    /** Whether some allocation has at most this priority. */
    boolean hasAnyUpTo(int priorityMax) {
        return priorities.length > 0 && priorities[0] <= priorityMax;
    }

    /** The number of allocations. */
    int count() {
        return origins.length;
    }

    /**
     * A lower bound of the loss.
     *
     * @param lacking by measure; if nothing is lacking, allocations with ports, cores or devices may still be in the
     *     way
     * @param priorityMax the highest priority that may be preempted
     */
    long lossAtLeast(long[] lacking, int priorityMax) {
        boolean isMeasured = !GroupNeed.isCovered(lacking);
        int enough = isMeasured ? enoughFor(lacking) : firstWithParts();
        if (enough == 0 || priorities[enough - 1] > priorityMax) {
            return PreemptionLoss.NONE_HELP;
        }
        int priority = priorities[enough - 1];
        while (enough < priorities.length && priorities[enough] == priority) {
            enough++;
        }
        long least = Long.MAX_VALUE;
        long leastAlone = Long.MAX_VALUE;
        for (int i = 0; i < enough; i++) {
            least = Math.min(least, amounts[i]);
            boolean isAlone = amounts[i] < leastAlone && (isMeasured ? frees(i, lacking) : holdParts[i]);
            leastAlone = isAlone ? amounts[i] : leastAlone;
        }
        if (leastAlone != Long.MAX_VALUE) {
            return PreemptionLoss.of(priority, 1, leastAlone);
        }
        int count = countAtLeast(lacking, enough);
        long amount = Math.max(GroupNeed.amountOf(lacking), amountAtLeast(lacking, enough));
        return PreemptionLoss.of(priority, count, Math.max(count * least, amount));
    }

    /** What covering {@code lacking} costs at the best rate of any of the first {@code among} allocations. */
    private long amountAtLeast(long[] lacking, int among) {
        long most = 0;
        for (int measure = 0; measure < MEASURES; measure++) {
            if (lacking[measure] > 0) {
                double rate = Double.MAX_VALUE;
                for (int i = 0; i < among; i++) {
                    rate = freed[measure][i] > 0 ? Math.min(rate, (double) amounts[i] / freed[measure][i]) : rate;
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
            long[] amounts = freed[measure];
            int count = 0;
            while (left > 0) {
                if (count == amounts.length) {
                    return 0;
                }
                left -= amounts[count];
                count++;
            }
            enough = Math.max(enough, count);
        }
        return enough;
    }

    private int firstWithParts() {
        for (int i = 0; i < holdParts.length; i++) {
            if (holdParts[i]) {
                return i + 1;
            }
        }
        return 0;
    }

    private boolean frees(int allocation, long[] lacking) {
        for (int measure = 0; measure < MEASURES; measure++) {
            if (lacking[measure] > 0 && freed[measure][allocation] < lacking[measure]) {
                return false;
            }
        }
        return true;
    }

    /**
     * A lower bound for the number of victims, if none of the first {@code among} allocations frees everything alone.
     */
    private int countAtLeast(long[] lacking, int among) {
        long count = 2;
        for (int measure = 0; measure < MEASURES; measure++) {
            long most = 1;
            for (int i = 0; lacking[measure] > 0 && i < among; i++) {
                most = Math.max(most, freed[measure][i]);
            }
            count = Math.max(count, (lacking[measure] + most - 1) / most);
        }
        return (int) Math.min(among, count);
    }
}
