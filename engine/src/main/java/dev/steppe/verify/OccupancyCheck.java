package dev.steppe.verify;

import dev.steppe.capacity.Occupancy;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Held;
import dev.steppe.model.placement.PlaceColumns;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.proposal.ProposedRows;
import java.util.List;
import java.util.Set;
import org.agrona.collections.Int2IntHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Verifies that the other allocations on its node leave room for a placement, apart from amounts of resources: its
 * ports, cores and devices are free, the node may have one more allocation, and a job that runs on every node is not
 * there yet. Used for one plan.
 */
final class OccupancyCheck {
    private static final int NO_ROW = -1;

    private final PlanContext context;
    private final PlaceColumns places;
    private final Set<AllocationId> evicted; // never iterated

    // The accepted places of each node, as a list from the latest to the first.
    private final Int2IntHashMap latestRowOn = new Int2IntHashMap(NO_ROW); // by the node's ordinal; never iterated
    private final int[] rowBefore;

    /** Creates the check. {@code evicted} has the allocations evicted so far; the caller keeps it up to date. */
    OccupancyCheck(PlanContext context, Set<AllocationId> evicted) {
        this.context = context;
        this.evicted = evicted;
        places = context.places();
        rowBefore = new int[places.size()];
    }

    /** Whether place {@code row} needs this check on {@code node}. */
    static boolean matters(PlanContext context, int row, NodeRow node) {
        return !context.places().held(row).isNone() || isCounted(context, node);
    }

    private static boolean isCounted(PlanContext context, NodeRow node) {
        return context.isOnEveryNode() || context.limitsAllocations(node);
    }

    /** Records an accepted place for which the check {@link #matters}. */
    void add(int row, NodeRow node) {
        rowBefore[row] = latestRowOn.put(node.ordinal(), row);
    }

    /** Why place {@code row} is refused on {@code node}, or null. */
    @Nullable
    String ofPlace(int row, NodeRow node) {
        if (!isCounted(context, node) && hasOnlyUnusedPorts(places.held(row), node)) {
            return null;
        }
        Occupancy occupancy = places.held(row).isNone() ? null : new Occupancy(node.node());
        if (occupancy != null && !EvictionCheck.mayTakeOver(context)) {
            occupancy.takeAll(ProposedRows.shuttingDownOn(node.ordinal(), context.view(), this::isGone));
        }
        int count = 0;
        boolean hasName = false;
        boolean isAnyGone = !context.plan().stops().isEmpty() || !evicted.isEmpty();
        for (AllocationCursor other = context.view().liveCursorOn(node.ordinal()); other.next(); ) {
            if (!isAnyGone || !isGone(other.id())) {
                count++;
                hasName |= other.job().equals(context.plan().job()) && hasName(row, other.group(), other.ordinal());
                take(other.held(), occupancy);
            }
        }
        for (int other = latestRowOn.get(node.ordinal()); other != NO_ROW; other = rowBefore[other]) {
            count++;
            hasName |= hasName(row, places.group(other), places.ordinal(other));
            take(places.held(other), occupancy);
        }
        if (hasName && context.isOnEveryNode()) {
            return context.nameOf(row) + " is there already";
        }
        int countMax = node.node().equipment().allocationsMax();
        if (countMax != 0 && count >= countMax) {
            return "it has " + count + " allocations, at most " + countMax;
        }
        return occupancy == null ? null : AssignedResourcesCheck.take(places.held(row), occupancy);
    }

    private boolean isGone(AllocationId id) {
        return context.isStopped(id) || evicted.contains(id);
    }

    private boolean hasName(int row, String group, int ordinal) {
        return places.ordinal(row) == ordinal && places.group(row).equals(group);
    }

    private static void take(Held held, @Nullable Occupancy occupancy) {
        if (occupancy != null && !held.isNone()) {
            occupancy.take(held);
        }
    }

    /**
     * Whether the placement holds no cores and devices, and only port numbers that nothing on its node uses on any
     * address. That is the usual case, and needs no {@link Occupancy}.
     */
    private boolean hasOnlyUnusedPorts(Held held, NodeRow node) {
        List<Held.Port> ports = held.ports();
        boolean areUnused = held.cores().isEmpty() && held.devices().isEmpty();
        for (int i = 0; areUnused && i < ports.size(); i++) {
            int number = ports.get(i).number();
            areUnused = Occupancy.isAssignable(node.node(), number) && positionOf(number, ports) == i;
            for (int other = latestRowOn.get(node.ordinal()); other != NO_ROW; other = rowBefore[other]) {
                areUnused &= positionOf(number, places.held(other).ports()) < 0;
            }
        }
        for (int i = 0; areUnused && i < ports.size(); i += 2) {
            int number = ports.get(i).number();
            int other = ports.get(Math.min(i + 1, ports.size() - 1)).number();
            String nodeId = node.node().id();
            if (context.view().mayHoldPort(nodeId, number) || context.view().mayHoldPort(nodeId, other)) {
                areUnused = !holdsAny(context.view().liveCursorOn(node.ordinal()), number, other)
                        && !holdsAny(context.view().shuttingDownCursorOn(node.ordinal()), number, other);
            }
        }
        return areUnused;
    }

    /** The first position of a port with this number; negative if there is none. */
    private static int positionOf(int number, List<Held.Port> ports) {
        for (int i = 0; i < ports.size(); i++) {
            if (ports.get(i).number() == number) {
                return i;
            }
        }
        return -1;
    }

    /**
     * Whether an allocation that stays holds either port. A replacement often gets the ports of its predecessor, which
     * is gone.
     */
    private boolean holdsAny(AllocationCursor rows, int number, int other) {
        while (rows.nextWithPort(number, other)) {
            if (rows.isTerminal() || !isGone(rows.id())) {
                return true;
            }
        }
        return false;
    }
}
