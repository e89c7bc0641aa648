package dev.steppe.transport.tcp;

import dev.steppe.base.Internal;
import io.netty.util.concurrent.FastThreadLocal;
import io.netty.util.internal.PlatformDependent;

/** Keeps Netty from leaving objects in the JVM that would retain its class loader. Any thread. */
@Internal
public final class NettyTraces {
    private static final String JFR_PROPERTY = "io.netty.jfr.enabled";
    /**
     * The monitor that all copies of this class share. It belongs to the platform, so every class loader sees the same
     * object.
     */
    private static final Object ALL_COPIES = System.class;

    private NettyTraces() {}

    /**
     * Turns off Netty's flight recorder events where they would retain its class loader. Netty's allocators give the
     * flight recorder a listener that cannot be removed. So a Netty that can be unloaded starts without its own
     * recorded events, unless the user has decided. No effect once Netty is in use.
     */
    static void prepare() {
        if (FastThreadLocal.class.getClassLoader() == ClassLoader.getSystemClassLoader()) {
            return;
        }
        synchronized (ALL_COPIES) {
            if (System.getProperty(JFR_PROPERTY) == null) {
                System.setProperty(JFR_PROPERTY, "false");
                try {
                    var _ = PlatformDependent.isWindows(); // Initializes the class, which reads the property.
                } finally {
                    System.clearProperty(JFR_PROPERTY);
                }
            }
        }
    }

    /**
     * A task for the calling thread that removes the thread-local values that Netty creates from now on. It does
     * nothing for a thread that uses Netty already.
     */
    public static Runnable cleanerOfThread() {
        prepare();
        return FastThreadLocal.size() == 0 ? FastThreadLocal::removeAll : () -> {};
    }
}
