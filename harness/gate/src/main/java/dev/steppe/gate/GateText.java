package dev.steppe.gate;

import java.util.Locale;

/** Numbers and verdicts as people read them. */
public final class GateText {
    private static final int DIGITS = 4;

    private GateText() {}

    /** A verdict on a whole gate. */
    public static String verdict(Verdict verdict) {
        return switch (verdict) {
            case PASS -> "no regression";
            case REGRESSION -> "regression";
            case UNCLEAR -> "cannot tell";
        };
    }

    /** A value with four digits, and whole from 1,000 on. */
    public static String amount(double value) {
        if (value == 0 || value >= 1_000) {
            return String.format(Locale.ROOT, "%,.0f", value);
        }
        int decimals = DIGITS - 1 - (int) Math.floor(Math.log10(value));
        return String.format(Locale.ROOT, "%." + Math.min(decimals, 2 * DIGITS) + "f", value);
    }

    /** The change from base to head with its confidence interval. */
    public static String change(GateReport.Metric metric) {
        RatioInterval interval = metric.change();
        if (interval.low() == interval.high()) {
            return interval.ratio() == 1 ? "none" : percent(interval.ratio());
        }
        return percent(interval.ratio()) + " (" + percent(interval.low()) + " to " + percent(interval.high()) + ")";
    }

    private static String percent(double ratio) {
        return Double.isInfinite(ratio) ? "from 0" : String.format(Locale.ROOT, "%+.1f %%", 100 * (ratio - 1));
    }
}
