package dev.steppe.server;

import dev.steppe.runtime.FailStop;
import dev.steppe.runtime.HaltSwitch;
import dev.steppe.server.RegionServer.FaultListener;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Reports a server's fault to its listener once: when the server has ended, or when that takes too long. Any thread.
 */
final class FaultReport {
    /** How long the listener waits for the threads to end: one of them may hang in a device. */
    private static final long END_WAIT_MS = 1_000;

    private final FailStop failStop;
    private final FaultListener listener;
    private final AtomicBoolean isSent = new AtomicBoolean();

    FaultReport(FailStop failStop, FaultListener listener) {
        this.failStop = failStop;
        this.listener = listener;
    }

    void sendUnlessSoon(CountDownLatch end) {
        boolean hasEnded = false;
        try {
            hasEnded = end.await(END_WAIT_MS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // Never happens: nobody can interrupt a thread of Steppe.
        }
        if (!hasEnded) {
            send(false);
        }
    }

    void send(boolean isDirectoryFree) {
        HaltSwitch.Halt fault = failStop.fault();
        if (fault != null && isSent.compareAndSet(false, true)) {
            listener.onEnd(fault, isDirectoryFree);
        }
    }
}
