package dev.steppe.queue;

import dev.steppe.claim.NodeAmounts;
import dev.steppe.claim.QueuePosition;
import dev.steppe.feasible.GroupFeasibility;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.collections.IntArrayList;
import org.jspecify.annotations.Nullable;

/**
 * Many nodes as one {@link Supply}, for an account that looks for its first demand that fits anywhere. It reads nodes
 * only until one answers yes, so an empty fleet costs little. In a full fleet it skips each node that has no more room
 * than an unclaimed one. Used for one search.
 */
final class NodeSet implements Supply {
    private final Members members;
    private final IntFunction<NodeOffering> offeringOf;
    private final QueueParts parts;
    private final long nowMs;
    private final IntArrayList found = new IntArrayList(); // ordinals
    private final Int2ObjectHashMap<NodeOffering> offerings = new Int2ObjectHashMap<>(); // look-up only
    private final List<NodeOffering> largest = new ArrayList<>();
    private final List<NodeAmounts> unclaimedRooms = new ArrayList<>();
    private ReclaimRule rule = ReclaimRule.NONE;
    private NodeAmounts least = NodeAmounts.NONE;
    private int nextOrdinal;
    private int takerOrdinal = -1;
    private @Nullable GroupFeasibility feasibility; // of the current lane
    private int firstSuited; // the place among those found before which no node suits that lane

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
        offerings.clear();
        largest.clear();
        unclaimedRooms.clear();
        nextOrdinal = 0;
    }

    /** Adds the next node that has room for the least demand; false if there is none. */
    private boolean findNext() {
        for (int count = parts.view().nodeCount(); nextOrdinal < count; ) {
            int ordinal = nextOrdinal++;
            if (members.ordinals.test(ordinal) && parts.calendar().hasRoom(ordinal, rule.priority(), least)) {
                found.addInt(ordinal);
                if (!isOutdone(ordinal)) {
                    largest.add(offeringAt(ordinal));
                }
                return true;
            }
        }
        return false;
    }

    /**
     * Whether an unclaimed node that was found earlier has at least as much room. If not, remembers the room of this
     * node, unless it is claimed.
     */
    private boolean isOutdone(int ordinal) {
        NodeAmounts room = parts.calendar().room(ordinal, rule.priority());
        for (NodeAmounts other : unclaimedRooms) {
            if (other.covers(room)) {
                return true;
            }
        }
        if (parts.claims().reservationsOn(ordinal).isEmpty()
                && parts.claims().grantsOn(ordinal).isEmpty()
                && parts.claims().roomHolds().on(ordinal, parts.view()).isEmpty()) {
            unclaimedRooms.removeIf(room::covers);
            unclaimedRooms.add(room);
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
        Demand.Needs needs = sample.needs;
        feasibility = needs == null ? null : parts.reader().feasibility(needs, parts.view());
        for (firstSuited = 0; firstSuited < found.size() || findNext(); firstSuited++) {
            if (isSuited(found.getInt(firstSuited), sample, first, need)) {
                return Suitability.MAYBE;
            }
        }
        return Suitability.NOT_NOW;
    }

    private boolean isSuited(int ordinal, Demand demand, QueuePosition position, Size need) {
        ReclaimRule reclaim = demand.lane.reclaim();
        return (reclaim.replaced() != null
                        || parts.calendar().room(ordinal, reclaim.priority()).covers(need.amounts()))
                && (feasibility == null || feasibility.meetsRequirements(ordinal))
                && offeringAt(ordinal).mayTake(reclaim, demand.lane.partition(), position, need);
    }

    private NodeOffering offeringAt(int ordinal) {
        return offerings.computeIfAbsent(ordinal, offeringOf);
    }

    /**
     * Whether a node has room for the demand, which must be of the lane that was last found {@linkplain #suitabilityFor
     * suitable}.
     */
    @Override
    public boolean takes(Demand demand) {
        if (demand.refusedByNumber >= members.number || !parts.accounts().admit(demand, null, nowMs)) {
            return false;
        }
        for (int i = firstSuited; i < found.size() || findNext(); i++) {
            int ordinal = found.getInt(i);
            if (isSuited(ordinal, demand, demand.waiter.position, demand.shape.need())
                    && besideGrants(ordinal, demand.waiter).takes(demand)) {
                takerOrdinal = ordinal;
                return true;
            }
        }
        demand.refusedByNumber = members.number;
        return false;
    }

    private NodeOffering besideGrants(int ordinal, Waiter waiter) {
        if (parts.claims().grantsOn(ordinal).isEmpty()) {
            return offeringAt(ordinal);
        }
        NodeOffering own = offeringOf.apply(ordinal);
        own.countGrantsBefore(waiter);
        return own;
    }
}
