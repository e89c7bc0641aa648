package dev.steppe.feasible;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The order of texts in conditions ({@code engine/docs/jobs/constraints.md#operators}): as 64-bit integers if both are,
 * else as floating-point numbers if both are, else byte by byte.
 */
final class ValueOrder {

    private ValueOrder() {}

    /** Negative, 0 or positive. */
    static int compare(String left, String right) {
        Long leftWhole = whole(left);
        Long rightWhole = whole(right);
        if (leftWhole != null && rightWhole != null) {
            return leftWhole.compareTo(rightWhole);
        }
        Double leftNumber = number(left);
        Double rightNumber = number(right);
        if (leftNumber != null && rightNumber != null) {
            // Not Double.compare, so that -0 equals 0; neither is ever NaN.
            return leftNumber < rightNumber ? -1 : leftNumber > rightNumber ? 1 : 0;
        }
        return Arrays.compareUnsigned(left.getBytes(StandardCharsets.UTF_8), right.getBytes(StandardCharsets.UTF_8));
    }

    private static @Nullable Long whole(String text) {
        int from = signLength(text);
        if (text.length() == from || NumberPrefix.end(text, from) != text.length()) {
            return null;
        }
        try {
            return Long.valueOf(text);
        } catch (NumberFormatException beyondLong) {
            return null; // compared as floating-point numbers
        }
    }

    /** Accepts decimal notation with an optional exponent, but not the other formats that Java parses. */
    private static @Nullable Double number(String text) {
        int end = NumberPrefix.numberEnd(text, 0);
        if (end != text.length() || end == 0) {
            return null;
        }
        double number = Double.parseDouble(text);
        return Double.isInfinite(number) ? null : Double.valueOf(number);
    }

    private static int signLength(String text) {
        return !text.isEmpty() && (text.charAt(0) == '-' || text.charAt(0) == '+') ? 1 : 0;
    }
}
