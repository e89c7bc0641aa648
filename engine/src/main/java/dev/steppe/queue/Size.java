package dev.steppe.queue;

import dev.steppe.model.job.Resources;
import dev.steppe.state.StateView;

/**
 * The amounts of one allocation and how long it may run, or the most that a node has room for.
 *
 * @param runMs {@link #UNLIMITED} for an allocation without {@code MaxRunDuration}
 */
record Size(int cpuMhz, int memoryMb, int diskMb, long runMs) {
    static final long UNLIMITED = Long.MAX_VALUE;

    private static final int MANTISSA_BITS = 10;
    private static final int SCALE_BITS = 16;

    static Size of(Resources resources, long runMs) {
        return new Size(resources.cpuMhz(), resources.memoryMb(), resources.diskMb(), runMs);
    }

    boolean covers(Size other) {
        return cpuMhz >= other.cpuMhz && memoryMb >= other.memoryMb && diskMb >= other.diskMb && runMs >= other.runMs;
    }

    /** How many allocations of this size fit into the free amounts of the node. */
    int slotsOn(int ordinal, StateView view) {
        int count = Math.min(slots(view.freeCpuMhz(ordinal), cpuMhz), slots(view.freeMemoryMb(ordinal), memoryMb));
        return count == 0 ? 0 : Math.min(count, slots(view.freeDiskMb(ordinal), diskMb));
    }

    private static int slots(int free, int amount) {
        return free < amount ? 0 : amount == 0 ? Integer.MAX_VALUE : free / amount;
    }

    /** The smaller value in each dimension. */
    Size min(Size other) {
        return new Size(
                Math.min(cpuMhz, other.cpuMhz),
                Math.min(memoryMb, other.memoryMb),
                Math.min(diskMb, other.diskMb),
                Math.min(runMs, other.runMs));
    }

    /** The position on a Z-order curve over logarithmic scales: similar sizes share their leading bits. */
    long zOrder() {
        long[] scales = {scale(cpuMhz), scale(memoryMb), scale(diskMb), scale(runMs)};
        long code = 0;
        for (int bit = SCALE_BITS - 1; bit >= 0; bit--) {
            for (long scale : scales) {
                code = code << 1 | (scale >>> bit & 1);
            }
        }
        return code;
    }

    /** The length of {@code value} in bits, followed by the bits after its highest one. */
    private static long scale(long value) {
        int zeroCount = Long.numberOfLeadingZeros(value);
        long mantissa = value << zeroCount << 1 >>> (Long.SIZE - MANTISSA_BITS);
        return (long) (Long.SIZE - zeroCount) << MANTISSA_BITS | mantissa;
    }
}
