package dev.steppe.gate;

import java.util.Set;

/**
 * The value of one metric in one fork.
 *
 * @param value a positive number or 0
 * @param offset added to both sides of a ratio, so that amounts which JMH itself causes make no difference
 * @param unit as JMH writes it, such as {@code ns/op}
 */
record Reading(double value, double offset, String unit) {
    private static final Set<String> TIMES = Set.of("ns", "us", "μs", "µs", "ms", "s", "min", "m", "hr", "day");

    /** Whether the unit is a duration, or a number of operations in a duration. */
    static boolean isTime(String unit) {
        int slash = unit.indexOf('/');
        return slash >= 0 && (isThroughput(unit) || TIMES.contains(unit.substring(0, slash)));
    }

    /** Whether the unit is a number of operations in a duration. */
    static boolean isThroughput(String unit) {
        return unit.startsWith("ops/");
    }
}
