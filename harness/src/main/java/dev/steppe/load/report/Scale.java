package dev.steppe.load.report;

import java.util.List;
import java.util.function.DoubleUnaryOperator;

/**
 * Maps values to positions in a chart.
 *
 * @param share from 0 for the first value that is shown to 1 for the last
 * @param ticks values that have a line and a label
 * @param from position of the first value
 * @param to position of the last one
 */
record Scale(DoubleUnaryOperator share, List<Tick> ticks, double from, double to) {
    /** A labelled value. */
    record Tick(double value, String label) {}

    double at(double value) {
        return from + (to - from) * Math.max(0, Math.min(1, share.applyAsDouble(value)));
    }
}
