package dev.steppe.text;

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;

/** The notations of Go's {@code printf} for numbers that are not negative, which job files and templates share. */
public final class GoDecimal {
    private static final int EXPONENT_MIN = -4;
    private static final int PRECISION_DEFAULT = 6;

    private GoDecimal() {}

    /** {@code %e}: {@code 1.50e+03} for a {@code digitCount} of 3. */
    public static String scientific(BigDecimal number, int digitCount) {
        BigDecimal rounded = number.round(new MathContext(digitCount, RoundingMode.HALF_EVEN));
        int exponent = exponent(rounded);
        String mantissa = rounded.movePointLeft(exponent)
                .setScale(digitCount - 1, RoundingMode.HALF_EVEN)
                .toPlainString();
        return mantissa + (exponent < 0 ? "e-" : "e+") + (Math.abs(exponent) < 10 ? "0" : "") + Math.abs(exponent);
    }

    /**
     * {@code %g}: all digits of {@code rounded} but trailing zeros, with an exponent if the number is small or large.
     *
     * @param precision of the directive; negative if it has none
     */
    public static String general(BigDecimal rounded, int precision) {
        BigDecimal digits = rounded.stripTrailingZeros();
        int exponent = exponent(digits);
        boolean isPlain =
                exponent >= EXPONENT_MIN && exponent < (precision < 0 ? PRECISION_DEFAULT : Math.max(1, precision));
        return isPlain ? digits.toPlainString() : scientific(digits, digits.precision());
    }

    private static int exponent(BigDecimal number) {
        return number.signum() == 0 ? 0 : number.precision() - number.scale() - 1;
    }
}
