package dev.steppe.server;

import dev.steppe.runtime.GuardedFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Decides how a thread waits for a future of one engine. Any thread. */
final class WaitGuard implements GuardedFuture.Guard {
    private final RegionServer server;
    private final Callbacks callbacks;
    private final ChangeFeed changes;
    private final AtomicBoolean isLogged = new AtomicBoolean();

    WaitGuard(RegionServer server, Callbacks callbacks, ChangeFeed changes) {
        this.server = server;
        this.callbacks = callbacks;
        this.changes = changes;
    }

    @Override
    public @Nullable BooleanSupplier beforeWait() {
        if (server.needsCurrentThread() || callbacks.needsCurrentThread() || changes.isDrivenByCurrentThread()) {
            IllegalStateException refusal = GuardedFuture.refusal("engine");
            // The exception ends in a dependent future, at which the embedder may never look.
            if (isLogged.compareAndSet(false, true)) {
                System.getLogger("dev.steppe")
                        .log(System.Logger.Level.WARNING, "a wait is refused; later ones are not logged", refusal);
            }
            throw refusal;
        }
        BooleanSupplier completions = callbacks.workWhileWaiting();
        if (!changes.isOwnThread()) {
            return completions;
        }
        return () -> {
            changes.dispatch(); // The ends of jobs arrive through the feed, and may depend on other listeners.
            return completions != null && completions.getAsBoolean();
        };
    }
}
