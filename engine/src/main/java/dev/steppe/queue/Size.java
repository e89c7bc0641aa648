package dev.steppe.queue;

import dev.steppe.claim.NodeAmounts;
import dev.steppe.model.job.NamedAmounts;

/**
 * What one allocation needs and for how long: the key of the {@link WaiterIndex}.
 *
 * @param amounts the amounts that it needs of its node, without ports
 * @param limits the amounts that it needs of the region's limits
 * @param devices thousandths by the name under which they are requested, as a quota counts them
 * @param runMs {@link #UNLIMITED} for an allocation without {@code MaxRunDuration}
 * @param count how many such allocations the accounts must admit at once: more than 1 only for a gang
 */
record Size(NodeAmounts amounts, NamedAmounts limits, NamedAmounts devices, long runMs, int count) {
    static final long UNLIMITED = Long.MAX_VALUE;

    /** Fits everywhere. */
    static final Size NONE = new Size(NodeAmounts.NONE, NamedAmounts.NONE, 0);

    /** Five scales fit into a long. Sizes that differ by less than 3 % may have the same code. */
    private static final int SCALE_BITS = 12;

    private static final int MANTISSA_BITS = 5;

    /** More than the parts of any allocation, so that gangs have subtrees of their own, by their counts. */
    private static final long GANG_PARTS = 1L << 44;

    /** The size of an allocation that starts by itself, and names no device. */
    Size(NodeAmounts amounts, NamedAmounts limits, long runMs) {
        this(amounts, limits, NamedAmounts.NONE, runMs, 1);
    }

    /** The smaller value in each dimension. */
    Size min(Size other) {
        return new Size(
                amounts.min(other.amounts),
                limits.min(other.limits),
                devices.min(other.devices),
                Math.min(runMs, other.runMs),
                Math.min(count, other.count));
    }

    /** The position on a Z-order curve over logarithmic scales: similar sizes share their leading bits. */
    long zOrder() {
        long parts = amounts.partSum();
        for (int i = 0; i < limits.size(); i++) {
            parts += limits.amountAt(i);
        }
        long[] scales = {
            scale(parts + (count - 1) * GANG_PARTS),
            scale(amounts.cpuMhz()),
            scale(amounts.memoryMb()),
            scale(amounts.diskMb()),
            scale(runMs)
        };
        long code = limits.isEmpty() ? 0 : 1; // One question to an exhausted limit then rules out all that need it.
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
