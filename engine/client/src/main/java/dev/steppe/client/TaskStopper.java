package dev.steppe.client;

import dev.steppe.client.driver.RunningTask;
import dev.steppe.client.machine.EventLoop;
import dev.steppe.text.DurationText;
import java.lang.System.Logger.Level;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Ends the running process of one task: after its shutdown delay by its signal, and after its time-out by a kill. Owned
 * by the client's thread.
 */
final class TaskStopper {
    private static final System.Logger LOG = System.getLogger(TaskStopper.class.getName());
    private static final String DEFAULT_SIGNAL = "SIGTERM";
    private static final long KILL_AGAIN_MS = 10_000;

    private final ClientParts parts;
    private final TaskRunner task;
    private final TaskRuns runs;
    /** The runs whose driver has not returned from a kill. */
    private final Set<RunningTask> beingKilled = new HashSet<>();
    /** The run that is being stopped. */
    private @Nullable RunningTask stopped;

    private EventLoop.@Nullable Timer timer;
    private long groupDelayMs;
    private boolean isDelayed;
    private boolean skipsDelay;

    TaskStopper(ClientParts parts, TaskRunner task, TaskRuns runs) {
        this.parts = parts;
        this.task = task;
        this.runs = runs;
    }

    void groupDelayChanged(long delayMs) {
        groupDelayMs = delayMs;
    }

    /** Sends the signal after the shutdown delay. Does nothing if the run is being stopped already. */
    void afterDelay(RunningTask run) {
        long delayMs = task.settings().shutdownDelayMs() + (task.isEnding() ? 0 : groupDelayMs);
        if (stopped != null) {
            return;
        } else if (skipsDelay || delayMs == 0) {
            now(run);
            return;
        }
        stopped = run;
        isDelayed = true;
        schedule(delayMs, () -> now(run));
        task.record(
                "Waiting for shutdown delay", "Waiting " + (delayMs + 999) / 1_000 + "s before the task is stopped");
    }

    /** Ends the delay, or omits it if it has not begun. */
    void skipDelay() {
        skipsDelay = true;
        if (isDelayed && stopped != null) {
            now(stopped);
        }
    }

    /** Sends the signal. */
    void now(RunningTask run) {
        stopped = run;
        isDelayed = false;
        long timeoutMs =
                Math.min(task.life().killTimeoutMs(), parts.config().settings().killTimeoutMaxMs());
        String signal = task.settings().killSignal().isEmpty()
                ? DEFAULT_SIGNAL
                : task.settings().killSignal();
        runs.call(
                () -> {
                    run.stop(signal);
                    return "";
                },
                (done, fault) -> {
                    if (fault != null && run.equals(stopped)) {
                        kill(run);
                    }
                });
        schedule(timeoutMs, () -> kill(run));
        task.history()
                .add(
                        "Killing",
                        "Sent interrupt. Waiting " + (timeoutMs + 999) / 1_000 + "s before force killing",
                        Map.of("kill_timeout", DurationText.ofMillis(timeoutMs)));
        task.changed();
    }

    /** The run has ended. */
    void ended() {
        parts.loop().cancel(timer);
        stopped = null;
        isDelayed = false;
    }

    /**
     * Kills the run until it has ended: its driver may be out of reach for a while. A kill is not repeated before the
     * driver has returned, since further requests would only slow down a container engine that is overloaded.
     */
    private void kill(RunningTask run) {
        schedule(KILL_AGAIN_MS, () -> kill(run));
        if (!beingKilled.add(run)) {
            return;
        }
        runs.call(
                () -> {
                    run.kill();
                    return "";
                },
                (done, fault) -> {
                    beingKilled.remove(run);
                    if (fault != null) {
                        LOG.log(Level.WARNING, run.handle() + " could not be killed", fault);
                    }
                });
    }

    private void schedule(long delayMs, Runnable action) {
        parts.loop().cancel(timer);
        timer = parts.loop().after(delayMs, action);
    }
}
