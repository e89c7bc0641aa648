package dev.steppe.region;

import dev.steppe.region.PendingRequests.Pending;
import dev.steppe.region.RegionMessage.Response;
import dev.steppe.state.StateView;
import org.jspecify.annotations.Nullable;

/**
 * Repeats requests to other regions until they have had their effect, without the watcher. What is due follows from the
 * state, so a new leader goes on with it. Owned by {@link FederationState}.
 */
interface RegionSender {
    /** Marks the requests of this sender, in place of an intent of the watcher. */
    long intentId();

    /** Begins anew with all that is due in {@code view}; earlier requests have been forgotten. */
    void start(StateView view);

    void clear();

    /** Log time of the next call to {@link #onTime}; {@code Long.MAX_VALUE} = none. */
    long nextDeadlineMs();

    void onTime(StateView view, long nowMs, FederationOutput output);

    /** The response to a request of this sender; null if it timed out. {@code view} is the newest of this region. */
    void answered(Pending request, @Nullable Response response, StateView view, long nowMs, FederationOutput output);
}
