package dev.steppe.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class BusyRetriesTest {
    private final AtomicInteger sentCount = new AtomicInteger();

    private CompletableFuture<EngineAnswer> busyUntil(int attempt) {
        boolean isTaken = sentCount.incrementAndGet() >= attempt;
        return CompletableFuture.completedFuture(isTaken ? new EngineAnswer.Accepted(7, -1) : new EngineAnswer.Busy());
    }

    @Test
    void sendsAgainUntilTheRequestIsTaken() {
        assertEquals(
                new EngineAnswer.Accepted(7, -1),
                Engine.retrying(() -> busyUntil(3)).join());
        assertEquals(3, sentCount.get());
    }

    @Test
    void givesUpAfterTwelveAttempts() {
        assertInstanceOf(
                EngineAnswer.Busy.class,
                BusyRetries.of(() -> busyUntil(Integer.MAX_VALUE), 1).join());
        assertEquals(12, sentCount.get());
    }

    @Test
    void sendsNothingTwiceThatWasRefused() {
        EngineAnswer refused = new EngineAnswer.Refused("no");
        assertEquals(
                refused,
                Engine.retrying(() -> {
                            sentCount.incrementAndGet();
                            return CompletableFuture.completedFuture(refused);
                        })
                        .join());
        assertEquals(1, sentCount.get());
    }

    @Test
    void failsWithWhatALaterAttemptThrows() {
        CompletableFuture<EngineAnswer> response = Engine.retrying(() -> {
            if (sentCount.get() == 1) {
                throw new IllegalStateException("mine");
            }
            return busyUntil(9);
        });
        CompletionException thrown = assertThrows(CompletionException.class, response::join);
        assertEquals("mine", thrown.getCause().getMessage());
    }
}
