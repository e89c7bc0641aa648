package dev.steppe.meter;

import com.sun.management.OperatingSystemMXBean;
import com.sun.management.ThreadMXBean;
import java.io.IOException;
import java.lang.management.CompilationMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.lang.management.ThreadInfo;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import javax.management.MBeanServerConnection;

/** Reads the processor time and the allocated bytes of a JVM, this one or another, thread by thread. Thread-safe. */
public final class ProcessorMeter {
    /** The meter of this JVM. */
    public static final ProcessorMeter OWN = new ProcessorMeter(
            ManagementFactory.getPlatformMXBean(ThreadMXBean.class),
            ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class),
            ManagementFactory.getMemoryMXBean());

    /** The name of the JIT compiler's threads in {@link #sampleWithRuntime}. */
    public static final String COMPILER = "JIT compiler";

    /** The name of the garbage collector's threads in {@link #sampleWithRuntime}. */
    public static final String COLLECTOR = "garbage collector";

    private static final Path TASKS = Path.of("/proc/self/task");
    private static final List<String> COMPILERS = List.of("C1 Comp", "C2 Comp", "JVMCI");
    private static final List<String> COLLECTORS =
            List.of("GC ", "G1 ", "VM Thread", "ZWorker", "ZDriver", "Shenandoah");

    private final ThreadMXBean threads;
    private final OperatingSystemMXBean system;
    private final MemoryMXBean memory;

    /** What one thread has used. */
    public record ThreadUsage(String name, Usage usage) {}

    /**
     * What a JVM has used since its start, or between two samples.
     *
     * @param processNs of the whole process, with the threads that have ended and those of the runtime
     * @param threads the live threads: those of Java by their IDs, and those of the runtime by negative numbers
     */
    public record Sample(long processNs, Map<Long, ThreadUsage> threads) {
        /** A thread that has ended meanwhile counts only in {@link #processNs}. */
        public Sample since(Sample start) {
            Map<Long, ThreadUsage> gained = new HashMap<>(threads);
            start.threads.forEach((id, before) -> gained.computeIfPresent(
                    id, (_, now) -> new ThreadUsage(now.name(), now.usage().since(before.usage()))));
            return new Sample(processNs - start.processNs, gained);
        }

        /** Threads of one name are added up. */
        public SortedMap<String, Usage> byName() {
            SortedMap<String, Usage> byName = new TreeMap<>();
            threads.values().forEach(thread -> byName.merge(thread.name(), thread.usage(), Usage::plus));
            return byName;
        }

        /** The sum of the threads whose names match. */
        public Usage of(Predicate<String> isCounted) {
            return threads.values().stream()
                    .filter(thread -> isCounted.test(thread.name()))
                    .map(ThreadUsage::usage)
                    .reduce(Usage.NONE, Usage::plus);
        }

        /** By all live threads. */
        public long allocatedBytes() {
            return of(name -> true).allocatedBytes();
        }
    }

    private ProcessorMeter(ThreadMXBean threads, OperatingSystemMXBean system, MemoryMXBean memory) {
        this.threads = threads;
        this.system = system;
        this.memory = memory;
    }

    /** The meter of another JVM, which may run any build; usable while the connection is open. */
    public static ProcessorMeter of(MBeanServerConnection jvm) throws IOException {
        return new ProcessorMeter(
                ManagementFactory.getPlatformMXBean(jvm, ThreadMXBean.class),
                ManagementFactory.getPlatformMXBean(jvm, OperatingSystemMXBean.class),
                ManagementFactory.getPlatformMXBean(jvm, MemoryMXBean.class));
    }

    /** The threads of Java; compiler and collector are not among them. */
    public Sample sample() {
        long[] ids = threads.getAllThreadIds();
        ThreadInfo[] infos = threads.getThreadInfo(ids);
        long[] cpuNs = threads.getThreadCpuTime(ids);
        long[] allocatedBytes = threads.getThreadAllocatedBytes(ids);
        Map<Long, ThreadUsage> byId = new HashMap<>();
        for (int i = 0; i < ids.length; i++) {
            if (infos[i] != null && cpuNs[i] >= 0) {
                byId.put(ids[i], new ThreadUsage(infos[i].getThreadName(), new Usage(cpuNs[i], allocatedBytes[i])));
            }
        }
        return new Sample(system.getProcessCpuTime(), byId);
    }

    /**
     * A sample of this JVM that also has {@link #COMPILER} and {@link #COLLECTOR}, at the cost of reading a file for
     * each thread. Only Linux shows these threads; elsewhere the compiler has its elapsed time, and the collector none.
     */
    public static Sample sampleWithRuntime() {
        Sample java = OWN.sample();
        Map<Long, ThreadUsage> byId = new HashMap<>(java.threads());
        CompilationMXBean compiler = ManagementFactory.getCompilationMXBean();
        if (!addRuntimeThreads(TASKS, byId) && compiler != null && compiler.isCompilationTimeMonitoringSupported()) {
            long compilerNs = TimeUnit.MILLISECONDS.toNanos(compiler.getTotalCompilationTime());
            byId.put(-1L, new ThreadUsage(COMPILER, new Usage(compilerNs, 0)));
        }
        return new Sample(java.processNs(), byId);
    }

    /** Only {@link #COMPILER} and {@link #COLLECTOR} of the JVM with this process ID; no threads except on Linux. */
    public static Sample sampleRuntimeOf(long pid) {
        Map<Long, ThreadUsage> byId = new HashMap<>();
        addRuntimeThreads(Path.of("/proc", Long.toString(pid), "task"), byId);
        return new Sample(0, byId);
    }

    /** False if the system does not show them. */
    private static boolean addRuntimeThreads(Path directory, Map<Long, ThreadUsage> byId) {
        if (!Files.isReadable(directory.resolveSibling("schedstat"))) {
            return false;
        }
        try (DirectoryStream<Path> tasks = Files.newDirectoryStream(directory)) {
            tasks.forEach(task -> addRuntimeThread(byId, task));
            return true;
        } catch (IOException hidden) {
            return false;
        }
    }

    private static void addRuntimeThread(Map<Long, ThreadUsage> byId, Path task) {
        try {
            String name = Files.readString(task.resolve("comm"));
            boolean isCompiler = COMPILERS.stream().anyMatch(name::startsWith);
            if (isCompiler || COLLECTORS.stream().anyMatch(name::startsWith)) {
                String times = Files.readString(task.resolve("schedstat"));
                Usage usage = new Usage(Long.parseLong(times.substring(0, times.indexOf(' '))), 0);
                long id = -Long.parseLong(String.valueOf(task.getFileName()));
                byId.put(id, new ThreadUsage(isCompiler ? COMPILER : COLLECTOR, usage));
            }
        } catch (IOException ended) {
            return; // The JVM ends compiler threads that it does not need.
        }
    }

    /** The heap that is in use after a full collection, which this call causes. */
    public long liveBytes() {
        memory.gc();
        return memory.getHeapMemoryUsage().getUsed();
    }
}
