package dev.steppe.load;

import com.sun.management.GarbageCollectionNotificationInfo;
import com.sun.management.OperatingSystemMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.util.concurrent.atomic.AtomicLong;
import javax.management.ListenerNotFoundException;
import javax.management.NotificationEmitter;
import javax.management.NotificationListener;
import javax.management.openmbean.CompositeData;

/** Measures CPU time, heap usage and the longest garbage collection pause of this process since its creation. */
final class ProcessMeter implements AutoCloseable {
    private static final double NS_PER_SECOND = 1e9;

    private final AtomicLong maxPauseMs = new AtomicLong();
    private final AtomicLong newMaxPauseMs = new AtomicLong();
    private final AtomicLong pauseCount = new AtomicLong();
    private final AtomicLong pausedMs = new AtomicLong();
    private final NotificationListener listener = (notification, unused) -> {
        if (notification.getUserData() instanceof CompositeData data
                && notification.getType().equals(GarbageCollectionNotificationInfo.GARBAGE_COLLECTION_NOTIFICATION)) {
            GarbageCollectionNotificationInfo info = GarbageCollectionNotificationInfo.from(data);
            long pauseMs = info.getGcInfo().getDuration();
            maxPauseMs.accumulateAndGet(pauseMs, Math::max);
            newMaxPauseMs.accumulateAndGet(pauseMs, Math::max);
            pauseCount.incrementAndGet();
            pausedMs.addAndGet(pauseMs);
        }
    };
    private final long startCpuNs = cpuNs();
    private final long startClientCpuNs = clientCpuNs();

    ProcessMeter() {
        for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
            // Concurrent phases are not pauses.
            if (!isConcurrent(collector) && collector instanceof NotificationEmitter emitter) {
                emitter.addNotificationListener(listener, null, null);
            }
        }
    }

    private static boolean isConcurrent(GarbageCollectorMXBean collector) {
        return collector.getName().contains("Concurrent") || collector.getName().contains("Cycles");
    }

    private static long cpuNs() {
        return ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system
                ? system.getProcessCpuTime()
                : 0;
    }

    /** CPU time of all threads. */
    double cpuSeconds() {
        return (cpuNs() - startCpuNs) / NS_PER_SECOND;
    }

    /** Whether the thread works for the simulated clients, or for whoever submits the jobs. */
    static boolean isClient(String thread) {
        return thread.startsWith("steppe-client") || thread.startsWith("HttpClient-");
    }

    /** CPU time of the threads of {@linkplain #isClient clients}. */
    double clientCpuSeconds() {
        return (clientCpuNs() - startClientCpuNs) / NS_PER_SECOND;
    }

    private static long clientCpuNs() {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        long sumNs = 0;
        for (ThreadInfo thread : threads.getThreadInfo(threads.getAllThreadIds())) {
            if (thread != null && isClient(thread.getThreadName())) {
                sumNs += Math.max(0, threads.getThreadCpuTime(thread.getThreadId()));
            }
        }
        return sumNs;
    }

    /** The longest pause; 0 if there was none. */
    long maxPauseMs() {
        return maxPauseMs.get();
    }

    /** The longest pause since the last call; 0 if there was none. */
    long takeMaxPauseMs() {
        return newMaxPauseMs.getAndSet(0);
    }

    LoadReport.Pauses pauses() {
        return new LoadReport.Pauses(pauseCount.get(), pausedMs.get(), maxPauseMs.get());
    }

    /** Current usage, including garbage. */
    long heapUsedMb() {
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed() >> 20;
    }

    @Override
    public void close() {
        for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
            if (!isConcurrent(collector) && collector instanceof NotificationEmitter emitter) {
                remove(emitter);
            }
        }
    }

    private void remove(NotificationEmitter emitter) {
        try {
            emitter.removeNotificationListener(listener);
        } catch (ListenerNotFoundException gone) {
            throw new IllegalStateException("a listener of this meter went by itself", gone);
        }
    }
}
