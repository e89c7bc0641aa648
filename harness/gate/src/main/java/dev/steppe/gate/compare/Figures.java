package dev.steppe.gate.compare;

import dev.steppe.gate.compare.RatioInterval.Pair;
import java.util.List;
import java.util.stream.DoubleStream;

/**
 * One figure for each build, and the change between exactly these figures.
 *
 * <p>A gate judges the geometric mean of the pairs' ratios, which is the ratio of the builds' geometric means. These
 * means are therefore the figures. The judged ratio also includes the {@link Reading#offset}; the change does not. With
 * an offset of 100, a rise from 10 to 21 is judged as 10%, and shown as 110%. If a value is 0 and has no offset, the
 * figures are arithmetic means, as in {@link RatioInterval}.
 */
record Figures(double base, double head, RatioInterval change) {
    /** {@code judged} is the interval of these {@code pairs}. */
    static Figures of(List<Pair> pairs, RatioInterval judged) {
        boolean isGeometric = RatioInterval.hasLogarithms(pairs);
        double offset = pairs.stream().mapToDouble(Pair::offset).average().orElseThrow();
        double base = mean(pairs.stream().map(Pair::base).toList(), offset, isGeometric);
        double head = mean(pairs.stream().map(Pair::head).toList(), offset, isGeometric);
        if (base == 0) {
            return new Figures(base, head, RatioInterval.exactly(head == 0 ? 1 : Double.POSITIVE_INFINITY));
        }
        // By this amount the head's figure moves if the judged ratio moves by 1.
        double scale = isGeometric ? (head + offset) / judged.ratio() : Math.max(base, head);
        double low = Math.max(0, head + (judged.low() - judged.ratio()) * scale);
        double high = head + (judged.high() - judged.ratio()) * scale;
        return new Figures(base, head, new RatioInterval(head / base, low / base, high / base));
    }

    private static double mean(List<Reading> readings, double offset, boolean isGeometric) {
        double[] values = readings.stream().mapToDouble(Reading::value).toArray();
        if (DoubleStream.of(values).allMatch(value -> value == values[0])) {
            return values[0]; // A count that repeats has no rounding error.
        }
        if (!isGeometric) {
            return DoubleStream.of(values).sum() / values.length;
        }
        double logs =
                DoubleStream.of(values).map(value -> Math.log(value + offset)).sum();
        return Math.max(0, Math.exp(logs / values.length) - offset);
    }
}
