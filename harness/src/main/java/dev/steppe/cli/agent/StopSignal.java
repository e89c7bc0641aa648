package dev.steppe.cli.agent;

import dev.steppe.console.ProcessSignals;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Waits until the process is asked to end, by Ctrl-C or by a service manager. A command that serves ends in order then,
 * and with success.
 */
public final class StopSignal {
    private final CountDownLatch stopped = new CountDownLatch(1);

    private StopSignal() {}

    /** From now on receives the signals. */
    public static StopSignal install() {
        StopSignal signal = new StopSignal();
        ProcessSignals.on(List.of("INT", "TERM"), signal.stopped::countDown);
        return signal;
    }

    /** Waits up to {@code timeMs} for a signal; whether there was one. */
    boolean isStoppedWithin(long timeMs) throws InterruptedException {
        return stopped.await(timeMs, TimeUnit.MILLISECONDS);
    }

    /** Blocks until a signal arrives. */
    public void await() throws InterruptedException {
        stopped.await();
    }
}
