package dev.steppe.client.template;

import dev.steppe.budget.WorkBudget;
import dev.steppe.text.GoDecimal;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;

/** Writes floating-point numbers as Go does. */
final class Floats {
    /** As many digits as it takes to read the same number back. */
    static final int SHORTEST = -1;

    private static final int DIGITS_MAX = 17;
    private static final int DECIMAL_STEPS = 64 * WorkBudget.VALUE_STEPS;

    private Floats() {}

    /** @param verb {@code e}, {@code f} or {@code g}, as in {@code printf} */
    static String text(double number, char verb, int precision, WorkBudget budget) {
        if (!Double.isFinite(number)) {
            return Double.isNaN(number) ? "NaN" : number > 0 ? "+Inf" : "-Inf";
        }
        budget.spend(DECIMAL_STEPS);
        String sign = Math.copySign(1, number) < 0 ? "-" : "";
        BigDecimal exact = new BigDecimal(Math.abs(number));
        if (verb == 'f') {
            return sign
                    + (precision == SHORTEST ? shortest(exact) : exact.setScale(precision, RoundingMode.HALF_EVEN))
                            .toPlainString();
        } else if (verb == 'e') {
            BigDecimal digits = precision == SHORTEST ? shortest(exact) : exact;
            return sign + GoDecimal.scientific(digits, precision == SHORTEST ? digits.precision() : precision + 1);
        }
        BigDecimal digits = precision == SHORTEST ? shortest(exact) : rounded(exact, Math.max(1, precision));
        return sign + GoDecimal.general(digits, precision);
    }

    /** JSON has an exponent only for very large and very small numbers, and no zero before its digit. */
    static String json(double number, WorkBudget budget) {
        double size = Math.abs(number);
        return size == 0 || (size >= 1e-6 && size < 1e21)
                ? text(number, 'f', SHORTEST, budget)
                : text(number, 'e', SHORTEST, budget).replace("e-0", "e-");
    }

    /** {@link Double#toString} has a digit too many for some numbers before Java 19. */
    private static BigDecimal shortest(BigDecimal exact) {
        double number = exact.doubleValue();
        BigDecimal digits = rounded(BigDecimal.valueOf(number), DIGITS_MAX + 1);
        for (int count = digits.precision() - 1;
                count > 0 && rounded(exact, count).doubleValue() == number;
                count--) {
            digits = rounded(exact, count);
        }
        return digits;
    }

    private static BigDecimal rounded(BigDecimal number, int digitCount) {
        return number.round(new MathContext(digitCount, RoundingMode.HALF_EVEN)).stripTrailingZeros();
    }
}
