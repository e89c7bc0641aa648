package dev.steppe.agent.state;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class FeedExecutorTest {
    @Test
    void goesOnAfterATaskThatThrewAndTakesNothingAfterItsEnd() throws InterruptedException {
        FeedExecutor executor = new FeedExecutor();
        CountDownLatch done = new CountDownLatch(1);
        executor.execute(() -> {
            throw new IllegalStateException("planted by the test");
        });
        executor.execute(done::countDown);
        assertTrue(done.await(30, TimeUnit.SECONDS));
        executor.shutdownNow();
        assertDoesNotThrow(() -> executor.execute(done::countDown), "a server that is still running");
    }
}
