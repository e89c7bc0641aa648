package dev.steppe.queue;

import dev.steppe.claim.RoomHolds;
import dev.steppe.claim.RoomHolds.Purpose;
import dev.steppe.state.StateView;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the offers and the reservations of one {@link CapacityMatcher} both read and write.
 *
 * @param shares null if no namespace has a weight
 */
record QueueParts(
        Calendar calendar,
        ClaimTable claims,
        Accounts accounts,
        DemandReader reader,
        @Nullable Shares shares) {
    StateView view() {
        return calendar.view();
    }

    /** The holds of retries and stopping tasks on the node that bind the waiter. */
    List<RoomHolds.OfNode> holdsAgainst(Waiter waiter, Purpose purpose, int ordinal) {
        return RoomHolds.bind(waiter.row.type())
                ? claims.roomHolds().binding(waiter.job, waiter.position, purpose, ordinal, view())
                : List.of();
    }
}
