package dev.steppe.client;

import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.driver.RunningTask;
import dev.steppe.client.health.HealthProbe;
import dev.steppe.jobspec.GroupSettings.Change;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Lets a running task know that its files or variables have changed, as its job wants. Owned by the client's thread.
 */
final class TaskNotifier {
    private static final long RETRY_MS = 10_000;

    private final ClientParts parts;
    private final TaskRunner task;

    /** The scripts that wait for another attempt. Look-up only. */
    private final Set<Change> repeated = new HashSet<>();

    TaskNotifier(ClientParts parts, TaskRunner task) {
        this.parts = parts;
        this.task = task;
    }

    /** Whether one of the changes restarts the task, which makes the others needless. */
    static boolean restarts(List<Change> changes) {
        return changes.stream().anyMatch(change -> change.mode().equals("restart"));
    }

    /**
     * Restarts the task, signals it or runs scripts beside it. Does nothing unless it runs.
     *
     * @param reason begins the message of each event
     */
    void notify(List<Change> changes, String reason) {
        RunningTask running = task.running().orElse(null);
        if (running == null) {
            return;
        } else if (restarts(changes)) {
            task.restart(reason);
            return;
        }
        for (Change change : changes.stream().distinct().toList()) {
            if (change.mode().equals("signal")) {
                signal(change.signal(), running, reason);
            } else if (change.mode().equals("script")) {
                runScript(change, running, reason, true);
            }
        }
    }

    private void signal(String signal, RunningTask running, String reason) {
        task.signalled(signal, reason + ": sending " + signal);
        parts.offload(
                () -> {
                    running.signal(signal);
                    return "";
                },
                (done, fault) -> {
                    if (fault != null) {
                        task.record("Signaling", "The signal was not sent: " + TaskRunner.message(fault));
                    }
                });
    }

    /** A script that the driver could not run has not failed, and is tried again while the same run goes on. */
    private void runScript(Change change, RunningTask running, String reason, boolean isFirst) {
        parts.offload(
                () -> HealthProbe.script(task.setup().replaced(change.command()), change.timeoutMs(), running),
                (response, fault) -> {
                    boolean passes = response != null && response.passes();
                    String output = response == null ? TaskRunner.message(fault) : response.output();
                    String script = reason + ": the script " + change.command().get(0);
                    boolean isRepeated = response == null
                            ? fault instanceof DriverFault driver && !driver.isLasting()
                            : !response.hasRun();
                    if (isRepeated) {
                        if (isFirst) {
                            task.record("Template", script + " could not be run, and is tried again: " + output);
                        }
                        repeatScript(change, running, reason);
                    } else if (!passes && change.isVital()) {
                        task.fail(script + " failed: " + output);
                    } else {
                        task.record("Template", script + (passes ? " has run" : " failed: " + output));
                    }
                });
    }

    private void repeatScript(Change change, RunningTask running, String reason) {
        if (repeated.add(change)) {
            parts.loop().after(RETRY_MS, () -> {
                repeated.remove(change);
                if (task.isRunning() && task.running().equals(Optional.of(running))) {
                    runScript(change, running, reason, false);
                }
            });
        }
    }
}
