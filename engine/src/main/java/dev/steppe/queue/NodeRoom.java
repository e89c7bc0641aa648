package dev.steppe.queue;

import dev.steppe.capacity.Occupancy;
import dev.steppe.claim.NodeAmounts;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.placement.Held;
import dev.steppe.rank.score.GroupRequest;
import dev.steppe.rank.score.NodeOffer;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;

/** What a node has free once a job has reclaimed what it may, less what was taken since. Used by one thread. */
final class NodeRoom {
    private final StateView view;
    private final int ordinal;
    private final ReclaimRule reclaim;
    private final List<Held> taken = new ArrayList<>();
    /** Caches {@link #hasParts} until the next {@link #take}, as all lanes with one request need the same result. */
    private final IdentityHashMap<GroupRequest, Boolean> answers = new IdentityHashMap<>(2); // look-up only

    private NodeAmounts left;
    private int takenCount;

    NodeRoom(Calendar calendar, int ordinal, ReclaimRule reclaim) {
        view = calendar.view();
        this.ordinal = ordinal;
        this.reclaim = reclaim;
        if (reclaim.replaced() == null) {
            left = calendar.room(ordinal, reclaim.priority());
        } else {
            // An update that does not grow ignores what moves hold of its node. Only the planner knows if it grows.
            boolean mayStay = calendar.isHeld(ordinal)
                    && view.liveCursorOn(ordinal).hasLive(live -> live.job().equals(reclaim.replaced()));
            left = mayStay ? NodeAmounts.freeOn(ordinal, view) : calendar.free(ordinal, null, reclaim.priority());
            for (AllocationCursor live = view.liveCursorOn(ordinal); live.next(); ) {
                left = reclaim.covers(live, view) ? left.plus(NodeAmounts.of(live.resources(), live.held())) : left;
            }
        }
    }

    ReclaimRule reclaim() {
        return reclaim;
    }

    NodeAmounts left() {
        return left;
    }

    /** Whether the amounts of one more allocation fit; {@link #hasParts} checks its parts. */
    boolean covers(Demand.Needs needs) {
        // Below level 4, an allocation takes more named amounts than its largest phase needs.
        return left.covers(needs.amounts().on(ordinal, view))
                && left.named().covers(needs.parts().amounts());
    }

    /** Whether the node has the ports, cores and devices of one more allocation, and may have one more at all. */
    boolean hasParts(Demand.Needs needs) {
        int countMax = view.nodeAt(ordinal).node().equipment().allocationsMax();
        if (countMax != 0 && stayingCount() + takenCount >= countMax) {
            return false;
        }
        return needs.parts().isEverywhere()
                || answers.computeIfAbsent(needs.parts(), _ -> parts(needs, takesOver()) instanceof NodeOffer.Given);
    }

    /** Whether only allocations that are shutting down keep the ports, cores or devices from one more allocation. */
    boolean awaitsParts(Demand.Needs needs) {
        return !hasParts(needs) && parts(needs, /* takesOver= */ true) instanceof NodeOffer.Given;
    }

    /** Whether the parts of allocations that are shutting down count as free. */
    private boolean takesOver() {
        return reclaim.priority() != 0 && view.follows(ApplyRule.EVICTIONS_FREE_AT_ONCE);
    }

    private int stayingCount() {
        int count = view.liveCountOn(ordinal);
        for (AllocationCursor live = view.liveCursorOn(ordinal); !reclaim.isNone() && live.next(); ) {
            count -= reclaim.covers(live, view) ? 1 : 0;
        }
        return count;
    }

    /** Takes what one allocation needs; the amounts become negative if it does not fit. */
    void take(Demand.Needs needs) {
        if (!needs.parts().isEverywhere() && parts(needs, takesOver()) instanceof NodeOffer.Given given) {
            taken.add(given.held());
        }
        left = left.minus(needs.amounts().withoutPorts().on(ordinal, view));
        takenCount++;
        answers.clear();
    }

    /** Assigns the ports, cores and devices of one allocation with the planner's own code. */
    private NodeOffer parts(Demand.Needs needs, boolean takesOver) {
        GroupRequest parts = needs.parts();
        return parts.isEverywhere()
                ? parts.everywhere()
                : parts.roughlyOn(
                        view.nodeAt(ordinal).node(),
                        view.liveCountOn(ordinal) + takenCount,
                        this::mayBeHeld,
                        () -> occupancy(takesOver));
    }

    private boolean mayBeHeld(int port) {
        for (AllocationCursor row = view.shuttingDownCursorOn(ordinal); row.next(); ) {
            if (row.holdsPort(port)) {
                return true;
            }
        }
        return taken.stream().anyMatch(held -> held.hasPort(port))
                || view.liveCursorOn(ordinal).hasLive(live -> live.holdsPort(port));
    }

    private Occupancy occupancy(boolean takesOver) {
        Occupancy occupancy = new Occupancy(view.nodeAt(ordinal).node());
        for (AllocationCursor live = view.liveCursorOn(ordinal); live.next(); ) {
            if (!live.held().isNone() && !reclaim.covers(live, view)) {
                occupancy.take(live.held());
            }
        }
        if (!takesOver) {
            for (AllocationCursor row = view.shuttingDownCursorOn(ordinal); row.next(); ) {
                if (!row.held().isNone()) {
                    occupancy.take(row.held());
                }
            }
        }
        taken.forEach(occupancy::take);
        return occupancy;
    }
}
