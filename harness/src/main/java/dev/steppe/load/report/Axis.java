package dev.steppe.load.report;

import java.util.ArrayList;
import java.util.List;

/**
 * An axis of a chart.
 *
 * @param label what it shows, with the unit
 */
record Axis(String label, Kind kind) {
    private static final int DECADES_MIN = 1;
    private static final double LEAST_US = 0.1;
    private static final int TICKS_MAX = 8;
    private static final double HIGHEST_PCT = 99.9999999;

    /** How values are spread. */
    enum Kind {
        /** From 0, in equal steps. */
        LINEAR,
        /** Microseconds, in powers of ten. */
        TIME,
        /** A number of things, in powers of ten. */
        COUNT,
        /** Percent, where 90, 99 and 99.9 are equally far apart. */
        PERCENTILE
    }

    /** The scale that shows all {@code values} between the positions {@code from} and {@code to}. */
    Scale scale(List<Double> values, double from, double to) {
        double most = values.stream()
                .mapToDouble(kind == Kind.PERCENTILE ? Axis::nines : Double::doubleValue)
                .max()
                .orElse(1);
        return switch (kind) {
            case LINEAR -> linear(Math.max(most, 1e-9), from, to);
            case PERCENTILE -> percentiles(Math.max(most, 1), from, to);
            case TIME, COUNT -> {
                double least = values.stream()
                        .filter(value -> value > 0)
                        .mapToDouble(Double::doubleValue)
                        .min()
                        .orElse(1);
                yield decades(Math.max(LEAST_US, least), Math.max(1, most), from, to);
            }
        };
    }

    private static Scale linear(double most, double from, double to) {
        double magnitude = Math.pow(10, Math.floor(Math.log10(most / 4)));
        double step = List.of(1, 2, 5, 10).stream()
                .mapToDouble(factor -> factor * magnitude)
                .filter(each -> most / each <= TICKS_MAX - 1.0)
                .findFirst()
                .orElse(10 * magnitude);
        List<Scale.Tick> ticks = new ArrayList<>();
        int count = (int) Math.ceil(most / step - 1e-9);
        for (int i = 0; i <= count; i++) {
            ticks.add(new Scale.Tick(i * step, Quantity.brief(i * step)));
        }
        return new Scale(value -> value / (count * step), ticks, from, to);
    }

    private Scale decades(double least, double most, double from, double to) {
        int first = (int) Math.floor(Math.log10(least) + 1e-9);
        int last = Math.max(first + DECADES_MIN, (int) Math.ceil(Math.log10(most) - 1e-9));
        List<Scale.Tick> ticks = new ArrayList<>();
        for (int decade = first; decade <= last; decade++) {
            double value = Math.pow(10, decade);
            ticks.add(new Scale.Tick(value, kind == Kind.TIME ? Quantity.time(value) : Quantity.brief(value)));
        }
        return new Scale(
                value -> (Math.log10(Math.max(value, Math.pow(10, first))) - first) / (last - first), ticks, from, to);
    }

    private static Scale percentiles(double mostNines, double from, double to) {
        List<Scale.Tick> ticks = new ArrayList<>(List.of(new Scale.Tick(0, "0"), new Scale.Tick(50, "50")));
        for (int nines = 1; nines <= mostNines + 1e-9; nines++) {
            String digits = "9".repeat(nines);
            ticks.add(new Scale.Tick(
                    100 - 100 / Math.pow(10, nines),
                    nines == 1 ? "90" : digits.substring(0, 2) + (nines == 2 ? "" : "." + digits.substring(2))));
        }
        return new Scale(value -> nines(value) / mostNines, ticks, from, to);
    }

    /** 1 for 90 %, 2 for 99 %. */
    private static double nines(double pct) {
        return -Math.log10(1 - Math.min(pct, HIGHEST_PCT) / 100);
    }
}
