package dev.steppe.runtime;

import dev.steppe.base.Api;
import java.util.ArrayList;
import java.util.List;

/**
 * Triggered when a server cannot continue after a fault. By then that server has stopped ({@link FailStop}); the switch
 * decides what happens to the process. Any thread; must tolerate repeated calls, and must not wait for the server.
 */
@FunctionalInterface
@Api
public interface HaltSwitch {
    /** Exit code after a broken invariant or an unexpected exception. */
    int BROKEN = 70;

    /** Exit code after a platform fault after which the log cannot be written any more. */
    int FAULT = 74;

    /**
     * A server has stopped permanently.
     *
     * @param exitCode {@link #BROKEN} or {@link #FAULT}: the exit code of the process if it is to end
     * @param message what happened and where
     * @param cause what was thrown
     */
    void halt(int exitCode, String message, Throwable cause);

    /**
     * For a process that hosts servers beside other work: logs the fault, as logger {@code dev.steppe}, and returns.
     */
    static HaltSwitch log() {
        return (exitCode, message, cause) -> System.getLogger("dev.steppe")
                .log(System.Logger.Level.ERROR, "a server has stopped: " + message + reasonOf(cause), cause);
    }

    /**
     * For a process that only runs a server: prints the message and the stack trace to the error stream and ends the
     * process at once, without shutdown hooks.
     */
    static HaltSwitch process() {
        return (exitCode, message, cause) -> {
            try {
                System.err.println("steppe halts: " + message + reasonOf(cause));
                cause.printStackTrace();
            } finally {
                Runtime.getRuntime().halt(exitCode);
            }
        };
    }

    /**
     * The root cause of {@code cause}, such as the message of the operating system; empty if {@code cause} has no cause
     * of its own.
     */
    private static String reasonOf(Throwable cause) {
        Throwable bottom = cause;
        while (bottom.getCause() != null) {
            bottom = bottom.getCause();
        }
        return bottom == cause ? "" : " (" + bottom + ")";
    }

    /** Records instead of halting: for tests and simulated crashes. Any thread. */
    final class Recorder implements HaltSwitch {
        private final List<Halt> halts = new ArrayList<>();

        @Override
        public synchronized void halt(int exitCode, String message, Throwable cause) {
            halts.add(new Halt(exitCode, message, cause));
        }

        /** All recorded calls, in order. */
        public synchronized List<Halt> halts() {
            return List.copyOf(halts);
        }
    }

    /** One recorded call. */
    record Halt(int exitCode, String sentence, Throwable cause) {}
}
