package dev.steppe.bench.raft;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/**
 * Measures the CPU time of this process and of the whole machine, and the bytes allocated by this process, since its
 * creation. The machine's time is from {@code /proc/stat}: user, nice, system, interrupts and stolen time, in ticks of
 * 10 ms. Without that file the machine counts as idle.
 */
final class ProcessorMeter {
    private static final Path STAT = Path.of("/proc/stat");
    private static final long TICK_NS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final int[] BUSY_COLUMNS = {1, 2, 3, 6, 7, 8};
    private static final OperatingSystemMXBean SYSTEM =
            (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();

    private final long startNs = System.nanoTime();
    private final long startOwnNs = SYSTEM.getProcessCpuTime();
    private final long startMachineNs = machineNs();
    private final long startAllocatedBytes = AllocationMeter.allBytes();

    private ProcessorMeter() {}

    static ProcessorMeter start() {
        return new ProcessorMeter();
    }

    /** CPU time of all threads of this process in nanoseconds. */
    long ownNs() {
        return SYSTEM.getProcessCpuTime() - startOwnNs;
    }

    /** Heap bytes allocated by all live threads of this process. */
    long allocatedBytes() {
        return AllocationMeter.allBytes() - startAllocatedBytes;
    }

    /** The share of the machine's CPU that other processes used, 0 to 1. */
    double foreignShare() {
        double capacityNs = (double) (System.nanoTime() - startNs) * SYSTEM.getAvailableProcessors();
        double foreignNs = machineNs() - startMachineNs - ownNs();
        return Math.min(1, Math.max(0, foreignNs / capacityNs));
    }

    private static long machineNs() {
        if (!Files.isReadable(STAT)) {
            return 0;
        }
        try {
            // "cpu  user nice system idle iowait irq softirq steal …"
            String[] columns = Files.readString(STAT, StandardCharsets.US_ASCII)
                    .lines()
                    .findFirst()
                    .orElse("")
                    .split(" +", -1);
            long ticks = 0;
            for (int column : BUSY_COLUMNS) {
                ticks += Long.parseLong(columns[column]);
            }
            return ticks * TICK_NS;
        } catch (IOException fault) {
            throw new UncheckedIOException(fault);
        }
    }
}
