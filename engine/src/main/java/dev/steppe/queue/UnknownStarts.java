package dev.steppe.queue;

import dev.steppe.claim.NodeAmounts;
import dev.steppe.feasible.GroupFeasibility;
import dev.steppe.state.StateView;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;

/**
 * Keeps a job from reserving without a known start if the holders ahead of it already do so on enough nodes. Used for
 * one search.
 *
 * <p>Such a reservation leaves its nodes more and more idle, for a time that nobody knows. On a trace of GPU jobs, four
 * of them on 16 nodes more than doubled the mean wait of one, and shortened no longest wait. So once the holders ahead
 * have a sixteenth of the nodes that suit a job, it gets such a slot only where they could never need the room.
 */
final class UnknownStarts {
    /** Bars nothing. */
    static final UnknownStarts NONE = new UnknownStarts(List.of(), new BitSet());

    private static final int NODES_PER_HELD_NODE = 16;

    /** Only so many of the holders ahead count on a node. */
    private static final int RIVALS_MAX = HolderChoice.HOLDERS;

    private final List<Rival> rivals;
    /** The nodes on which the job may follow the holders ahead, which leaves no further node idle. */
    private final BitSet open;

    private record Rival(Demand.Needs needs, int count, GroupFeasibility feasibility) {}

    private UnknownStarts(List<Rival> rivals, BitSet open) {
        this.rivals = rivals;
        this.open = open;
    }

    /** Creates the rule for a waiter behind these holders, whose starts are unknown. Visits every node. */
    static UnknownStarts aheadOf(Waiter waiter, List<Holder> holders, QueueParts parts) {
        if (holders.isEmpty()) {
            return NONE;
        }
        StateView view = parts.view();
        Demand.Needs needs = needsOf(waiter);
        GroupFeasibility feasibility = parts.reader().feasibility(needs, view);
        BitSet suitable = new BitSet();
        BitSet open = parts.reader().openNodes(needs, feasibility, view);
        open.stream()
                .filter(ordinal -> view.nodeAt(ordinal).isReady() && feasibility.meetsRequirements(ordinal))
                .forEach(suitable::set);

        BitSet held = new BitSet();
        holders.forEach(holder -> holder.booking().nodes().forEach(node -> held.set(node.ordinal())));
        held.and(suitable);
        if (held.cardinality() * NODES_PER_HELD_NODE < suitable.cardinality()) {
            return NONE;
        }
        return new UnknownStarts(
                holders.stream()
                        .filter(holder ->
                                holder.booking().nodes().stream().anyMatch(node -> suitable.get(node.ordinal())))
                        .limit(RIVALS_MAX)
                        .map(holder -> {
                            Demand.Needs other = needsOf(holder.waiter());
                            int count = other.isOnePerNode()
                                    ? 1
                                    : Math.min(
                                            holder.booking().count(),
                                            holder.waiter().demands.getFirst().count);
                            return new Rival(other, count, parts.reader().feasibility(other, view));
                        })
                        .toList(),
                waiter.isAllAtOnce() ? new BitSet() : held);
    }

    private static Demand.Needs needsOf(Waiter waiter) {
        return Objects.requireNonNull(waiter.demands.getFirst().needs);
    }

    boolean isNone() {
        return rivals.isEmpty();
    }

    /** Whether {@code need} would not fit on the node if the holders ahead put all that they can there. */
    boolean bar(int ordinal, NodeAmounts need, Horizon horizon) {
        if (rivals.isEmpty() || open.get(ordinal)) {
            return false;
        }
        NodeAmounts room = horizon.outlook(ordinal).roomAtLast();
        NodeAmounts left = room;
        for (Rival rival : rivals) {
            if (rival.feasibility.meetsRequirements(ordinal)) {
                NodeAmounts each = rival.needs
                        .amounts()
                        .withoutPorts()
                        .on(ordinal, horizon.parts().view());
                left = left.minus(each.times(room.fittingCount(each, rival.count)));
            }
        }
        return !left.covers(need);
    }
}
