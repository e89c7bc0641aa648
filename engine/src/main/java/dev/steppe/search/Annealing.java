package dev.steppe.search;

import static dev.steppe.search.Problem.NO_NODE;

import java.util.Arrays;
import java.util.stream.IntStream;

/**
 * Lowers the cost by simulated annealing over {@link LocalMoves}. Owned by one search.
 *
 * <p>The costs have no known unit, so the temperatures come from a sample of steps: the first is a part of the large
 * gains on offer, the last a part of the smallest changes. A moved item pays a toll in proportion to the temperature.
 * Items therefore stay at home until their gain is among the largest that are left, and small gains do not use up the
 * room and the moves that large ones need.
 *
 * <p>Example: the sample has gains of up to 30 and changes down to 0.01. At first a move must gain about 15 to be kept,
 * which only a move from a crowded node to an empty one does. Swaps that gain 0.1 follow in the last third.
 */
final class Annealing {
    private static final int STAGE_COUNT = 200;
    private static final int SAMPLES_MAX = 2_000;
    /** The first temperature, as a fraction of the 90th percentile of the sampled gains. */
    private static final double HOT = 0.1;
    /** The last temperature, as a fraction of the 5th percentile of the sampled changes. */
    private static final double COLD = 0.05;
    /** The toll of a moved item, as a multiple of the temperature. */
    private static final double TOLL = 5;
    /** The part of the work that goes into chains. */
    private static final double CHAIN_PART = 0.3;
    /** The quantiles of the exponential distribution, which spare each step a logarithm. */
    private static final double[] ALLOWANCES = IntStream.range(0, 1_024)
            .mapToDouble(i -> -StrictMath.log((i + 0.5) / 1_024))
            .toArray();

    private final Arrangement current;
    private final Layout layout;
    private final Candidates candidates;
    private final LocalMoves localMoves;
    private final SearchRandom random;
    private double hot;
    private double cold;
    /** Positive while the chains have had less than their part. */
    private double chainCredit;

    Annealing(Arrangement current, Candidates candidates, LocalMoves localMoves) {
        this.current = current;
        this.candidates = candidates;
        this.localMoves = localMoves;
        layout = current.layout;
        random = current.random;
    }

    /** Cools down {@code roundCount} times, each from the best arrangement, and ends there. */
    void run(long stepCount, int roundCount) {
        long end = layout.stepCount + stepCount;
        calibrate((int) Math.min(SAMPLES_MAX, stepCount / 200 + 1));
        for (int round = 0; round < roundCount; round++) {
            long begin = layout.stepCount;
            long length = (end - begin) / (roundCount - round);
            for (int stage = 1; stage <= STAGE_COUNT; stage++) {
                double temperature = hot * StrictMath.pow(cold / hot, (double) stage / STAGE_COUNT);
                runUntil(begin + length * stage / STAGE_COUNT, temperature, true);
            }
            current.revert();
        }
    }

    /** Takes only steps that gain, and saves the result. */
    void descend(long stepCount) {
        runUntil(layout.stepCount + stepCount, 0, true);
        current.revert();
    }

    /** Takes only steps that gain, without saving the result. */
    void probe(long stepCount) {
        runUntil(layout.stepCount + stepCount, 0, false);
    }

    /** Takes every valid step that adds no fault, whatever it costs, and ends at the best arrangement. */
    void wander(long stepCount) {
        for (long end = layout.stepCount + stepCount; layout.stepCount < end; ) {
            if (step(candidates.anyItem(), random.below(4) == 0, Double.POSITIVE_INFINITY)
                    && current.beatsSaved(current.tolerance())) {
                current.save();
            }
        }
        current.revert();
    }

    private void calibrate(int sampleCount) {
        double[] changes = new double[sampleCount];
        int count = 0;
        for (int i = 0; i < 10 * sampleCount && count < sampleCount; i++) {
            double change = sample();
            if (Math.abs(change) > current.tolerance()) {
                changes[count++] = change;
            }
        }
        double[] sizes =
                Arrays.stream(changes, 0, count).map(Math::abs).sorted().toArray();
        double[] gains = Arrays.stream(changes, 0, count)
                .filter(change -> change < 0)
                .map(Math::abs)
                .sorted()
                .toArray();
        double meanMoveCost = current.surcharge
                + Arrays.stream(layout.variables)
                        .mapToDouble(item -> current.problem.moveCosts[item])
                        .average()
                        .orElse(0);
        double small = count > 0 ? sizes[count / 20] : meanMoveCost > 0 ? meanMoveCost : 1;
        cold = COLD * (meanMoveCost > 0 ? Math.min(small, meanMoveCost) : small);
        hot = Math.max(small, gains.length == 0 ? 0 : HOT * gains[gains.length * 9 / 10]);
    }

    /** The change of the cost by a random shift or swap; NaN if that is invalid, or has to do with a price. */
    private double sample() {
        int item = candidates.item();
        int to = layout.nodeOf[item] == NO_NODE ? NO_NODE : candidates.targetFor(item);
        if (to == NO_NODE || isUnpaid(to)) {
            return Double.NaN;
        }
        int from = layout.nodeOf[item];
        int other = layout.fits(item, to) || layout.counts[to] == 0 ? -1 : candidates.itemOn(to);
        if (Double.isNaN(other < 0 ? localMoves.shiftChange(item, to) : localMoves.swapChange(item, other))) {
            return Double.NaN;
        }
        double before = current.cost();
        current.move(item, to);
        if (other >= 0) {
            current.move(other, from);
        }
        double change = isUnpaid(from) ? Double.NaN : current.cost() - before;
        current.rollBack(0);
        return change;
    }

    private boolean isUnpaid(int node) {
        return layout.counts[node] == 0 && current.problem.prices[node] > 0;
    }

    private void runUntil(long endStep, double temperature, boolean saves) {
        localMoves.toll = TOLL * temperature;
        while (layout.stepCount < endStep) {
            long before = layout.stepCount;
            boolean isChain = chainCredit > 0;
            if (step(candidates.item(), isChain, temperature) && saves && current.beatsSaved(current.tolerance())) {
                current.save();
            }
            chainCredit += (CHAIN_PART - (isChain ? 1 : 0)) * (layout.stepCount - before);
        }
        localMoves.toll = 0;
    }

    private boolean step(int item, boolean isChain, double temperature) {
        layout.stepCount += 2;
        int to = layout.nodeOf[item] == NO_NODE ? NO_NODE : candidates.targetFor(item);
        if (to == NO_NODE) {
            if (current.problem.isOrdered && layout.moved.contains(item)) {
                localMoves.reorder(item);
            }
            return false;
        }
        // Emptying a node again takes many steps in a row, so none is put to use on speculation.
        double heat = isUnpaid(to) ? 0 : temperature * ALLOWANCES[random.below(ALLOWANCES.length)];
        double allowance = heat - current.tolerance();
        if (isChain) {
            return localMoves.chain(item, to, allowance);
        } else if (layout.counts[to] == 0 || (layout.fits(item, to) && random.below(2) == 0)) {
            return localMoves.shift(item, to, allowance);
        }
        return localMoves.swap(item, partnerOn(to, item), allowance);
    }

    /** The item closest in size among a few random items of the node. */
    private int partnerOn(int node, int item) {
        double[] sizes = layout.sizes;
        int best = candidates.itemOn(node);
        for (int i = random.below(3); i > 0; i--) {
            int other = candidates.itemOn(node);
            best = Math.abs(sizes[other] - sizes[item]) < Math.abs(sizes[best] - sizes[item]) ? other : best;
        }
        return best;
    }
}
