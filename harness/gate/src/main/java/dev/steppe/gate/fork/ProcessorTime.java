package dev.steppe.gate.fork;

import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Files;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/** The processor time that the threads of this JVM have used up to one moment. */
final class ProcessorTime {
    private final Map<Long, Long> javaThreadsNs = new HashMap<>();
    /** Also the compilers and the garbage collector; empty except on Linux. */
    private final Map<Long, Long> tasksNs = new HashMap<>();

    private final long endedThreadCount;
    private final long processNs;

    /** Reads the clocks. */
    ProcessorTime() {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        endedThreadCount = threads.getTotalStartedThreadCount() - threads.getThreadCount();
        File[] tasks = new File("/proc/self/task").listFiles();
        for (File task : tasks == null ? new File[0] : tasks) {
            long usedNs = usedNs(task);
            if (usedNs > 0) {
                tasksNs.put(Long.valueOf(task.getName()), usedNs);
            }
        }
        processNs = ProcessHandle.current()
                .info()
                .totalCpuDuration()
                .orElse(Duration.ZERO)
                .toNanos();
        // The calling thread only waits for the benchmark, and reads these clocks.
        @SuppressWarnings("deprecation") // Java 11 has no threadId().
        long ownId = Thread.currentThread().getId();
        for (long id : threads.getAllThreadIds()) {
            if (id != ownId) {
                javaThreadsNs.put(id, Math.max(0, threads.getThreadCpuTime(id)));
            }
        }
    }

    /** 0 if the task has ended. */
    private static long usedNs(File task) {
        try {
            String times = Files.readString(new File(task, "schedstat").toPath());
            return Long.parseLong(times.substring(0, Math.max(0, times.indexOf(' '))));
        } catch (IOException | NumberFormatException ended) {
            return 0;
        }
    }

    /**
     * The time of all Java threads. That of threads which have ended is what the process has used beyond its living
     * threads; the kernel states it in steps of 10 ms.
     */
    long usedNsSince(ProcessorTime before) {
        long livingNs = growth(before.javaThreadsNs, javaThreadsNs);
        if (endedThreadCount == before.endedThreadCount) {
            return livingNs;
        }
        long knownNs = tasksNs.isEmpty() ? livingNs : growth(before.tasksNs, tasksNs);
        return livingNs + Math.max(0, processNs - before.processNs - knownNs);
    }

    private static long growth(Map<Long, Long> before, Map<Long, Long> after) {
        long sum = 0;
        for (Map.Entry<Long, Long> thread : after.entrySet()) {
            sum += thread.getValue() - before.getOrDefault(thread.getKey(), 0L);
        }
        return sum;
    }
}
