package dev.steppe.agent.serving;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.agent.state.StatePoller;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class ReplicationWaitsTest {
    @Test
    void letsNoMoreRequestsWaitThanItsLimit() throws Exception {
        ScheduledExecutorService executor = Executors.newSingleThreadScheduledExecutor();
        Semaphore pause = new Semaphore(0);
        try {
            ReplicationWaits waits = new ReplicationWaits(new StatePoller(executor));
            executor.execute(pause::acquireUninterruptibly);
            List<CompletableFuture<Void>> ends = new ArrayList<>();
            for (int i = 0; i < ReplicationWaits.WAITS_MAX; i++) {
                ends.add(waits.until(() -> true).toCompletableFuture());
            }
            assertTrue(ends.stream().noneMatch(CompletableFuture::isDone));
            assertTrue(waits.until(() -> false).toCompletableFuture().isDone());

            pause.release();
            ends.forEach(CompletableFuture::join);
            executor.execute(pause::acquireUninterruptibly);
            assertFalse(waits.until(() -> true).toCompletableFuture().isDone());
        } finally {
            pause.release(2);
            executor.shutdownNow();
        }
    }

    @Test
    void aConditionThatThrowsFailsOnlyItsOwnWait() {
        ScheduledExecutorService executor = Executors.newSingleThreadScheduledExecutor();
        try {
            ReplicationWaits waits = new ReplicationWaits(new StatePoller(executor));
            for (int i = 0; i <= ReplicationWaits.WAITS_MAX; i++) {
                CompletableFuture<Void> end = waits.until(() -> {
                            throw new IllegalStateException("unreadable");
                        })
                        .toCompletableFuture();
                assertInstanceOf(
                        IllegalStateException.class,
                        assertThrows(ExecutionException.class, end::get).getCause());
            }
            AtomicBoolean wasChecked = new AtomicBoolean();
            waits.until(() -> wasChecked.getAndSet(true)).toCompletableFuture().join();
            assertTrue(wasChecked.get());
        } finally {
            executor.shutdownNow();
        }
    }
}
