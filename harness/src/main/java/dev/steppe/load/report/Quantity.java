package dev.steppe.load.report;

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.Locale;

/** Writes numbers for people: three digits, and the unit that suits them. */
final class Quantity {
    private static final double US_PER_MS = 1_000;
    private static final double US_PER_SECOND = 1_000_000;
    private static final int DIGITS = 3;

    private Quantity() {}

    /** Microseconds as ns, µs, ms or s; a dash for no number. */
    static String time(double us) {
        if (Double.isNaN(us)) {
            return number(us);
        }
        if (us > 0 && us < 1) {
            return number(us * 1_000) + " ns";
        }
        if (us < US_PER_MS) {
            return number(us) + " µs";
        }
        return us < US_PER_SECOND ? number(us / US_PER_MS) + " ms" : number(us / US_PER_SECOND) + " s";
    }

    /** Whole percent; a dash for no number. */
    static String percent(double pct) {
        return Double.isNaN(pct) ? number(pct) : number(Math.rint(pct)) + " %";
    }

    /** For an axis, where space is short: {@code 50k}, {@code 1.5M}. */
    static String brief(double value) {
        if (value < 1_000) {
            return number(value);
        }
        return value < 1_000_000 ? number(value / 1_000) + "k" : number(value / 1_000_000) + "M";
    }

    /** With all its digits, such as {@code 99.99}; a dash for no number. */
    static String exact(double value) {
        return Double.isFinite(value)
                ? BigDecimal.valueOf(value).stripTrailingZeros().toPlainString()
                : number(value);
    }

    /** With separators between thousands; a dash for no number. */
    static String number(double value) {
        if (Double.isNaN(value) || Double.isInfinite(value)) {
            return "–";
        }
        if (Math.abs(value) >= Math.pow(10, DIGITS - 1.0)) {
            return String.format(Locale.ROOT, "%,.0f", value);
        }
        BigDecimal rounded = BigDecimal.valueOf(value).round(new MathContext(DIGITS, RoundingMode.HALF_UP));
        return rounded.signum() == 0 ? "0" : rounded.stripTrailingZeros().toPlainString();
    }
}
