package dev.steppe.api;

import dev.steppe.base.Required;
import dev.steppe.runtime.Delays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;

/** Sends one request again while it is answered {@link EngineAnswer.Busy}. No thread waits. */
final class BusyRetries {
    private static final int ATTEMPTS_MAX = 12;
    private static final long FIRST_DELAY_MS = 10;
    /** The longest delay as a multiple of the first. */
    private static final int DELAY_GROWTH_MAX = 100;

    private final Supplier<CompletableFuture<EngineAnswer>> request;
    private final long delayMaxMs;

    private BusyRetries(Supplier<CompletableFuture<EngineAnswer>> request, long delayMaxMs) {
        this.request = request;
        this.delayMaxMs = delayMaxMs;
    }

    static CompletableFuture<EngineAnswer> of(Supplier<CompletableFuture<EngineAnswer>> request) {
        return of(request, FIRST_DELAY_MS);
    }

    static CompletableFuture<EngineAnswer> of(Supplier<CompletableFuture<EngineAnswer>> request, long firstDelayMs) {
        return new BusyRetries(Required.value("request", request), firstDelayMs * DELAY_GROWTH_MAX)
                .attempt(1, firstDelayMs);
    }

    private CompletableFuture<EngineAnswer> attempt(int number, long delayMs) {
        return request.get()
                .thenCompose(response -> response instanceof EngineAnswer.Busy && number < ATTEMPTS_MAX
                        ? later(number + 1, delayMs)
                        : CompletableFuture.completedFuture(response));
    }

    /**
     * Waits between half of the delay and all of it, so that callers who were refused together retry at different
     * times.
     */
    private CompletableFuture<EngineAnswer> later(int number, long delayMs) {
        long waitMs = ThreadLocalRandom.current().nextLong(delayMs / 2, delayMs + 1);
        return CompletableFuture.completedFuture(number)
                .thenComposeAsync(next -> attempt(next, Math.min(delayMaxMs, delayMs * 2)), Delays.after(waitMs));
    }
}
