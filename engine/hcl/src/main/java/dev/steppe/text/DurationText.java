package dev.steppe.text;

import java.math.BigDecimal;
import java.math.RoundingMode;

/** A duration as people write it: {@code 1h30m}, {@code 2000ms} or {@code 1.5s}. */
public final class DurationText {
    private static final String AMOUNT = "0123456789.";
    private static final int AMOUNT_MAX_CHARS = 30;
    private static final long NANOS_PER_SECOND = 1_000_000_000;

    private DurationText() {}

    /** Nanoseconds of the duration; -1 if it is malformed or does not fit a long. */
    public static long nanosOf(String text) {
        if (text.equals("0")) {
            return 0;
        }
        BigDecimal nanos = BigDecimal.ZERO;
        int at = 0;
        while (at < text.length()) {
            int digits = endOf(text, at, true);
            int unit = endOf(text, digits, false);
            long worth = worthNanos(text.substring(digits, unit));
            String amount = text.substring(at, digits);
            boolean isNumber = amount.chars().anyMatch(c -> c != '.') && amount.indexOf('.') == amount.lastIndexOf('.');
            if (worth == 0 || !isNumber || amount.length() > AMOUNT_MAX_CHARS) {
                return -1;
            }
            nanos = nanos.add(new BigDecimal(amount).multiply(BigDecimal.valueOf(worth)));
            at = unit;
        }
        boolean fits = !text.isEmpty() && nanos.compareTo(BigDecimal.valueOf(Long.MAX_VALUE)) <= 0;
        return fits ? nanos.setScale(0, RoundingMode.DOWN).longValueExact() : -1;
    }

    /** A duration of zero or more milliseconds as Go writes it, such as {@code 1h0m0s} or {@code 1.5s}. */
    public static String ofMillis(long durationMs) {
        if (durationMs > 0 && durationMs < 1_000) {
            return durationMs + "ms";
        }
        long minutes = durationMs / 60_000;
        String seconds =
                BigDecimal.valueOf(durationMs % 60_000, 3).stripTrailingZeros().toPlainString();
        return (minutes < 60 ? "" : minutes / 60 + "h") + (minutes == 0 ? "" : minutes % 60 + "m") + seconds + "s";
    }

    private static int endOf(String text, int start, boolean ofAmount) {
        int end = start;
        while (end < text.length() && AMOUNT.indexOf(text.charAt(end)) >= 0 == ofAmount) {
            end++;
        }
        return end;
    }

    private static long worthNanos(String unit) {
        return switch (unit) {
            case "ns" -> 1;
            case "us", "µs", "μs" -> 1_000;
            case "ms" -> NANOS_PER_SECOND / 1_000;
            case "s" -> NANOS_PER_SECOND;
            case "m" -> 60 * NANOS_PER_SECOND;
            case "h" -> 3_600 * NANOS_PER_SECOND;
            default -> 0;
        };
    }
}
