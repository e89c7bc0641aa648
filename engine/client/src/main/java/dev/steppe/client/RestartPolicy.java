package dev.steppe.client;

import dev.steppe.jobspec.GroupSettings.Restart;
import dev.steppe.model.job.policy.Reschedule;
import java.util.ArrayList;
import java.util.List;

/**
 * Decides whether a task that ended is started again. Attempts are counted in an interval: the first one begins when
 * the task arrives, the next one with the first failure after it. Counts by {@link ClientParts#steadyMs}, so that a
 * restart of the client forgives nothing. Owned by the client's thread.
 */
final class RestartPolicy {
    private final List<Long> restartsMs;
    private long intervalStartMs;

    /**
     * @param restartsMs the restarts within the interval
     * @param intervalStartMs 0 if it is not known
     */
    RestartPolicy(List<Long> restartsMs, long intervalStartMs, long nowMs) {
        this.restartsMs = new ArrayList<>(restartsMs);
        long assumedMs = restartsMs.isEmpty() ? nowMs : restartsMs.get(0);
        // The machine's time may have been set back between two clients.
        this.intervalStartMs = Math.min(intervalStartMs == 0 ? assumedMs : intervalStartMs, nowMs);
    }

    /**
     * A decision.
     *
     * @param delayMs until the next start; -1 = the task has failed
     * @param reason why it has failed; else empty
     */
    record Decision(long delayMs, String reason) {}

    /** The restarts that still count. */
    List<Long> restartsMs() {
        return List.copyOf(restartsMs);
    }

    long intervalStartMs() {
        return intervalStartMs;
    }

    /** What is left at {@code nowMs} of the delay that was decided at {@code decidedMs}, maybe by an earlier client. */
    long leftMs(Restart settings, long decidedMs, long nowMs) {
        // In the mode delay, the restart was counted for the time at which it is allowed.
        long allowedMs = restartsMs.isEmpty() ? 0 : restartsMs.get(restartsMs.size() - 1);
        long leftMs = Math.max(decidedMs + settings.delayMs(), allowedMs) - nowMs;
        // The machine's time may have been set back between the two clients.
        long longestMs = Math.max(settings.delayMs(), settings.isDelaying() ? settings.intervalMs() : 0);
        return Math.max(0, Math.min(leftMs, longestMs));
    }

    /**
     * What happens to a task that ended at {@code nowMs}; a restart is counted at once.
     *
     * @param endsBySuccess whether the task is meant to finish. If such a task fails after a day, no new interval
     *     begins, or it would start again for ever.
     */
    Decision decide(Restart settings, boolean endsBySuccess, long nowMs) {
        long lastedMs = nowMs - (restartsMs.isEmpty() ? intervalStartMs : restartsMs.getLast());
        boolean countsAll = endsBySuccess && !settings.isDelaying() && lastedMs >= Reschedule.LONG_RUN_MS;
        if (!countsAll && nowMs - intervalStartMs >= settings.intervalMs()) {
            intervalStartMs = nowMs;
            restartsMs.clear();
        }
        if (restartsMs.size() < settings.attempts()) {
            restartsMs.add(nowMs);
            return new Decision(settings.delayMs(), "");
        } else if (settings.attempts() == 0) {
            return new Decision(-1, "Policy allows no restarts");
        } else if (!settings.isDelaying()) {
            String which =
                    countsAll ? "of a task that fails after a day" : "within " + settings.intervalMs() / 1_000 + "s";
            return new Decision(-1, "Restarts " + which + " are used up: " + settings.attempts());
        }
        long intervalEndMs = intervalStartMs + settings.intervalMs();
        restartsMs.add(intervalEndMs);
        return new Decision(Math.max(settings.delayMs(), intervalEndMs - nowMs), "");
    }
}
