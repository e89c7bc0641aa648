package dev.steppe.load;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.util.HashMap;
import java.util.Map;

/** Measures what the threads of one role use from its creation on. Owned by one thread. */
final class UsageMeter {
    private static final ThreadMXBean THREADS = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);

    private final CpuMeter.Role role;
    private final int leaderId;
    private final Map<Long, Operations.Usage> atStart;

    UsageMeter(CpuMeter.Role role, int leaderId) {
        this.role = role;
        this.leaderId = leaderId;
        atStart = read();
    }

    /** Without threads that have ended meanwhile. */
    Operations.Usage usage() {
        Operations.Usage sum = Operations.Usage.NONE;
        for (Map.Entry<Long, Operations.Usage> thread : read().entrySet()) {
            sum = sum.plus(thread.getValue().since(atStart.getOrDefault(thread.getKey(), Operations.Usage.NONE)));
        }
        return sum;
    }

    private Map<Long, Operations.Usage> read() {
        Map<Long, Operations.Usage> byThread = new HashMap<>();
        for (ThreadInfo thread : THREADS.getThreadInfo(THREADS.getAllThreadIds())) {
            if (thread != null && CpuMeter.roleOf(thread.getThreadName(), leaderId) == role) {
                long id = thread.getThreadId();
                byThread.put(
                        id, new Operations.Usage(THREADS.getThreadCpuTime(id), THREADS.getThreadAllocatedBytes(id)));
            }
        }
        return byThread;
    }
}
