package dev.steppe.rank;

import dev.steppe.model.job.Resources;

/**
 * The loss caused by preempting allocations, as one number; greater is worse. Ordered by the highest priority among
 * them, then by their number, then by the amount of resources that they hold. Stateless, any thread.
 */
public final class PreemptionLoss {
    /** Greater than any loss: preemption does not help, or is not needed. */
    public static final long IMPOSSIBLE = Long.MAX_VALUE;

    private static final int AMOUNT_BITS = 36;
    private static final int COUNT_BITS = 12;
    private static final long AMOUNT_MAX = (1L << AMOUNT_BITS) - 1;
    private static final int COUNT_MAX = (1 << COUNT_BITS) - 1;

    /** The size of a thousandth of a device. A device thus outweighs the CPU and memory that usually come with it. */
    private static final long DEVICE_THOUSANDTH = 256;

    private static final long MINUTE_MS = 60_000;

    /** From an age in minutes that has so many bits, the {@link #STEP_BITS} after the highest bit count too. */
    private static final int FINE_FROM_BITS = 7;

    private static final int STEP_BITS = 3;

    private PreemptionLoss() {}

    /** The size of an allocation: MHz of CPU plus MiB of memory, of which machines have about as many, plus devices. */
    public static long amountOf(Resources resources, long deviceThousandths) {
        return (long) resources.cpuMhz() + resources.memoryMb() + deviceThousandths * DEVICE_THOUSANDTH;
    }

    /**
     * The loss of these allocations. Counts above 4,095 are equal.
     *
     * @param highestPriority among them, 0 to 32,767
     * @param amount resources that they hold, by {@link #amountOf}; amounts from 2^36 on are equal
     */
    public static long of(int highestPriority, int count, long amount) {
        return ((long) highestPriority << (COUNT_BITS + AMOUNT_BITS))
                | ((long) Math.min(COUNT_MAX, count) << AMOUNT_BITS)
                | Math.min(AMOUNT_MAX, amount);
    }

    /**
     * How much work is lost with victims whose oldest was placed at {@code sinceMs}; it decides among equal losses. The
     * result is 0 below a minute, and grows by 1 whenever the time doubles: 50 minutes give 6, and 70 minutes 7. From
     * 64 minutes on each doubling has eight steps, so that equal victims differ by at most an eighth of their work.
     * With exact times, all planners would choose the same victim, and the score of a node would never count.
     */
    public static int lostWorkClass(long sinceMs, long nowMs) {
        long minutes = Math.max(0, nowMs - sinceMs) / MINUTE_MS;
        int bitCount = Long.SIZE - Long.numberOfLeadingZeros(minutes);
        if (bitCount < FINE_FROM_BITS) {
            return bitCount;
        }
        int step = (int) (minutes >>> (bitCount - 1 - STEP_BITS)) - (1 << STEP_BITS);
        return FINE_FROM_BITS + ((bitCount - FINE_FROM_BITS) << STEP_BITS) + step;
    }

    /** The highest priority of the preempted allocations. */
    static int highestPriority(long loss) {
        return (int) (loss >>> (COUNT_BITS + AMOUNT_BITS));
    }

    /** The resources that the preempted allocations hold. */
    static long amount(long loss) {
        return loss & AMOUNT_MAX;
    }

    /** The number of preempted allocations. */
    static int count(long loss) {
        return (int) (loss >>> AMOUNT_BITS) & COUNT_MAX;
    }
}
