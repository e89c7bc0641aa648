package dev.steppe.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("portable")
class WakeupSignalTest {
    private static final int MAIL_COUNT = 200_000;

    private final WakeupSignal signal = new WakeupSignal();

    @Test
    void runsItsActionOnceUntilItIsCleared() {
        AtomicInteger responseCount = new AtomicInteger();
        signal.onRaised(responseCount::incrementAndGet);
        signal.raise();
        signal.raise();
        assertEquals(1, responseCount.get());
        signal.clear();
        assertEquals(1, responseCount.get());
        signal.raise();
        assertEquals(2, responseCount.get());
    }

    @Test
    void mayBeRaisedBeforeItHasAnAction() {
        signal.raise();
        signal.clear();
        AtomicInteger responseCount = new AtomicInteger();
        signal.onRaised(responseCount::incrementAndGet);
        signal.raise();
        assertEquals(1, responseCount.get());
    }

    /** The consumer parks without a limit: a lost signal would leave it there. */
    @Test
    @Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    @Tag("system")
    void losesNoMessageToAParkedThread() throws Exception {
        Mailbox<Integer> mailbox = new Mailbox<>(64, signal);
        AtomicInteger drainedCount = new AtomicInteger();
        Thread consumer = new Thread(() -> {
            Thread self = Thread.currentThread();
            signal.onRaised(() -> LockSupport.unpark(self));
            while (drainedCount.get() < MAIL_COUNT) {
                signal.clear();
                int count = mailbox.drain(mail -> drainedCount.incrementAndGet(), 64);
                if (count == 0) {
                    LockSupport.park();
                }
            }
        });
        consumer.start();
        for (int sent = 0; sent < MAIL_COUNT; ) {
            if (mailbox.offer(sent)) {
                sent++;
            } else {
                Thread.onSpinWait();
            }
        }
        consumer.join();
        assertEquals(MAIL_COUNT, drainedCount.get());
    }
}
