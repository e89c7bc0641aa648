package dev.steppe.client.process;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Sends signals to processes that are no children of this one, by way of the shell's {@code kill}. */
final class SignalSender {
    private static final int KILL_ROUNDS = 10;

    private SignalSender() {}

    /**
     * Sends a signal to processes, or to whole groups whose numbers are negative. Those that are gone do not matter.
     */
    static void send(String name, List<String> targets) throws IOException {
        if (targets.isEmpty()) {
            return;
        }
        List<String> command =
                new ArrayList<>(List.of("/bin/sh", "-c", "kill -s \"$@\" 2> /dev/null", "kill", name, "--"));
        command.addAll(targets);
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.DISCARD);
        waitFor(builder.start());
    }

    /** Kills every process in the control groups of a run. New ones may appear meanwhile, hence the rounds. */
    static void killAll(ControlGroups groups, String runId) {
        if (groups.kill(runId)) {
            return;
        }
        List<String> processes = groups.processes(runId);
        for (int i = 0; i < KILL_ROUNDS && !processes.isEmpty(); i++) {
            try {
                send("KILL", processes);
            } catch (IOException e) {
                return; // Without a shell nothing can be killed, and the next sweep tries again.
            }
            processes = groups.processes(runId);
        }
    }

    /** The exit code of a short command. */
    static int waitFor(Process process) throws IOException {
        boolean isInterrupted = false;
        try {
            while (true) {
                try {
                    return process.waitFor();
                } catch (InterruptedException e) {
                    isInterrupted = true; // The command is about to end anyway.
                }
            }
        } finally {
            if (isInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
