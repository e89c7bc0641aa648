package dev.steppe.load;

import com.sun.management.ThreadMXBean;
import dev.steppe.meter.Usage;
import dev.steppe.server.RegionServer;
import java.lang.management.ManagementFactory;

/** Runs the duty cycles of a server without threads, and adds up those that found work. Owned by one thread. */
final class DutyCycleMeter {
    private static final ThreadMXBean THREADS = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);

    private long cpuNs;
    private long allocatedBytes;

    /** See {@link RegionServer#doWork}. */
    int doWork(RegionServer server) {
        long startBytes = THREADS.getCurrentThreadAllocatedBytes();
        long startNs = THREADS.getCurrentThreadCpuTime();
        int workCount = server.doWork();
        if (workCount > 0) {
            cpuNs += THREADS.getCurrentThreadCpuTime() - startNs;
            allocatedBytes += THREADS.getCurrentThreadAllocatedBytes() - startBytes;
        }
        return workCount;
    }

    Usage usage() {
        return new Usage(cpuNs, allocatedBytes);
    }
}
