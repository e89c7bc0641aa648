package dev.steppe.rank;

/**
 * Maps free amounts to steps of a capacity: step {@code s} begins at {@code s² / 4096} of the capacity. Steps are fine
 * where little is free, as small differences matter most there, and coarse on nearly empty nodes. Stateless, any
 * thread.
 */
final class CapacityScale {
    /** Number of steps; the last step begins just below an empty node. */
    static final int STEPS = 64;

    private static final int PARTS = STEPS * STEPS;
    private static final byte[] STEP_OF = new byte[PARTS + 1];

    // Summands of the bin-pack score, 10^(part of the capacity): at the start of each step, and for each 4,096th.
    private static final double[] POWER_OF_STEP = new double[STEPS + 1];
    private static final double[] POWER_OF_PART = new double[PARTS + 1];

    static {
        for (int part = 0; part <= PARTS; part++) {
            STEP_OF[part] = (byte) Math.min(STEPS - 1, (int) StrictMath.sqrt(part));
            POWER_OF_PART[part] = StrictMath.pow(10, (double) part / PARTS);
        }
        for (int step = 0; step <= STEPS; step++) {
            POWER_OF_STEP[step] = POWER_OF_PART[step * step];
        }
    }

    private CapacityScale() {}

    /** The step of {@code amount}, 0..63; monotonic in the amount. */
    static int stepOf(int amount, int capacity) {
        return STEP_OF[partOf(amount, capacity)];
    }

    /**
     * {@code 10^x} at the start of a step, where x is the part of the capacity; {@link #STEPS} = the whole capacity.
     */
    static double power(int step) {
        return POWER_OF_STEP[step];
    }

    /** The factor by which {@link #power} falls when {@code requested} is taken from a free amount. */
    static double shrink(int requested, int capacity) {
        return 1 / POWER_OF_PART[partOf(requested, capacity)];
    }

    private static int partOf(int amount, int capacity) {
        if (amount <= 0 || capacity <= 0) {
            return 0;
        }
        return amount >= capacity ? PARTS : (int) ((long) amount * PARTS / capacity);
    }
}
