package dev.steppe.queue;

import dev.steppe.claim.NodeAmounts;
import dev.steppe.model.placement.AllocationId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/** What comes free on one node, and when. Valid for one view. */
final class NodeOutlook {
    private static final int VARIANTS_MAX = 16;
    /** With fewer allocations, a variant costs less than its look-up. */
    private static final int VARIANT_ENDINGS_MIN = 8;

    private final List<Ending> endings;
    /** At i, what is free when i allocations have ended; filled as far as needed. */
    private final List<NodeAmounts> rooms = new ArrayList<>(2);

    /** A bit for the hash of each namespace that runs on the node. */
    private final long namespaceBits;

    private final boolean hasLasting;
    private List<Variant> variants = List.of();

    private record Variant(Horizon.Reach reach, int priority, String namespace, NodeOutlook outlook) {}

    /** {@code endings}: by time. */
    NodeOutlook(NodeAmounts free, List<Ending> endings) {
        this.endings = endings;
        rooms.add(free);
        long bits = 0;
        for (int i = 0; i < endings.size(); i++) {
            bits |= 1L << endings.get(i).job().namespace().hashCode();
        }
        namespaceBits = bits;
        hasLasting = !endings.isEmpty() && endings.get(endings.size() - 1).endMs() == Ending.NEVER;
    }

    /** False only if no allocation of the namespace runs on the node. */
    boolean mayHaveAnyOf(String namespace) {
        return (namespaceBits & 1L << namespace.hashCode()) != 0;
    }

    /** Whether an allocation never ends. */
    boolean hasLasting() {
        return hasLasting;
    }

    NodeAmounts free() {
        return rooms.get(0);
    }

    /** The live allocations by time; read-only. */
    List<Ending> endings() {
        return endings;
    }

    /** The node with other times of its allocations; this object if none differs. */
    NodeOutlook with(ToLongFunction<Ending> endMs) {
        List<Ending> changed = null;
        for (int i = 0; i < endings.size(); i++) {
            long newEndMs = endMs.applyAsLong(endings.get(i));
            if (newEndMs != endings.get(i).endMs()) {
                changed = changed == null ? new ArrayList<>(endings) : changed;
                changed.set(i, endings.get(i).at(newEndMs));
            }
        }
        if (changed == null) {
            return this;
        }
        changed.sort(Ending.BY_TIME);
        return new NodeOutlook(free(), changed);
    }

    /** Like {@link #with}, for times that depend only on the other arguments. The first few variants are kept. */
    NodeOutlook variant(Horizon.Reach reach, int priority, String namespace, ToLongFunction<Ending> endMs) {
        for (int i = 0; i < variants.size(); i++) {
            Variant known = variants.get(i);
            if (known.reach == reach && known.priority == priority && known.namespace.equals(namespace)) {
                return known.outlook;
            }
        }
        NodeOutlook outlook = with(endMs);
        if (endings.size() >= VARIANT_ENDINGS_MIN && variants.size() < VARIANTS_MAX) {
            variants = variants.isEmpty() ? new ArrayList<>() : variants;
            variants.add(new Variant(reach, priority, namespace, outlook));
        }
        return outlook;
    }

    /** What is free when all allocations have ended that ever do. */
    NodeAmounts roomAtLast() {
        return roomAfter(endingCount());
    }

    private int endingCount() {
        int count = endings.size();
        while (count > 0 && endings.get(count - 1).endMs() == Ending.NEVER) {
            count--;
        }
        return count;
    }

    private NodeAmounts roomAfter(int endedCount) {
        for (int i = rooms.size(); i <= endedCount; i++) {
            rooms.add(rooms.get(i - 1).plus(endings.get(i - 1).amounts()));
        }
        return rooms.get(endedCount);
    }

    /** When {@code need} is free at the latest, from {@code nowMs} on; {@link Ending#NEVER} if it cannot come free. */
    long startMs(NodeAmounts need, long nowMs) {
        int endedCount = 0;
        for (int i = 0; !need.staticPorts().isEmpty() && i < endings.size(); i++) {
            endedCount = endings.get(i).hasPortOf(need) ? i + 1 : endedCount;
        }
        while (!roomAfter(endedCount).covers(need)) {
            if (endedCount == endings.size() || endings.get(endedCount).endMs() == Ending.NEVER) {
                return Ending.NEVER;
            }
            endedCount++;
        }
        return endedCount == 0
                ? nowMs
                : Math.max(nowMs, endings.get(endedCount - 1).endMs());
    }

    /**
     * What is sure to have come free when a job with this {@code need} starts: the allocations that end by
     * {@code knownMs}, those without whose end it never fits, and the least of the others if one more must end. Any of
     * the others may be the last to end.
     *
     * @param isLost whether others may take what the allocation frees
     */
    NodeAmounts awaited(NodeAmounts need, long knownMs, Predicate<Ending> isLost) {
        int count = endingCount();
        NodeAmounts most = roomAfter(count);
        NodeAmounts sure = NodeAmounts.NONE;
        List<Ending> others = new ArrayList<>();
        for (Ending ending : endings.subList(0, count)) {
            if (ending.endMs() <= knownMs
                    || ending.hasPortOf(need)
                    || !most.minus(ending.amounts()).covers(need)) {
                sure = isLost.test(ending) ? sure : sure.plus(ending.amounts());
            } else {
                others.add(ending);
            }
        }
        NodeAmounts room = free().plus(sure);
        if (room.covers(need)) {
            return sure;
        }
        NodeAmounts least = null;
        for (Ending other : others) {
            if (room.coversPartsOf(need) || other.amounts().hasParts()) {
                NodeAmounts gain = isLost.test(other) ? NodeAmounts.NONE : other.amounts();
                least = least == null ? gain : least.min(gain);
            }
        }
        return least == null ? sure : sure.plus(least);
    }

    /** The live allocations that end first, as far as it takes to free {@code need}. */
    List<AllocationId> endedFor(NodeAmounts need) {
        List<AllocationId> ended = new ArrayList<>();
        NodeAmounts room = free();
        for (Ending ending : endings) {
            if (ending.endMs() < Ending.NEVER && (!room.covers(need) || ending.hasPortOf(need))) {
                ended.add(ending.id());
                room = room.plus(ending.amounts());
            }
        }
        return ended;
    }
}
