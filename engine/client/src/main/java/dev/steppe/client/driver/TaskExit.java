package dev.steppe.client.driver;

/**
 * How a task ended.
 *
 * @param exitCode the code of its main process; 128 + n after signal n; {@link #UNKNOWN} if nobody saw it end
 * @param signal the number of the signal that ended it; 0 if none did
 * @param oomKilled whether it was killed because it had reached its memory limit
 * @param reason a message for people if the numbers do not explain it; else empty
 */
public record TaskExit(int exitCode, int signal, boolean oomKilled, String reason) {
    /** Exit code of a task that ended unseen, for instance because the machine was restarted. */
    public static final int UNKNOWN = -1;

    private static final int SIGNAL_BASE = 128;

    /** The exit that a shell reports as {@code code}. */
    public static TaskExit of(int code, boolean oomKilled) {
        boolean isSignalled = code > SIGNAL_BASE && code <= SIGNAL_BASE + 64;
        return new TaskExit(code, isSignalled ? code - SIGNAL_BASE : 0, oomKilled, "");
    }

    /** An end that nobody saw. */
    public static TaskExit unseen(String reason) {
        return new TaskExit(UNKNOWN, 0, false, reason);
    }

    /** Whether the task reported success. */
    public boolean isSuccess() {
        return exitCode == 0;
    }
}
