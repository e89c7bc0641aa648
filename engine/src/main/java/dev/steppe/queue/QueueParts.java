package dev.steppe.queue;

import dev.steppe.claim.RetryHolds;
import dev.steppe.claim.RetryHolds.Purpose;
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

    /** What other jobs keep of the node for their retries, as far as it binds the waiter. */
    List<RetryHolds.OfNode> holdsAgainst(Waiter waiter, Purpose purpose, int ordinal) {
        return RetryHolds.bind(waiter.row.type())
                ? claims.retries().binding(waiter.job, waiter.position, purpose, ordinal, view())
                : List.of();
    }
}
