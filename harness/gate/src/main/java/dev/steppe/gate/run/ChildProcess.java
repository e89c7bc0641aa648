package dev.steppe.gate.run;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A process that is watched until it ends. It ends with this one at the latest, together with those that it starts. */
final class ChildProcess {
    private static final long POLL_MS = 100;
    private static final int END_POLLS_MAX = 20;
    private static final Set<Process> RUNNING = ConcurrentHashMap.newKeySet();

    static {
        Runtime.getRuntime().addShutdownHook(new Thread(() -> RUNNING.forEach(ChildProcess::kill), "steppe-gate"));
    }

    /** Why a process ended. */
    enum Cause {
        EXITED,
        /** Killed, since it printed nothing for too long. */
        SILENT,
        /** Killed, since it ran for too long. */
        LATE
    }

    /** How long a process ran, and the longest time in which it printed nothing; or the limits for both. */
    record Durations(long totalMs, long silenceMs) {}

    /** {@code exitCode} is -1 for a process that was killed. */
    record End(Cause cause, int exitCode, Durations took) {}

    private ChildProcess() {}

    /** Starts a process that writes to {@code log}, and waits for it within {@code limits}. */
    static End run(ProcessBuilder builder, Path log, Durations limits) throws IOException, InterruptedException {
        Process process = builder.start();
        RUNNING.add(process);
        try {
            process.getOutputStream().close();
            return watch(process, log, limits);
        } finally {
            List<ProcessHandle> killed = kill(process);
            RUNNING.remove(process);
            awaitEnd(killed);
        }
    }

    private static End watch(Process process, Path log, Durations limits) throws IOException, InterruptedException {
        long startNs = System.nanoTime();
        long printedBytes = 0;
        long printedMs = 0;
        long longestSilenceMs = 0;
        while (true) {
            boolean hasExited = process.waitFor(POLL_MS, TimeUnit.MILLISECONDS);
            long nowMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs);
            longestSilenceMs = Math.max(longestSilenceMs, nowMs - printedMs);
            long logBytes = Files.size(log);
            if (logBytes != printedBytes) {
                printedBytes = logBytes;
                printedMs = nowMs;
            }
            Durations took = new Durations(nowMs, longestSilenceMs);
            if (hasExited) {
                return new End(Cause.EXITED, process.exitValue(), took);
            }
            if (nowMs - printedMs >= limits.silenceMs()) {
                return new End(Cause.SILENT, -1, took);
            }
            if (nowMs >= limits.totalMs()) {
                return new End(Cause.LATE, -1, took);
            }
        }
    }

    /** Returns the process and those that it has started. */
    private static List<ProcessHandle> kill(Process process) {
        List<ProcessHandle> all = Stream.concat(Stream.of(process.toHandle()), process.descendants())
                .toList();
        all.forEach(ProcessHandle::destroyForcibly);
        return all;
    }

    /** Windows deletes no file that a process still has open. */
    private static void awaitEnd(List<ProcessHandle> killed) throws InterruptedException {
        for (int i = 0; i < END_POLLS_MAX && killed.stream().anyMatch(ProcessHandle::isAlive); i++) {
            TimeUnit.MILLISECONDS.sleep(POLL_MS);
        }
    }
}
