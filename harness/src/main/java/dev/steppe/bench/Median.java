package dev.steppe.bench;

import java.util.List;
import java.util.function.ToDoubleFunction;

/** The middle of some measurements. */
public final class Median {
    private Median() {}

    /** The median; for an even number of samples, the mean of the middle two. There must be at least one sample. */
    public static <T> double of(List<T> samples, ToDoubleFunction<T> value) {
        double[] sorted = samples.stream().mapToDouble(value).sorted().toArray();
        return (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
    }
}
