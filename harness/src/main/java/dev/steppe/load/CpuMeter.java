package dev.steppe.load;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.CompilationMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Measures for what the threads of this process use processor time. Owned by one thread, which takes samples often
 * enough that few threads begin and end in between.
 */
final class CpuMeter {
    private static final Path TASKS = Path.of("/proc/self/task");
    private static final List<String> COMPILERS = List.of("C1 Comp", "C2 Comp", "JVMCI");
    private static final List<String> COLLECTORS =
            List.of("GC ", "G1 ", "VM Thread", "ZWorker", "ZDriver", "Shenandoah");
    /** Servers are called {@code load-1} and so on, after their region. */
    private static final String SERVER = "steppe-" + LoadRegion.NAME + "-";

    /** Only Linux shows the threads of the JVM itself. */
    private final boolean isNativeKnown = Files.isReadable(TASKS.resolveSibling("schedstat"));

    private final ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    private final Map<Long, Long> lastNs = new HashMap<>();
    private long lastProcessNs = processNs();
    private long lastCompilerNs = compilationNs();

    /** Whom a thread works for. */
    public enum Role {
        LEADER,
        FOLLOWERS,
        /** The event loop for requests, which all servers of this process share. */
        NETWORK,
        /** The HTTP API, if jobs are submitted there. */
        API,
        /** The simulated clients, their event loop, and whoever submits the jobs. */
        CLIENTS,
        COMPILER,
        COLLECTOR,
        OTHER;

        /** The name in results. */
        public String text() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    CpuMeter() {
        sample(0);
    }

    /** Nanoseconds by role since the last sample; server {@code leaderId} leads. */
    Map<Role, Long> sample(int leaderId) {
        Map<Role, Long> spentNs = new EnumMap<>(Role.class);
        for (ThreadInfo thread : threads.getThreadInfo(threads.getAllThreadIds())) {
            Role role = thread == null ? Role.OTHER : roleOf(thread.getThreadName(), leaderId);
            if (thread != null && role != Role.OTHER) {
                // Threads of Java have positive keys, and those of the system negative ones.
                add(spentNs, role, thread.getThreadId(), threads.getThreadCpuTime(thread.getThreadId()));
            }
        }
        if (!sampleNative(spentNs)) {
            long compilerNs = compilationNs();
            spentNs.put(Role.COMPILER, compilerNs - lastCompilerNs);
            lastCompilerNs = compilerNs;
        }
        long processNs = processNs();
        long knownNs = spentNs.values().stream().mapToLong(Long::longValue).sum();
        spentNs.put(Role.OTHER, Math.max(0, processNs - lastProcessNs - knownNs));
        lastProcessNs = processNs;
        return spentNs;
    }

    private void add(Map<Role, Long> spentNs, Role role, long thread, long nowNs) {
        Long beforeNs = lastNs.put(thread, nowNs);
        spentNs.merge(role, Math.max(0, nowNs - (beforeNs == null ? 0 : beforeNs)), Long::sum);
    }

    static Role roleOf(String thread, int leaderId) {
        if (ProcessMeter.isClient(thread)) {
            return Role.CLIENTS;
        }
        if (thread.startsWith("steppe-api") || thread.startsWith("vert.x-")) {
            return Role.API;
        }
        if (thread.startsWith(SERVER)) {
            String server = SERVER + leaderId;
            return thread.equals(server) || thread.startsWith(server + "-") ? Role.LEADER : Role.FOLLOWERS;
        }
        return thread.startsWith("steppe-forward") ? Role.NETWORK : Role.OTHER;
    }

    /** Adds threads of the JVM itself; false if the system does not show them. */
    private boolean sampleNative(Map<Role, Long> spentNs) {
        if (!isNativeKnown) {
            return false;
        }
        try (DirectoryStream<Path> tasks = Files.newDirectoryStream(TASKS)) {
            for (Path task : tasks) {
                addNative(spentNs, task);
            }
            return true;
        } catch (IOException hidden) {
            return false;
        }
    }

    private void addNative(Map<Role, Long> spentNs, Path task) {
        try {
            String name = Files.readString(task.resolve("comm"));
            boolean isCompiler = COMPILERS.stream().anyMatch(name::startsWith);
            if (isCompiler || COLLECTORS.stream().anyMatch(name::startsWith)) {
                String times = Files.readString(task.resolve("schedstat"));
                long nowNs = Long.parseLong(times.substring(0, times.indexOf(' ')));
                long thread = -Long.parseLong(String.valueOf(task.getFileName()));
                add(spentNs, isCompiler ? Role.COMPILER : Role.COLLECTOR, thread, nowNs);
            }
        } catch (IOException ended) {
            return; // The JVM ends compiler threads that it does not need.
        }
    }

    private static long processNs() {
        return ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system
                ? system.getProcessCpuTime()
                : 0;
    }

    private static long compilationNs() {
        CompilationMXBean compiler = ManagementFactory.getCompilationMXBean();
        return compiler == null || !compiler.isCompilationTimeMonitoringSupported()
                ? 0
                : TimeUnit.MILLISECONDS.toNanos(compiler.getTotalCompilationTime());
    }
}
