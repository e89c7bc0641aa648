package dev.steppe.agent.metrics;

import com.sun.management.OperatingSystemMXBean;
import com.sun.management.UnixOperatingSystemMXBean;
import dev.steppe.server.RegionGauges;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.CompilationMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.util.Map;

/** The metrics of this process, under the names that Prometheus' Java client gives them. Unknown values are absent. */
public final class JvmMetrics {
    private JvmMetrics() {}

    /** Adds memory, collections, threads, compilation, processor time and open files. */
    public static void addTo(Scrape scrape) {
        RegionGauges gauges = scrape.gauges();
        addMemory(gauges, "heap", ManagementFactory.getMemoryMXBean().getHeapMemoryUsage());
        addMemory(gauges, "nonheap", ManagementFactory.getMemoryMXBean().getNonHeapMemoryUsage());
        for (MemoryPoolMXBean pool : ManagementFactory.getMemoryPoolMXBeans()) {
            MemoryUsage usage = pool.getType() == MemoryType.HEAP ? pool.getCollectionUsage() : null;
            if (usage != null) {
                add(gauges, "jvm_memory_pool_collection_used_bytes", Map.of("pool", pool.getName()), usage.getUsed());
            }
        }
        for (BufferPoolMXBean pool : ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class)) {
            add(gauges, "jvm_buffer_pool_used_bytes", Map.of("pool", pool.getName()), pool.getMemoryUsed());
        }
        for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
            if (collector.getCollectionCount() >= 0) {
                scrape.addSummary(
                        "jvm_gc_collection_seconds",
                        Map.of("gc", collector.getName()),
                        collector.getCollectionCount(),
                        collector.getCollectionTime() / 1e3);
            }
        }
        add(
                gauges,
                "jvm_threads_current",
                Map.of(),
                ManagementFactory.getThreadMXBean().getThreadCount());
        CompilationMXBean compiler = ManagementFactory.getCompilationMXBean();
        if (compiler != null && compiler.isCompilationTimeMonitoringSupported()) {
            gauges.add("jvm_compilation_time_seconds_total", Map.of(), compiler.getTotalCompilationTime() / 1e3);
        }
        addProcess(gauges);
    }

    private static void addMemory(RegionGauges gauges, String area, MemoryUsage usage) {
        Map<String, String> labels = Map.of("area", area);
        add(gauges, "jvm_memory_used_bytes", labels, usage.getUsed());
        add(gauges, "jvm_memory_committed_bytes", labels, usage.getCommitted());
        add(gauges, "jvm_memory_max_bytes", labels, usage.getMax());
    }

    private static void addProcess(RegionGauges gauges) {
        gauges.add(
                "process_start_time_seconds",
                Map.of(),
                ManagementFactory.getRuntimeMXBean().getStartTime() / 1e3);
        OperatingSystemMXBean system = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
        long cpuNs = system.getProcessCpuTime();
        if (cpuNs >= 0) {
            gauges.add("process_cpu_seconds_total", Map.of(), cpuNs / 1e9);
        }
        if (system instanceof UnixOperatingSystemMXBean unix) {
            add(gauges, "process_open_fds", Map.of(), unix.getOpenFileDescriptorCount());
            add(gauges, "process_max_fds", Map.of(), unix.getMaxFileDescriptorCount());
        }
    }

    /** The beans return a negative number for what they do not know. */
    private static void add(RegionGauges gauges, String name, Map<String, String> labels, long value) {
        if (value >= 0) {
            gauges.add(name, labels, (double) value);
        }
    }
}
