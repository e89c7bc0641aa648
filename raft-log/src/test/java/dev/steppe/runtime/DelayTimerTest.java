package dev.steppe.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

final class DelayTimerTest {
    private static final long DAY_MS = 86_400_000;

    private final DelayTimer timer = new DelayTimer("timer-test", 1);

    private Thread runAfter(long delayMs) {
        CompletableFuture<Thread> thread = new CompletableFuture<>();
        var unused = timer.schedule(delayMs, () -> thread.complete(Thread.currentThread()));
        return thread.join();
    }

    @Test
    void reusesItsThreadsWhileATaskWaitsAndEndsThemWhenThatIsCancelled() throws InterruptedException {
        AtomicBoolean hasRun = new AtomicBoolean();
        Future<?> late = timer.schedule(Long.MAX_VALUE, () -> hasRun.set(true));
        Set<Thread> threads = new HashSet<>();

        for (int i = 0; i < 200; i++) {
            threads.add(runAfter(1));
        }
        assertTrue(late.cancel(false));

        assertTrue(threads.size() < 20, () -> "threads: " + threads.size());
        for (Thread thread : threads) {
            thread.join();
        }
        assertFalse(hasRun.get());
        assertFalse(threads.contains(runAfter(0)));
    }

    @Test
    void aTaskThatBlocksDelaysNoOther() throws Exception {
        CountDownLatch begun = new CountDownLatch(10);
        CompletableFuture<Void> release = new CompletableFuture<>();
        List<Future<?>> tasks = new ArrayList<>();

        for (int i = 0; i < 10; i++) {
            tasks.add(timer.schedule(5, () -> {
                begun.countDown();
                release.join();
            }));
        }
        begun.await();
        release.complete(null);

        for (Future<?> task : tasks) {
            task.get();
        }
    }

    @Test
    void runsNoTaskEarly() {
        long startNs = System.nanoTime();

        runAfter(20);

        assertTrue(System.nanoTime() - startNs >= 20_000_000);
    }

    @Test
    void aTaskSeesNoInterruptOfItsPredecessor() throws Exception {
        Future<?> late = timer.schedule(DAY_MS, () -> {});
        List<Boolean> interrupts = new ArrayList<>();

        for (int i = 0; i < 50; i++) {
            timer.schedule(0, () -> {
                        interrupts.add(Thread.currentThread().isInterrupted());
                        Thread.currentThread().interrupt();
                    })
                    .get();
        }
        late.cancel(false);

        assertEquals(Set.of(false), Set.copyOf(interrupts));
    }
}
