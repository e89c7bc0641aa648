package dev.steppe.rank.score;

import java.math.BigInteger;

/** {@link FitScore} for nodes of one capacity: the same results without divisions, for repeated use. Immutable. */
public final class CapacityScore {
    /** The score for a node without capacity. */
    public static final CapacityScore OF_NOTHING = new CapacityScore(0, 0);

    private final Part cpu;
    private final Part memory;

    /** The score for nodes with this much CPU, MHz, and memory, MiB. */
    public CapacityScore(int capacityCpuMhz, int capacityMemoryMb) {
        cpu = new Part(capacityCpuMhz);
        memory = new Part(capacityMemoryMb);
    }

    /** Whether it is for nodes of this capacity. */
    public boolean isOf(int capacityCpuMhz, int capacityMemoryMb) {
        return cpu.capacity == capacityCpuMhz && memory.capacity == capacityMemoryMb;
    }

    /** The result of {@link FitScore#of} if these amounts are left over. */
    public int of(int leftCpuMhz, int leftMemoryMb) {
        return FitScore.ofPowers(cpu.powerOfTen(leftCpuMhz), memory.powerOfTen(leftMemoryMb));
    }

    /**
     * Divides by one capacity d of b bits by multiplying with {@code 2^(POSITION_BITS + 2b) / d}, rounded up. Rounding
     * adds less than {@code 1 / 2^b} to a quotient, which is less than {@code 1 / d}: too little to reach the next
     * integer.
     */
    private static final class Part {
        private final int capacity;
        private final int shift;
        private final long inverse;

        Part(int capacity) {
            this.capacity = capacity;
            int bits = Integer.SIZE - Integer.numberOfLeadingZeros(Math.max(1, capacity));
            shift = Long.SIZE - 2 * bits;
            inverse = capacity <= 0 ? 0 : inverse(capacity, FitScore.POSITION_BITS + 2 * bits);
        }

        /** {@code 2^exponent / divisor}, rounded up. */
        private static long inverse(int divisor, int exponent) {
            return BigInteger.ONE
                    .shiftLeft(exponent)
                    .add(BigInteger.valueOf(divisor - 1L))
                    .divide(BigInteger.valueOf(divisor))
                    .longValueExact();
        }

        long powerOfTen(int left) {
            return left > 0 && left <= capacity
                    ? FitScore.powerAt(Math.multiplyHigh((long) left << shift, inverse))
                    : FitScore.powerOfTen(left, capacity);
        }
    }
}
