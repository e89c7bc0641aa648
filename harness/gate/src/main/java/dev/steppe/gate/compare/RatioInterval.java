package dev.steppe.gate.compare;

import java.util.List;

/**
 * How many times as large a metric is in the head build as in the base build, with a confidence interval.
 *
 * @param ratio the geometric mean over the pairs; infinite if the metric was 0 before
 * @param low lower end of the interval
 * @param high upper end of the interval; equal to {@code low} if all pairs agree exactly
 */
public record RatioInterval(double ratio, double low, double high) {
    private static final RatioInterval EQUAL = exactly(1);

    /** The values of one metric in two forks that ran one after the other; disturbed on a busy machine. */
    record Pair(Reading base, Reading head, boolean isDisturbed) {
        Pair(Reading base, Reading head) {
            this(base, head, false);
        }

        double offset() {
            return (base.offset() + head.offset()) / 2;
        }
    }

    /** The interval that contains the true ratio with the probability {@code level}; a point for one pair. */
    static RatioInterval of(List<Pair> pairs, double level) {
        if (pairs.stream().allMatch(pair -> pair.base().value() == pair.head().value())) {
            return EQUAL;
        }
        return hasLogarithms(pairs) ? ofLogarithms(pairs, level) : ofDifferences(pairs, level);
    }

    static RatioInterval exactly(double ratio) {
        return new RatioInterval(ratio, ratio, ratio);
    }

    static boolean hasLogarithms(List<Pair> pairs) {
        return pairs.stream()
                .allMatch(pair -> pair.base().value() + pair.base().offset() > 0
                        && pair.head().value() + pair.head().offset() > 0);
    }

    private static RatioInterval ofLogarithms(List<Pair> pairs, double level) {
        double[] logs = pairs.stream()
                .mapToDouble(pair -> Math.log(
                        (pair.head().value() + pair.offset()) / (pair.base().value() + pair.offset())))
                .toArray();
        double mean = mean(logs);
        double error = error(logs, level);
        return new RatioInterval(Math.exp(mean), Math.exp(mean - error), Math.exp(mean + error));
    }

    /** Some values are 0 and have no logarithm. */
    private static RatioInterval ofDifferences(List<Pair> pairs, double level) {
        double base = pairs.stream()
                .mapToDouble(pair -> pair.base().value())
                .average()
                .orElseThrow();
        boolean isAlwaysMore = pairs.stream().allMatch(pair -> pair.head().value() > 0);
        if (base == 0 && isAlwaysMore) {
            return exactly(Double.POSITIVE_INFINITY);
        }
        double head = pairs.stream()
                .mapToDouble(pair -> pair.head().value())
                .average()
                .orElseThrow();
        double scale = Math.max(base, head);
        double[] differences = pairs.stream()
                .mapToDouble(pair -> (pair.head().value() - pair.base().value()) / scale)
                .toArray();
        double mean = mean(differences);
        double error = error(differences, level);
        return new RatioInterval(Math.max(0, 1 + mean), Math.max(0, 1 + mean - error), Math.max(0, 1 + mean + error));
    }

    /** Half the width of the confidence interval of the mean; 0 for one value. */
    private static double error(double[] values, double level) {
        if (values.length == 1) {
            return 0;
        }
        double mean = mean(values);
        double squares = 0;
        for (double value : values) {
            squares += (value - mean) * (value - mean);
        }
        int freedom = values.length - 1;
        return StudentT.quantile(level, freedom) * Math.sqrt(squares / freedom / values.length);
    }

    private static double mean(double[] values) {
        double sum = 0;
        for (double value : values) {
            sum += value;
        }
        return sum / values.length;
    }

    /** The interval of the inverse ratio, for metrics of which more is better. */
    RatioInterval inverse() {
        return new RatioInterval(1 / ratio, 1 / high, 1 / low);
    }
}
