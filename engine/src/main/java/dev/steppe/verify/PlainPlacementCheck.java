package dev.steppe.verify;

import dev.steppe.feasible.PlacementConstraints;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Held;
import dev.steppe.model.placement.PlaceColumns;
import org.jspecify.annotations.Nullable;

/**
 * Accepts plain placements from their columns, without creating an object for any. It never refuses: a placement that
 * it does not accept has taken nothing, and {@link PlacementCheck} judges it. So every rule of that class must either
 * be repeated here or be impossible for a plain group; {@code PlainPlansTest} compares the two. Used for one plan.
 */
final class PlainPlacementCheck {
    private final PlanContext context;
    private final NodeFreeCapacity capacity;
    private final PlaceColumns places;
    private @Nullable String latestGroup;

    /** Of {@link #latestGroup}; null if its placements are not plain. */
    private @Nullable PlacedGroup plainGroup;

    PlainPlacementCheck(PlanContext context, NodeFreeCapacity capacity, PlaceColumns places) {
        this.context = context;
        this.capacity = capacity;
        this.places = places;
    }

    /** Whether place {@code row} is certainly valid; it has then taken its resources. */
    boolean accepts(int row) {
        PlacedGroup kind = plainGroupOf(row);
        if (kind == null) {
            return false;
        }
        int count = kind.group().count();
        boolean isWanted = places.ordinal(row) >= 0
                && places.ordinal(row) < count
                && context.hasCapacityFor(kind.group(), count, kind.live(), false)
                && ScoreRange.isAlwaysValid(places.score(row));
        NodeRow node = isWanted ? context.view().node(places.nodeId(row)) : null;
        Resources amount = kind.requested().shares();
        if (node == null
                || !node.isReady()
                || node.specIndex() != places.nodeSpecIndex(row)
                || node.node().equipment().allocationsMax() != 0
                || context.infeasibility(kind.version().spec(), kind.group(), node) != null
                || capacity.take(node, amount, context.view()) != null) {
            return false;
        }
        context.placed().put(row, node, amount);
        kind.live().add(false);
        return true;
    }

    private @Nullable PlacedGroup plainGroupOf(int row) {
        if (!places.group(row).equals(latestGroup)) {
            latestGroup = places.group(row);
            PlacedGroup kind = PlacedGroup.of(context, places.get(row));
            plainGroup = kind != null && isPlain(kind) ? kind : null;
        }
        return plainGroup;
    }

    /** Whether a placement of the group depends on nothing but the count of the group and the amounts of its node. */
    private boolean isPlain(PlacedGroup kind) {
        Job spec = kind.version().spec();
        return kind.version().version() == context.job().version()
                && !context.isHalted()
                && !kind.mustCount()
                && !spec.type().isOnEveryNode()
                && context.quota() == null
                && context.plan().evictions().isEmpty()
                && !PlacementConstraints.matter(spec, kind.group())
                && kind.memoryMaxMb() == Held.NONE.memoryMaxMb()
                && AssignedResourcesCheck.isNothingRequested(kind.group());
    }
}
