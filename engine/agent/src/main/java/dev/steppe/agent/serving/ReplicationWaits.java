package dev.steppe.agent.serving;

import dev.steppe.agent.state.StatePoller;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;

/**
 * Lets requests wait briefly for something that is on its way between regions. Anybody can send an unknown secret, so
 * their number is limited. Thread-safe.
 */
final class ReplicationWaits {
    static final int WAITS_MAX = 128;

    private static final long WAIT_MS = 2_000;

    private final StatePoller poller;
    private final Semaphore freeWaits = new Semaphore(WAITS_MAX);

    ReplicationWaits(StatePoller poller) {
        this.poller = poller;
    }

    /** Completes once the condition holds, or after two seconds; at once if too many requests wait. */
    CompletionStage<Void> until(BooleanSupplier condition) {
        return freeWaits.tryAcquire()
                ? poller.await(condition, WAIT_MS).whenComplete((ended, fault) -> freeWaits.release())
                : CompletableFuture.completedFuture(null);
    }
}
