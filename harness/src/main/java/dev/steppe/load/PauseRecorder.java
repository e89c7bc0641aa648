package dev.steppe.load;

import com.sun.management.GarbageCollectionNotificationInfo;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.util.concurrent.atomic.AtomicLong;
import javax.management.ListenerNotFoundException;
import javax.management.NotificationEmitter;
import javax.management.NotificationListener;
import javax.management.openmbean.CompositeData;

/** Records the pauses for garbage collection of this process since its creation. Thread-safe. */
final class PauseRecorder implements AutoCloseable {
    private final AtomicLong maxPauseMs = new AtomicLong();
    private final AtomicLong newMaxPauseMs = new AtomicLong();
    private final AtomicLong pauseCount = new AtomicLong();
    private final AtomicLong pausedMs = new AtomicLong();
    private final NotificationListener listener = (notification, _) -> {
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

    PauseRecorder() {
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
            throw new IllegalStateException("a listener of this recorder went by itself", gone);
        }
    }
}
