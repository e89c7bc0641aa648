package dev.steppe.client;

import dev.steppe.client.driver.RunningTask;
import dev.steppe.client.health.HealthProbe;
import dev.steppe.jobspec.GroupSettings.Change;
import java.util.List;

/**
 * Lets a running task know that its files or variables have changed, as its job wants. Owned by the client's thread.
 */
final class TaskNotifier {
    private final ClientParts parts;
    private final TaskRunner task;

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
                runScript(change, running, reason);
            }
        }
    }

    private void signal(String signal, RunningTask running, String reason) {
        task.record("Signaling", reason + ": sending " + signal);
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

    private void runScript(Change change, RunningTask running, String reason) {
        parts.offload(
                () -> HealthProbe.script(task.setup().replaced(change.command()), change.timeoutMs(), running),
                (response, fault) -> {
                    boolean passes = response != null && response.passes();
                    String output = response == null ? TaskRunner.message(fault) : response.output();
                    String message = reason + ": the script " + change.command().get(0)
                            + (passes ? " has run" : " failed: " + output);
                    if (!passes && change.isVital()) {
                        task.fail(message);
                    } else {
                        task.record("Template", message);
                    }
                });
    }
}
