package dev.steppe.gate;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Processes that end with this one, together with those that they start. */
final class ChildProcesses {
    private static final Set<Process> RUNNING = ConcurrentHashMap.newKeySet();

    static {
        Runtime.getRuntime().addShutdownHook(new Thread(() -> RUNNING.forEach(ChildProcesses::kill), "steppe-gate"));
    }

    private ChildProcesses() {}

    /**
     * Runs a command, whose output goes to {@code log}; returns its exit code, or null if it was killed since it took
     * longer than {@code timeMaxMs}.
     */
    static @Nullable Integer run(List<String> command, Path log, long timeMaxMs)
            throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        RUNNING.add(process);
        try {
            process.getOutputStream().close();
            return process.waitFor(timeMaxMs, TimeUnit.MILLISECONDS) ? process.exitValue() : null;
        } finally {
            kill(process);
            RUNNING.remove(process);
        }
    }

    private static void kill(Process process) {
        List<ProcessHandle> started = process.descendants().toList();
        process.destroyForcibly();
        started.forEach(ProcessHandle::destroyForcibly);
    }
}
