package dev.steppe.api;

import dev.steppe.base.Internal;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** What an engine offers to the workers of its own process. */
@Internal
public interface WorkerHost {
    /** The place of one worker in the duty cycle of an engine. */
    @Internal
    interface Slot extends Worker.Transport {
        /** The engine's clock, which a test may set. */
        LongSupplier clockMs();

        /** Steps the worker in each duty cycle, until it has ended. */
        void drive(Worker worker);
    }

    /** A slot for one worker; null unless the engine is {@link EngineThreads#INVOKED}. */
    @Nullable
    Slot newSlot();

    /** {@link Engine#exchange}, whose steps run on {@code steps}, and whose future mostly completes there. */
    CompletableFuture<SessionResponse> exchange(SessionRequest request, Executor steps);
}
