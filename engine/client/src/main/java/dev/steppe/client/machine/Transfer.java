package dev.steppe.client.machine;

import java.io.InterruptedIOException;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * Work that may take hours, and can be cancelled. Unlike with a {@code Future}, its outcome arrives only when it has
 * let go of its files. Any thread.
 */
public final class Transfer {
    private @Nullable Thread worker;
    private boolean isCancelled;

    public <T> T run(Callable<T> work) throws Exception {
        synchronized (this) {
            if (isCancelled) {
                throw new InterruptedIOException("it was cancelled");
            }
            worker = Thread.currentThread();
        }
        try {
            return work.call();
        } finally {
            synchronized (this) {
                worker = null; // The pool clears the interrupt before the thread's next work.
            }
        }
    }

    /** Interrupts the work; does nothing after its end. */
    public synchronized void cancel() {
        isCancelled = true;
        if (worker != null) {
            worker.interrupt();
        }
    }
}
