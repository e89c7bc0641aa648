package dev.steppe.rank.reference;

import dev.steppe.model.job.JobType;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.IntUnaryOperator;

/**
 * A sampling search: visits ready nodes in an order derived from the evaluation until enough of them fit; the best of
 * those wins, the first among equals. A baseline for tests: the search of {@code rank} must find a node that is at
 * least as good.
 *
 * <p>The position in the order is kept from one allocation to the next. Owned by one caller; deterministic for equal
 * calls in equal order.
 */
public final class ReferenceSampler {
    /** No node fits. */
    public static final int NONE = -1;

    /** The score of a node that does not fit or is infeasible. */
    public static final int NO_OPTION = Integer.MIN_VALUE;

    /** Candidates for a group with affinities or spreads, unless its count is higher. */
    static final int PREFERENCES_LIMIT = 100;

    private static final int LIMIT_MIN = 2;
    private static final int SKIPS_MAX = 3;
    private static final int SEED_CHARS = 8;

    private final int[] order;
    private int position;
    private int scoredCount;

    /**
     * A sampler over ready nodes.
     *
     * @param readyNodes their ordinals; the array is taken over and shuffled
     * @param evalId text of the evaluation's id; its last eight characters are the seed
     * @param snapshotIndex log index of the view
     */
    public ReferenceSampler(int[] readyNodes, String evalId, long snapshotIndex) {
        order = readyNodes.clone();
        // The documented formula drops two bits for its own generator; keep them here, or neighbouring indexes would
        // share an order.
        long state = seedOf(evalId) ^ snapshotIndex;
        for (int i = order.length - 1; i > 0; i--) {
            // The MMIX generator of Knuth, The Art of Computer Programming 2, 3.3.4; its high bits are the most random.
            state = state * 6_364_136_223_846_793_005L + 1_442_695_040_888_963_407L;
            int other = (int) Long.remainderUnsigned(state >>> 16, i + 1L);
            int moved = order[i];
            order[i] = order[other];
            order[other] = moved;
        }
    }

    private static long seedOf(String evalId) {
        long seed = 0;
        for (int i = Math.max(0, evalId.length() - SEED_CHARS); i < evalId.length(); i++) {
            seed = seed << 8 | (evalId.charAt(i) & 0xff);
        }
        return seed;
    }

    /**
     * The number of candidates for one allocation: 2 for batch jobs, the binary logarithm of the number of nodes for
     * services, and at least 100 for a group with preferences.
     *
     * @param isChoosy whether the group has affinities or spreads
     * @param count of the group
     */
    public static int limit(JobType type, int nodeCount, boolean isChoosy, int count) {
        if (isChoosy) {
            return Math.max(PREFERENCES_LIMIT, count);
        }
        int logarithm = nodeCount <= 1 ? 0 : Integer.SIZE - Integer.numberOfLeadingZeros(nodeCount - 1);
        return type == JobType.BATCH ? LIMIT_MIN : Math.max(LIMIT_MIN, logarithm);
    }

    /**
     * The best of at most {@code limit} candidates, or {@link #NONE}. The first three that score 0 or less are set
     * aside, and used only if there are too few others.
     *
     * @param scoreOf the score of a node, or {@link #NO_OPTION}
     */
    public int next(int limit, IntUnaryOperator scoreOf) {
        Deque<int[]> skipped = new ArrayDeque<>();
        int best = NONE;
        int bestScore = NO_OPTION;
        int optionCount = 0;
        for (int seen = 0; seen < order.length && optionCount < limit; seen++) {
            int node = order[position];
            position = (position + 1) % order.length;
            int score = scoreOf.applyAsInt(node);
            scoredCount += score == NO_OPTION ? 0 : 1;
            if (score != NO_OPTION && score <= 0 && skipped.size() < SKIPS_MAX) {
                skipped.add(new int[] {node, score});
            } else if (score != NO_OPTION) {
                optionCount++;
                best = score > bestScore ? node : best;
                bestScore = Math.max(score, bestScore);
            }
        }
        while (optionCount < limit && !skipped.isEmpty()) {
            int[] option = skipped.remove();
            optionCount++;
            best = option[1] > bestScore ? option[0] : best;
            bestScore = Math.max(option[1], bestScore);
        }
        return best;
    }

    /** The number of candidates scored so far. */
    int scoredCount() {
        return scoredCount;
    }
}
