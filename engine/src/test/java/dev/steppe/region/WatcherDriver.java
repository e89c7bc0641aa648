package dev.steppe.region;

import dev.steppe.base.Invariant;
import dev.steppe.model.rollout.RolloutOptions;
import dev.steppe.region.spi.RolloutEvent;
import dev.steppe.region.spi.RolloutIntent;
import dev.steppe.region.spi.RolloutWatcher;
import java.util.ArrayDeque;

/**
 * Runs a watcher plugin and {@link FederationState} on one thread: passes events and intents between them. A plugin
 * that throws is not called again, while everything else continues.
 */
public final class WatcherDriver {
    /** Most intents of a watcher in one call. */
    private static final int INTENTS_MAX_COUNT = 16_384;
    /** Most calls in one round; a watcher and a federation that exceed it never settle. */
    private static final int CALLS_MAX_COUNT = 1_000_000;

    private interface Call {
        void on(RolloutWatcher called);
    }

    private final RolloutWatcher watcher;
    private final FederationState federation;
    private final ArrayDeque<RolloutIntent> intents = new ArrayDeque<>();
    private boolean isFailed;
    private long voidEventCount;
    private boolean isStarted;

    /** Connects {@code watcher} with {@code federation}. */
    public WatcherDriver(RolloutWatcher watcher, FederationState federation) {
        this.watcher = watcher;
        this.federation = federation;
    }

    /** This server leads; call before {@link FederationState#start}. */
    public void start(String region, long term, long nowMs, FederationOutput output) {
        isStarted = true;
        call(called -> called.onRegions(federation.regions()), output);
        call(called -> called.onStart(region, term, nowMs, this::offer), output);
    }

    /** This server no longer leads; call after {@link FederationState#stop}. Pending events are void. */
    public void stop(FederationOutput output) {
        isStarted = false;
        while (output.pollEvent() != null) {
            voidEventCount++;
        }
        intents.clear();
        call(RolloutWatcher::onStop, output);
    }

    /** Passes events and intents until none is left; calls the watcher if its deadline has passed. */
    public void pump(long nowMs, FederationOutput output) {
        if (isStarted && !isFailed && nowMs >= watcher.nextDeadlineMs()) {
            call(called -> called.onTime(nowMs, this::offer), output);
        }
        carry(nowMs, output);
        int callCount = 0;
        for (RolloutEvent event = output.pollEvent(); event != null; event = output.pollEvent()) {
            RolloutEvent told = event;
            if (told instanceof RolloutEvent.Submitted submitted
                    && !federation.optionsOf(submitted).equals(RolloutOptions.NONE)) {
                call(
                        called -> called.onSubmitted(submitted, federation.optionsOf(submitted), nowMs, this::offer),
                        output);
            } else {
                call(called -> called.onEvent(told, nowMs, this::offer), output);
            }
            carry(nowMs, output);
            if (++callCount > CALLS_MAX_COUNT) {
                throw Invariant.broken("watcher and federation keep each other busy: calls", callCount);
            }
        }
    }

    /** Events that came too late for the watcher. */
    public long voidEventCount() {
        return voidEventCount;
    }

    /** Log time of the next call to {@link #pump}; {@code Long.MAX_VALUE} = none. */
    public long nextDeadlineMs() {
        if (isFailed || !isStarted) {
            return Long.MAX_VALUE;
        }
        return intents.isEmpty() ? watcher.nextDeadlineMs() : 0;
    }

    private boolean offer(RolloutIntent intent) {
        return intents.size() < INTENTS_MAX_COUNT && intents.offer(intent);
    }

    private void carry(long nowMs, FederationOutput output) {
        while (!intents.isEmpty() && federation.intent(intents.element(), nowMs, output)) {
            intents.remove();
        }
    }

    private void call(Call call, FederationOutput output) {
        if (isFailed) {
            return;
        }
        try {
            call.on(watcher);
        } catch (RuntimeException e) {
            isFailed = true;
            intents.clear();
            federation.watcherFailed(
                    "the rollout watcher of this server failed and is not called any more (" + e
                            + "): jobs of several regions are refused until it is restarted",
                    output);
        }
    }
}
