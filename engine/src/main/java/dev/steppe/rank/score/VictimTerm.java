package dev.steppe.rank.score;

import java.util.List;

/**
 * The term {@code preemption}: higher for less important victims; see {@code engine/docs/reference/scoring.md}, Terms.
 * Stateless, any thread.
 */
public final class VictimTerm {
    private static final double STEEPNESS = 0.0048; // parameters of the logistic curve
    private static final double MIDDLE = 2_048;

    private VictimTerm() {}

    /**
     * {@code highest + sum / highest} of the priorities, in thousandths. Distinguishes victims for which {@link #of}
     * rounds to the same term.
     *
     * @param priorities of the victims, above 0; at least one
     */
    public static long netPriority(List<Integer> priorities) {
        long highest = 1;
        long sum = 0;
        for (int priority : priorities) {
            highest = Math.max(highest, priority);
            sum += priority;
        }
        return netPriority(highest, sum);
    }

    private static long netPriority(long highest, long sum) {
        return highest * 1_000 + sum * 1_000 / highest;
    }

    /** The term, 0..1,000,000 in millionths; close to 1,000,000 for all valid priorities. */
    public static int of(List<Integer> priorities) {
        return ofNet(netPriority(priorities));
    }

    /** The term, computed from the highest of the priorities and their sum. */
    public static int of(int highest, long sum) {
        return ofNet(netPriority(Math.max(1, highest), sum));
    }

    private static int ofNet(long netPriority) {
        double over = netPriority / 1_000.0 - MIDDLE;
        return (int) StrictMath.rint(Millionths.ONE / (1 + StrictMath.exp(STEEPNESS * over)));
    }
}
