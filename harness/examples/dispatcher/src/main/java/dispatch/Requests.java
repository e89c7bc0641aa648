package dispatch;

import dev.steppe.api.NotAcceptedException;
import java.time.Instant;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Carries the trial's own requests through elections and a full disk. */
final class Requests {
    private Requests() {}

    /** Repeats a request until it succeeds. That never makes a second task. */
    static <T> T accepted(Supplier<CompletableFuture<T>> request) {
        Instant end = Instant.now().plus(Trial.STALL_MAX);
        while (true) {
            try {
                return request.get().join();
            } catch (CompletionException | CancellationException fault) {
                Throwable cause = fault instanceof CompletionException ? fault.getCause() : fault;
                boolean isTransient = cause instanceof NotAcceptedException || cause instanceof CancellationException;
                if (!isTransient || Instant.now().isAfter(end)) {
                    throw fault;
                }
                new CompletableFuture<>()
                        .completeOnTimeout(null, 500, TimeUnit.MILLISECONDS)
                        .join();
            }
        }
    }
}
