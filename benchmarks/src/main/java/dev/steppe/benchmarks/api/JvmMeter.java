package dev.steppe.benchmarks.api;

import com.sun.management.ThreadMXBean;
import com.sun.tools.attach.AttachNotSupportedException;
import com.sun.tools.attach.VirtualMachine;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.lang.management.ThreadInfo;
import java.util.SortedMap;
import java.util.TreeMap;
import javax.management.remote.JMXConnector;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;

/** Reads the counters of another JVM on this machine, which therefore may run any build. */
final class JvmMeter implements AutoCloseable {
    private final JMXConnector connector;
    private final ThreadMXBean threads;
    private final MemoryMXBean memory;

    /** What threads have used. */
    record Usage(long processorNs, long allocatedBytes) {
        static final Usage NONE = new Usage(0, 0);

        Usage plus(Usage other) {
            return new Usage(processorNs + other.processorNs, allocatedBytes + other.allocatedBytes);
        }

        Usage since(Usage earlier) {
            return new Usage(processorNs - earlier.processorNs, allocatedBytes - earlier.allocatedBytes);
        }
    }

    @SuppressWarnings("BanJNDI") // The address is that of a process which the benchmark started.
    JvmMeter(long pid) throws IOException {
        connector = JMXConnectorFactory.connect(new JMXServiceURL(managementAddress(pid)));
        threads = bean(ManagementFactory.THREAD_MXBEAN_NAME, ThreadMXBean.class);
        memory = bean(ManagementFactory.MEMORY_MXBEAN_NAME, MemoryMXBean.class);
    }

    private static String managementAddress(long pid) throws IOException {
        try {
            VirtualMachine machine = VirtualMachine.attach(Long.toString(pid));
            try {
                return machine.startLocalManagementAgent();
            } finally {
                machine.detach();
            }
        } catch (AttachNotSupportedException fault) {
            throw new IOException("process " + pid + " is no JVM that can be measured: name a steppe.jar", fault);
        }
    }

    private <T> T bean(String name, Class<T> type) throws IOException {
        return ManagementFactory.newPlatformMXBeanProxy(connector.getMBeanServerConnection(), name, type);
    }

    /** By the name of each Java thread; compiler and collector have none. */
    SortedMap<String, Usage> usageByThread() {
        long[] ids = threads.getAllThreadIds();
        ThreadInfo[] infos = threads.getThreadInfo(ids);
        long[] processorNs = threads.getThreadCpuTime(ids);
        long[] allocatedBytes = threads.getThreadAllocatedBytes(ids);
        SortedMap<String, Usage> usage = new TreeMap<>();
        for (int i = 0; i < ids.length; i++) {
            if (infos[i] != null) {
                usage.merge(infos[i].getThreadName(), new Usage(processorNs[i], allocatedBytes[i]), Usage::plus);
            }
        }
        return usage;
    }

    /** The heap that is in use after a full collection. */
    long liveBytes() {
        memory.gc();
        return memory.getHeapMemoryUsage().getUsed();
    }

    @Override
    public void close() throws IOException {
        connector.close();
    }
}
