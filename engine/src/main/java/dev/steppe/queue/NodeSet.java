package dev.steppe.queue;

import dev.steppe.feasible.GroupFeasibility;
import dev.steppe.planner.NodeAmounts;
import dev.steppe.planner.QueuePosition;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Many nodes as one {@link Supply}, for an account that looks for its first demand that fits anywhere. It reads nodes
 * only until one answers yes, so an empty fleet costs little. In a full fleet it skips each node that has no more room
 * than an unreserved one. Used for one search.
 */
final class NodeSet implements Supply {
    private final Members members;
    private final IntFunction<NodeOffering> offeringOf;
    private final QueueParts parts;
    private final long nowMs;
    private final List<NodeOffering> found = new ArrayList<>();
    private final List<NodeOffering> largest = new ArrayList<>();
    private final List<NodeAmounts> unreservedRooms = new ArrayList<>();
    private ReclaimRule rule = ReclaimRule.NONE;
    private NodeAmounts least = NodeAmounts.NONE;
    private int nextOrdinal;
    private int takerOrdinal = -1;

    /**
     * The nodes of a set.
     *
     * @param number a demand that fits on no node of a set fits on none of a later set with the same number, or a lower
     */
    record Members(IntPredicate ordinals, long number) {}

    NodeSet(Members members, IntFunction<NodeOffering> offeringOf, QueueParts parts, long nowMs) {
        this.nowMs = nowMs;
        this.members = members;
        this.offeringOf = offeringOf;
        this.parts = parts;
    }

    /** The node that has last taken a demand. */
    int takerOrdinal() {
        return takerOrdinal;
    }

    @Override
    public int nodeClass() {
        return SizeTree.ANY_CLASS;
    }

    @Override
    public void narrow(int priority, Size newLeast) {
        rule = new ReclaimRule(priority, null);
        least = newLeast.amounts();
        found.clear();
        largest.clear();
        unreservedRooms.clear();
        nextOrdinal = 0;
    }

    /** Adds the next node that has room for the least demand; false if there is none. */
    private boolean findNext() {
        for (int count = parts.view().nodeCount(); nextOrdinal < count; ) {
            int ordinal = nextOrdinal++;
            if (members.ordinals.test(ordinal) && parts.calendar().hasRoom(ordinal, rule.priority(), least)) {
                NodeOffering node = offeringOf.apply(ordinal);
                found.add(node);
                if (!isOutdone(node)) {
                    largest.add(node);
                }
                return true;
            }
        }
        return false;
    }

    /** Else remembers its room, if it is not reserved. */
    private boolean isOutdone(NodeOffering node) {
        NodeAmounts room = parts.calendar().room(node.ordinal(), rule.priority());
        for (NodeAmounts other : unreservedRooms) {
            if (other.covers(room)) {
                return true;
            }
        }
        if (!node.isReserved()) {
            unreservedRooms.removeIf(room::covers);
            unreservedRooms.add(room);
        }
        return false;
    }

    @Override
    public boolean mayTake(ReclaimRule reclaim, @Nullable String namespace, QueuePosition position, Size need) {
        if (reclaim.replaced() != null) {
            return true;
        }
        for (int i = 0; i < largest.size() || findNext(); ) {
            if (i < largest.size() && largest.get(i++).mayTake(reclaim, namespace, position, need)) {
                return true;
            }
        }
        return false;
    }

    @Override
    public Suitability suitabilityFor(Demand sample, QueuePosition first, Size need) {
        return Suitability.MAYBE;
    }

    @Override
    public boolean takes(Demand demand) {
        Waiter waiter = demand.waiter;
        Size size = demand.shape.need();
        Demand.Needs needs = demand.needs;
        if (demand.refusedByNumber >= members.number || !parts.accounts().admit(demand, null, nowMs)) {
            return false;
        }
        GroupFeasibility feasibility = needs == null ? null : parts.reader().feasibility(needs, parts.view());
        for (int i = 0; i < found.size() || findNext(); i++) {
            NodeOffering node = found.get(i);
            if (node.mayTake(demand.lane.reclaim(), demand.lane.partition(), waiter.position, size)
                    && (feasibility == null || feasibility.meetsRequirements(node.ordinal()))
                    && besideGrants(node, waiter).takes(demand)) {
                takerOrdinal = node.ordinal();
                return true;
            }
        }
        demand.refusedByNumber = members.number;
        return false;
    }

    private NodeOffering besideGrants(NodeOffering node, Waiter waiter) {
        if (parts.claims().grantsOn(node.ordinal()).isEmpty()) {
            return node;
        }
        NodeOffering own = offeringOf.apply(node.ordinal());
        own.countGrantsBefore(waiter);
        return own;
    }
}
