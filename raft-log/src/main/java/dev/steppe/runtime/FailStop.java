package dev.steppe.runtime;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Makes one server fail-stop. After its first fault the server writes, sends and acknowledges nothing, although its
 * threads may still be running: they check {@link #isStopped()} before each of these. The process continues unless the
 * switch behind this one halts it.
 *
 * <p>Any thread. The flag is volatile and set before anything else happens, without allocating.
 */
public final class FailStop implements HaltSwitch {
    private final HaltSwitch behind;
    private final AtomicReference<@Nullable Halt> first = new AtomicReference<>();
    private final AtomicBoolean isReported = new AtomicBoolean();
    private volatile @Nullable Consumer<Halt> listener;
    private volatile boolean isStopped;

    /** The switch of one server; {@code behind} is triggered once, at the first fault. */
    public FailStop(HaltSwitch behind) {
        this.behind = behind;
    }

    /**
     * Wraps {@code haltSwitch} in a fail-stop. Returns {@code haltSwitch} itself if it is a fail-stop already: then the
     * parts of a server stop together.
     */
    public static FailStop of(HaltSwitch haltSwitch) {
        return haltSwitch instanceof FailStop same ? same : new FailStop(haltSwitch);
    }

    /** Whether there was a fault: then nothing may be written, sent or acknowledged. */
    public boolean isStopped() {
        return isStopped;
    }

    /** The first fault; null if there was none, or while it is being reported. */
    public @Nullable Halt fault() {
        return first.get();
    }

    /**
     * Calls {@code newListener} once with the first fault, on the thread that met it; at once if the fault has already
     * happened.
     */
    public void whenStopped(Consumer<Halt> newListener) {
        listener = newListener;
        report();
    }

    /** Stops the server; {@link #halt} follows with the reason. */
    void stop() {
        isStopped = true;
    }

    @Override
    public void halt(int exitCode, String message, Throwable cause) {
        isStopped = true;
        if (first.compareAndSet(null, new Halt(exitCode, message, cause))) {
            try {
                behind.halt(exitCode, message, cause);
            } catch (Throwable e) {
                CallbackFault.threw(behind, e);
            } finally {
                report();
            }
        }
    }

    private void report() {
        Consumer<Halt> reporting = listener;
        Halt fault = first.get();
        if (reporting != null && fault != null && isReported.compareAndSet(false, true)) {
            reporting.accept(fault);
        }
    }
}
