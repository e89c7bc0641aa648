package dev.steppe.region.spi;

import dev.steppe.model.rollout.RolloutOptions;
import java.util.List;

/**
 * Rolls jobs out over regions. Implementations must be deterministic: one agent makes all calls, time is an argument
 * (the region's log time, milliseconds), and requests go into the sink. After each gain of leadership the watcher gets
 * the current state again, so it must not keep anything durable. In the {@code invoked} thread layout its time budget
 * cannot be enforced.
 */
public interface RolloutWatcher extends AutoCloseable {
    /**
     * Sets all federated regions, including this region; called before {@link #onStart}, and when a region joins or
     * leaves.
     */
    default void onRegions(List<String> regions) {}

    /** This server now leads its region; {@link RolloutEvent.Changed} follows for every open rollout. */
    void onStart(String ownRegion, long term, long nowMs, IntentSink intents);

    /** This server no longer leads: forget everything; earlier intents will not be answered. */
    void onStop();

    /** An event; hints may be repeated and late, answers come at most once. */
    void onEvent(RolloutEvent event, long nowMs, IntentSink intents);

    /**
     * A submission that has options, in place of {@link #onEvent}. By default a revert is an ordinary submission, and
     * deferred regions are refused. A watcher that defers regions leaves them out of the membership of each
     * {@link RolloutIntent.Stage}; the engine stages the version there once the rollout has succeeded.
     */
    default void onSubmitted(RolloutEvent.Submitted submitted, RolloutOptions options, long nowMs, IntentSink intents) {
        if (options.deferredRegions().isEmpty()) {
            onEvent(submitted, nowMs, intents);
        } else {
            intents.offer(new RolloutIntent.Reply(
                    submitted.ticket(), "the rollout watcher of this region cannot defer regions", "", -1));
        }
    }

    /** The time of {@link #nextDeadlineMs()} has come, or has passed. */
    void onTime(long nowMs, IntentSink intents);

    /** Log time of the next call to {@link #onTime}; {@code Long.MAX_VALUE} = none. */
    long nextDeadlineMs();

    @Override
    void close();
}
