package dev.steppe.queue;

import dev.steppe.state.StateView;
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
}
