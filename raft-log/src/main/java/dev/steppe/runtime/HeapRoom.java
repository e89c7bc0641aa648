package dev.steppe.runtime;

import java.lang.ref.WeakReference;
import org.jspecify.annotations.Nullable;

/**
 * Lets a computation whose memory grows with its input give up before it fills the heap. Any thread.
 *
 * <p>The computation calls {@link #require} with the least memory that its next stage needs, so nothing that fits is
 * refused. No such bound foresees everything, so its caller also asks {@link #isLacking} about whatever it throws, and
 * then refuses with the {@link #advice}.
 */
public final class HeapRoom {
    /** The heap size divided by this number must stay free; with less, a JVM does little but collect garbage. */
    private static final int RESERVE_DIVISOR = 40;
    /** The advice is rounded up to a multiple of this. */
    private static final long STEP_MIB = 64;

    private static final int MIB_BITS = 20;

    private HeapRoom() {}

    /** The heap has no room for the next stage. */
    public static final class Lacking extends RuntimeException {
        private static final long serialVersionUID = 1;

        private Lacking(long bytes) {
            super("the heap has no room for " + bytes + " more bytes");
        }
    }

    /** Throws {@link Lacking} unless the heap {@link #has} so many more bytes. */
    public static void require(long bytes) {
        if (!has(bytes)) {
            throw new Lacking(bytes);
        }
    }

    /** False only if so many more bytes cannot fit. Collects garbage if they seem not to, and is cheap otherwise. */
    public static boolean has(long bytes) {
        long maxBytes = Runtime.getRuntime().maxMemory();
        long usableBytes = maxBytes - maxBytes / RESERVE_DIVISOR;
        return bytes <= usableBytes
                && (usedBytes() + bytes <= usableBytes || !collect() || usedBytes() + bytes <= usableBytes);
    }

    private static long usedBytes() {
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }

    /**
     * Requests a garbage collection. Returns false if the JVM has ignored the request, so that garbage still counts as
     * used.
     */
    private static boolean collect() {
        WeakReference<Object> garbage = new WeakReference<>(new Object());
        System.gc();
        return garbage.refersTo(null);
    }

    /** Whether the fault or one of its causes is a lack of memory. */
    public static boolean isLacking(@Nullable Throwable fault) {
        for (Throwable cause = fault; cause != null; cause = cause.getCause()) {
            if (cause instanceof Lacking || cause instanceof OutOfMemoryError) {
                return true;
            }
        }
        return false;
    }

    /**
     * The end of a refusal, such as {@code does not fit the heap of 123 MiB: give Java -Xmx640m}. The named heap holds
     * what is in use now and {@code ampleBytes} more, and is at least twice as large as the present heap.
     */
    public static String advice(long ampleBytes) {
        long maxMib = Runtime.getRuntime().maxMemory() >> MIB_BITS;
        long keptBytes = collect() ? usedBytes() : 0;
        long mib = Math.max(2 * maxMib, (keptBytes + ampleBytes) >> MIB_BITS);
        return "does not fit the heap of " + maxMib + " MiB: give Java -Xmx" + (mib / STEP_MIB + 1) * STEP_MIB + "m";
    }
}
