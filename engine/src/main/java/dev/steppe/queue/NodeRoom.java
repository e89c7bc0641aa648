package dev.steppe.queue;

import dev.steppe.capacity.Occupancy;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Held;
import dev.steppe.rank.score.GroupRequest;
import dev.steppe.rank.score.NodeOffer;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** What a node has free once some of its allocations are gone, less what was taken since. Used by one thread. */
final class NodeRoom {
    private final StateView view;
    private final int ordinal;
    private final Node node;
    private final List<Allocation> gone;
    private final List<Held> taken = new ArrayList<>();
    private long cpuMhz;
    private long memoryMb;
    private long diskMb;
    private int allocationCount;
    private NamedAmounts named;

    /** {@code gone}: allocations of the node that are live or shutting down. */
    NodeRoom(StateView view, int ordinal, List<Allocation> gone) {
        this.view = view;
        this.ordinal = ordinal;
        this.gone = gone;
        node = view.nodeAt(ordinal).node();
        cpuMhz = view.freeCpuMhz(ordinal);
        memoryMb = view.freeMemoryMb(ordinal);
        diskMb = view.freeDiskMb(ordinal);
        allocationCount = view.liveCountOn(ordinal);
        named = view.freeAmounts(ordinal);
        for (Allocation allocation : gone) {
            if (!allocation.isTerminal()) {
                add(allocation.resources(), 1);
                named = named.plus(allocation.held().amounts());
            }
        }
    }

    /** The largest allocation that could fit. */
    Size size() {
        return new Size(clamped(cpuMhz), clamped(memoryMb), clamped(diskMb), Size.UNLIMITED);
    }

    boolean fits(Demand.Needs needs) {
        Resources amounts = needs.usage().resources().on(node);
        return amounts.cpuMhz() <= cpuMhz
                && amounts.memoryMb() <= memoryMb
                && amounts.diskMb() <= diskMb
                && named.covers(needs.parts().amounts())
                && hasParts(needs);
    }

    /** Whether the node has the ports, cores and devices of one more allocation, and may have one more at all. */
    boolean hasParts(Demand.Needs needs) {
        int allocationsMax = node.equipment().allocationsMax();
        return (allocationsMax == 0 || allocationCount < allocationsMax) && parts(needs) instanceof NodeOffer.Given;
    }

    /** Takes what one allocation needs; the amounts become negative if it does not fit. */
    void take(Demand.Needs needs) {
        if (!needs.parts().isEverywhere() && parts(needs) instanceof NodeOffer.Given given) {
            taken.add(given.held());
        }
        add(needs.usage().resources().on(node), -1);
        named = named.minus(needs.parts().amounts());
    }

    private NodeOffer parts(Demand.Needs needs) {
        GroupRequest parts = needs.parts();
        return parts.isEverywhere() ? parts.everywhere() : parts.on(node, this::mayBeHeld, this::occupancy, 0);
    }

    private boolean mayBeHeld(int port) {
        return !taken.isEmpty()
                || view.shuttingDownCursorOn(ordinal).count() > 0
                || view.liveCursorOn(ordinal).hasLive(live -> live.holdsPort(port));
    }

    private Occupancy occupancy() {
        Set<AllocationId> goneIds = gone.stream().map(Allocation::id).collect(Collectors.toSet()); // look-up only
        Occupancy occupancy = new Occupancy(node);
        for (AllocationCursor row : List.of(view.liveCursorOn(ordinal), view.shuttingDownCursorOn(ordinal))) {
            while (row.next()) {
                Held held = row.held();
                if (!held.isNone() && !goneIds.contains(row.id())) {
                    occupancy.take(held);
                }
            }
        }
        taken.forEach(occupancy::take);
        return occupancy;
    }

    private void add(Resources resources, int sign) {
        cpuMhz += (long) sign * resources.cpuMhz();
        memoryMb += (long) sign * resources.memoryMb();
        diskMb += (long) sign * resources.diskMb();
        allocationCount -= sign;
    }

    private static int clamped(long amount) {
        return (int) Math.max(0, Math.min(Integer.MAX_VALUE, amount));
    }
}
