package dev.steppe.gate;

import dev.steppe.gate.RatioInterval.Pair;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;

/** The measurements of one metric in the rounds of a gate, and what follows from them. Owned by one thread. */
final class MetricSeries {
    private static final double LEVEL = 0.95;
    /** A gate that could miss a change of this size, or of twice the threshold, has nothing to say. */
    private static final double MUST_SEE = 0.1;

    private final MetricName name;
    private final String unit;
    private final boolean isHigherBetter;
    private final double threshold;
    private final List<Pair> first = new ArrayList<>();
    private final List<Pair> second = new ArrayList<>();

    MetricSeries(MetricName name, String unit, GateConfig config) {
        this.name = name;
        this.unit = unit;
        isHigherBetter = config.isHigherBetter(name, unit);
        threshold = config.threshold(name, unit);
    }

    void add(int round, Pair pair) {
        (round == 1 ? first : second).add(pair);
    }

    /** Whether this round tells if the metric became worse; {@code suspectCount} as for {@link #isConfirmed}. */
    boolean isClear(int round, int suspectCount) {
        return round == 1
                ? isWorse(first, LEVEL) || !mayHideRegression(first)
                : isConfirmed(suspectCount) || !mayHideRegression(second);
    }

    /** Whether the metric became worse in the first round by more than its threshold, and not by chance. */
    boolean isSuspect() {
        return isWorse(first, LEVEL);
    }

    /**
     * Whether the second round alone says the same. Each of {@code suspectCount} suspects has a share of the error that
     * is allowed, so that a gate with many metrics does not fail more often by chance.
     */
    boolean isConfirmed(int suspectCount) {
        return isWorse(second, 1 - (1 - LEVEL) / suspectCount);
    }

    private boolean isWorse(List<Pair> pairs, double level) {
        if (pairs.size() < 2) {
            return false;
        }
        RatioInterval worse = worsening(pairs, level);
        return worse.low() > 1 && worse.ratio() > 1 + threshold;
    }

    private boolean mayHideRegression(List<Pair> pairs) {
        return pairs.size() < 2 || worsening(pairs, LEVEL).high() > 1 + Math.max(MUST_SEE, 2 * threshold);
    }

    private RatioInterval worsening(List<Pair> pairs, double level) {
        RatioInterval interval = RatioInterval.of(pairs, level);
        return isHigherBetter ? interval.inverse() : interval;
    }

    /**
     * The metric with the verdict that both rounds lead to; needs two pairs.
     *
     * @param isLoaded whether the machine was too busy for any verdict but {@link Verdict#PASS}
     * @param isCutShort whether the rounds are incomplete
     */
    GateReport.Metric metric(int suspectCount, boolean isLoaded, boolean isCutShort) {
        List<Pair> all = new ArrayList<>(first);
        all.addAll(second);
        return new GateReport.Metric(
                name,
                unit,
                isHigherBetter,
                median(all, pair -> pair.base().value()),
                median(all, pair -> pair.head().value()),
                RatioInterval.of(all, LEVEL),
                threshold,
                verdict(all, suspectCount, isLoaded, isCutShort),
                all.size());
    }

    private Verdict verdict(List<Pair> all, int suspectCount, boolean isLoaded, boolean isCutShort) {
        if (isSuspect() && isConfirmed(suspectCount) && !isLoaded) {
            return Verdict.REGRESSION;
        }
        return (isSuspect() && isCutShort) || mayHideRegression(all) ? Verdict.UNCLEAR : Verdict.PASS;
    }

    boolean hasInterval() {
        return first.size() + second.size() >= 2;
    }

    private static double median(List<Pair> pairs, ToDoubleFunction<Pair> side) {
        return JmhResults.quantile(pairs.stream().map(side::applyAsDouble).toList(), 0.5);
    }
}
