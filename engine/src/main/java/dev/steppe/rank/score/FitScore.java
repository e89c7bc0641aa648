package dev.steppe.rank.score;

/**
 * The bin-pack score in millionths: {@code (20 - (10^freeCpu + 10^freeMemory)) / 18}, where both are the parts of the
 * capacity left over; see {@code engine/docs/reference/scoring.md}, Algorithms. 0 = an empty node, 1,000,000 = a full
 * one. Stateless, any thread.
 *
 * <p>Powers are interpolated linearly from a table of 4,097 values, built with {@code StrictMath}: identical on every
 * machine, and within one millionth of the formula.
 */
public final class FitScore {
    /** The score of a full node. */
    public static final int MAX = 1_000_000;

    private static final int TABLE_BITS = 12;
    private static final int LINE_BITS = 16;

    /** Fractional bits of a part of the capacity. */
    static final int POSITION_BITS = TABLE_BITS + LINE_BITS;

    private static final long ONE = 1_000_000_000L;
    private static final long[] POWERS = powersOfTen();

    private FitScore() {}

    /**
     * The score of a node with this capacity once the request is placed. What is left over is at most the capacity, and
     * negative if more is held than there is; a dimension without capacity counts as full. The policy {@code spread},
     * which prefers empty nodes, uses {@link #MAX} minus this score.
     */
    public static int of(int leftCpuMhz, int capacityCpuMhz, int leftMemoryMb, int capacityMemoryMb) {
        return ofPowers(powerOfTen(leftCpuMhz, capacityCpuMhz), powerOfTen(leftMemoryMb, capacityMemoryMb));
    }

    /** What one more dimension adds to the sum for {@link #ofDimensions}; {@code left} below 0 counts as 0. */
    public static long termOf(long left, long capacity) {
        return capacity <= 0 || left <= 0 ? ONE : powerAt((long) ((double) left / capacity * (1L << POSITION_BITS)));
    }

    /** The score over CPU and memory, which have the score {@code ofBoth}, and {@code count} further dimensions. */
    public static int ofDimensions(int ofBoth, int count, long termSum) {
        return (int) ((2L * ofBoth + (10 * ONE * count - termSum) / 9_000) / (2 + count));
    }

    /** The score from the results of {@link #powerOfTen} for CPU and memory. */
    public static int ofPowers(long ofCpu, long ofMemory) {
        long sum = ofCpu + ofMemory;
        // In units of ONE / 1,000,000 = 1,000 a millionth of the score, times the 18 of the formula; rounded.
        long score = (20 * ONE - sum + 9_000) / 18_000;
        return (int) Math.max(0, Math.min(MAX, score));
    }

    /** {@code 10^(left / capacity)} in units of 1 / {@link #ONE}. */
    public static long powerOfTen(int left, int capacity) {
        if (capacity <= 0 || left <= 0) {
            return capacity <= 0 || left == 0 ? ONE : overdrawn(left, capacity);
        }
        return powerAt(((long) left << POSITION_BITS) / capacity);
    }

    /** {@code 10^(position / 2^POSITION_BITS)} in the same units; {@code position} is 0 and up. */
    static long powerAt(long position) {
        int entry = (int) (position >>> LINE_BITS);
        long along = position & ((1 << LINE_BITS) - 1);
        if (entry >= 1 << TABLE_BITS) {
            return POWERS[1 << TABLE_BITS];
        }
        return POWERS[entry] + (((POWERS[entry + 1] - POWERS[entry]) * along) >> LINE_BITS);
    }

    /** {@link #powerOfTen} for a negative {@code left}: {@code 1 / 10^(-left / capacity)}. */
    private static long overdrawn(int left, int capacity) {
        long over = -(long) left;
        long power = ONE * ONE / powerOfTen((int) (over % capacity), capacity);
        for (long whole = over / capacity; whole > 0 && power > 0; whole--) {
            power /= 10;
        }
        return power;
    }

    private static long[] powersOfTen() {
        int steps = 1 << TABLE_BITS;
        long[] powers = new long[steps + 1];
        for (int i = 0; i <= steps; i++) {
            powers[i] = (long) StrictMath.rint(StrictMath.pow(10, (double) i / steps) * ONE);
        }
        return powers;
    }
}
