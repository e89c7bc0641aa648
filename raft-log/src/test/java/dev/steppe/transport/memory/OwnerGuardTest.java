package dev.steppe.transport.memory;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class OwnerGuardTest {
    @Test
    void letsTheFirstThreadPassAndRefusesEveryOther() throws Exception {
        OwnerGuard guard = new OwnerGuard("the core");
        guard.check();
        assertDoesNotThrow(guard::check);
        Throwable refused = checkElsewhere(guard);
        assertEquals("the core is owned by another thread than the calling one: stranger", refused.getMessage());
    }

    private static Throwable checkElsewhere(OwnerGuard guard) throws InterruptedException {
        AtomicReference<Throwable> thrown = new AtomicReference<>();
        Thread stranger = new Thread(guard::check, "stranger");
        stranger.setUncaughtExceptionHandler((thread, cause) -> thrown.set(cause));
        stranger.start();
        stranger.join();
        return thrown.get();
    }
}
